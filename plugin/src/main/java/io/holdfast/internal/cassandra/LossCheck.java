// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.FailureKind;
import io.holdfast.internal.SharedThreads;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.schema.LossRecord;
import io.holdfast.internal.cassandra.schema.LossRecord.Loss;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.fitness.KnownWrites;
import io.holdfast.internal.fitness.KnownWrites.Latest;
import io.holdfast.internal.fitness.KnownWrites.Written;
import io.holdfast.internal.lock.LockState;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Notices that Cassandra has gone back in time, as when its volumes are reverted to a snapshot. The
 * node would go on from the versions in its memory, and leave gaps.
 *
 * <p>Neither the version nor the epoch of a stream ever falls. So a node reads the {@link
 * KnownWrites} again when it has lost all connections, before any other request. A loss goes into
 * the {@link LossRecord}, which stops all nodes: the known writes are only a sample, so any other
 * stream may have lost writes, too.
 *
 * <p>A snapshot that has one of a node's writes has all earlier ones, too. So once one of its
 * latest streams is found, only the rest of these can lack a write. If one of them cannot be read,
 * it is <em>unchecked</em>: it takes no write, and the node goes on. Thread-safe.
 */
final class LossCheck {
  /** The wait for the remaining streams, once enough are found. No guarantee depends on it. */
  private static final Duration GRACE = Duration.ofMillis(500);

  private static final Duration RECORD_RETRY = Duration.ofMillis(500);

  private final Tables tables;
  private final KnownWrites known;
  private final LossRecord record;
  private final LockState lockAtStart;
  private final Fitness fitness;
  private final BooleanSupplier isClosed;
  private final Set<Written> unchecked = ConcurrentHashMap.newKeySet();

  /** Earlier writes to look for. Their streams take writes meanwhile. */
  private final Set<Written> due = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean isStopping = new AtomicBoolean();

  /** The requests of {@code tables} must not wait for this check. */
  LossCheck(
      Tables tables,
      KnownWrites known,
      LossRecord record,
      LockState lockAtStart,
      Fitness fitness,
      BooleanSupplier isClosed) {
    this.tables = tables;
    this.known = known;
    this.record = record;
    this.lockAtStart = lockAtStart;
    this.fitness = fitness;
    this.isClosed = isClosed;
  }

  /** Completes if this node may go on. After a loss, it makes the node unfit, and fails. */
  CompletionStage<Void> verify() {
    return obeyRecord()
        .thenCompose(none -> Stages.all(known.all(), this::verifyLatest))
        .thenRun(this::requireNoLoss);
  }

  /** Learns of a loss that another node has found, and reads the unchecked streams again. */
  CompletionStage<Void> poll() {
    return obeyRecord()
        .thenCompose(none -> Stages.all(List.of(checkAgain(List.copyOf(unchecked)), checkDue())));
  }

  /** Lets each {@link #poll} look for these writes, until they were read. */
  void lookFor(List<Written> writes) {
    due.addAll(writes);
  }

  private CompletionStage<Void> checkDue() {
    return Stages.all(List.copyOf(due), one -> check(one).thenRun(() -> due.remove(one)));
  }

  /** Adds rows to a stream, unless it is unchecked. They would hide a loss, and leave a gap. */
  CompletionStage<Void> guard(String persistenceId, Supplier<CompletionStage<Void>> write) {
    CompletionStage<Void> written =
        unchecked.isEmpty()
            ? write.get()
            : StorageException.withoutEffect(checkAgain(uncheckedOf(persistenceId)))
                .thenCompose(found -> write.get());
    return written.thenRun(
        () -> {
          if (!unchecked.isEmpty() && !uncheckedOf(persistenceId).isEmpty()) {
            throw new StorageException(
                "this node has reconnected during a write to stream '%s', and cannot read its earlier events yet; try again"
                    .formatted(persistenceId),
                Effect.UNKNOWN);
          }
        });
  }

  private List<Written> uncheckedOf(String persistenceId) {
    return unchecked.stream().filter(one -> one.persistenceId().equals(persistenceId)).toList();
  }

  private CompletionStage<Void> checkAgain(List<Written> streams) {
    return Stages.all(streams, one -> check(one).thenRun(() -> unchecked.remove(one)));
  }

  private CompletionStage<Void> obeyRecord() {
    return record
        .review()
        .thenAccept(
            refusal -> {
              if (refusal.isPresent()) {
                stop(refusal.get(), List.of());
                fitness.check();
              }
            });
  }

  private void requireNoLoss() {
    if (isStopping.get()) {
      fitness.check();
    }
  }

