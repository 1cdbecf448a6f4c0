// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.summary;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.log.LogAnnex;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.writerlog.EarlierWriters;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.SuspectedWriters;
import io.holdfast.internal.writerlog.WriterListReader;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the summaries up to date. Each node summarizes the logs that it writes, when they have
 * grown enough. The node with the newest running writer also completes the logs that have ended,
 * including those of imports and of earlier builds. Only costs depend on this division.
 * Thread-safe.
 */
public final class BackgroundSummaries {
  /** Readers do not look for summaries of fewer rows. */
  public static final int MIN_ROWS = 8;

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundSummaries.class);

  /** The new rows and entries that are worth a summary after the interval. */
  private static final long MIN_GROWTH = 1_000;

  /**
   * The growth that does not wait for the interval, so that a busy log causes no bursts of work.
   */
  private static final long MAX_GROWTH = 10_000;

  /** The newest writer may make no summaries, so some other node stands in about this often. */
  private static final int ROUNDS_PER_STAND_IN = 10;

  /** The end of a log's decided rows, and its rows and entries that have no summary. */
  private record Growth(long end, long size) {
    Growth plus(Growth more) {
      return new Growth(Math.max(end, more.end), size + more.size);
    }
  }

  private final CassandraStorage storage;
  private final Summarizer summarizer;
  private final Clocks clocks;
  private final Optional<Duration> interval;
  private final WriterListReader list;
  private final Map<UUID, Growth> ownLogs = new ConcurrentHashMap<>();
  private final Set<UUID> completed = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isAtOwnLogs = new AtomicBoolean();
  private final AtomicBoolean isAtEndedLogs = new AtomicBoolean();
  private volatile Moment lastRound;

  public BackgroundSummaries(
      CassandraStorage storage, Summarizer summarizer, Clocks clocks, Section store) {
    this.storage = storage;
    this.summarizer = summarizer;
    this.clocks = clocks;
    this.interval = SummarySettings.of(store).interval();
    this.list = new WriterListReader(storage, ownLogs::remove, () -> {}, () -> {});
    this.lastRound = clocks.now();
    if (interval.isPresent()) {
      storage.onLogRow((writer, row) ->
          ownLogs.merge(
              writer, new Growth(row.settledTo(), 1L + row.entries().size()), Growth::plus));
    }
  }

  /** Must be called every few seconds. Completes when the work that it has begun has ended. */
  public CompletionStage<Void> maintain() {
    if (interval.isEmpty()) {
      return completedFuture(null);
    }
    boolean isDue = clocks.remaining(interval.orElseThrow(), lastRound).isZero();
    CompletionStage<Void> own =
        runAlone(isAtOwnLogs, () -> extendOwnLogs(isDue ? MIN_GROWTH : MAX_GROWTH));
    if (!isDue) {
      return own;
    }
    lastRound = clocks.now();
    CompletionStage<Void> ended =
        runAlone(
            isAtEndedLogs, () -> list.read().thenCompose(read -> completeEndedLogs(list.known())));
    return Stages.all(List.of(own, ended));
  }

  private static CompletionStage<Void> runAlone(
      AtomicBoolean isRunning, Supplier<CompletionStage<Void>> task) {
    if (!isRunning.compareAndSet(false, true)) {
      return completedFuture(null);
    }
    return task.get()
        .whenComplete((done, failure) -> {
          isRunning.set(false);
          if (failure != null) {
            LOG.debug("Could not summarize the writer logs; it is tried again", failure);
          }
        });
  }

  private CompletionStage<Void> extendOwnLogs(long minGrowth) {
    Map<UUID, Growth> grown = new HashMap<>(ownLogs);
    grown.values().removeIf(growth -> growth.size() < minGrowth);
    return Stages.oneByOne(grown.entrySet(), log -> extend(log.getKey(), log.getValue()));
  }

  private CompletionStage<Void> extend(UUID writer, Growth growth) {
    return summarizer
        .extend(writer, growth.end())
        .thenRun(() ->
            ownLogs.computeIfPresent(
                writer, (id, now) -> new Growth(now.end(), now.size() - growth.size())));
  }

  private CompletionStage<Void> completeEndedLogs(KnownWriters known) {
    Instant suspectedBefore = clocks.wall().instant().minus(SuspectedWriters.TIMEOUT);
    Optional<RegisteredWriter> newest =
        known.living().stream()
            .filter(one -> one.lastHeartbeat().isAfter(suspectedBefore))
            .reduce((older, newer) -> newer);
    boolean isOwnTurn =
        newest.isEmpty()
            || ownLogs.containsKey(newest.get().id())
            || ThreadLocalRandom.current().nextInt(ROUNDS_PER_STAND_IN * known.living().size())
                == 0;
    if (!isOwnTurn || known.last() == 0) {
      return completedFuture(null);
    }
    return storage
        .readWriter(RegisteredWriter.FIRST_NUMBER)
        .thenApply(first -> first.orElseThrow().id())
        .thenCompose(first ->
            storage.with(tables -> completeAndRecord(known, tables.commitLog().annex(), first)));
  }

  /** The record saves later nodes a request for each log before the oldest living one. */
  private CompletionStage<Void> completeAndRecord(
      KnownWriters known, LogAnnex annex, UUID firstWriter) {
    long endedTo = known.living().isEmpty() ? known.last() : known.living().get(0).number() - 1;
    return annex
        .readSummarized(firstWriter)
        .thenCompose(recorded ->
            completeFrom(recorded + 1, known)
                .thenCompose(done ->
                    endedTo > recorded
                        ? annex.recordSummarized(firstWriter, endedTo)
                        : completedFuture(null)));
  }

  private CompletionStage<Void> completeFrom(long first, KnownWriters known) {
    List<Long> numbers = LongStream.rangeClosed(first, known.last()).boxed().toList();
    return new EarlierWriters(storage, known)
        .read(numbers.stream().mapToLong(Long::longValue))
        .thenApply(all -> numbers.stream().map(all::get).filter(this::needsSummaries).toList())
        .thenCompose(ended ->
            Stages.oneByOne(
                ended,
                log ->
                    summarizer
                        .extend(log.id(), log.end().orElseThrow())
                        .thenRun(() -> completed.add(log.id()))));
  }

  private boolean needsSummaries(RegisteredWriter log) {
    return log.end().orElse(0) > MIN_ROWS && !log.isTrimmed() && !completed.contains(log.id());
  }
}
