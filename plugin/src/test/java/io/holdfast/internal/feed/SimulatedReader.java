// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.FeedWorld.Bug;
import io.holdfast.internal.feed.common.FeedInterruptedException;
import io.holdfast.internal.feed.common.FeedSettings;
import io.holdfast.internal.feed.cursor.LogCursor;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.logs.FeedSnapshot;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.DecidedRow;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.offset.StreamPlace;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.feed.selection.SelectedEntry;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.feed.start.StartingPoint;
import io.holdfast.internal.feed.summary.SoughtKeys;
import io.holdfast.internal.feed.verdicts.EntryVerdicts;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.writerlog.LogEntry;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * A consumer of the real {@code StreamReads} and {@link LogCursor} in a {@link FeedWorld}, which
 * checks all that it gets. It remembers no streams, like a reader that has seen too many.
 */
final class SimulatedReader {
  private static final String STORE = "0123456789abcdef";
  private static final Duration SECOND = Duration.ofSeconds(1);
  static final FeedSettings SETTINGS =
      new FeedSettings(
          Optional.empty(),
          SECOND,
          SECOND,
          SECOND,
          SECOND,
          Duration.ofSeconds(10),
          "settle-timeout",
          3,
          1);

  record Node(SimulatedProcess process, LogCursor.Node shared) {
    static Node start(FeedWorld world, boolean mayWrite) {
      SimulatedProcess process = new SimulatedProcess(world);
      process.mayWrite = mayWrite;
      return new Node(
          process,
          new LogCursor.Node(
              new LogCache(
                  process.storage, process.storage, SETTINGS, process.clocks, 1 << 20, () -> {}),
              new EntryVerdicts(process.storage, process.clocks, SECOND),
              SETTINGS,
              process.clocks,
              new Measurements()));
    }
  }

  private final FeedWorld world;
  private final Node node;
  private final SimulatedProcess process;
  private final int number;
  private final boolean isLive;

  /** For each wanted stream, the highest sequence number before the offset. */
  private final Map<String, Long> delivered = new TreeMap<>();

  /** The ends of the logs before a start at the present. Nothing comes from earlier rows. */
  private final Map<UUID, Long> skippedTo = new HashMap<>();

  /** The events before the offset that came from the logs. */
  private final Set<String> fromLogs = new HashSet<>();

  private FeedPosition offset;
  private boolean hasEnded;

  private SimulatedReader(
      FeedWorld world, FeedPosition from, boolean isLive, Map<String, Long> before) {
    this.world = world;
    this.node = world.anyNode();
    this.process = node.process();
    this.number = world.readers.size();
    this.isLive = isLive;
    this.offset = from;
    delivered.putAll(before);
    world.readers.add(this);
  }

  /** Starts a reader without an end. Another reader resumes from each of its offsets. */
  static void follow(FeedWorld world, FeedPosition from) {
    new SimulatedReader(world, from, true, someStreams(world)).runAfter(0);
  }

  /** Starts a reader of the events that are acknowledged by now. */
  static void read(FeedWorld world, FeedPosition from) {
    new SimulatedReader(world, from, false, someStreams(world)).runAfter(0);
  }

  /** The same for one stream from the beginning, so that the reader skips many rows. */
  static void readStream(FeedWorld world, String id) {
    new SimulatedReader(world, FeedPosition.BEGINNING, false, Map.of(id, 0L)).runAfter(0);
  }

  private static Map<String, Long> someStreams(FeedWorld world) {
    return FeedWorld.STREAMS.stream()
        .skip(world.any(List.of(0, 0, 1, 3)))
        .collect(Collectors.toMap(id -> id, id -> 0L));
  }

  boolean isDone() {
    return hasEnded || (isLive && offset.isKnown() && has(world.acknowledged));
  }

  private boolean has(Map<String, Long> events) {
    return delivered.keySet().stream().allMatch(id -> reached(id) >= events.getOrDefault(id, 0L));
  }

  private long reached(String id) {
    return Math.max(delivered.getOrDefault(id, 0L), world.keyspace.deletedTo(id));
  }

