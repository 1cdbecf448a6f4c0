// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.copy.EventDigest;
import io.holdfast.cli.copy.EventReads;
import io.holdfast.cli.importing.Copy.Holder;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.events.LastRow;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.cassandra.tool.KeyspaceReader;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.StoredBatch;
import java.time.Duration;
import java.time.Instant;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The keyspace of Holdfast during a run. Thread-safe.
 *
 * <p>The ids of all writers that import one source end with the same mark. So the owner of a stream
 * shows whether anybody else has used the stream since it was imported.
 */
final class Target implements AutoCloseable {
  /** The node of a time UUID. */
  private static final long MARK_BITS = (1L << 48) - 1;

  /** Others retire a writer only after days of silence. */
  private static final Duration OWN_END = Duration.ofHours(1);

  private final WritingNode node;
  private final Reads reads;
  private final EventReads events;
  private final long mark;

  /** The imports that have ended in good order. All that they have stored is settled and logged. */
  private final Set<UUID> finished;

  private final Adoptions adoptions;

  /** For each writer, the log position below which the outcome of all its batches is certain. */
  private final Map<UUID, Long> certainTo = new ConcurrentHashMap<>();

  private Target(WritingNode node, Adoptions adoptions, long mark, Set<UUID> finished) {
    this.node = node;
    this.adoptions = adoptions;
    this.reads = node.reads();
    this.events = new EventReads(node.storage(), reads);
    this.mark = mark;
    this.finished = finished;
  }

  static Target start(Reads reads, String source) {
    long mark =
        UUID.nameUUIDFromBytes(source.getBytes(UTF_8)).getLeastSignificantBits() & MARK_BITS;
    Set<UUID> finished =
        reads.get(KeyspaceReader::readWriterRows).stream()
            .filter(Target::hasEndedItself)
            .map(writer -> writer.entry().id())
            .collect(Collectors.toSet());
    UUID fresh = CassandraStorage.newWriterId();
    UUID writer =
        new UUID(
            fresh.getMostSignificantBits(), (fresh.getLeastSignificantBits() & ~MARK_BITS) | mark);
    Adoptions adoptions = new Adoptions();
    return new Target(WritingNode.start(reads, writer, adoptions), adoptions, mark, finished);
  }

  private static boolean hasEndedItself(WriterRow writer) {
    Instant ended = writer.endedAt();
    return ended != null
        && !writer.entry().closing().isClosed()
        && ended.isBefore(writer.entry().lastHeartbeat().plus(OWN_END));
  }

  WritingNode node() {
    return node;
  }

  private boolean isImported(StreamOwnership stream) {
    return stream.owners().stream()
        .allMatch(owner -> (owner.writer().getLeastSignificantBits() & MARK_BITS) == mark);
  }

  /** Takes a stream over, which also logs its last batch. */
  RecoveredStream own(String id, boolean isNew) {
    return adoptions.recover(node, id, isNew);
  }

  /** The events above this sequence number are those of an import that has ended in good order. */
  private long finishedAfter(StreamOwnership row) {
    return row.owners().size() == 1 && finished.contains(row.owner()) ? row.head() : Long.MAX_VALUE;
  }

  void list(TokenRange range, IdListing listing) {
    reads.forEachPage(
        reads.keyspace().scanStreams(range),
        page -> {
          for (StoredStream stream : page) {
            stream
                .owner()
                .filter(this::isImported)
                .ifPresent(
                    row ->
                        listing.add(
                            stream.persistenceId(),
                            Fact.IMPORTED,
                            row.deletedTo(),
                            finishedAfter(row)));
          }
        });
    reads.forEachPage(
        reads.keyspace().scanSnapshots(range),
        page -> {
          for (StoredSnapshot one : page) {
            Instant savedAt = one.savedAt();
            listing.add(
                one.persistenceId(),
                Fact.TARGET_SNAPSHOT,
                one.sequenceNr(),
                savedAt == null ? Long.MIN_VALUE : savedAt.toEpochMilli());
          }
        });
  }

