// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.memory;

import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Reservation;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A place in something that is read in pages, one page at a time. */
public interface PageCursor<T> {
  /**
   * The read of one page.
   *
   * @param operation the read, as the end of "the request to …"
   * @param send reads as much as fits the reservation, moves the cursor behind that, and resizes
   *     the reservation to it. If nothing fits, the page is empty, and the next request needs
   *     enough
   */
  record Request<T>(
      String operation, Need need, Function<Reservation, CompletionStage<List<T>>> send) {}

  boolean hasNext();

  /** The request for the next page. It has no effect until it is sent. */
  Request<T> next();
}
