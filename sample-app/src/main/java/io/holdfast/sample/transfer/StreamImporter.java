// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.console.internal.cloudevents.PayloadTypes;
import io.holdfast.console.internal.cloudevents.Reimport;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;

/**
 * Appends events of a log to one stream, for the demo and for the HTTP API. If the store is
 * unavailable or the outcome is unknown, the append is retried. Each event has its id and version
 * from the log, so it cannot be stored twice.
 *
 * @param onRetry gets the failure and the number of each attempt that will be retried
 */
public record StreamImporter(
    Sender sender, long maxBackoffMillis, ObjIntConsumer<EventStoreException> onRetry) {
  public static final int MAX_ATTEMPTS = 8;
  private static final long BASE_BACKOFF_MILLIS = 100;

  /** Makes one request to the store. */
  public interface Sender {
    CompletionStage<AppendOutcome> send(List<NewEvent<?>> events, long expectedVersion);
  }

  /** Appends events together after this version, and returns the outcome of the last attempt. */
  public CompletionStage<AppendOutcome> append(List<NewEvent<JsonNode>> events, long version) {
    return attempt(events, version, 1);
  }

  /**
   * Appends one event. If its version is taken, asks whether an earlier release has stored it in
   * another form. That second request never writes.
   */
  public CompletionStage<AppendOutcome> appendOrRecognize(NewEvent<JsonNode> event, long version) {
    return append(List.of(event), version)
        .thenCompose(outcome -> {
          Optional<NewEvent<JsonNode>> former =
              isTaken(version, outcome) ? Reimport.formerly(event) : Optional.empty();
          return former.isPresent()
              ? append(List.of(former.get()), version)
              : CompletableFuture.completedFuture(outcome);
        });
  }

  /** Whether the stream has another event after this version. */
  public static boolean isTaken(long version, AppendOutcome outcome) {
    return outcome instanceof AppendOutcome.Conflict conflict
        && conflict.exception().actualVersion() > version;
  }

  private CompletionStage<AppendOutcome> attempt(
      List<NewEvent<JsonNode>> events, long version, int number) {
    return sender
        .send(events.stream().<NewEvent<?>>map(PayloadTypes::toAppend).toList(), version)
        .thenCompose(outcome -> {
          if (number < MAX_ATTEMPTS
              && outcome.failure().filter(StreamImporter::isTemporary).isPresent()) {
            onRetry.accept(outcome.failure().orElseThrow(), number);
            long millis = Math.min(maxBackoffMillis, BASE_BACKOFF_MILLIS << number);
            return CompletableFuture.runAsync(
                    () -> {}, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS))
                .thenCompose(due -> attempt(events, version, number + 1));
          }
          return CompletableFuture.completedFuture(outcome);
        });
  }

  private static boolean isTemporary(EventStoreException failure) {
    return failure instanceof UnknownOutcomeException
        || (failure instanceof UnavailableException && !(failure instanceof DamagedDataException));
  }
}
