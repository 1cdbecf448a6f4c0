// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.Backoff;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.schema.SchemaVersion;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.fence.Adoption;
import io.holdfast.internal.fence.LogClosing;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.Closing;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.SilentWriters;
import io.holdfast.internal.writerlog.SilentWriters.Silence;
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
 *   <li>After 30 s without a heartbeat, {@link SilentWriters} reports a {@link Silence}.
 *   <li>Nothing lists A's batches in flight, because each append would pay for that. So a
 *       <em>sweep</em> scans the table {@code streams}, and an {@link Adoption} logs or clears
 *       them.
 *   <li>A batch may reach a quorum late, so further sweeps follow after 3 minutes and 4 hours: the
 *       <em>stages</em> 2 and 3. From stage 2 on, a {@link LogClosing} also ends A's log.
 * </ol>
 *
 * <p>The table is swept in token ranges (<em>parts</em>), in random order, and each finished part
 * is recorded. So nodes share the work, and a later node does not repeat it.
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

  private record FailedSweep(Set<Silence> due, Moment at, int attempts) {}

  private final CassandraStorage storage;
  private final Clocks clocks;
  private final Function<Predicate<UUID>, Adoption> newAdoption;
  private final SilentWriters writers;
  private final AtomicBoolean isReadingWriters = new AtomicBoolean();

  @GuardedBy("this")
  private final Set<Silence> swept = new HashSet<>();

  @GuardedBy("this")
  private boolean sweeping;

  @GuardedBy("this")
  private final Map<Silence, FailedSweep> failed = new HashMap<>();

  private volatile boolean isStopped;

  /** {@code newAdoption} begins an adoption from the writers that a predicate selects. */
  public StreamSweep(
      CassandraStorage storage, Clocks clocks, Function<Predicate<UUID>, Adoption> newAdoption) {
    this.storage = storage;
    this.clocks = clocks;
    this.newAdoption = newAdoption;
    this.writers = new SilentWriters(storage, clocks);
  }

  /** Must be called every few seconds. */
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

  /** New silences go first, so that a sweep that keeps failing does not hold them up. */
  private synchronized void sweepIfDue(Set<Silence> silent) {
    swept.retainAll(silent);
    failed.keySet().retainAll(silent);
    Set<Silence> untried = new HashSet<>(silent);
    untried.removeAll(swept);
    untried.removeAll(failed.keySet());
    if (untried.isEmpty()) {
      retryAfterBackoff(silent);
    } else {
      beginUnlessSweeping(untried, /* attempt= */ 1);
    }
  }

  @GuardedBy("this")
  private void beginUnlessSweeping(Set<Silence> due, int attempt) {
    if (sweeping || due.isEmpty()) {
      return;
    }
    sweeping = true;
    storage
        .with(tables -> tables.allows(SchemaVersion::closesLogs))
        .thenCompose(mayCloseLogs -> sweepAndClose(due, mayCloseLogs))
        .thenCompose(done -> recordLastSweeps(due))
        .whenComplete((done, failure) -> end(due, attempt, failure));
  }

  @GuardedBy("this")
  private void retryAfterBackoff(Set<Silence> silent) {
    for (FailedSweep sweep : failed.values()) {
      if (clocks.remaining(BACKOFF.after(sweep.attempts()), sweep.at()).isZero()) {
        Set<Silence> due = new HashSet<>(sweep.due());
        due.retainAll(silent);
        beginUnlessSweeping(due, sweep.attempts() + 1);
        return;
      }
    }
  }

  private synchronized void end(Set<Silence> due, int attempt, @Nullable Throwable failure) {
    sweeping = false;
    if (failure == null) {
      failed.keySet().removeAll(due);
      swept.addAll(due);
    } else if (!isStopped) {
      FailedSweep retry = new FailedSweep(due, clocks.now(), attempt);
      due.forEach(silence -> failed.put(silence, retry));
      LOG.warn(
          "The feed may lack the last events of the silent writers {}; next attempt in {} s: {}",
          due.stream().map(Silence::writer).toList(),
          BACKOFF.after(attempt).toSeconds(),
          Stages.unwrap(failure).toString());
    }
  }

  private CompletionStage<Void> sweepAndClose(Set<Silence> due, boolean mayCloseLogs) {
    List<RegisteredWriter> toClose = new ArrayList<>();
    Set<Silence> toSweep = new HashSet<>();
    for (Silence silence : due) {
      // Only a writer whose build would notice a closing allows one.
      var closable = writers.entryOf(silence).filter(entry -> entry.closing() == Closing.POSSIBLE);
      if (mayCloseLogs && silence.isLong() && closable.isPresent()) { // long: stage 2 or 3
        toClose.add(closable.get());
        toSweep.add(new Silence(silence.writer(), silence.heartbeat(), CLOSING_STAGE));
      } else {
        toSweep.add(silence);
      }
    }
    // In streams that these writers have lost, only log batches: a claim would disturb the owner.
    Adoption ofLostStreams = newAdoption.apply(writer -> false);
    return new LogClosing(storage, clocks).run(toClose, () -> sweep(toSweep), ofLostStreams);
  }

  /** Marks closed logs as finished after stage 3. Polling skips them, so this rereads them. */
  private CompletionStage<Void> recordLastSweeps(Set<Silence> due) {
    List<RegisteredWriter> last =
        due.stream().filter(Silence::isLast).flatMap(one -> writers.entryOf(one).stream()).toList();
    Set<Long> numbers = last.stream().map(RegisteredWriter::number).collect(Collectors.toSet());
    return Stages.tryEach(last, one -> storage.with(tables -> tables.writers().recordSwept(one)))
        .thenCompose(done -> writers.readAgain(numbers));
  }

  /** A sweep is due while its writer stays silent. A closing needs the whole sweep in any case. */
  private boolean isDue(Silence silence) {
    return silence.stage() == CLOSING_STAGE || writers.lasts(silence);
  }

  /** Sweeps one part after the other, also after a failure. */
  private CompletionStage<Void> sweep(Set<Silence> due) {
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
   * The silences for which a part must still be scanned. Once one needs the scan, the others join
   * it without a request for their records.
   */
  private CompletionStage<Set<Silence>> needingPart(Set<Silence> due, int part) {
    Set<Silence> pending = ConcurrentHashMap.newKeySet();
    List<Silence> stillDue = due.stream().filter(this::isDue).toList();
    return Stages.tryEach(stillDue, silence -> addUnlessSwept(silence, part, pending))
        .thenApply(done -> pending);
  }

  private CompletionStage<Void> addUnlessSwept(Silence silence, int part, Set<Silence> pending) {
    CompletionStage<Boolean> isSwept =
        pending.isEmpty() && !isStopped // After a stop, inspect() fails the sweep.
            ? storage.with(tables -> tables.commitLog().isSwept(silence, part))
            : completedFuture(false);
    return isSwept.thenAccept(
        wasSwept -> {
          if (!wasSwept) {
            pending.add(silence);
          }
        });
  }

  private CompletionStage<Void> sweepPart(Set<Silence> pending, int part) {
    Map<UUID, Silence> byWriter =
        pending.stream().collect(Collectors.toMap(Silence::writer, one -> one));
    Adoption adoption =
        newAdoption.apply(writer -> byWriter.containsKey(writer) && isDue(byWriter.get(writer)));
    return storage.with(
        tables ->
            inspect(tables.streams().scan(TokenRange.part(part, PARTS)), pending, adoption)
                .thenCompose(done -> adoption.finish())
                .thenCompose(
                    done ->
                        Stages.tryEach(
                            pending, silence -> tables.commitLog().recordSwept(silence, part))));
  }

  /** Ends early if all writers are back. The part is still recorded, but only for past silences. */
  private CompletionStage<Void> inspect(
      TableScan<StoredStream> scan, Set<Silence> pending, Adoption adoption) {
    if (isStopped) {
      return CompletableFuture.failedFuture(new IllegalStateException("the journal has stopped"));
    }
    return scan.next()
        .thenCompose(
            page -> {
              if (page.isEmpty() || pending.stream().noneMatch(this::isDue)) {
                return completedFuture(null);
              }
              Map<String, StreamOwnership> rows = new HashMap<>();
              page.forEach(one -> one.owner().ifPresent(row -> rows.put(one.persistenceId(), row)));
              return adoption.inspect(rows).thenCompose(done -> inspect(scan, pending, adoption));
            });
  }
}
