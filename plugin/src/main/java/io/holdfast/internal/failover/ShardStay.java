// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import io.holdfast.internal.async.Backoff;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tells a message that a hand-off has lost from one that is only slow. Not thread-safe.
 *
 * <p>Cluster Sharding loses messages only when a shard's actor ends. A <em>stay</em> is the life of
 * one such actor, as this node sees it. A first probe precedes all messages, and finds the actor.
 * Further probes follow while a message has no answer. The stay ends when the actor does, when
 * another node answers a probe, or when a further probe is answered before the first.
 *
 * <p>For example, a message goes to a shard on A, and B answers the next probe. A new stay begins,
 * and finds the actor on B. If the message has no answer soon after that, it is given up. Had A
 * only been slow, it would have answered the probes in order. {@code ShardStaySearchTest} searches
 * the rule.
 */
final class ShardStay {
  /** The time for the answers to the messages that went ahead of a probe. */
  private static final long GRACE_NANOS = Duration.ofMillis(200).toNanos();

  private static final Backoff PROBES = Backoff.ofMillis(200, 2_000);

  /** An unanswered message. {@code probeTimeout} limits how long its shard may ignore a probe. */
  record Sent(ShardStay stay, long nanos, @Nullable Duration probeTimeout) {}

  enum Step {
    WAIT,
    PROBE,
    GIVE_UP
  }

  /** The region that takes the messages. It, the actor and the node are only compared. */
  final Object region;

  final long beganNanos;
  private @Nullable Object shardActor;
  private @Nullable Object node;
  private long foundNanos;
  private long probedNanos;

  private int unansweredProbes = 1; // the first probe
  private long unansweredSinceNanos; // when the oldest unanswered probe was sent

  /** Must be called when the first probe is sent. */
  ShardStay(Object region, long now) {
    this.region = region;
    this.beganNanos = now;
    this.probedNanos = now;
    this.unansweredSinceNanos = now;
  }

  /** Records the answer to the first probe. */
  void found(Object shard, Object onNode, long now) {
    if (shardActor == null) {
      shardActor = shard;
      node = onNode;
      foundNanos = now;
    }
    unansweredProbes = 0;
  }

  /** Records the answer to a further probe, and returns whether it ends the stay. */
  boolean endsWithAnswerOf(Object answeringNode) {
    unansweredProbes = 0;
    return !answeringNode.equals(node); // The node is null until the first probe is answered.
  }

  boolean endsWith(Object shard) {
    return shard.equals(shardActor);
  }

  /** The shard's actor; null until the first probe is answered. */
  @Nullable Object shardActor() {
    return shardActor;
  }

  /** The node of that actor. */
  @Nullable Object node() {
    return node;
  }

  long probedNanos() {
    return probedNanos;
  }

  /** Decides about a message of this stay or an earlier one. */
  Step next(Sent sent, long now) {
    boolean hasNewActor = sent.stay() != this && shardActor != null;
    boolean isLost = hasNewActor && now - foundNanos >= GRACE_NANOS;
    Duration probeTimeout = sent.probeTimeout();
    long waited = now - sent.nanos();
    long unansweredNanos = Math.min(waited, now - unansweredSinceNanos);
    boolean hasTimedOut =
        probeTimeout != null && unansweredProbes > 0 && unansweredNanos >= probeTimeout.toNanos();
    if (isLost || hasTimedOut) {
      return Step.GIVE_UP;
    }
    long probeInterval = PROBES.after(Math.max(1, unansweredProbes)).toNanos();
    return Math.min(waited, now - probedNanos) < probeInterval ? Step.WAIT : Step.PROBE;
  }

  /** Records that a further probe is sent. */
  void probed(long now) {
    unansweredSinceNanos = unansweredProbes == 0 ? now : unansweredSinceNanos;
    probedNanos = now;
    unansweredProbes++;
  }
}
