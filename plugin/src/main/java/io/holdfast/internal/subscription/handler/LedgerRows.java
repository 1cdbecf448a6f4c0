// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The rows that subscriptions have in the database of a {@link LedgerStore}. Each method is one
 * transaction, may be retried, and does not block.
 */
public interface LedgerRows {
  /** A subscription whose rows are about to change. */
  record Held(String name, int instances, Supplier<CompletionStage<Void>> confirm) {}

  /** Whether the name has an offset. */
  CompletionStage<Boolean> has(String name);

  /** Locks the offsets, awaits {@code confirm}, and deletes all rows. */
  CompletionStage<Void> delete(Held subscription);

  /** Locks the offsets, awaits {@code confirm}, and moves all rows, unless they are moved. */
  CompletionStage<Void> rename(Held subscription, String to);
}
