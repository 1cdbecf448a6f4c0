// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import io.holdfast.internal.subscription.reading.Delivery;
import java.util.concurrent.CompletionStage;

/** An instance that runs on this node, as an operator's requests see it. Thread-safe. */
public interface InstanceControl {
  /**
   * Parks the event that holds the instance up, and completes with it once the instance has passed
   * it.
   */
  CompletionStage<Delivery> skip();

  /** Whether the instance acts on the definition that this node has last read. */
  boolean isUpToDate();
}
