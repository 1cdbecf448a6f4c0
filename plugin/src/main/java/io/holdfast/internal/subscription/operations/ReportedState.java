// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import java.time.Duration;

/** Tells the state of an instance from its last report. */
public final class ReportedState {
  private ReportedState() {}

  /** The reported state, if that is recent enough. */
  public static State of(Progress reported, SubscriptionSettings settings, Clocks clocks) {
    State state =
        reported.state().equals(Progress.HANDED_OVER)
            ? State.STOPPED
            : State.valueOf(reported.state());
    Duration age = Duration.between(reported.at(), clocks.wall().instant());
    boolean isRecent = age.compareTo(settings.heartbeatInterval().multipliedBy(3)) < 0;
    return isRecent || state == State.STOPPED ? state : State.UNKNOWN;
  }
}
