// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import java.util.List;
import java.util.stream.Collectors;

/**
 * An application and its steps.
 *
 * @param selection the filter of its subscription and of its reader of the feed
 * @param instances those of the subscription's first start
 */
record Program(
    Orders.Upcasters upcasters,
    Handler handler,
    Selection selection,
    int instances,
    List<Step> steps) {
  static final int STREAMS = 3;

  enum Handler {
    SINGLE_EVENTS,
    BATCHES,
    TRANSACTIONS
  }

  Program with(List<Step> others) {
    return new Program(upcasters, handler, selection, instances, List.copyOf(others));
  }

  @Override
  public String toString() {
    return "%s steps with %s upcasters, %s, %s, %s instances:%s"
        .formatted(
            steps.size(),
            upcasters,
            handler,
            selection,
            instances,
            steps.stream().map(step -> "\n  " + step).collect(Collectors.joining()));
  }
}
