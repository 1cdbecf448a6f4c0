// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.memory;

import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Reservation;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A cursor over data that is read one page at a time, within the node's memory budget for reads.
 * Each read has two steps. {@link #next} describes it and says how much memory it needs. The caller
 * reserves that memory, and only then sends the request. {@link ReadAhead} drives this loop.
 */
public interface PageCursor<T> {
  /**
   * The read of one page.
   *
   * @param operation describes the read in error messages, after "the request to"
   * @param need the memory to reserve first
   * @param send reads as much as fits into the reservation, advances the cursor, and shrinks the
   *     reservation to the page's size. If nothing fits, the page is empty, and the next request
   *     asks for enough memory
   */
  record Request<T>(
      String operation, Need need, Function<Reservation, CompletionStage<List<T>>> send) {}

  boolean hasNext();

  /** The request for the next page. It has no effect until it is sent. */
  Request<T> next();
}