  private void runAfter(long millis) {
    process.after(
        millis,
        () -> {
          world.trace(() -> this + " runs");
          Map<String, Long> owed = new TreeMap<>(world.acknowledged);
          resolve()
              .thenCompose(begin -> end().thenApply(end -> new FeedRange(STORE, begin, end)))
              .thenCompose(this::readStreams)
              .thenAccept(range -> new Run(range, owed).cursor.start())
              .exceptionally(failure -> {
                failed(Stages.unwrap(failure));
                return null;
              });
        });
  }

  private CompletionStage<FeedSnapshot> present() {
    return FeedSnapshot.atPresent(process.storage, node.shared().logs());
  }

  private CompletionStage<Optional<FeedSnapshot>> end() {
    return isLive ? completedFuture(Optional.empty()) : present().thenApply(Optional::of);
  }

  private CompletionStage<LogPositions> resolve() {
    if (offset.isKnown()) {
      return completedFuture(offset.logPositions().orElseThrow());
    }
    world.keyspace.writers.forEach(one -> skippedTo.put(one.id(), world.keyspace.end(one.id())));
    StartingPoint start =
        new StartingPoint(process.storage, process.storage, process.clocks, SECOND);
    return present()
        .thenCompose(now ->
            world.bug == Bug.A_START_PASSES_OPEN_ROWS
                ? completedFuture(now.logPositions())
                : start.find(now, node.shared().verdicts()))
        .thenApply(now -> {
          now.awaited()
              .forEach(entry ->
                  skippedTo.merge(
                      world.keyspace.writers.get((int) entry.writer() - 1).id(),
                      entry.position(),
                      Math::min));
          if (!offset.isStreamsFirst()) {
            delivered.replaceAll((id, none) ->
                world.keyspace.rows(id).isEmpty() ? 0L : world.keyspace.rows(id).lastKey());
          }
          handOut(
              FeedPosition.of(
                  offset.isStreamsFirst() ? now.withStreams(StreamPlace.BEGINNING) : now));
          return offset.logPositions().orElseThrow();
        });
  }

  /** Returns the range that is left for the logs. */
  private CompletionStage<FeedRange> readStreams(FeedRange range) {
    return range.begin().streams() == null
        ? completedFuture(range)
        : new SimulatedScan(world, node, this::deliver).read(range, delivered.keySet());
  }

  private void deliver(String id, long sequenceNr, FeedOffset after) {
    if (sequenceNr <= world.keyspace.deletedTo(id)) {
      return;
    }
    world.trace(() -> this + " gets " + id + sequenceNr + " with " + after);
    world.delivered(id, sequenceNr);
    if (sequenceNr > reached(id) + 1) {
      world.violate("a gap: " + this + " gets " + id + sequenceNr);
    }
    delivered.merge(id, sequenceNr, Math::max);
    handOut(after);
  }

  private void handOut(FeedOffset next) {
    offset = FeedPosition.parse(next.toString());
    if (world.bug == Bug.OFFSETS_FORGET_AWAITED_ENTRIES) {
      offset = offset.withoutAwaited();
    }
    LogPositions at = offset.logPositions().orElseThrow();
    if (world.bug == Bug.OFFSETS_FORGET_DECIDED_ROWS) {
      offset = FeedPosition.of(at.withDecided(List.of()));
    } else if (world.bug == Bug.DECIDED_ROWS_HAVE_NO_EXCEPTIONS) {
      offset =
          FeedPosition.of(
              at.withDecided(
                  at.decided().stream()
                      .map(row -> new DecidedRow(row.last(), List.of()))
                      .toList()));
    }
    offset.logPositions().orElseThrow().decided().forEach(this::requireDelivered);
    if (isLive) {
      SimulatedReader resumed = new SimulatedReader(world, offset, false, delivered);
      resumed.fromLogs.addAll(fromLogs);
      resumed.runAfter(world.random.nextInt(8_000));
    }
  }

  private void requireDelivered(DecidedRow decided) {
    UUID log = world.keyspace.writers.get((int) decided.last().writer() - 1).id();
    List<LogEntry> entries =
        world
            .keyspace
            .entries(log, decided.last().position())
            .limit(decided.last().index() + 1L)
            .toList();
    for (int i = 0; i < entries.size(); i++) {
      String id = entries.get(i).persistenceId();
      if (decided.includes(i)
          && delivered.containsKey(id)
          && reached(id) < entries.get(i).lastSequenceNr()) {
        world.violate("a false offset: " + this + " has not had " + entries.get(i));
      }
    }
  }

