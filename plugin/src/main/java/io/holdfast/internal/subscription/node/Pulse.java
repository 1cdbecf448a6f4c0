// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The sign of life that all idle instances of a node share. The row of such an instance names the
 * pulse, and counts as reported whenever the pulse beats. Thread-safe.
 *
 * <p>So 50 idle instances cost one plain write in place of 50 conditional ones. If one of them ends
 * without a last report, further beats would keep it looking alive. So {@link #end} changes the id.
 *
 * <p>The writer's heartbeat could not serve: it says nothing about an instance that has ended on a
 * living node.
 */
public final class Pulse {
  /** A row stays for this many heartbeat intervals. Its reports are outdated after three. */
  private static final int KEPT_HEARTBEATS = 100;

  private final SubscriptionStore store;
  private final Clocks clocks;
  private final Duration interval;

  @GuardedBy("this")
  private UUID id = SubscriptionStore.newOwner();

  @GuardedBy("this")
  private @Nullable Moment lastBeat;

  Pulse(SubscriptionStore store, Clocks clocks, Duration interval) {
    this.store = store;
    this.clocks = clocks;
    this.interval = interval;
  }

  /** The id for the row of an idle instance. */
  public synchronized UUID id() {
    return id;
  }

  /**
   * Beats, unless it has just done so. Each idle instance calls this in each heartbeat interval.
   *
   * @return false if the id has ended, so that the instance must report again
   */
  public boolean beat(UUID named) {
    Moment now = clocks.now();
    synchronized (this) {
      if (!named.equals(id)) {
        return false;
      } else if (lastBeat != null && !clocks.remaining(interval.dividedBy(2), lastBeat).isZero()) {
        return true;
      }
      lastBeat = now;
    }
    // After failures, the status shows the instances as unknown.
    store.beat(named, now.wall(), interval.multipliedBy(KEPT_HEARTBEATS));
    return true;
  }

  /** Ends an id, because an instance whose row may name it has gone. */
  public synchronized void end(UUID named) {
    if (named.equals(id)) {
      id = SubscriptionStore.newOwner();
      lastBeat = null;
    }
  }
}
