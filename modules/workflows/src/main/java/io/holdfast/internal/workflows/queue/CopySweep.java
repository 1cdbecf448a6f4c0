// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.workflows.Engine;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.common.WarningSummary;
import io.holdfast.workflows.WorkflowEvent.ProcessInputIgnored;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Deletes the {@link InputCopies} that have outlived their steps: because a node has crashed in
 * between, or because release 918bfe39 took the step, which deleted none. The node that fires the
 * deadlines finds their notes in the feed, soon after it takes over, and then every ten minutes.
 *
 * <p>A snapshot of the manager's start stream has the time before which no copy is left. Without
 * it, the sweep begins at the manager's start. Only one thread may call {@link #poll}.
 */
public final class CopySweep {
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** A sweep reads up to a day of the feed, which must not hold up the deadlines of a takeover. */
  private static final long FIRST_DELAY_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** The feed orders the events of different nodes only roughly by their times. */
  private static final long MARGIN_MILLIS = TimeUnit.MINUTES.toMillis(5);

  private static final long SAVE_INTERVAL_MILLIS = TimeUnit.DAYS.toMillis(1);
  private static final String SNAPSHOT = "copies-swept";
  private static final int PAGE = 250;

  private final Engine engine;
  private final EventStore store;
  private final Host host;
  private final LongSupplier nowMillis;
  private final WarningSummary failures = new WarningSummary();
  private volatile long sweptMillis;
  private CompletableFuture<?> running = completedFuture(true);
  private long nextNanos = System.nanoTime() + FIRST_DELAY_NANOS;

  public CopySweep(Engine engine, Host host, LongSupplier nowMillis) {
    this.engine = engine;
    this.store = engine.routing.processes().store();
    this.host = host;
    this.nowMillis = nowMillis;
  }

  /** Begins a sweep if one is due. Never waits. */
  public void poll() {
    if (running.isDone() && System.nanoTime() - nextNanos >= 0) {
      nextNanos = System.nanoTime() + INTERVAL_NANOS;
      running =
          StageFailures.caught(this::sweep)
              .whenComplete((done, failure) -> {
                if (failure != null && host.firesDeadlines()) {
                  failures.warn(
                      "Copies of handled events of '%s' will be deleted later"
                          .formatted(engine.routing.processes().entityType()),
                      failure);
                }
              });
    }
  }

  private CompletionStage<Void> sweep() {
    return store
        .getStreamInfo(startStream(), ReadConsistency.OWNER)
        .thenCompose(stream -> store.readSnapshot(stream, SNAPSHOT, /* schemaVersion= */ 1))
        .thenCombine(
            engine.start.marks(),
            (saved, marks) ->
                saved.flatMap(Memos::contentOf).map(Long::valueOf).orElse(marks.firstMillis()))
        .thenCompose(saved ->
            sweepFrom(Math.max(sweptMillis, saved))
                .thenCompose(swept -> {
                  sweptMillis = swept;
                  return swept - saved < SAVE_INTERVAL_MILLIS ? completedFuture(null) : save(swept);
                }));
  }

  private String startStream() {
    return engine.routing.startType() + "|marks";
  }

  /** After a failure, the next node reads more. */
  private CompletionStage<Void> save(long swept) {
    Object state = Memos.asState(String.valueOf(swept));
    return Memos.saveSnapshot(
            store, startStream(), SNAPSHOT, StreamInfo::version, state, /* subject= */ null)
        .exceptionally(failure -> null);
  }

  /** Completes with the time of the first event that still waits, or else that of its own start. */
  private CompletionStage<Long> sweepFrom(long fromMillis) {
    AtomicLong swept = new AtomicLong(nowMillis.getAsLong());
    Instant from = Instant.ofEpochMilli(Math.max(0, fromMillis - MARGIN_MILLIS));
    return scan(FeedOffset.since(from), swept)
        .exceptionallyCompose(failure ->
            StageFailures.unwrap(failure).getCause() instanceof ExpiredOffsetException
                ? scan(FeedOffset.streamsFirst(), swept)
                : failedFuture(failure))
        .thenApply(done -> swept.get());
  }

  /** The memos are rarer than the envelopes, and have the same notes. */
  private CompletionStage<Void> scan(FeedOffset from, AtomicLong swept) {
    FeedFilter memos =
        engine.routing.processes().filter().eventType(ProcessInputIgnored.class.getSimpleName());
    AtomicReference<FeedOffset> next = new AtomicReference<>(from);
    return Loop.whileTrue(() -> {
      List<StreamDomainEvent<?>> page = new ArrayList<>();
      Host.Visitor collect =
          (stream, version, event) -> {
            if (!host.firesDeadlines()) {
              throw new IllegalStateException("the deadlines have left this node");
            }
            event.filter(it -> InputNote.in(it).isPresent()).ifPresent(page::add);
            return page.size() < PAGE;
          };
      return host.scan(memos, requireNonNull(next.get()), collect)
          .thenAccept(next::set)
          .thenCompose(done ->
              Loop.each(
                  page.stream()
                      .collect(Collectors.groupingBy(StreamDomainEvent::streamId))
                      .values(),
                  notes -> sweepProcess(notes, swept)))
          .thenApply(done -> page.size() >= PAGE);
    });
  }

  /** A process that cannot be read keeps its copies, and does not hold up the others. */
  private CompletionStage<Void> sweepProcess(List<StreamDomainEvent<?>> notes, AtomicLong swept) {
    String id = engine.routing.ownerOf(notes.get(0).streamId()).orElseThrow();
    return engine
        .processes
        .load(id)
        .thenCompose(state -> {
          List<StreamDomainEvent<?>> handled = new ArrayList<>();
          for (StreamDomainEvent<?> it : notes) {
            if (state.awaits(
                engine.processes.envelopeId(id, InputNote.in(it).orElseThrow().inputId()))) {
              swept.accumulateAndGet(it.timestamp(), Math::min);
            } else {
              handled.add(it);
            }
          }
          return engine.copies.delete(id, handled);
        })
        .exceptionally(failure -> {
          swept.accumulateAndGet(notes.get(0).timestamp(), Math::min);
          return null;
        });
  }
}