  private void failed(Throwable failure) {
    world.trace(() -> this + " fails: " + failure);
    if (failure instanceof ExpiredOffsetException && needsDeletedRows()) {
      hasEnded = true;
      return;
    } else if (failure instanceof FeedInterruptedException interrupted) {
      offset = FeedPosition.of(interrupted.offset());
    }
    world.tolerate(failedFuture(failure));
    runAfter(200);
  }

  private boolean needsDeletedRows() {
    LogPositions needed = offset.logPositions().orElseThrow().beforeAwaited();
    return world.keyspace.writers.stream()
        .anyMatch(one -> hasDeletedMatch(one.id(), needed.firstNeeded(one.number())));
  }

  private boolean hasDeletedMatch(UUID log, long from) {
    return world.keyspace.allRows(log).stream()
        .filter(row -> row.position() >= from && row.position() < world.keyspace.begin(log))
        .flatMap(row -> row.entries().stream())
        .anyMatch(entry -> delivered.containsKey(entry.persistenceId()));
  }

  @Override
  public String toString() {
    return "R%s (%s) at %s with %s"
        .formatted(number, isLive ? "live" : "finite", offset, delivered);
  }

  /** One run of a cursor. */
  private final class Run implements LogCursor.Host, EntryFilter {
    final LogCursor cursor;
    private final Map<String, Long> owed;
    private boolean hasDemand = true;

    Run(FeedRange range, Map<String, Long> owed) {
      this.owed = owed;
      this.cursor = new LogCursor(node.shared(), this, range, this, (cause, interval) -> {});
    }

    @Override
    public boolean selects(LogEntry entry) {
      return delivered.containsKey(entry.persistenceId());
    }

    @Override
    public boolean wants(LogEntry entry, long from) {
      return from <= entry.lastSequenceNr() && selects(entry);
    }

    /** In a summary, an id without a separator is its own category. */
    @Override
    public SoughtKeys keys() {
      return delivered.size() == FeedWorld.STREAMS.size()
          ? SoughtKeys.ofEvents(FeedFilter.all())
          : SoughtKeys.ofEvents(
              FeedFilter.all().category(delivered.keySet().toArray(String[]::new)));
    }

    @Override
    public FeedFilter.SliceRange slices() {
      return FeedFilter.all().sliceRange();
    }

    @Override
    public void execute(Runnable step) {
      process.after(0, step);
    }

    @Override
    public boolean hasDemand() {
      return hasDemand;
    }

    @Override
    public void emit(List<WantedRow> rows) {
      if (!hasDemand) {
        world.violate("rows without demand");
      }
      rows.forEach(row -> row.entries().forEach(part -> use(row, part)));
      hasDemand = false;
      process.after(
          world.fails(3) ? 2_000 : 1,
          () -> {
            hasDemand = true;
            cursor.advance();
          });
    }

    private void use(WantedRow row, SelectedEntry part) {
      LogEntry entry = part.entry();
      if (!skippedTo.isEmpty()
          && world.keyspace.writers.stream()
              .flatMap(
                  one -> world.keyspace.entries(one.id(), skippedTo.getOrDefault(one.id(), 0L)))
              .noneMatch(entry::isSame)) {
        world.violate("goes back: " + SimulatedReader.this + " gets " + entry);
      }
      for (long next = part.fromSequenceNr(); next <= entry.lastSequenceNr(); next++) {
        String id = entry.persistenceId();
        if (next > world.keyspace.deletedTo(id)
            && !fromLogs.add(id + next)
            && !world.keyspace.isBeyondLoweredLimit(entry)) {
          world.violate("a repeat: " + SimulatedReader.this + " gets " + entry);
        }
        deliver(id, next, row.offsetAfter(part, next));
      }
    }

    @Override
    public void complete() {
      hasEnded = true;
      if (!has(owed)) {
        world.violate("incomplete: " + SimulatedReader.this + ", acknowledged " + owed);
      }
    }

    @Override
    public void fail(Throwable failure) {
      failed(failure);
    }
  }
}
