// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.summary.Summarizer;
import io.holdfast.internal.fence.Adoption;
import io.holdfast.internal.fence.LogClosing;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.fence.WriterListener;
import io.holdfast.internal.fence.WriterSettings;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.LogDeletion;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One history of {@link FeedSimulationTest}, on one thread and a virtual clock. First there are
 * faults, then the disk is full, and then all is well.
 */
final class FeedWorld {
  /** A planted bug. */
  enum Bug {
    NONE,
    ROWS_AFTER_THE_END_ARE_NOT_READ,
    A_REBUILD_REWINDS_TO_A_REVOKED_BATCH,
    A_REBUILD_LEAVES_OUT_A_BATCH_IN_DOUBT,
    A_START_PASSES_OPEN_ROWS,
    OFFSETS_FORGET_AWAITED_ENTRIES,
    A_REFUSED_REVOCATION_COUNTS,
    ROWS_HAVE_NO_DEPENDENCIES,
    NOBODY_COMPLETES_A_CLAIM,
    OFFSETS_FORGET_DECIDED_ROWS,
    ADOPTIONS_GET_NO_POINTER,
    VOID_ENTRIES_GET_NO_POINTER,
    DECIDED_ROWS_HAVE_NO_EXCEPTIONS,
    AN_ORIGINAL_IGNORES_ITS_ADOPTION,
    SUMMARIES_LACK_DEPENDENCIES,
    SUMMARIES_LACK_ADOPTIONS,
    ROWS_ARE_DELETED_WITHOUT_SUMMARIES
  }

  static final List<String> STREAMS = List.of("a", "b", "c", "d");
  private static final int FAULTY_MILLIS = 20_000;

  private record Step(long millis, long number, Runnable action) {}

  final Random random;
  final Bug bug;
  final ModelKeyspace keyspace = new Keyspace();

  /** The highest acknowledged sequence number of each stream. */
  final Map<String, Long> acknowledged = new TreeMap<>();

  final List<SimulatedReader> readers = new ArrayList<>();
  boolean isDiskFull;

  private final Queue<Step> steps =
      new PriorityQueue<>(Comparator.comparingLong(Step::millis).thenComparingLong(Step::number));
  private final List<SimulatedWriter> writers = new ArrayList<>();
  private final List<SimulatedReader.Node> nodes = new ArrayList<>();
  private final Map<Map.Entry<String, Long>, Long> deliveredEpochs = new HashMap<>();
  private final SimulatedProcess janitor;
  private final Summarizer summarizer;
  private final boolean isTraced;
  private final boolean hasRetention;
  private final boolean someReadersWrite;
  private long millis;
  private long ticks;
  private long quietUntil;
  private long lastWriter;
  private @Nullable String violation;

