// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Bid;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.FenceStorage;
import io.holdfast.internal.fence.Revocation;
import io.holdfast.internal.fence.RowUpdate;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Adds streams to the logs. An event is known by its place and its epoch. */
class ModelKeyspace extends ModelLogs implements FenceStorage<String> {
  /** Covers the rows after one number up to another, and up to an epoch. */
  private record Tombstone(String id, long after, long to, long epoch) {}

  final Map<String, StreamOwnership> streams = new TreeMap<>();
  private final Map<String, NavigableMap<Long, StoredBatch>> events = new HashMap<>();
  private final List<Tombstone> tombstones = new ArrayList<>();
  private final Map<UUID, List<Revocation>> revocations = new HashMap<>();
  private final Set<UUID> removedRevocations = new HashSet<>();
  private final Map<String, StreamOwnership> claims = new HashMap<>();
  private final Map<String, List<Bid>> bids = new HashMap<>();
  private final Map<String, Long> contested = new HashMap<>();
  private long lastRevocation;

  /** For each sequence number, the batch of its row. */
  NavigableMap<Long, StoredBatch> rows(String id) {
    return events.computeIfAbsent(id, first -> new TreeMap<>());
  }

  long deletedTo(String id) {
    return streams.containsKey(id) ? streams.get(id).deletedTo() : 0;
  }

  /** The epoch of a row; 0 if there is none. */
  long epochOf(String id, long sequenceNr) {
    StoredBatch batch = rows(id).get(sequenceNr);
    return batch == null ? 0 : batch.entry().epoch();
  }

  /** The last batch of a stream, if its epoch is revoked, and no claim has followed. */
  Optional<StoredBatch> revokedTail(String id) {
    return Optional.ofNullable(rows(id).lastEntry())
        .map(Map.Entry::getValue)
        .filter(last -> requireNonNull(streams.get(id)).hasEpoch(last.entry().epoch()))
        .filter(last ->
            inbox(last.writer()).stream()
                .anyMatch(one -> one.streams().getOrDefault(id, 0L) >= last.entry().epoch()));
  }

  private List<Revocation> inbox(UUID writer) {
    return revocations.computeIfAbsent(writer, first -> new ArrayList<>());
  }

  private void apply(Tombstone range) {
    rows(range.id())
        .subMap(range.after(), false, range.to(), true)
        .values()
        .removeIf(batch -> batch.entry().epoch() <= range.epoch());
  }

  @Override
  public boolean logsEarly(long rows) {
    return rows == 1;
  }

  @Override
  public CompletionStage<Optional<StreamOwnership>> readOwnership(String id) {
    return completedFuture(Optional.ofNullable(streams.get(id)));
  }

  @Override
  public CompletionStage<Void> admit(UUID writer) {
    return completedFuture(null);
  }

  private void interpret(String id) {
    streams.put(
        id,
        StreamOwnership.of(
                claims.get(id),
                bids.getOrDefault(id, List.of()),
                contested.getOrDefault(id, StreamOwnership.NEVER_CONTESTED))
            .orElseThrow());
  }

