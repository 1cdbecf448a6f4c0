// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.feed.cursor.LogCursor;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.feed.verdicts.EntryVerdicts;
import io.holdfast.internal.metrics.Measurements;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A live cursor on one thread and a virtual clock. */
class SteppedReader implements LogCursor.Host {
  private record Step(long nanos, Runnable action) {}

  private final Queue<Step> steps = new PriorityQueue<>(Comparator.comparingLong(Step::nanos));
  private long nanos;
  private final Clocks clocks =
      new Clocks(() -> Instant.EPOCH.plusNanos(nanos), () -> ++nanos, this::pause);

  final LogCache logs;
  private final ModelKeyspace keyspace;

  SteppedReader(ModelKeyspace keyspace) {
    this.keyspace = keyspace;
    logs = new LogCache(keyspace, keyspace, SimulatedReader.SETTINGS, clocks, 1 << 20, () -> {});
  }

  void start(FeedPosition from, EntryFilter filter) {
    Duration delay = SimulatedReader.SETTINGS.settleDelay();
    new LogCursor(
            new LogCursor.Node(
                logs,
                new EntryVerdicts(keyspace, clocks, delay),
                SimulatedReader.SETTINGS,
                clocks,
                new Measurements()),
            filter,
            new FeedRange("0123456789abcdef", from.logPositions().orElseThrow(), Optional.empty()),
            this,
            (cause, interval) -> {})
        .start();
  }

  private CompletionStage<Void> pause(Duration time) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    steps.add(new Step(nanos + time.toNanos() + 1_000, () -> passed.complete(null)));
    return passed;
  }

  void pass(Duration time) {
    long end = nanos + time.toNanos();
    while (!steps.isEmpty() && steps.element().nanos() <= end) {
      Step next = steps.remove();
      nanos = Math.max(nanos, next.nanos());
      next.action().run();
    }
    nanos = Math.max(nanos, end);
  }

  @Override
  public void execute(Runnable step) {
    steps.add(new Step(++nanos, step));
  }

  @Override
  public boolean hasDemand() {
    return true;
  }

  @Override
  public void emit(List<WantedRow> rows) {
    throw new AssertionError("no event is expected");
  }

  @Override
  public void complete() {
    throw new AssertionError("the reader has no end");
  }

  @Override
  public void fail(Throwable failure) {
    throw new AssertionError(failure);
  }
}
