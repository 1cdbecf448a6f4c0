// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static java.util.stream.Collectors.toMap;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.writerlog.LogProof;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to bring batches into the feed that their writers have stored and will not log.
 *
 * <ol>
 *   <li>Writer A stores event 5 and dies. Queries show the event, but no log has it.
 *   <li>A sweep of A's streams calls {@link #inspect}, which makes the stream a suspect.
 *   <li>{@link #finish} looks again. Event 5 is still unlogged, so a {@link Claim} logs or clears
 *       it.
 * </ol>
 *
 * <p>The methods {@code inspect…} only collect work; {@link #finish} has a temporary writer do it.
 * The node's own writer would afterwards confirm the outdated state of an actor that has not
 * recovered. A claim is safe at any time, so a wrong suspicion only costs the owner a recovery. A
 * failure at one stream does not stop the others. Thread-safe.
 */
public final class Adoption {
  /** A suspect's writer may be alive. This delay lets it log a batch that is in flight. */
  private static final Duration RECHECK_DELAY = Duration.ofMillis(500);

  private static final int STREAMS_PER_REQUEST = 16;

  private final FenceStorage<?> storage;
  private final Clocks clocks;
  private final Supplier<Writer<?>> temporaryWriter;
  private final Predicate<UUID> isDeparted;
  private final UnloggedTails tails;

  /** The streams whose last batch seemed unlogged, with its last sequence number. */
  private final Map<String, Long> suspects = new ConcurrentHashMap<>();

  private final Queue<String> toClaim = new ConcurrentLinkedQueue<>();
  private final Map<String, Long> epochsToEnd = new ConcurrentHashMap<>();
  private final Queue<LogProof.Result> toLog = new ConcurrentLinkedQueue<>(); // without a claim
  private volatile @Nullable Throwable failure;

  /**
   * @param temporaryWriter creates a new writer that nobody else uses
   * @param isDeparted selects the departed writers, whose streams may be claimed
   */
  public Adoption(
      FenceStorage<?> storage,
      Clocks clocks,
      Supplier<Writer<?>> temporaryWriter,
      Predicate<UUID> isDeparted) {
    this.storage = storage;
    this.clocks = clocks;
    this.temporaryWriter = temporaryWriter;
    this.isDeparted = isDeparted;
    this.tails = new UnloggedTails(storage);
  }

  /** Inspects those of the streams that a departed writer may own. The stage never fails. */
  public CompletionStage<Void> inspect(Map<String, StreamOwnership> streams) {
    List<String> ids =
        streams.entrySet().stream()
            .filter(one -> hasDepartedOwner(one.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    Function<List<String>, Map<String, StreamOwnership>> rowsOf =
        group -> group.stream().collect(toMap(id -> id, id -> requireNonNull(streams.get(id))));
    return forEachGroup(ids, group -> forEachUnlessLogged(rowsOf.apply(group), this::suspect));
  }

  private boolean hasDepartedOwner(StreamOwnership row) {
    return row.owners().stream().map(Owner::writer).anyMatch(isDeparted);
  }

  /**
   * Inspects the streams that others have claimed from a writer whose log is being closed. Batches
   * that may be in no log are logged without a claim, which would disturb the new owner. Fails if
   * the writer's inbox, which names these streams, cannot be read.
   */
  CompletionStage<Void> inspectLost(UUID writer) {
    return storage
        .readRevocations(writer)
        .thenApply(inbox ->
            inbox.stream().flatMap(one -> one.streams().keySet().stream()).distinct().toList())
        .thenCompose(ids -> forEachGroup(ids, group -> inspectLost(writer, group)));
  }

  private CompletionStage<Void> inspectLost(UUID writer, List<String> group) {
    Map<String, StreamOwnership> rows = new ConcurrentHashMap<>();
    return forEachRow(group, (id, row) -> completedFuture(rows.put(id, row)))
        .thenCompose(read -> forEachUnlessLogged(rows, (id, row) -> noteUnproved(id, row, writer)));
  }

  private CompletionStage<?> noteUnproved(String id, StreamOwnership row, UUID formerOwner) {
    return tails
        .proveHead(id, row, formerOwner) // Looks in the logs for its batches up to the head.
        .thenAccept(proof -> {
          if (!proof.unproved().isEmpty()) {
            toLog.add(proof);
          }
        });
  }

  /**
   * Inspects streams that a departed writer has in doubt. If it still owns one, the stream is
   * claimed whatever it shows, because the lost write may still arrive. The stage never fails.
   */
  public CompletionStage<Void> inspectDoubts(Collection<String> persistenceIds) {
    return forEachRow(
        persistenceIds,
        (id, row) -> {
          boolean hasNoRivalBid = row.isOwnedBy(row.owner()); // Several bids leave the owner open.
          if (hasNoRivalBid && isDeparted.test(row.owner())) {
            toClaim.add(id);
            return completedFuture(null);
          }
          return suspect(id, row);
        });
  }

  /**
   * Inspects streams whose claimer may have died after its revocation. Each is claimed only while
   * it has the revoked epoch, because the claimer may just be slow. The stage never fails.
   */
  public CompletionStage<Void> inspectRevoked(Map<String, Long> epochsByStream) {
    return forEachRow(
        epochsByStream.keySet(),
        (id, row) -> {
          long epoch = epochsByStream.getOrDefault(id, 0L);
          if (row.hasEpoch(epoch)) {
            epochsToEnd.put(id, epoch);
          }
          return completedFuture(row);
        });
  }

  private CompletionStage<?> suspect(String persistenceId, StreamOwnership row) {
    return unloggedTail(persistenceId, row)
        .thenAccept(last -> {
          if (last > 0) {
            suspects.put(persistenceId, last);
          }
        });
  }

  /** The last sequence number of a departed owner's tail, if it seems unlogged; otherwise 0. */
  private CompletionStage<Long> unloggedTail(String persistenceId, StreamOwnership row) {
    return hasDepartedOwner(row) ? tails.find(persistenceId, row) : completedFuture(0L);
  }

  /**
   * Claims the streams. Must be called once, after the inspections have ended. Fails if a stream
   * could not be inspected or claimed.
   */
  public CompletionStage<Void> finish() {
    return recheckSuspects().thenCompose(done -> claimAndLog()).thenCompose(done -> failIfAny());
  }

  private CompletionStage<Void> recheckSuspects() {
    return suspects.isEmpty()
        ? completedFuture(null)
        : clocks
            .pause(RECHECK_DELAY)
            .thenCompose(passed -> forEachRow(suspects.keySet(), this::queueIfUnchanged));
  }

  private CompletionStage<?> queueIfUnchanged(String persistenceId, StreamOwnership row) {
    return unloggedTail(persistenceId, row)
        .thenAccept(last -> {
          if (last.equals(suspects.get(persistenceId))) {
            toClaim.add(persistenceId);
          }
        });
  }

  /** If a claim stays in doubt, the temporary writer is not retired, so a later sweep finds it. */
  private CompletionStage<Void> claimAndLog() {
    if (toClaim.isEmpty() && epochsToEnd.isEmpty() && toLog.isEmpty()) {
      return completedFuture(null);
    }
    Writer<?> writer = temporaryWriter.get();
    return tryEach(toClaim, writer::recover) // A recovery claims the stream.
        .thenCompose(claimed ->
            tryEach(epochsToEnd.entrySet(), one -> writer.endEpoch(one.getKey(), one.getValue())))
        .thenCompose(ended -> tryEach(toLog, writer::logAgain))
        .thenRun(writer::close) // Only stops its retries; end() retires it, unless the step fails.
        .thenCompose(
            done -> writer.end(doubts -> doubts.isEmpty() ? completedFuture(null) : failIfAny()));
  }

  private CompletionStage<Void> failIfAny() {
    Throwable known = failure;
    return known == null ? completedFuture(null) : failedFuture(known);
  }

  private CompletionStage<Void> forEachRow(
      Collection<String> persistenceIds,
      BiFunction<String, StreamOwnership, CompletionStage<?>> step) {
    return tryEach(
        persistenceIds,
        id ->
            storage
                .readOwnership(id)
                .thenCompose(row ->
                    row.isEmpty()
                        ? CompletableFuture.<Void>completedFuture(null)
                        : step.apply(id, row.get()).thenAccept(done -> {})));
  }

  /** Never fails, but keeps a failure for {@link #failIfAny}. */
  private <T> CompletionStage<Void> tryEach(
      Collection<T> items, Function<T, CompletionStage<?>> step) {
    return Stages.tryEach(items, step)
        .exceptionally(failed -> {
          failure = failed;
          return null;
        });
  }

  /** One group after the other, because a group's rows may be large. */
  private static CompletionStage<Void> forEachGroup(
      List<String> ids, Function<List<String>, CompletionStage<Void>> step) {
    CompletionStage<Void> all = completedFuture(null);
    for (int from = 0; from < ids.size(); from += STREAMS_PER_REQUEST) {
      List<String> group = ids.subList(from, Math.min(ids.size(), from + STREAMS_PER_REQUEST));
      all = all.thenCompose(done -> step.apply(group));
    }
    return all;
  }

  /** Skips the streams that a quick check of the whole group shows to be logged. */
  private CompletionStage<Void> forEachUnlessLogged(
      Map<String, StreamOwnership> group,
      BiFunction<String, StreamOwnership, CompletionStage<?>> step) {
    return tails
        .withoutLogged(group)
        .thenCompose(
            rest -> tryEach(rest.entrySet(), one -> step.apply(one.getKey(), one.getValue())));
  }
}
