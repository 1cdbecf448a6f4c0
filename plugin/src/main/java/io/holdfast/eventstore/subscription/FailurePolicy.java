// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a durable subscription does with an event on which its handler keeps failing, or
 * which cannot be deserialized. An event is parked after {@code holdfast.subscription.max-attempts}
 * failures, or after a {@link ParkEventException}. Immutable.
 */
public final class FailurePolicy {
  private static final int DEFAULT_BOUND = 1_000;
  private static final int MAX_BOUND = 10_000;
  private static final int UNBOUNDED = Integer.MAX_VALUE;

  private final int maxParked;

  private FailurePolicy(int maxParked) {
    this.maxParked = maxParked;
  }

  /**
   * Retries the event until it is handled, even after a {@link ParkEventException}. All later
   * events of its instance wait. The subscription recovers from an outage of any length
   * automatically. Only a {@linkplain DurableSubscription#acceptRollback rollback} or an operator's
   * {@code holdfast subscriptions skip} parks an event. Once an operator has used that command,
   * later events of a parked event's stream are parked behind it, as under {@link #parkStream()}.
   */
  public static FailurePolicy retryForever() {
    return new FailurePolicy(0);
  }

  /** Like {@link #parkStream(int)}, with up to 1,000 parked events per instance. */
  public static FailurePolicy parkStream() {
    return parkStream(DEFAULT_BOUND);
  }

  /**
   * Parks the event, and the later events of its stream behind it. Other streams continue. When the
   * event is {@linkplain DurableSubscription#replayParked() replayed} or {@linkplain
   * DurableSubscription#discardParked discarded}, the later ones follow in order.
   *
   * <p>Other streams wait for at most a second of backoff. After that, the event gets its remaining
   * attempts between their events. It counts as parked only when the last one has failed.
   *
   * @param maxParked 1–10,000. An instance with this many parked events waits instead of parking
   *     another one
   */
  public static FailurePolicy parkStream(int maxParked) {
    if (maxParked < 1 || maxParked > MAX_BOUND) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "a bound of %,d parked events: must be from 1 to %,d; to park none, use retryForever()",
              maxParked,
              MAX_BOUND));
    }
    return new FailurePolicy(maxParked);
  }

  /** Parks only the event. Later events of its stream overtake it. */
  public static FailurePolicy parkEvent() {
    return new FailurePolicy(UNBOUNDED);
  }

  /** Whether the handler gets no event while an earlier one of its stream is parked. */
  public boolean keepsOrder() {
    return maxParked != UNBOUNDED;
  }

  /**
   * The maximum number of parked events per instance; {@link Integer#MAX_VALUE} if there is no
   * bound.
   */
  public int maxParked() {
    return maxParked;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FailurePolicy policy && maxParked == policy.maxParked;
  }

  @Override
  public int hashCode() {
    return maxParked;
  }

  @Override
  public String toString() {
    return switch (maxParked) {
      case 0 -> "retryForever";
      case UNBOUNDED -> "parkEvent";
      default -> "parkStream(%s)".formatted(maxParked);
    };
  }
}
