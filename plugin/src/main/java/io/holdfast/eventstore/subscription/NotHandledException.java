// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A durable subscription has not handled the events for which {@code awaitHandled} or {@code
 * awaitCaughtUp} waited. This says nothing about the append: the events are stored, except with
 * {@link Reason#NOT_STORED}. Do not append them again.
 */
public final class NotHandledException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why the wait has ended. */
  public enum Reason {
    /** The timeout has expired. The subscription will handle the event later. */
    TIMED_OUT,
    /**
     * The handler has failed too many times, and the event is parked. It is handled when the parked
     * events are replayed.
     */
    PARKED,
    /** The stream has no event with this version yet. */
    NOT_STORED,
    /** 10,000 calls are already waiting for the subscription on this node. */
    TOO_MANY_CALLS,
    /**
     * This node cannot check: the subscription was not started, the stream's version cannot be
     * read, or the actor system has terminated. The cause has the details.
     */
    UNAVAILABLE
  }

  private final Reason reason;
  private final String streamId;
  private final long version;
  private final State state;
  private final transient @Nullable Lag lag;

  /** For any reason but a timeout. */
  public NotHandledException(
      Reason reason, String streamId, long version, String message, @Nullable Throwable cause) {
    this(reason, streamId, version, State.UNKNOWN, null, message, cause);
  }

  /**
   * For a timeout.
   *
   * @param state the last state that the instance has reported
   * @param lag how far the instance is behind; null if that is not known
   */
  public NotHandledException(
      String streamId, long version, State state, @Nullable Lag lag, String message) {
    this(Reason.TIMED_OUT, streamId, version, state, lag, message, null);
  }

  private NotHandledException(
      Reason reason,
      String streamId,
      long version,
      State state,
      @Nullable Lag lag,
      String message,
      @Nullable Throwable cause) {
    super(message, cause);
    this.reason = requireNonNull(reason, "reason");
    this.streamId = requireNonNull(streamId, "streamId");
    this.version = version;
    this.state = requireNonNull(state, "state");
    this.lag = lag;
  }

  /** Why the wait has ended. */
  public Reason reason() {
    return reason;
  }

  /** The id of the event's stream; {@code *} if {@code awaitCaughtUp} names no event. */
  public String streamId() {
    return streamId;
  }

  /**
   * The event's version; of several events, that of the last one, or of the parked one. 0 if {@code
   * awaitCaughtUp} names no event.
   */
  public long version() {
    return version;
  }

  /**
   * After a timeout, the state of the instance that handles the stream. {@link State#UNKNOWN} if
   * the instance gave no answer: it is currently moving to another node, or no node runs it.
   */
  public State state() {
    return state;
  }

  /**
   * After a timeout, how far the instance was behind when it last checked. Empty if the instance
   * gave no answer.
   */
  public Optional<Lag> lag() {
    return Optional.ofNullable(lag);
  }
}
