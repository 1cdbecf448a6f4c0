// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import org.jspecify.annotations.Nullable;

/**
 * An operation of the event store failed. The class identifies one of four outcomes:
 *
 * <ul>
 *   <li>{@link RejectedException}: the input is invalid; do not retry it unchanged.
 *   <li>{@link ConcurrencyException}: read the stream and decide again.
 *   <li>{@link UnavailableException}: nothing is stored; try again later, unless it is a {@link
 *       DamagedDataException}.
 *   <li>{@link UnknownOutcomeException}: the events may be stored, or may still be stored later;
 *       retry the append with the same event ids.
 * </ul>
 *
 * <p>Futures of {@link EventStore} complete with one of these exceptions, unwrapped. {@link
 * java.util.concurrent.CompletableFuture#get} and {@code join} wrap it in their own exceptions.
 */
public abstract sealed class EventStoreException extends RuntimeException
    permits ConcurrencyException, RejectedException, UnavailableException, UnknownOutcomeException {
  private static final long serialVersionUID = 1L;

  private final String streamId;

  EventStoreException(String streamId, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.streamId = streamId;
  }

  /** The id of the stream that the operation was for; {@code *} if it was for all streams. */
  public String streamId() {
    return streamId;
  }

  /**
   * {@code UNKNOWN} for an {@link UnknownOutcomeException}, and {@code NOT_STORED} for all others.
   */
  public WriteStatus writeStatus() {
    return this instanceof UnknownOutcomeException ? WriteStatus.UNKNOWN : WriteStatus.NOT_STORED;
  }
}
