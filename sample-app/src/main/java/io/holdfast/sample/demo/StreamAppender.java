// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.sample.common.Stages;
import io.holdfast.sample.transfer.StreamImporter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Imports the events of one stream one at a time, and measures each append. */
final class StreamAppender {
  private static final Logger log = LoggerFactory.getLogger(StreamAppender.class);
  private static final long MAX_BACKOFF_MILLIS = 5_000;

  private final EventStore store;
  private final LogStream stream;
  private final AppendStatistics statistics;
  private final Progress progress;
  private final StreamImporter importer =
      new StreamImporter(this::send, MAX_BACKOFF_MILLIS, this::countRetry);

  StreamAppender(
      EventStore store, LogStream stream, AppendStatistics statistics, Progress progress) {
    this.store = store;
    this.stream = stream;
    this.statistics = statistics;
    this.progress = progress;
  }

  /**
   * Appends all events.
   *
   * @return fails with the store's last failure if the retries did not help
   */
  CompletionStage<StreamOutcome> append() {
    CompletionStage<Void> done = CompletableFuture.completedStage(null);
    List<NewEvent<JsonNode>> events = stream.events();
    for (int i = 0; i < events.size(); i++) {
      int version = i;
      done = done.thenCompose(previous -> appendOne(events.get(version), version));
    }
    return done.<StreamOutcome>thenApply(all -> new StreamOutcome.Appended(stream))
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof ConcurrencyException conflict
                ? CompletableFuture.completedStage(conflicted(conflict))
                : CompletableFuture.failedStage(failure));
  }

  private StreamOutcome conflicted(ConcurrencyException conflict) {
    progress.advance(stream.events().size() - conflict.expectedVersion());
    return new StreamOutcome.Conflicted(stream, conflict);
  }

  private CompletionStage<Void> appendOne(NewEvent<JsonNode> event, long version) {
    long startNanos = System.nanoTime();
    return importer
        .appendOrRecognize(event, version)
        .thenAccept(outcome -> count(outcome.orThrow(), startNanos));
  }

  private CompletionStage<AppendOutcome> send(List<NewEvent<?>> single, long version) {
    return store.tryAppend(
        AppendEventInput.of(stream.streamId(), single.get(0)).withExpectedVersion(version));
  }

  private void count(AppendOutcome.Stored stored, long startNanos) {
    if (stored instanceof AppendOutcome.AlreadyAppended) {
      statistics.alreadyStored();
    } else {
      statistics.appended(System.nanoTime() - startNanos);
    }
    progress.advance();
  }

  private void countRetry(EventStoreException failure, int attempt) {
    log.warn(
        "Attempt {} of {} failed: {}", attempt, StreamImporter.MAX_ATTEMPTS, failure.getMessage());
    statistics.repeated();
  }
}