  FeedWorld(long seed, Bug bug, boolean isTraced) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.bug = bug;
    this.isTraced = isTraced;
    this.hasRetention = random.nextInt(3) == 0;
    this.someReadersWrite = random.nextBoolean();
    this.janitor = new SimulatedProcess(this);
    SimulatedProcess summarizing = new SimulatedProcess(this);
    summarizing.rowsAsRead = this::asSummarized;
    this.summarizer = new Summarizer(summarizing.storage, summarizing.storage, Runnable::run);
  }

  /** The first violation, if there is one. */
  Optional<String> run() {
    for (int i = 0; i < 2; i++) {
      writers.add(new SimulatedWriter(this));
      nodes.add(SimulatedReader.Node.start(this, someReadersWrite && random.nextBoolean()));
    }
    SimulatedReader.follow(this, FeedPosition.BEGINNING);
    sometimes(12, this::write);
    sometimes(random.nextInt(5), this::disturb);
    sometimes(random.nextInt(8), this::summarizeLogs);
    sometimes(hasRetention ? 3 : 0, this::deleteLogs);
    sometimes(1, () -> SimulatedReader.follow(this, FeedPosition.STREAMS_FIRST));
    sometimes(1, () -> SimulatedReader.follow(this, FeedPosition.NOW));
    after(FAULTY_MILLIS - random.nextInt(60), this::write);
    runUntil(FAULTY_MILLIS, () -> false);

    isDiskFull = true;
    runUntil(8_000, () -> false);
    SimulatedReader.read(this, FeedPosition.BEGINNING);
    SimulatedReader.read(this, FeedPosition.STREAMS_FIRST);
    // Only a claim can decide a revoked batch, and a claim writes.
    if (STREAMS.stream().allMatch(id -> keyspace.revokedTail(id).isEmpty())) {
      requireProgress();
    }

    isDiskFull = false;
    write();
    if (random.nextInt(8) == 0) {
      after(random.nextInt(100), this::crashWithClaimer);
    }
    summarizeLogs();
    runUntil(2_000, () -> false);
    STREAMS.forEach(id -> SimulatedReader.readStream(this, id));
    SimulatedReader.read(this, FeedPosition.STREAMS_FIRST);
    requireProgress();
    deliveredEpochs.keySet().forEach(event -> delivered(event.getKey(), event.getValue()));
    return Optional.ofNullable(violation);
  }

  private void requireProgress() {
    // A node checks only every five minutes whether retention has overtaken it.
    runUntil(
        hasRetention ? 400_000 : 120_000, () -> readers.stream().allMatch(SimulatedReader::isDone));
    readers.stream()
        .filter(reader -> !reader.isDone())
        .forEach(reader -> violate("no progress: " + reader + ", acknowledged " + acknowledged));
  }

  private void runUntil(long most, BooleanSupplier isDone) {
    for (long end = millis + most; millis < end && violation == null && !isDone.getAsBoolean(); ) {
      long next = millis + 1_000;
      for (int count = 0;
          violation == null && !steps.isEmpty() && steps.element().millis() <= next;
          count++) {
        Step step = steps.remove();
        millis = step.millis();
        step.action().run();
        if (count > 1_000_000) {
          violate("a busy loop");
        }
      }
      millis = next;
    }
  }

  private void sometimes(int times, Runnable action) {
    random.ints(times, 0, FAULTY_MILLIS).forEach(at -> after(at, action));
  }

  /** Several streams at once, so that they share rows. */
  private void write() {
    if (millis < quietUntil) {
      return;
    }
    writers.replaceAll(one -> one.canWrite() ? one : new SimulatedWriter(this));
    for (String id : STREAMS) {
      if (random.nextInt(4) > 0) {
        writers.get(random.nextInt(6) == 0 ? 1 : 0).use(id);
      }
    }
  }

  private void disturb() {
    write();
    SimulatedWriter victim = any(writers);
    List<Runnable> faults =
        List.of(
            victim::crash,
            victim::stopInOrder,
            () -> victim.process.freeze(random.nextInt(8_000)),
            () -> any(nodes).process().freeze(random.nextInt(8_000)),
            () -> closeLog(new UUID(0, 1 + random.nextLong(lastWriter))));
    after(random.nextInt(60), any(faults));
  }

  /** A slow request is the best moment for a second fault. */
  void delays(SimulatedProcess sender, String request, Object[] arguments, int delay) {
    if (request.equals("insertLogRow") && random.nextInt(3) == 0) {
      after(random.nextInt(4_000), () -> closeLog((UUID) arguments[0]));
    } else if (request.equals("insert") && random.nextBoolean()) {
      after(random.nextInt(20), () -> sender.freeze(delay + 10L));
    }
  }

  /**
   * Lets readers rule one entry out and deliver another, before the event arrives and is adopted.
   */
  void logsBesideLateEvent(SimulatedProcess sender, LogRow row) {
    if (row.entries().size() > 1 && someReadersWrite) {
      sender.freeze(8_000);
      quietUntil = millis + 8_000;
    }
  }

  /** A writer dies, and so does the node that has begun to claim its streams. */
  private void crashWithClaimer() {
    writers.get(0).crash();
    keyspace.streams.forEach((id, row) ->
        row.owners()
            .forEach(owner ->
                tolerate(janitor.storage.revoke(owner.writer(), Map.of(id, owner.epoch())))));
  }

  private void closeLog(UUID writer) {
    Adoption sweep = adoption(janitor, writer::equals);
    tolerate(
        new LogClosing(janitor.storage, janitor.clocks)
            .run(
                keyspace.writers.stream().filter(one -> one.id().equals(writer)).toList(),
                () ->
                    sweep
                        .inspect(new TreeMap<>(keyspace.streams))
                        .thenCompose(done -> sweep.finish()),
                adoption(janitor, any -> false)));
  }

  private void summarizeLogs() {
    keyspace.writers.forEach(one -> tolerate(summarizer.extend(one.id(), keyspace.end(one.id()))));
  }

  private LogRow asSummarized(LogRow row) {
    if (bug == Bug.SUMMARIES_LACK_ADOPTIONS && !row.adopted().isEmpty()) {
      return row.withoutBatches();
    }
    return bug == Bug.SUMMARIES_LACK_DEPENDENCIES ? withoutDependencies(row) : row;
  }

  private static LogRow withoutDependencies(LogRow row) {
    return new LogRow(
        row.position(),
        row.entries(),
        row.settledTo(),
        row.voided(),
        Map.of(),
        row.adopted(),
        row.deletableTo(),
        row.loggedAt());
  }

  private void deleteLogs() {
    LogDeletion deletion =
        bug == Bug.ROWS_ARE_DELETED_WITHOUT_SUMMARIES
            ? new LogDeletion(janitor.storage)
            : new LogDeletion(janitor.storage, summarizer::extend);
    Instant before = janitor.clocks.wall().instant().minusMillis(random.nextInt(8_000));
    for (RegisteredWriter writer : keyspace.writers) {
      tolerate(
          deletion
              .moveBegin(writer.id(), Long.MAX_VALUE, before)
              .thenCompose(
                  begin -> deletion.delete(writer.id(), begin.position(), Long.MAX_VALUE)));
    }
  }

  Adoption adoption(SimulatedProcess process, Predicate<UUID> from) {
    return new Adoption(process.storage, process.clocks, () -> newWriter(process), from);
  }

  Writer<String> newWriter(SimulatedProcess process) {
    return new Writer<>(
        new UUID(0, ++lastWriter),
        process.storage,
        process.clocks,
        new WriterSettings(1, 1 + random.nextInt(2), 10, 10),
        WriterListener.NONE);
  }

  /** A node with other readers, or one that knows nothing yet. */
  SimulatedReader.Node anyNode() {
    return random.nextInt(4) == 0
        ? SimulatedReader.Node.start(this, someReadersWrite && random.nextBoolean())
        : any(nodes);
  }

  void acknowledge(String id, long sequenceNr) {
    trace(() -> "acknowledged " + id + sequenceNr);
    acknowledged.merge(id, sequenceNr, Math::max);
  }

  /** A delivered event stays in its stream until it is deleted. */
  void delivered(String id, long sequenceNr) {
    long epoch = keyspace.epochOf(id, sequenceNr);
    if (sequenceNr > keyspace.deletedTo(id)
        && (epoch == 0
            || epoch
                != deliveredEpochs.computeIfAbsent(Map.entry(id, sequenceNr), first -> epoch))) {
      violate("no history: " + id + sequenceNr);
    }
  }

  /** Accepts only failures that faults explain. */
  void tolerate(CompletionStage<?> work) {
    work.whenComplete((done, failure) -> {
      if (failure != null
          && (!(Stages.unwrap(failure) instanceof StorageException)
              || DamageException.in(failure).isPresent())) {
        violate("unexpected: " + Stages.unwrap(failure));
      }
    });
  }

  void violate(String text) {
    violation = violation == null ? text : violation;
  }

  void trace(Supplier<String> line) {
    if (isTraced) {
      System.out.println(
          millis + " " + line.get().replace("00000000-0000-0000-0000-0000000000", "W"));
    }
  }

  boolean fails(double percent) {
    return millis < FAULTY_MILLIS && random.nextDouble(100) < percent;
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void after(long delay, Runnable action) {
    steps.add(new Step(millis + delay, ++ticks, action));
  }

  long millis() {
    return millis;
  }

  long nanos() {
    return millis * 1_000_000 + ++ticks;
  }

  /** Connects the keyspace with the nodes, and has the planted bugs of storage. */
  private final class Keyspace extends ModelKeyspace {
    private final Set<String> unsettled = new HashSet<>();

    @Override
    public CompletionStage<Void> insertPointers(List<BatchPointer> pointers) {
      List<BatchPointer> stored = new ArrayList<>(pointers);
      stored.removeIf(pointer ->
          switch (pointer.kind()) {
            case ADOPTING -> bug == Bug.ADOPTIONS_GET_NO_POINTER;
            case VOID -> bug == Bug.VOID_ENTRIES_GET_NO_POINTER;
          });
      return super.insertPointers(stored);
    }

    @Override
    public CompletionStage<List<BatchPointer>> readPointers(UUID writer, long from, long to) {
      boolean isHidden = bug == Bug.AN_ORIGINAL_IGNORES_ITS_ADOPTION && to == Long.MAX_VALUE;
      return super.readPointers(writer, from, isHidden ? from : to);
    }

    @Override
    public void reportUnsettled(String id, long epoch) {
      if (bug != Bug.NOBODY_COMPLETES_A_CLAIM && unsettled.add(id)) {
        Adoption claim = adoption(janitor, any -> true);
        janitor.after(
            5_000,
            () ->
                tolerate(
                    claim
                        .inspectRevoked(Map.of(id, epoch))
                        .thenCompose(done -> claim.finish())
                        .whenComplete((done, failure) -> unsettled.remove(id))));
      }
    }

    @Override
    public CompletionStage<Void> insertLogRow(UUID writer, LogRow row) {
      SimulatedReader.Node notified = nodes.get(0);
      notified.process().after(1, () -> notified.shared().logs().notified(writer, end(writer)));
      return super.insertLogRow(
          writer, bug != Bug.ROWS_HAVE_NO_DEPENDENCIES ? row : withoutDependencies(row));
    }

    @Override
    List<LogRow> page(UUID writer, long from, int maxRows) {
      boolean isHidden =
          bug == Bug.ROWS_AFTER_THE_END_ARE_NOT_READ
              && this.writers.stream()
                  .anyMatch(
                      one -> one.id().equals(writer) && from >= one.end().orElse(Long.MAX_VALUE));
      return isHidden ? List.of() : super.page(writer, from, maxRows);
    }
  }
}
