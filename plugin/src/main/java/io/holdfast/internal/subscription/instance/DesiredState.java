// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.internal.subscription.builds.Selection;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.UUID;

/**
 * The desired state of a subscription's instance: the subscription's stored definition, which
 * operators change by pausing, resetting or rescaling, and what that means for this node. During a
 * rolling deployment, nodes run different <em>builds</em> (versions) of the application, and only
 * one build may run the subscription. Immutable.
 *
 * @param isOurs whether this node's build may run it: the definition names this build, or none
 * @param selection which events this build handles, skips, or leaves to a newer build
 */
record DesiredState(Subscription definition, boolean isOurs, Selection selection) {
  static DesiredState of(LocalSubscription local) {
    Subscription now = local.definition();
    return new DesiredState(now, local.build().countsIn(now), local.selection(now));
  }

  /** This state, but ignoring any pause or resume since the earlier one. */
  DesiredState pausedAs(DesiredState earlier) {
    Subscription row =
        new Subscription(
            definition.instances(),
            definition.generation(),
            definition.beginning(),
            earlier.definition.paused(),
            definition.firstInstances(),
            definition.nextInstances(),
            definition.build(),
            definition.interruption(),
            earlier.definition.pauseStamp());
    return new DesiredState(row, isOurs, selection);
  }

  UUID generation() {
    return definition.generation();
  }

  /** Whether an instance behaves the same under both. Each pause or resume changes the stamp. */
  boolean isEquivalent(DesiredState other) {
    return generation().equals(other.generation())
        && definition.paused() == other.definition.paused()
        && definition.pauseStamp() == other.definition.pauseStamp()
        && definition.nextInstances() == other.definition.nextInstances()
        && isOurs == other.isOurs
        && selection.isSameAs(other.selection);
  }
}
