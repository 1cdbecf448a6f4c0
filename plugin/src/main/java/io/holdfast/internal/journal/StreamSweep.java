// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Backoff;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.fence.Adoption;
import io.holdfast.internal.fence.StreamOwnership;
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
 * share the work, and a node that starts later does not repeat it. Thread-safe.
 */
public final class StreamSweep {
  private static final Logger LOG = LoggerFactory.getLogger(StreamSweep.class);

  /** Part of the storage format. */
  private static final int PARTS = 16;

  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(30));

  private record Failed(Set<Silence> due, Moment at, int attempts) {}

  private final CassandraStorage storage;
  private final Clocks clocks;
  private final Function<Predicate<UUID>, Adoption> adoptions;
  private final SilentWriters writers;
  private final AtomicBoolean looking = new AtomicBoolean();
  private final Set<Silence> swept = new HashSet<>();
  private boolean sweeping;
  private @Nullable Failed failed;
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
    Failed last = failed != null && failed.due().equals(due) ? failed : null;
    if (sweeping
        || due.isEmpty()
        || (last != null
            && !clocks.remaining(BACKOFF.after(last.attempts()), last.at()).isZero())) {
      return;
    }
    sweeping = true;
    int attempt = last == null ? 1 : last.attempts() + 1;
    sweep(due).whenComplete((done, failure) -> end(due, attempt, failure));
  }

  private synchronized void end(Set<Silence> due, int attempt, @Nullable Throwable failure) {
    sweeping = false;
    failed = failure == null ? null : new Failed(due, clocks.now(), attempt);
    if (failure == null) {
      swept.addAll(due);
    } else if (!closed) {
      LOG.warn(
          "The feed may lack the last events of the silent writers {}; next attempt in {} s: {}",
          due.stream().map(Silence::writer).toList(),
          BACKOFF.after(attempt).toSeconds(),
          Stages.unwrap(failure).toString());
    }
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
    return CompletableFuture.allOf(all);
  }

  private CompletionStage<Set<Silence>> unswept(Set<Silence> due, int part) {
    Set<Silence> open = ConcurrentHashMap.newKeySet();
    CompletionStage<Void> all = completedFuture(null);
    for (Silence silence : due) {
      if (!closed && writers.lasts(silence)) {
        all =
            all.thenCompose(
                    done -> storage.with(tables -> tables.commitLog().isSwept(silence, part)))
                .thenAccept(
                    isSwept -> {
                      if (!isSwept) {
                        open.add(silence);
                      }
                    });
      }
    }
    return all.thenApply(done -> open);
  }

  private CompletionStage<Void> sweep(Set<Silence> open, int part) {
    Adoption adoption =
        adoptions.apply(
            writer ->
                open.stream().anyMatch(one -> one.writer().equals(writer) && writers.lasts(one)));
    CompletionStage<Void> all =
        storage
            .with(
                tables ->
                    inspect(tables.streams().scan(TokenRange.part(part, PARTS)), open, adoption))
            .thenCompose(done -> adoption.finish());
    for (Silence silence : open) {
      all =
          all.thenCompose(
              done -> storage.with(tables -> tables.commitLog().recordSwept(silence, part)));
    }
    return all;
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
              if (page.isEmpty() || open.stream().noneMatch(writers::lasts)) {
                return completedFuture(null);
              }
              Map<String, StreamOwnership> rows = new HashMap<>();
              page.forEach(one -> one.owner().ifPresent(row -> rows.put(one.persistenceId(), row)));
              return adoption.inspect(rows).thenCompose(done -> inspect(scan, open, adoption));
            });
  }
}