  private CompletionStage<Void> verifyLatest(Latest latest) {
    CompletableFuture<Void> enough =
        latest.whole() ? completedFuture(null) : new CompletableFuture<>();
    Map<Written, CompletionStage<Void>> checks = new HashMap<>();
    latest
        .streams()
        .forEach(one -> checks.put(one, check(one).thenRun(() -> enough.complete(null))));
    CompletableFuture<Boolean> ended =
        Stages.all(checks.values())
            .handle((done, failure) -> failure != null && enough.completeExceptionally(failure));
    return enough
        .thenCompose(
            found ->
                Stages.limited(GRACE, ended.copy(), SharedThreads.workers())
                    .exceptionally(late -> false))
        .thenRun(() -> checks.forEach(this::blockUntil));
  }

  private void blockUntil(Written written, CompletionStage<Void> check) {
    CompletableFuture<Void> result = check.toCompletableFuture();
    if (!result.isDone() || result.isCompletedExceptionally()) {
      unchecked.add(written);
    }
    check.thenRun(() -> unchecked.remove(written));
  }

  private CompletionStage<Void> check(Written written) {
    return findUnlessDamaged(written)
        .thenAccept(
            loss -> {
              if (loss.isPresent()) {
                String reason = record.reason(List.of(loss.get()));
                stop(reason, List.of(loss.get()));
                throw new StorageException(reason, Effect.NONE);
              }
            });
  }

  private CompletionStage<Optional<Loss>> findUnlessDamaged(Written written) {
    return find(written)
        .thenCompose(
            loss ->
                loss.isEmpty() && due.contains(written) ? findGap(written) : completedFuture(loss))
        .exceptionallyCompose(
            failure ->
                isOfOneStream(failure) ? completedFuture(Optional.empty()) : failedFuture(failure));
  }

  /** Later appends may have raised the stream's version over the lost event. */
  private CompletionStage<Optional<Loss>> findGap(Written written) {
    return record
        .isMissing(written)
        .thenCompose(
            isMissing ->
                isMissing
                    ? lost(written, "lacks its event " + written.sequenceNr())
                    : completedFuture(Optional.empty()));
  }

  /** Whether the stream's own rows fail the read, so that the node would wait for ever. */
  static boolean isOfOneStream(Throwable failure) {
    return FailureKind.of(failure) == FailureKind.DAMAGE || Failures.isAboveReadLimit(failure);
  }

  private CompletionStage<Optional<Loss>> find(Written written) {
    return tables
        .streams()
        .read(written.persistenceId())
        .thenCompose(
            row ->
                row.isEmpty() || row.get().epoch() < written.epoch()
                    ? lost(written, "has no record that a node created it or took it over")
                    : verifyEnd(written, row.get()));
  }

  private CompletionStage<Optional<Loss>> verifyEnd(Written written, StreamOwnership row) {
    String id = written.persistenceId();
    return tables
        .events()
        .batches()
        .readTail(id, row.head(), row.deletedTo())
        .thenCompose(
            tail -> {
              long end = Math.max(row.settledTo(), tail.sequenceNr());
              if (end >= written.sequenceNr()) {
                return completedFuture(Optional.empty());
              }
              // Another node may have deleted the events meanwhile. It changes the row first.
              return tables
                  .streams()
                  .read(id)
                  .thenCompose(
                      again ->
                          again.equals(Optional.of(row))
                              ? lost(
                                  written,
                                  "had version %s, and now has %s"
                                      .formatted(written.sequenceNr(), end))
                              : find(written));
            });
  }

  private static CompletionStage<Optional<Loss>> lost(Written written, String finding) {
    return completedFuture(Optional.of(new Loss(written, finding)));
  }

  /**
   * Records the first loss at once, and then all others that this node knows. Until then it is only
   * suspended, so that it still tells the members its writes.
   */
  private void stop(String reason, List<Loss> first) {
    if (!isStopping.get()) {
      fitness.suspend(Fitness.Check.LOSS, Optional.of(reason));
    }
    if (isStopping.compareAndSet(false, true)) {
      store(first)
          .thenCompose(stored -> findAll())
          .thenCompose(this::store)
          .thenRun(
              () -> {
                fitness.shutOut(reason);
                fitness.suspend(Fitness.Check.LOSS, Optional.empty());
              });
    }
  }

  /** Includes the writes that cannot be read, so that the next start looks for them. */
  private CompletionStage<List<Loss>> findAll() {
    Set<Written> all = new HashSet<>(unchecked);
    all.addAll(due);
    known.all().forEach(latest -> all.addAll(latest.streams()));
    return Stages.results(
            all,
            one ->
                findUnlessDamaged(one)
                    .exceptionallyCompose(
                        unreadable -> lost(one, "had version " + one.sequenceNr())))
        .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
  }

  /** Cassandra has just returned, so the first attempts may fail. */
  private CompletionStage<Void> store(List<Loss> losses) {
    return losses.isEmpty()
        ? completedFuture(null)
        : record
            .add(losses, lockAtStart)
            .exceptionallyCompose(
                failure ->
                    isClosed.getAsBoolean()
                        ? failedFuture(failure)
                        : Stages.after(RECORD_RETRY).thenCompose(later -> store(losses)));
  }
}
