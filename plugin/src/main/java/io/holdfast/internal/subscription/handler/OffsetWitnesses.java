// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import java.util.concurrent.CompletionStage;

/**
 * The running nodes that have seen an offset in a subscription's {@link LedgerStore}. They let a
 * node that starts tell a new database from one that has lost its offsets. Thread-safe; no method
 * blocks.
 */
public interface OffsetWitnesses {
  /** Whether another node is one. Fails unless all members of the cluster answer. */
  CompletionStage<Boolean> exist();

  /** Makes this node one, until it stops. Call it once. */
  void join();
}
