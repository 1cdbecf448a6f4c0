// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.internal.query.MapConcat;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** Puts the parts together that an upcaster has made of one stored event. */
public final class WholeEvents {
  private List<Delivery> parts = new ArrayList<>();

  private WholeEvents() {}

  /** For one run. */
  public static Source<List<Delivery>, NotUsed> of(Source<Delivery, NotUsed> deliveries) {
    return deliveries.via(new MapConcat<Delivery, List<Delivery>>(new WholeEvents()::add));
  }

  private List<List<Delivery>> add(Delivery part) {
    parts.add(part);
    if (!part.last()) {
      return List.of();
    }
    List<Delivery> whole = parts;
    parts = new ArrayList<>();
    return List.of(whole);
  }
}