  /**
   * Reads the last rows of imported streams together. A stream that ends elsewhere than expected
   * shows another row, or none.
   *
   * @param expected the highest sequence numbers, by id
   */
  Map<String, LastRow> lastRows(Map<String, Long> expected) {
    Partitions partitions = reads.keyspace().partitions();
    int batchSize = WritingNode.maxBatchSize(reads.keyspace());
    NavigableMap<Long, List<String>> ids = new TreeMap<>();
    expected.forEach(
        (id, highest) ->
            LongStream.rangeClosed(
                    partitions.after(Math.max(0, highest - batchSize)), partitions.after(highest))
                .forEach(nr -> ids.computeIfAbsent(nr, absent -> new ArrayList<>()).add(id)));
    Map<String, LastRow> rows = new HashMap<>();
    ids.forEach(
        (nr, group) -> {
          reads.count(group.size());
          Answers.get(reads.keyspace().readLastRows(group, nr))
              .forEach(row -> rows.put(row.persistenceId(), row));
        });
    return rows;
  }

  /**
   * The ids of those rows whose batches were certainly acknowledged, and so are settled and logged.
   */
  Set<String> acknowledged(List<LastRow> rows) {
    Set<String> ids = new HashSet<>();
    for (LastRow row : rows) {
      if (row.logPosition() != StoredBatch.UNLOGGED
          && row.logPosition() < certainTo.computeIfAbsent(row.writer(), this::readCertainTo)) {
        ids.add(row.persistenceId());
      }
    }
    if (!ids.isEmpty()) {
      ids.removeAll(Answers.get(node.storage().withUnloggedBatches(ids)));
    }
    return ids;
  }

  private long readCertainTo(UUID writer) {
    long end = reads.get(keyspace -> keyspace.readLogEnd(writer));
    List<LogRow> last =
        reads.get(keyspace -> keyspace.readLog(writer, Math.max(LogRow.FIRST_POSITION, end - 1)));
    return last.isEmpty() ? 0 : last.get(0).deletableTo();
  }

  /** Reads the owner after the snapshots: if it is an import, no application has saved them. */
  Copy read(ListedId listed, boolean isRetry) {
    String id = listed.id();
    NavigableMap<Long, Long> snapshots =
        isRetry || listed.has(Fact.TARGET_SNAPSHOT) ? snapshotTimes(id) : new TreeMap<>();
    StreamOwnership row = reads.owner(id).orElse(null);
    if (row == null) {
      return Copy.withoutStream(snapshots);
    }
    boolean imported = isImported(row);
    if (imported && finishedAfter(row) == row.head()) {
      Tail tail = Answers.get(node.storage().readTail(id, row.head(), row.deletedTo()));
      long highest = Math.max(tail.sequenceNr(), Math.max(row.head(), row.deletedTo()));
      if (highest > row.head() || highest == row.deletedTo()) {
        return new Copy(
            Holder.IMPORT,
            row.deletedTo(),
            KeptDeletions.deletedTo(row.deletedTo(), row.properties()),
            highest,
            true,
            false,
            snapshots);
      }
    }
    SettledStream settled = node.node().settled(id);
    return new Copy(
        imported ? Holder.IMPORT : Holder.OTHER,
        settled.deletedTo(),
        KeptDeletions.deletedTo(settled.deletedTo(), settled.properties()),
        settled.sequenceNr(),
        !imported || (settled.complete() && node.isLogged(id, settled)),
        KeptDeletions.hasOtherProperties(settled.properties()),
        snapshots);
  }

  NavigableMap<Long, Long> snapshotTimes(String id) {
    return reads.get(keyspace -> keyspace.readSnapshotTimes(id));
  }

  /** Adds the events between two sequence numbers, both inclusive, to a digest. */
  void digest(String id, long from, long to, EventDigest digest) {
    events.forEachPage(id, from, to, page -> page.forEach(digest::add));
  }

  Optional<SnapshotRow> snapshot(String id, long sequenceNr) {
    reads.count(1);
    return Answers.get(
        node.snapshots()
            .load(
                id,
                SnapshotCriteria.between(sequenceNr, sequenceNr),
                CompletableFuture::completedFuture));
  }

  /**
   * Ends the writer's log. It stays open if a stream cannot be settled, so that the next run
   * examines this writer's streams as it does after a kill.
   */
  void end() {
    adoptions.finish(node);
    Answers.get(node.writer().end());
  }

  /** The end of the feed; empty if the keyspace has no feed. */
  Optional<FeedOffset> feedEnd() {
    return reads.keyspace().hasFeed()
        ? Optional.of(Answers.get(node.node().feed().find(FeedOffset.now())))
        : Optional.empty();
  }

  @Override
  public void close() {
    node.writer().close();
    node.node().close();
  }
}
