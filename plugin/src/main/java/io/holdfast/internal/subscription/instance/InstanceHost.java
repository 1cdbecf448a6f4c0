// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The node of an instance. */
interface InstanceHost {
  /** The definition at the node's next poll; empty if the instance must read it itself. */
  CompletionStage<Optional<Subscription>> nextPoll();

  /** Fails if the subscription belongs to nodes of another build by now. */
  CompletionStage<?> confirm();

  /** Gets a text while the instance makes no progress although it should. */
  void stuck(String problem);

  /** A step of the instance has failed. */
  void failed();

  boolean isStopping();
}
