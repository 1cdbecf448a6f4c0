// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import io.holdfast.internal.Backoff;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * This node's knowledge of one stay of a shard on a node, and the rule that finds lost messages.
 *
 * <p>Cluster Sharding loses messages only when a shard's actor ends. A first probe precedes all
 * messages of a stay, and finds that actor. Further probes follow while a message has no answer.
 * The stay ends with the actor, or when a further probe is answered by another node or before the
 * first. Its messages are given up when the next stay's actor is found and they still have no
 * answer. On a node that is merely slow, the actor lives and the probes arrive in order, so nothing
 * is given up. {@code ShardStaySearchTest} searches the rule. Not thread-safe.
 */
final class ShardStay {
  /** The time for the answers to the messages that went ahead of a probe. */
  private static final long GRACE = Duration.ofMillis(200).toNanos();

  private static final Backoff PROBES = Backoff.ofMillis(200, 2_000);

  /**
   * A message without an answer.
   *
   * @param maxSilence how long its shard may leave a probe unanswered; {@code null} for any time
   */
  record Sent(ShardStay stay, long nanos, @Nullable Duration maxSilence) {}

  enum Step {
    WAIT,
    PROBE,
    GIVE_UP
  }

  /** The region that takes the messages. */
  final Object region;

  final long beganNanos;
  private @Nullable Object home;
  private @Nullable Object node;
  private long foundNanos;
  private long probedNanos;

  /** The probes since the last answer, and the time of the first. */
  private int unheard = 1;

  private long silentNanos;

  /** Must be called when the first probe is sent. */
  ShardStay(Object region, long now) {
    this.region = region;
    this.beganNanos = now;
    this.probedNanos = now;
    this.silentNanos = now;
  }

  /** Notes the answer to the first probe. */
  void found(Object shard, Object onNode, long now) {
    if (home == null) {
      home = shard;
      node = onNode;
      foundNanos = now;
    }
    unheard = 0;
  }

  /** Notes the answer to a further probe, and returns whether it ends the stay. */
  boolean endsWithAnswerOf(Object answeringNode) {
    unheard = 0;
    return !answeringNode.equals(node);
  }

  boolean endsWith(Object shard) {
    return shard.equals(home);
  }

  /** Decides about a message to this shard, which may be of an earlier stay. */
  Step next(Sent sent, long now) {
    if (sent.stay() != this && home != null && now - foundNanos >= GRACE) {
      return Step.GIVE_UP;
    }
    Duration maxSilence = sent.maxSilence();
    long waited = now - sent.nanos();
    if (maxSilence != null
        && unheard > 0
        && Math.min(waited, now - silentNanos) >= maxSilence.toNanos()) {
      return Step.GIVE_UP;
    }
    if (Math.min(waited, now - probedNanos) < PROBES.after(Math.max(1, unheard)).toNanos()) {
      return Step.WAIT;
    }
    silentNanos = unheard == 0 ? now : silentNanos;
    probedNanos = now;
    unheard++;
    return Step.PROBE;
  }
}
