// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.javadsl.Source;
import scala.util.Failure;
import scala.util.Success;
import scala.util.Try;

/**
 * Keeps the failure of a source behind its elements. Pekko lets it overtake those that wait in a
 * later stage.
 */
public final class InTurn {
  private InTurn() {}

  /** Fails only when the next element is requested. */
  public static <T> Source<T, NotUsed> failing(Source<T, NotUsed> source) {
    return tried(source).map(Try::get);
  }

  /** Collects the elements that arrive until the next group is requested. */
  public static <T> Source<List<T>, NotUsed> grouped(
      Source<T, NotUsed> source, long maxWeight, ToLongFunction<T> weight) {
    return tried(source)
        .<List<Try<T>>>batchWeighted(
            maxWeight,
            read -> read.isSuccess() ? weight.applyAsLong(read.get()) : maxWeight,
            read -> new ArrayList<>(List.of(read)),
            (all, read) -> {
              all.add(read);
              return all;
            })
        .map(group -> group.stream().map(Try::get).toList());
  }

  private static <T> Source<Try<T>, NotUsed> tried(Source<T, NotUsed> source) {
    return source
        .<Try<T>>map(Success::new)
        .recover(new PFBuilder<Throwable, Try<T>>().matchAny(Failure::new).build());
  }
}