  @Override
  public CompletionStage<Void> announce(String id, Bid bid) {
    bids.computeIfAbsent(id, first -> new ArrayList<>()).add(bid);
    interpret(id);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> contest(String id, long claimedEpoch) {
    contested.merge(id, claimedEpoch, Math::max);
    interpret(id);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<RowUpdate> replaceRow(
      String id, StreamOwnership next, StreamOwnership previous) {
    StreamOwnership row = requireNonNull(streams.get(id));
    boolean applies =
        row.claimedEpoch() == previous.claimedEpoch() && row.deletedTo() == previous.deletedTo();
    if (applies) {
      claims.put(id, next);
      interpret(id);
    }
    return completedFuture(RowUpdate.once(applies));
  }

  @Override
  public CompletionStage<RowUpdate> recordChange(
      String id,
      long deletedTo,
      @Nullable String properties,
      long epoch,
      Optional<Truncation> truncation) {
    StreamOwnership row = requireNonNull(claims.get(id));
    return row.epoch() == epoch
        ? replaceRow(
            id, new StreamOwnership(row.owner(), epoch, row.head(), deletedTo, properties), row)
        : completedFuture(RowUpdate.once(false));
  }

  @Override
  public CompletionStage<Void> insert(
      Batch<String> batch, long first, long epoch, UUID writer, long position) {
    String id = batch.persistenceId();
    LogEntry entry = new LogEntry(id, first, batch.lastSequenceNr(), epoch, Set.of(), Set.of());
    for (long number = first; number <= batch.lastSequenceNr(); number++) {
      if (epochOf(id, number) <= epoch) {
        rows(id).put(number, new StoredBatch(entry, writer, position, null));
      }
    }
    tombstones.forEach(this::apply);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Tail> readTail(String id, long head, long deletedTo) {
    Map.Entry<Long, StoredBatch> last =
        rows(id).tailMap(Math.max(head, deletedTo), false).lastEntry();
    return completedFuture(
        last == null
            ? Tail.NONE
            : new Tail(
                last.getValue().entry().firstSequenceNr(),
                last.getValue().entry().lastSequenceNr()));
  }

  @Override
  public CompletionStage<Optional<StoredBatch>> readWholeTail(
      String id, Tail tail, long deletedTo) {
    return readBatch(id, tail.sequenceNr())
        .thenApply(found ->
            found.filter(batch -> batch.entry().firstSequenceNr() == tail.batchFirstSequenceNr()));
  }

  @Override
  public CompletionStage<Optional<StoredBatch>> readRemains(String id, Tail tail) {
    return readWholeTail(id, tail, 0);
  }

  @Override
  public CompletionStage<Optional<StoredBatch>> readBatch(String id, long last) {
    return completedFuture(
        Optional.ofNullable(rows(id).get(last))
            .filter(batch -> batch.entry().lastSequenceNr() == last));
  }

  @Override
  public CompletionStage<Long> epochAfter(String id, long head) {
    return completedFuture(epochOf(id, head + 1));
  }

  @Override
  public CompletionStage<List<StoredBatch>> readLastBatches(Map<String, StreamOwnership> wanted) {
    return completedFuture(List.of());
  }

  /** The inbox serves as the copies. {@code FencingSearchTest} has both writes. */
  @Override
  public CompletionStage<Void> copyRevocation(UUID owner, Map<String, Long> lost) {
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> insertRevocation(UUID owner, Map<String, Long> lost) {
    // One stream in each, because the order of an immutable map differs between runs.
    new TreeMap<>(lost)
        .forEach((id, epoch) ->
            inbox(owner).add(new Revocation(new UUID(1, ++lastRevocation), Map.of(id, epoch))));
    if (lost.isEmpty()) {
      inbox(owner).add(new Revocation(new UUID(1, ++lastRevocation), lost));
    }
    return completedFuture(null);
  }

  @Override
  public CompletionStage<List<Revocation>> readRevocations(UUID writer) {
    return completedFuture(
        inbox(writer).stream().filter(one -> !removedRevocations.contains(one.id())).toList());
  }

  @Override
  public CompletionStage<List<Revocation>> readRevocations(UUID writer, String id) {
    return completedFuture(
        inbox(writer).stream().filter(one -> one.streams().containsKey(id)).toList());
  }

  @Override
  public CompletionStage<Void> deleteRevocation(UUID writer, UUID revocation) {
    removedRevocations.add(revocation);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> clearAfter(String id, long sequenceNr, long epoch) {
    return deleteEvents(id, sequenceNr, Long.MAX_VALUE, epoch);
  }

  @Override
  public CompletionStage<Void> deleteEvents(String id, long after, long to, long epoch) {
    Tombstone range = new Tombstone(id, after, to, epoch);
    tombstones.add(range);
    apply(range);
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Long> firstUndeleted(String id, long deletedTo) {
    return completedFuture(rows(id).floorKey(deletedTo) == null ? 0L : rows(id).firstKey());
  }

  @Override
  public CompletionStage<Set<String>> withUnloggedBatches(Set<String> ids) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Void> fill(
      String id, long first, long last, long epoch, UUID writer, long position) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<RowUpdate> recordCheck(String id, UUID transaction, long epoch) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Decision> decide(UUID transaction, Decision wanted) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Optional<Decision>> readDecision(UUID transaction) {
    throw new UnsupportedOperationException();
  }
}
