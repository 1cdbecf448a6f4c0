// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits hedges to a tenth of all requests, with a token bucket. Most of the bucket is kept for the
 * burst of hedges when a node stops answering. Thread-safe.
 */
final class HedgeBudget {
  private static final int REQUESTS_PER_HEDGE = 10;
  private static final int FULL = 250 * REQUESTS_PER_HEDGE;
  private static final int RESERVE = 240 * REQUESTS_PER_HEDGE;

  private final AtomicInteger tokens = new AtomicInteger(FULL);

  void countRequest() {
    if (tokens.get() < FULL) {
      tokens.incrementAndGet();
    }
  }

  /** Returns whether a hedge may be sent, and counts it if so. */
  boolean tryHedge(boolean isAnyNodeUnresponsive) {
    int needed = REQUESTS_PER_HEDGE + (isAnyNodeUnresponsive ? 0 : RESERVE);
    return tokens.getAndUpdate(left -> left >= needed ? left - REQUESTS_PER_HEDGE : left) >= needed;
  }
}
