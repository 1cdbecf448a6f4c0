// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.transfer;

import io.holdfast.console.internal.cloudevents.Reimport;
import io.holdfast.console.internal.http.AppendPlot;
import io.holdfast.console.internal.http.Failures;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Appends the next events of one stream of an import. Each event is appended at its version in the
 * log, so that a retried import stores nothing twice. Only the store decides whether an event is
 * stored already. An append that expects a version which the stream has left behind is therefore a
 * query: it never writes.
 */
final class ImportWindow {
  private final EventStore store;
  private final String streamId;
  private final CloudEventImport.Options options;
  private final ImportCount count;
  private final AppendPlot plot;
  private final StreamImporter importer =
      new StreamImporter(this::send, Long.MAX_VALUE, (failure, attempt) -> {});

  ImportWindow(
      EventStore store,
      String streamId,
      CloudEventImport.Options options,
      ImportCount count,
      AppendPlot plot) {
    this.store = store;
    this.streamId = streamId;
    this.options = options;
    this.count = count;
    this.plot = plot;
  }

  /**
   * Appends events up to the first one that cannot be stored.
   *
   * @param version the version of the event before them
   * @return whether the import of the stream can go on; does not fail because of the store's
   *     answers, which are counted
   */
  CompletionStage<Boolean> append(List<LogEvent> events, long version) {
    CompletionStage<Boolean> done =
        options.dryRun() || options.strict()
            ? compare(events, version)
            : together(events, version)
                .thenCompose(outcome ->
                    isAboutEvents(outcome)
                        ? compare(events, version)
                        : completed(isStored(events, version, outcome)));
    return done.exceptionally(
        failure -> fail(events, String.valueOf(Failures.problem(failure).getMessage())));
  }

  private static boolean isAboutEvents(AppendOutcome outcome) {
    return outcome instanceof AppendOutcome.Conflict || outcome instanceof AppendOutcome.Rejected;
  }

  private static CompletionStage<Boolean> completed(boolean result) {
    return CompletableFuture.completedFuture(result);
  }

  /** Compares events with those that the stream has at their versions, and appends the others. */
  private CompletionStage<Boolean> compare(List<LogEvent> events, long version) {
    return store
        .getStreamInfo(streamId)
        .thenCompose(stream -> {
          int stored = within(events, stream.version() - version);
          if (stored > 0 && !stream.exists()) {
            return completed(
                fail(
                    events,
                    "the events of stream '%s' were deleted, up to version %s"
                        .formatted(streamId, stream.version())));
          }
          // Deleted events cannot be compared. Those after them can.
          int deleted = within(events, stream.firstVersion() - 1 - version);
          count.repeated(deleted);
          return inParts(events.subList(deleted, stored), version + deleted)
              .thenCompose(same ->
                  same
                      ? add(events.subList(stored, events.size()), version + stored, stream)
                      : completed(false));
        });
  }

  private static int within(List<LogEvent> events, long number) {
    return (int) Math.max(0, Math.min(events.size(), number));
  }

  /** Appends events that the stream does not have yet. */
  private CompletionStage<Boolean> add(List<LogEvent> events, long version, StreamInfo stream) {
    if (events.isEmpty()) {
      return completed(true);
    }
    if (stream.closed()) {
      return completed(fail(events, "stream '%s' is closed".formatted(streamId)));
    } else if (options.dryRun()) {
      count.appended(events.size());
      return completed(true);
    }
    return options.strict()
        ? together(events, version).thenApply(outcome -> isStored(events, version, outcome))
        : inParts(events, version);
  }

  /** Appends events together. If one of them is refused, finds it by halves. */
  private CompletionStage<Boolean> inParts(List<LogEvent> events, long version) {
    if (events.isEmpty()) {
      return completed(true);
    } else if (events.size() == 1) {
      return importer
          .appendOrRecognize(events.get(0).event(), version)
          .thenApply(outcome -> isStored(events, version, outcome));
    }
    return together(events, version)
        .thenCompose(outcome -> {
          if (!isAboutEvents(outcome)) {
            return completed(isStored(events, version, outcome));
          }
          int half = events.size() / 2;
          return inParts(events.subList(0, half), version)
              .thenCompose(done ->
                  done
                      ? inParts(events.subList(half, events.size()), version + half)
                      : completed(false));
        });
  }

  /** A stored event with other attributes is a failure, but leaves the next versions free. */
  private boolean repeated(List<LogEvent> events, List<StreamDomainEvent<?>> stored) {
    boolean areSame = true;
    for (int i = 0; i < events.size(); i++) {
      Optional<String> difference = Reimport.difference(events.get(i).event(), stored.get(i));
      if (difference.isEmpty()) {
        count.repeated(1);
      } else {
        areSame = false;
        fail(
            events.subList(i, i + 1),
            "stream '%s' has this event at version %s, but %s; a stored event cannot be changed"
                .formatted(streamId, stored.get(i).version(), difference.get()));
      }
    }
    return areSame || !options.strict();
  }

  private boolean isStored(List<LogEvent> events, long version, AppendOutcome outcome) {
    if (outcome instanceof AppendOutcome.Appended) {
      count.appended(events.size());
      return true;
    } else if (outcome instanceof AppendOutcome.AlreadyAppended already) {
      return repeated(events, already.events());
    }
    return fail(
        events,
        StreamImporter.isTaken(version, outcome)
            ? "stream '%s' has another event at version %s".formatted(streamId, version + 1)
            : String.valueOf(Failures.problem(outcome.failure().orElseThrow()).getMessage()));
  }

  /** Counts the first event as failed. */
  private boolean fail(List<LogEvent> events, String reason) {
    count.failed();
    count.addReason(events.get(0).place() + ": " + reason);
    return false;
  }

  private CompletionStage<AppendOutcome> together(List<LogEvent> events, long version) {
    return importer.append(events.stream().map(LogEvent::event).toList(), version);
  }

  private CompletionStage<AppendOutcome> send(List<NewEvent<?>> events, long version) {
    return plot.measure(
        store.tryAppend(AppendBatchInput.of(streamId, events).withExpectedVersion(version)));
  }
}
