// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.calls;

import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.Reason;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.FailureKind;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.serialization.SerializationException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Creates the exceptions of the event store's public API: from a stream's negative reply, from
 * invalid input, or from a failure of storage. The exception's class tells the caller whether the
 * request was rejected, met a conflict, was unavailable (nothing stored), or has an unknown
 * outcome.
 */
public final class Refusals {
  /** Stands for the stream id in exceptions that concern no single stream. */
  public static final String ALL_STREAMS = "*";

  private Refusals() {}

  public static EventStoreException of(String streamId, StreamReply reply) {
    return switch (reply) {
      case StreamReply.Conflict conflict ->
          new ConcurrencyException(
              streamId, conflict.expectedVersion(), conflict.actualVersion(), conflict.reason());
      case StreamReply.Closed _ -> new StreamClosedException(streamId);
      case StreamReply.Rejected rejected ->
          new RejectedException(streamId, "stream '%s': %s".formatted(streamId, rejected.reason()));
      case StreamReply.Overloaded overloaded ->
          // Concatenates instead of formatting, because refusing under overload must be cheap.
          new OverloadedException(
              streamId, "stream '" + streamId + "' is overloaded: " + overloaded.reason());
      case StreamReply.Unavailable unavailable ->
          damageIn(streamId, unavailable.reason())
              .orElseGet(() ->
                  new UnavailableException(
                      streamId,
                      "stream '%s' is unavailable: %s".formatted(streamId, unavailable.reason())));
      case StreamReply.Unknown unknown ->
          new UnknownOutcomeException(
              streamId,
              "the request to stream '%s' has an unknown outcome: %s"
                  .formatted(streamId, unknown.reason()),
              damageIn(streamId, unknown.reason()).orElse(null));
      default -> throw new IllegalStateException("unexpected answer " + reply);
    };
  }

  private static Optional<UnavailableException> damageIn(String streamId, String reason) {
    return Reason.decode(reason) instanceof Reason.Damage damage
        ? Optional.of(
            new DamagedDataException(
                streamId, damage.message(), new DamageException(streamId, damage.message())))
        : Optional.empty();
  }

  /** Throws if a check of the input has found a problem. */
  public static void reject(String streamId, Optional<String> problem) {
    if (problem.isPresent()) {
      throw new RejectedException(streamId, "stream '%s': %s".formatted(streamId, problem.get()));
    }
  }

  /**
   * Returns every failure as a failed stage, including invalid input, and does not wrap the event
   * store's exceptions.
   */
  public static <T> CompletableFuture<T> checked(Supplier<CompletionStage<T>> operation) {
    try {
      return Stages.unwrapped(operation.get());
    } catch (EventStoreException rejected) {
      return CompletableFuture.failedFuture(rejected);
    }
  }

  /** The exception for events that were not sent, because a key could not be loaded. */
  public static EventStoreException notEncrypted(String streamId, Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    return new UnavailableException(
        streamId,
        "the events for stream '%s' could not be encrypted: %s"
            .formatted(streamId, cause.getMessage()),
        cause);
  }

  /** The exception for a failed write of a snapshot or of a subject's key. */
  public static EventStoreException notStored(String streamId, String problem, Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    if (cause instanceof EventStoreException known) {
      return known;
    }
    String message = "%s: %s".formatted(problem, cause.getMessage());
    return cause instanceof StorageException storage && storage.effect() == Effect.NONE
        ? new UnavailableException(streamId, message, cause)
        : new UnknownOutcomeException(streamId, message, cause);
  }

  public static EventStoreException readFailure(String streamId, Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    if (cause instanceof EventStoreException known) {
      return known;
    }
    String message = String.valueOf(cause.getMessage());
    return switch (cause instanceof SerializationException
        ? FailureKind.INVALID_INPUT
        : FailureKind.of(cause)) {
      case DAMAGE -> {
        DamageException damage = DamageException.in(cause).orElseThrow();
        yield new DamagedDataException(
            damage.persistenceId().orElse(streamId), String.valueOf(damage.getMessage()), cause);
      }
      case OVERLOAD -> new OverloadedException(streamId, message);
      case INVALID_INPUT -> new RejectedException(streamId, message, cause);
      case OUTAGE, SETUP, INVALID_STATE ->
          new UnavailableException(
              streamId,
              "events of stream '%s' could not be read: %s".formatted(streamId, message),
              cause);
    };
  }
}
