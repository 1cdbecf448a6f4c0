// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.process.ProcessStreams;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Deletes finished processes; see {@link ProcessManager#deleteAfter}. The event {@link
 * ProcessEnded} gets an entry in the {@link TimingWheel}, as a deadline does. Thread-safe.
 */
public record Retention(
    long delayMillis, TypedStreams<Object> streams, ProcessStreams processes, FormerMarks start) {
  /** How long to wait before another look at a process whose commands are overdue. */
  private static final long MIN_WAIT_MILLIS = 60_000;

  /** Does nothing unless the entry is that of a process's end. */
  public CompletionStage<Void> wake(DeadlineQueued entry, TimingWheel wheel) {
    String streamId = streams.streamId(entry.processId());
    return streams
        .store()
        .readStream(streamId, Reads.versions(entry.version(), entry.version()))
        .thenCompose(page ->
            page.stream().closed()
                    || page.events().stream().noneMatch(it -> it.payload() instanceof ProcessEnded)
                ? completedFuture(null)
                : finishTime(entry.processId(), wheel.nowMillis())
                    .thenCompose(
                        finish -> deleteAt(finish + delayMillis, page.stream(), entry, wheel)));
  }

  /** The time of its last event, or a time before which an open command will have no answer. */
  private CompletionStage<Long> finishTime(String id, long nowMillis) {
    return processes
        .load(id)
        .thenCompose(state -> processes.messages.toCome(id, state, start))
        .thenCompose(open ->
            open.isEmpty()
                ? streams
                    .store()
                    .readLastEvent(streams.streamId(id))
                    .thenApply(last -> last.map(StreamDomainEvent::timestamp).orElse(0L))
                : completedFuture(
                    open.stream()
                        .flatMap(it -> it.due().stream())
                        .map(Instant::toEpochMilli)
                        .reduce(nowMillis + MIN_WAIT_MILLIS, Math::max)));
  }

  /** The exact version lets any append win that has come since the first read. */
  private CompletionStage<Void> deleteAt(
      long due, StreamInfo stream, DeadlineQueued entry, TimingWheel wheel) {
    return due > wheel.nowMillis()
        ? wheel.add(
            List.of(
                new DeadlineQueued(
                    entry.processId(), entry.version(), due, due, /* failures= */ 0)))
        : streams
            .store()
            .deleteStream(stream.streamId(), ExpectedVersion.exactly(stream.version()))
            .thenAccept(deleted -> {});
  }
}
