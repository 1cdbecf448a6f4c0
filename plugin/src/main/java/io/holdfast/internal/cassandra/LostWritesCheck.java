// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import io.holdfast.internal.cassandra.schema.DamageRecord.Kind;
import io.holdfast.internal.errors.FailureKind;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fitness.KnownWrites.Latest;
import io.holdfast.internal.fitness.KnownWrites.Logged;
import io.holdfast.internal.fitness.KnownWrites.Written;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Looks for acknowledged writes, and tells the {@link Verdicts} of those that are gone. Otherwise
 * nodes would go on from the versions in their memory and leave gaps, or use versions again.
 *
 * <p>Each sample has the latest writes of one node, and its last log row, which nobody deletes by
 * hand. If a write is missing and that row is present, only the write's stream is damaged. If both
 * are missing, the store has gone back in time, and streams outside the sample may lack writes. So
 * they may if many writes of the sample are missing, as after the loss of an SSTable.
 *
 * <p>A snapshot that has one of a node's writes has all earlier ones, too. So once one write of a
 * sample is found, only the rest of that sample can be missing. If one of those cannot be read, it
 * is unchecked: only its stream waits. Thread-safe.
 */
final class LostWritesCheck {
  /** The wait for the remaining streams, once enough are found. No guarantee depends on it. */
  private static final Duration GRACE = Duration.ofMillis(500);

  private static final int PARALLEL_READS = 16;

  /**
   * The most losses in a sample of up to 32 that may have causes of their own, such as deletions.
   */
  private static final int MAX_SINGLE_LOSSES = 5;

  private final Tables tables;
  private final Verdicts verdicts;

  /** Each with a sample of only itself. */
  private final Map<Written, Latest> unchecked = new ConcurrentHashMap<>();

  /** Samples for the next poll. Their streams take writes meanwhile. */
  private final Set<Latest> due = ConcurrentHashMap.newKeySet();

  /** The requests of {@code tables} must not wait for this check. */
  LostWritesCheck(Tables tables, Verdicts verdicts) {
    this.tables = tables;
    this.verdicts = verdicts;
  }

  /** Lets each {@link #poll} look for these writes, until they were read. */
  void lookFor(Latest sample) {
    if (!sample.streams().isEmpty()) {
      due.add(sample);
    }
  }

  /** Makes the sample's writes unchecked, because they cannot be looked for now. */
  void postpone(Latest sample) {
    sample.streams().forEach(one -> postpone(one, sample));
  }

  private void postpone(Written one, Latest sample) {
    unchecked.put(one, new Latest(List.of(one), /* whole= */ false, sample.logged()));
  }

  void forget() {
    due.clear();
    unchecked.clear();
  }

  boolean hasUnchecked() {
    return !unchecked.isEmpty();
  }

  boolean hasWork() {
    return hasUnchecked() || !due.isEmpty();
  }

  /** Reads the due and the unchecked writes, and ends the losses whose rows are back. */
  CompletionStage<Void> poll() {
    Set<Entry> back = ConcurrentHashMap.newKeySet();
    return Stages.all(
        List.of(
            Stages.all(List.copyOf(due), one -> examine(one).thenRun(() -> due.remove(one))),
            Stages.all(List.copyOf(unchecked.values()), this::examine),
            Stages.atATime(
                    PARALLEL_READS,
                    verdicts.losses(),
                    loss -> lack(loss.written()).thenApply(is -> is.isEmpty() && back.add(loss)))
                .thenCompose(read -> verdicts.end(back))));
  }

  /** Fails unless the stream's unchecked writes can be read. New rows would leave a gap. */
  CompletionStage<Void> check(String stream) {
    return Stages.all(
        unchecked.values().stream()
            .filter(one -> one.streams().get(0).persistenceId().equals(stream))
            .toList(),
        this::examine);
  }

  /** Completes when each write of the sample is found, reported or unchecked. */
  CompletionStage<Void> examine(Latest sample) {
    long emptyings = verdicts.emptyings();
    Map<Written, Optional<String>> lacks = new ConcurrentHashMap<>();
    CompletableFuture<Void> enough =
        sample.whole() ? completedFuture(null) : new CompletableFuture<>();
    CompletableFuture<Void> all =
        Stages.all(
                sample.streams(),
                one ->
                    lack(one)
                        .thenApply(lack -> {
                          lacks.put(one, lack);
                          return lack.isEmpty() && enough.complete(null);
                        }))
            .whenComplete((done, failure) -> Stages.complete(enough, null, failure));
    return enough
        .thenCompose(found ->
            Stages.limited(GRACE, all.copy(), SharedThreads.workers()).exceptionally(late -> null))
        // After one loss, the number of all losses decides.
        .thenCompose(waited ->
            lacks.values().stream().anyMatch(Optional::isPresent)
                ? all.exceptionally(unreadable -> null)
                : completedFuture(null))
        .thenCompose(waited -> judge(sample, Map.copyOf(lacks), emptyings));
  }

