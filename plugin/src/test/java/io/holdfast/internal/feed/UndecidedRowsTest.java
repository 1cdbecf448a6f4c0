// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.feed.cursor.LogCursor;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.feed.verdicts.EntryVerdicts;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.WriterList;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The lookups of a reader whose writers are slow to settle their rows. */
class UndecidedRowsTest implements LogCursor.Host, EntryFilter {
  private record Step(long nanos, Runnable action) {}

  private final Queue<Step> steps = new PriorityQueue<>(Comparator.comparingLong(Step::nanos));
  private long nanos;
  private final Clocks clocks =
      new Clocks(() -> Instant.EPOCH.plusNanos(nanos), () -> ++nanos, this::pause);

  private final Set<String> askedStreams = new TreeSet<>();
  private final CompletableFuture<Void> answers = new CompletableFuture<>();
  private final ModelKeyspace keyspace =
      new ModelKeyspace() {
        @Override
        public CompletionStage<Optional<StreamOwnership>> readOwnership(String id) {
          askedStreams.add(id);
          return answers.thenCompose(allowed -> super.readOwnership(id));
        }
      };
  private final LogCache logs =
      new LogCache(keyspace, keyspace, SimulatedReader.SETTINGS, clocks, 1 << 20, () -> {});

  @Test
  void asksForOneRowAtATimeWhileCassandraIsSlow() {
    List.of("a", "b", "c").forEach(stream -> log(newWriter(), 1, stream));
    startReader();
    pass(Duration.ofSeconds(5));
    assertThat(askedStreams).hasSize(1);

    answers.complete(null);
    pass(Duration.ofMillis(100));
    assertThat(askedStreams).containsExactly("a", "b", "c");
  }

  @Test
  void asksOnlyWhenTheLogHasStoppedGrowing() {
    UUID writer = newWriter();
    log(writer, 1, "a");
    startReader();
    for (int position = 2; position < 10; position++) {
      pass(Duration.ofMillis(500));
      log(writer, position, "b" + position);
    }
    assertThat(askedStreams).isEmpty();

    pass(Duration.ofSeconds(3));
    assertThat(askedStreams).containsExactly("a");
  }

  private UUID newWriter() {
    UUID id = new UUID(0, keyspace.writers.size() + 1L);
    assertThat(new WriterList(keyspace).register(id, Instant.EPOCH)).isCompleted();
    return id;
  }

  /** Logs a row that decides no other. */
  private void log(UUID writer, long position, String stream) {
    List<LogEntry> entries = List.of(new LogEntry(stream, 1, 1, 1, Set.of(), Set.of()));
    keyspace.insertLogRow(
        writer, new LogRow(position, entries, 1, Map.of(), Map.of(), List.of(), 1, Instant.EPOCH));
    logs.hinted(writer, position + 1);
  }

  private void startReader() {
    Duration delay = SimulatedReader.SETTINGS.settleDelay();
    new LogCursor(
            new LogCursor.Node(
                logs,
                new EntryVerdicts(keyspace, clocks, delay),
                SimulatedReader.SETTINGS,
                clocks,
                new Measurements()),
            this,
            new FeedRange(
                "0123456789abcdef",
                FeedPosition.BEGINNING.logPositions().orElseThrow(),
                Optional.empty()),
            this,
            (cause, interval) -> {})
        .start();
  }

  private CompletionStage<Void> pause(Duration time) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    steps.add(new Step(nanos + time.toNanos() + 1_000, () -> passed.complete(null)));
    return passed;
  }

  private void pass(Duration time) {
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
    throw new AssertionError("no event is stored");
  }

  @Override
  public void complete() {
    throw new AssertionError("the reader has no end");
  }

  @Override
  public void fail(Throwable failure) {
    throw new AssertionError(failure);
  }

  @Override
  public boolean selects(LogEntry entry) {
    return true;
  }

  @Override
  public boolean wants(LogEntry entry, long from) {
    return true;
  }

  @Override
  public FeedFilter.SliceRange slices() {
    return FeedFilter.all().sliceRange();
  }
}
