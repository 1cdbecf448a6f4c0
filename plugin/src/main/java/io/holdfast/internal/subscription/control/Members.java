// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.internal.subscription.builds.Build;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The cluster, as one subscription sees it. Thread-safe. */
public interface Members {
  /**
   * The members now.
   *
   * @param self this node's address
   * @param isHost whether this node has the role for instances, and is fit to run them
   * @param peers the other members that are up and offer this node's build, also unreachable ones
   * @param lost the members that are unreachable or downed
   * @param removed the members that the cluster has removed lately, also before this node joined
   */
  record View(
      String self,
      boolean isUp,
      boolean isHost,
      Set<String> peers,
      Set<String> lost,
      Set<?> removed) {}

  View view();

  /** The time after its removal in which a downed node may still run. */
  Duration downRemovalMargin();

  /** How often instances that have ended by themselves are started again. */
  Duration keepAlive();

  /** Whether another member has a build. Fails unless all members answer. */
  CompletionStage<Boolean> anyHas(Build build);

  /** Whether another reachable member has started the subscription. */
  CompletionStage<Boolean> anyHasSubscription();

  /**
   * Whether another reachable member runs an instance, or is about to.
   *
   * @param except the addresses of members that are not asked
   */
  CompletionStage<Boolean> anyRuns(int instance, Set<String> except);
}