  private CompletionStage<Void> judge(
      Latest sample, Map<Written, Optional<String>> lacks, long emptyings) {
    List<Written> missing =
        sample.streams().stream()
            .filter(one -> lacks.getOrDefault(one, Optional.empty()).isPresent())
            .toList();
    return (missing.isEmpty() ? completedFuture(false) : hasGoneBack(sample, missing))
        .thenAccept(hasGoneBack -> {
          List<Kind> kinds =
              hasGoneBack
                  ? List.of(Kind.GONE_BACK)
                  : isWidespread(missing)
                      ? List.of(Kind.WIDESPREAD, Kind.LOST)
                      : List.of(Kind.LOST);
          List<Entry> losses = new ArrayList<>();
          for (Written one : missing) {
            String text = lacks.getOrDefault(one, Optional.empty()).orElseThrow();
            for (Kind kind : kinds) {
              losses.add(new Entry(kind, one.epoch(), one.sequenceNr(), text, one.persistenceId()));
            }
          }
          verdicts.addLosses(losses, emptyings);
          for (Written one : sample.streams()) {
            if (lacks.containsKey(one)) {
              unchecked.remove(one);
            } else {
              postpone(one, sample);
            }
          }
        });
  }

  /** The parts of a transaction count as one loss. */
  private static boolean isWidespread(List<Written> missing) {
    return missing.stream()
            .map(one -> one.transaction() == null ? one : one.transaction())
            .distinct()
            .count()
        > MAX_SINGLE_LOSSES;
  }

  /** Without a log row, two missing writes tell. */
  private CompletionStage<Boolean> hasGoneBack(Latest sample, List<Written> missing) {
    Logged row = sample.logged();
    if (row == null) {
      int size = sample.streams().size();
      boolean lacksLatest =
          size > 1 && missing.containsAll(sample.streams().subList(size - 2, size));
      return completedFuture(lacksLatest || (!sample.whole() && missing.size() > 1));
    }
    return tables
        .commitLog()
        .readAtMost(row.writer(), row.position(), /* maxRows= */ 1)
        .thenCompose(rows ->
            rows.isEmpty() // Retention may have deleted it.
                ? tables
                    .commitLog()
                    .readBegin(row.writer())
                    .thenApply(begin -> begin.position() <= row.position())
                : completedFuture(false));
  }

  /**
   * Describes how the write is missing; empty if it is not. The stream's row is read last, because
   * it records a deletion before the events go.
   */
  private CompletionStage<Optional<String>> lack(Written written) {
    if (verdicts.isAccepted(written)) {
      return completedFuture(Optional.empty());
    }
    String id = written.persistenceId();
    return tables
        .events()
        .batches()
        .epochOf(id, written.sequenceNr())
        .thenCompose(epoch -> tables.streams().read(id).thenApply(row -> lack(written, epoch, row)))
        .thenCompose(lack -> lack.isEmpty() ? completedFuture(lack) : unlessGivenUp(written, lack))
        .exceptionallyCompose(failure ->
            isOfOneStream(failure) ? completedFuture(Optional.empty()) : failedFuture(failure));
  }

  /** {@code accept-loss} puts a filler in the place of a lost event. */
  private CompletionStage<Optional<String>> unlessGivenUp(Written written, Optional<String> lack) {
    return tables
        .events()
        .batches()
        .isLaterFiller(written.persistenceId(), written.sequenceNr(), written.epoch())
        .thenApply(isGivenUp -> isGivenUp ? Optional.empty() : lack);
  }

  /** An event of a later epoch has only reused the version. A takeover has recorded the head. */
  private static Optional<String> lack(
      Written written, long epochOfEvent, Optional<StreamOwnership> row) {
    if (row.isEmpty() || row.get().epoch() < written.epoch()) {
      return Optional.of("has no record that a node created it or took it over");
    }
    long last = written.sequenceNr();
    boolean hasEvent = epochOfEvent > 0 && epochOfEvent <= written.epoch();
    return hasEvent || row.get().deletedTo() >= last || row.get().head() == last
        ? Optional.empty()
        : Optional.of("lacks its event " + last);
  }

  /** Whether the stream's own rows fail the read, so that the node would wait for ever. */
  static boolean isOfOneStream(Throwable failure) {
    return FailureKind.of(failure) == FailureKind.DAMAGE || Failures.isAboveReadLimit(failure);
  }
}
