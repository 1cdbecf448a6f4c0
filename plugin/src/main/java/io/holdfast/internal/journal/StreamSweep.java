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
import java.util.Optional;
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
 * Brings the last batches of silent writers into the feed. Nothing lists the batches that a writer
 * has in flight, because each append would pay for that. So the sweep scans the table {@code
 * streams} for the streams of these writers, and passes them to an {@link Adoption}.
 *
 * <p>The table is swept in parts, in random order, and each finished part is recorded. So nodes
 * share the work, and a node that starts later does not repeat it. The sweep after a long silence
 * is a step of a {@link LogClosing}. Thread-safe.
 */
public final class StreamSweep {
  private static final Logger LOG = LoggerFactory.getLogger(StreamSweep.class);

  /** Part of the storage format. */
  private static final int PARTS = 16;

  /** Parts that were swept after the notice of a closing are recorded under this stage. */
  private static final int CLOSING = 4;

  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(30));

  private record Failed(Set<Silence> due, Moment at, int attempts) {}

  private final CassandraStorage storage;
  private final Clocks clocks;
  private final Function<Predicate<UUID>, Adoption> adoptions;
  private final SilentWriters writers;
  private final AtomicBoolean looking = new AtomicBoolean();

  @GuardedBy("this")
  private final Set<Silence> swept = new HashSet<>();

  @GuardedBy("this")
  private boolean sweeping;

  @GuardedBy("this")
  private final Map<Silence, Failed> failed = new HashMap<>();

  private volatile boolean closed;

  /**
   * @param adoptions begins an adoption from the selected writers
   */
  public StreamSweep(
      CassandraStorage storage, Clocks clocks, Function<Predicate<UUID>, Adoption> adoptions) {
    this.storage = storage;
    this.clocks = clocks;
    this.adoptions = adoptions;
    this.writers = new SilentWriters(storage, clocks);
  }

  /** Must be called every few seconds. */
  public void maintain() {
    if (looking.compareAndSet(false, true)) {
      // Where a failure says something about Cassandra, it was reported when the request failed.
      writers.look().thenAccept(this::begin).whenComplete((done, failure) -> looking.set(false));
    }
  }

  /** Gives up the sweep that is running. */
  public void close() {
    closed = true;
  }

  private synchronized void begin(Set<Silence> silent) {
    swept.retainAll(silent);
    Set<Silence> due = new HashSet<>(silent);
    due.removeAll(swept);
    failed.keySet().retainAll(silent);
    // A sweep that keeps failing must not hold up writers that fall silent later.
    due.removeAll(failed.keySet());
    Failed last = due.isEmpty() ? nextRetry() : null;
    if (last != null) {
      due.addAll(last.due());
      due.retainAll(silent);
    }
    if (sweeping || due.isEmpty()) {
      return;
    }
    sweeping = true;
    int attempt = last == null ? 1 : last.attempts() + 1;
    sweepAndClose(due)
        .thenCompose(done -> finish(due))
        .whenComplete((done, failure) -> end(due, attempt, failure));
  }

  @GuardedBy("this")
  private @Nullable Failed nextRetry() {
    return failed.values().stream()
        .filter(one -> clocks.remaining(BACKOFF.after(one.attempts()), one.at()).isZero())
        .findAny()
        .orElse(null);
  }

  private synchronized void end(Set<Silence> due, int attempt, @Nullable Throwable failure) {
    sweeping = false;
    if (failure == null) {
      failed.keySet().removeAll(due);
      swept.addAll(due);
    } else if (!closed) {
      Failed retry = new Failed(due, clocks.now(), attempt);
      due.forEach(silence -> failed.put(silence, retry));
      LOG.warn(
          "The feed may lack the last events of the silent writers {}; next attempt in {} s: {}",
          due.stream().map(Silence::writer).toList(),
          BACKOFF.after(attempt).toSeconds(),
          Stages.unwrap(failure).toString());
    }
  }

  private CompletionStage<Void> sweepAndClose(Set<Silence> due) {
    return storage
        .with(tables -> tables.allows(SchemaVersion::closesLogs))
        .thenCompose(
            allowed -> {
              List<RegisteredWriter> toClose = new ArrayList<>();
              Set<Silence> toSweep = new HashSet<>();
              for (Silence silence : due) {
                Optional<RegisteredWriter> closable =
                    writers
                        .entryOf(silence)
                        .filter(
                            entry ->
                                allowed && silence.isLong() && entry.closing() == Closing.POSSIBLE);
                closable.ifPresent(toClose::add);
                toSweep.add(
                    closable.isPresent()
                        ? new Silence(silence.writer(), silence.heartbeat(), CLOSING)
                        : silence);
              }
              return new LogClosing(storage, clocks)
                  .run(toClose, () -> sweep(toSweep), adoptions.apply(writer -> false));
            });
  }

  /** Records that closed logs have had their last sweep. */
  private CompletionStage<Void> finish(Set<Silence> due) {
    List<RegisteredWriter> last =
        due.stream()
            .filter(Silence::isLast)
            .flatMap(silence -> writers.entryOf(silence).stream())
            .toList();
    return Stages.tryEach(
            last, entry -> storage.with(tables -> tables.writers().recordSwept(entry)))
        .thenCompose(
            done ->
                writers.readAgain(
                    last.stream().map(RegisteredWriter::number).collect(Collectors.toSet())));
  }

  /** A closing needs the whole sweep, even if the writer comes back. */
  private boolean lasts(Silence silence) {
    return silence.stage() == CLOSING || writers.lasts(silence);
  }

  /** Sweeps one part after the other, also after a failure. */
  private CompletionStage<Void> sweep(Set<Silence> due) {
    List<Integer> parts = new ArrayList<>(IntStream.range(0, PARTS).boxed().toList());
    Collections.shuffle(parts);
    CompletableFuture<?>[] all = new CompletableFuture<?>[PARTS];
    CompletableFuture<?> last = completedFuture(null);
    for (int part : parts) {
      last =
          last.handle((done, failure) -> part)
              .thenCompose(next -> unswept(due, next))
              .thenCompose(open -> open.isEmpty() ? completedFuture(null) : sweep(open, part));
      all[part] = last;
    }
    return Stages.all(List.of(all));
  }

  /**
   * If one writer needs the scan of a part, the remaining ones share it without being looked up.
   */
  private CompletionStage<Set<Silence>> unswept(Set<Silence> due, int part) {
    Set<Silence> open = ConcurrentHashMap.newKeySet();
    return Stages.tryEach(
            due.stream().filter(this::lasts).toList(),
            silence -> {
              CompletionStage<Boolean> isSwept =
                  open.isEmpty() && !closed
                      ? storage.with(tables -> tables.commitLog().isSwept(silence, part))
                      : completedFuture(false);
              return isSwept.thenApply(done -> done || open.add(silence));
            })
        .thenApply(done -> open);
  }

  private CompletionStage<Void> sweep(Set<Silence> open, int part) {
    Map<UUID, Silence> byWriter =
        open.stream().collect(Collectors.toMap(Silence::writer, one -> one));
    Adoption adoption =
        adoptions.apply(writer -> byWriter.containsKey(writer) && lasts(byWriter.get(writer)));
    return storage.with(
        tables ->
            inspect(tables.streams().scan(TokenRange.part(part, PARTS)), open, adoption)
                .thenCompose(done -> adoption.finish())
                .thenCompose(
                    done ->
                        Stages.tryEach(
                            open, silence -> tables.commitLog().recordSwept(silence, part))));
  }

  /** Ends early if all writers are back. The record of the part means nothing then. */
  private CompletionStage<Void> inspect(
      TableScan<StoredStream> scan, Set<Silence> open, Adoption adoption) {
    if (closed) {
      return CompletableFuture.failedFuture(new IllegalStateException("the journal has stopped"));
    }
    return scan.next()
        .thenCompose(
            page -> {
              if (page.isEmpty() || open.stream().noneMatch(this::lasts)) {
                return completedFuture(null);
              }
              Map<String, StreamOwnership> rows = new HashMap<>();
              page.forEach(one -> one.owner().ifPresent(row -> rows.put(one.persistenceId(), row)));
              return adoption.inspect(rows).thenCompose(done -> inspect(scan, open, adoption));
            });
  }
}
