// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.fence.Adoption;
import io.holdfast.internal.fence.LogClosing;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.Closing;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.SuspectedWriters;
import io.holdfast.internal.writerlog.SuspectedWriters.Suspicion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the last batches of crashed writers into the feed. Thread-safe.
 *
 * <ol>
 *   <li>Writer A stores events 5–7, and dies before it logs them. The feed reads only the logs.
 *   <li>After 30 s without a heartbeat, {@link SuspectedWriters} reports a {@link Suspicion}.
 *   <li>Nothing lists A's batches in flight, because each append would pay for that. So a
 *       <em>sweep</em> scans the table {@code streams}, and an {@link Adoption} logs or clears
 *       them.
 *   <li>A batch may reach a quorum late, so further sweeps follow after 3 minutes and 4 hours: the
 *       stages 2 and 3. From stage 2 on, a {@link LogClosing} also ends A's log.
 * </ol>
 *
 * <p>The table is swept in token ranges (parts), in random order, and each finished part is
 * recorded. So nodes share the work, and a later node does not repeat it.
 */
public final class StreamSweep {
  private static final Logger LOG = LoggerFactory.getLogger(StreamSweep.class);

  /** Part of the storage format. */
  private static final int PARTS = 16;

  /**
   * A closing may rely only on parts that were swept after its notice to the writer. So it records
   * them under a stage of its own.
   */
  private static final int CLOSING_STAGE = 4;

  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(30));

  /** Due at every second {@link Maintenance} run, which is as often as writers send heartbeats. */
  private static final Duration CHECK_INTERVAL = Maintenance.INTERVAL.multipliedBy(3).dividedBy(2);

  private record FailedSweep(Set<Suspicion> due, Moment at, int attempts) {}

  private final CassandraStorage storage;
  private final Clocks clocks;
  private final Function<Predicate<UUID>, Adoption> newAdoption;
  private final SuspectedWriters writers;
  private final AtomicBoolean isReadingWriters = new AtomicBoolean();

  @GuardedBy("this")
  private final Set<Suspicion> swept = new HashSet<>();

  @GuardedBy("this")
  private boolean sweeping;

  @GuardedBy("this")
  private final Map<Suspicion, FailedSweep> failed = new HashMap<>();

  private volatile boolean isStopped;
  private volatile @Nullable Moment lastCheck;

  /** {@code newAdoption} begins an adoption from the writers that a predicate selects. */
  public StreamSweep(
      CassandraStorage storage, Clocks clocks, Function<Predicate<UUID>, Adoption> newAdoption) {
    this.storage = storage;
    this.clocks = clocks;
    this.newAdoption = newAdoption;
    this.writers = new SuspectedWriters(storage, clocks);
  }

  /** Calls {@link #maintain}, unless it has just done so. Must be called every few seconds. */
  void maintainIfDue() {
    Moment last = lastCheck;
    if (last == null || clocks.remaining(CHECK_INTERVAL, last).isZero()) {
      lastCheck = clocks.now();
      maintain();
    }
  }

  /** Looks for missing heartbeats, and begins the sweeps that are due. */
  public void maintain() {
    if (isReadingWriters.compareAndSet(false, true)) {
      // Failures are ignored here: a failed request reports a problem of Cassandra by itself.
      writers
          .look()
          .thenAccept(this::sweepIfDue)
          .whenComplete((done, failure) -> isReadingWriters.set(false));
    }
  }

  /** Gives up the sweep that is running. */
  public void close() {
    isStopped = true;
  }

  /** New suspicions go first, so that a sweep that keeps failing does not hold them up. */
  private synchronized void sweepIfDue(Set<Suspicion> suspected) {
    swept.retainAll(suspected);
    failed.keySet().retainAll(suspected);
    Set<Suspicion> untried = new HashSet<>(suspected);
    untried.removeAll(swept);
    untried.removeAll(failed.keySet());
    if (untried.isEmpty()) {
      retryAfterBackoff(suspected);
    } else {
      beginUnlessSweeping(untried, /* attempt= */ 1);
    }
  }

  @GuardedBy("this")
  private void beginUnlessSweeping(Set<Suspicion> due, int attempt) {
    if (sweeping || due.isEmpty()) {
      return;
    }
    sweeping = true;
    storage
        .with(connected -> sweepAndClose(due))
        .thenCompose(done -> recordLastSweeps(due))
        .whenComplete((done, failure) -> end(due, attempt, failure));
  }

  @GuardedBy("this")
  private void retryAfterBackoff(Set<Suspicion> suspected) {
    for (FailedSweep sweep : failed.values()) {
      if (clocks.remaining(BACKOFF.after(sweep.attempts()), sweep.at()).isZero()) {
        Set<Suspicion> due = new HashSet<>(sweep.due());
        due.retainAll(suspected);
        beginUnlessSweeping(due, sweep.attempts() + 1);
        return;
      }
    }
  }

  private synchronized void end(Set<Suspicion> due, int attempt, @Nullable Throwable failure) {
    sweeping = false;
    if (failure == null) {
      failed.keySet().removeAll(due);
      swept.addAll(due);
    } else if (!isStopped) {
      FailedSweep retry = new FailedSweep(due, clocks.now(), attempt);
      due.forEach(suspicion -> failed.put(suspicion, retry));
      LOG.warn(
          "The feed may lack the last events of the suspected writers {}; next attempt in {} s: {}",
          due.stream().map(Suspicion::writer).toList(),
          BACKOFF.after(attempt).toSeconds(),
          Stages.unwrap(failure).toString());
    }
  }

  private CompletionStage<Void> sweepAndClose(Set<Suspicion> due) {
    List<RegisteredWriter> toClose = new ArrayList<>();
    Set<Suspicion> toSweep = new HashSet<>();
    for (Suspicion suspicion : due) {
      // Only a writer whose build would notice a closing allows one.
      var closable =
          writers.entryOf(suspicion).filter(entry -> entry.closing() == Closing.POSSIBLE);
      if (suspicion.isSilent() && closable.isPresent()) { // stage 2 or 3
        toClose.add(closable.get());
        toSweep.add(new Suspicion(suspicion.writer(), suspicion.heartbeat(), CLOSING_STAGE));
      } else {
        toSweep.add(suspicion);
      }
    }
    // In streams that these writers have lost, only log batches: a claim would disturb the owner.
    Adoption ofLostStreams = newAdoption.apply(writer -> false);
    return new LogClosing(storage, clocks).run(toClose, () -> sweep(toSweep), ofLostStreams);
  }

  /** Marks closed logs as finished after stage 3. Polling skips them, so this rereads them. */
  private CompletionStage<Void> recordLastSweeps(Set<Suspicion> due) {
    List<RegisteredWriter> last =
        due.stream()
            .filter(Suspicion::isLast)
            .flatMap(one -> writers.entryOf(one).stream())
            .toList();
    Set<Long> numbers = last.stream().map(RegisteredWriter::number).collect(Collectors.toSet());
    return Stages.tryEach(last, one -> storage.with(tables -> tables.writers().recordSwept(one)))
        .thenCompose(done -> writers.readAgain(numbers));
  }

  /**
   * A sweep is due until its writer sends a heartbeat. A closing needs the whole sweep in any case.
   */
  private boolean isDue(Suspicion suspicion) {
    return suspicion.stage() == CLOSING_STAGE || writers.lasts(suspicion);
  }

  /** Sweeps one part after the other, also after a failure. */
  private CompletionStage<Void> sweep(Set<Suspicion> due) {
    List<Integer> parts = new ArrayList<>(IntStream.range(0, PARTS).boxed().toList());
    Collections.shuffle(parts);
    CompletableFuture<?>[] outcomes = new CompletableFuture<?>[PARTS];
    CompletableFuture<?> previous = completedFuture(null);
    for (int part : parts) {
      CompletableFuture<?> turn = previous.handle((done, ignoredFailure) -> null);
      outcomes[part] =
          turn.thenCompose(begun -> needingPart(due, part))
              .thenCompose(
                  pending -> pending.isEmpty() ? completedFuture(null) : sweepPart(pending, part));
      previous = outcomes[part];
    }
    return Stages.all(List.of(outcomes));
  }

  /**
   * The suspicions for which a part must still be scanned. Once one needs the scan, the others join
   * it without a request for their records.
   */
  private CompletionStage<Set<Suspicion>> needingPart(Set<Suspicion> due, int part) {
    Set<Suspicion> pending = ConcurrentHashMap.newKeySet();
    List<Suspicion> stillDue = due.stream().filter(this::isDue).toList();
    return Stages.tryEach(stillDue, suspicion -> addUnlessSwept(suspicion, part, pending))
        .thenApply(done -> pending);
  }

  private CompletionStage<Void> addUnlessSwept(
      Suspicion suspicion, int part, Set<Suspicion> pending) {
    CompletionStage<Boolean> isSwept =
        pending.isEmpty() && !isStopped // After a stop, inspect() fails the sweep.
            ? storage.with(tables -> tables.commitLog().isSwept(suspicion, part))
            : completedFuture(false);
    return isSwept.thenAccept(wasSwept -> {
      if (!wasSwept) {
        pending.add(suspicion);
      }
    });
  }

  private CompletionStage<Void> sweepPart(Set<Suspicion> pending, int part) {
    Map<UUID, Suspicion> byWriter =
        pending.stream().collect(Collectors.toMap(Suspicion::writer, one -> one));
    Adoption adoption =
        newAdoption.apply(writer -> byWriter.containsKey(writer) && isDue(byWriter.get(writer)));
    return storage.with(tables ->
        inspect(tables.streams().scan(TokenRange.part(part, PARTS)), pending, adoption)
            .thenCompose(done -> adoption.finish())
            .thenCompose(done ->
                Stages.tryEach(
                    pending, suspicion -> tables.commitLog().recordSwept(suspicion, part))));
  }

  /**
   * Ends early if all writers are back. The part is still recorded, but only for past suspicions.
   */
  private CompletionStage<Void> inspect(
      TableScan<StoredStream> scan, Set<Suspicion> pending, Adoption adoption) {
    if (isStopped) {
      return CompletableFuture.failedFuture(new IllegalStateException("the journal has stopped"));
    }
    return scan.next()
        .thenCompose(page -> {
          if (page.isEmpty() || pending.stream().noneMatch(this::isDue)) {
            return completedFuture(null);
          }
          Map<String, StreamOwnership> rows = new HashMap<>();
          page.forEach(one -> one.owner().ifPresent(row -> rows.put(one.persistenceId(), row)));
          return adoption.inspect(rows).thenCompose(done -> inspect(scan, pending, adoption));
        });
  }
}
