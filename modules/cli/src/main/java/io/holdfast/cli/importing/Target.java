// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.copy.EventDigest;
import io.holdfast.cli.copy.EventReads;
import io.holdfast.cli.importing.Choices.Mode;
import io.holdfast.cli.importing.Copy.Holder;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.fence.Owner;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The keyspace of Holdfast into which an import writes. {@link ImportRun} first calls {@link #list}
 * for all token ranges, then {@link #read} for single ids, and after an import {@link #end}. Each
 * run has a writer of its own. Thread-safe.
 *
 * <p><b>Has anybody else used a stream?</b> The ids of all writers that import one source end with
 * the same <em>source hash</em>, computed from the source's name. Nobody changes a stream without
 * becoming its owner. So if the owner has that hash, nobody else has changed the stream since it
 * was imported.
 *
 * <p><b>Does the feed have all its events?</b> That is certain if the owner is <em>finished</em>:
 * it has ended its writer log itself. Otherwise this may have happened:
 *
 * <ol>
 *   <li>Run 1 stores the events 1–50, and is killed before it logs them.
 *   <li>Run 2 finds the same events on both sides, but must not pass over the id.
 *   <li>The owner is not finished, so {@link #read} searches its log, and reports the batch as
 *       unlogged.
 *   <li>Run 2 calls {@link #own}, which logs the batch.
 * </ol>
 *
 * <p><b>May the next run pass over an id?</b> After a comparison, a run stores the id's {@linkplain
 * Fingerprints fingerprint}, which includes a hash of the stream's owner. The next run passes over
 * the id only if {@link #ownerHash} still gives that hash.
 */
final class Target implements AutoCloseable {
  /** The source hash replaces the last 48 bits of a time UUID, its field "node". */
  private static final long SOURCE_HASH_BITS = (1L << 48) - 1;

  /**
   * Tells who has ended a log. Other nodes either close it, or wait for days of silence. So if it
   * is not closed, and has ended this soon after a heartbeat, its writer has ended it.
   */
  private static final Duration MAX_DELAY_OF_OWN_END = Duration.ofHours(1);

  private final WritingNode node;
  private final Reads reads;
  private final EventReads events;
  private final long sourceHash;

  /** The writers that were finished at the start. All their batches are settled and logged. */
  private final Set<UUID> finished;

  /** Records the batches that this run logs again, so that the application does not do so, too. */
  private final Adoptions adoptions;

  private final Fingerprints fingerprints;

  private Target(
      WritingNode node,
      Adoptions adoptions,
      Fingerprints fingerprints,
      long sourceHash,
      Set<UUID> finished) {
    this.node = node;
    this.adoptions = adoptions;
    this.fingerprints = fingerprints;
    this.reads = node.reads();
    this.events = new EventReads(node.storage(), reads);
    this.sourceHash = sourceHash;
    this.finished = finished;
  }

  static Target start(Reads reads, String source, Mode mode) {
    Fingerprints fingerprints = new Fingerprints(reads, /* createTable= */ mode == Mode.IMPORT);
    long sourceHash =
        UUID.nameUUIDFromBytes(source.getBytes(UTF_8)).getLeastSignificantBits() & SOURCE_HASH_BITS;
    Set<UUID> finished =
        reads.get(KeyspaceReader::readWriterRows).stream()
            .filter(Target::hasEndedItself)
            .map(writer -> writer.entry().id())
            .collect(Collectors.toSet());
    UUID writer = newWriterIdWith(sourceHash);
    Adoptions adoptions = new Adoptions();
    WritingNode node = WritingNode.start(reads, writer, adoptions);
    // Connects during the listing. The first request reports a failure.
    node.storage().connect().exceptionally(failure -> null);
    return new Target(node, adoptions, fingerprints, sourceHash, finished);
  }

  private static UUID newWriterIdWith(long sourceHash) {
    UUID fresh = CassandraStorage.newWriterId();
    long lowBits = (fresh.getLeastSignificantBits() & ~SOURCE_HASH_BITS) | sourceHash;
    return new UUID(fresh.getMostSignificantBits(), lowBits);
  }

  private static boolean hasEndedItself(WriterRow writer) {
    Instant ended = writer.endedAt();
    return ended != null
        && !writer.entry().closing().isClosed()
        && ended.isBefore(writer.entry().lastHeartbeat().plus(MAX_DELAY_OF_OWN_END));
  }

  WritingNode node() {
    return node;
  }

  Fingerprints fingerprints() {
    return fingerprints;
  }

  private boolean isImported(StreamOwnership stream) {
    return stream.owners().stream()
        .allMatch(
            owner -> (owner.writer().getLeastSignificantBits() & SOURCE_HASH_BITS) == sourceHash);
  }

  /** Takes a stream over, which also logs its last batch. */
  RecoveredStream own(String id) {
    return adoptions.recover(node, id);
  }

  private boolean hasFinishedOwner(StreamOwnership row) {
    return row.owners().size() == 1 && finished.contains(row.owner());
  }

  /**
   * The {@link Copy#owner}: a hash of the stream's possible owners, of which there are several
   * after competing bids. It is inverted if the feed may lack the last batch. So it does not match
   * the fingerprints of a killed run, although that run still owns its streams.
   */
  private long ownerHash(StreamOwnership row) {
    long writers = 0;
    for (Owner owner : row.owners()) {
      writers += Hashes.of(owner.writer());
    }
    // Without a feed, writers have no log to end.
    boolean mayBeUnlogged = !hasFinishedOwner(row) && reads.keyspace().hasFeed();
    return mayBeUnlogged ? ~writers : writers;
  }

  /** The hash for this run's fingerprints: its {@link #ownerHash}, once it is finished. */
  long self() {
    return Hashes.of(node.writer().id());
  }

  /**
   * Adds the facts about the ids of a token range to the listing. Each fact has two numbers; one
   * that needs only the first gets 0 as its second.
   */
  void list(TokenRange range, IdListing listing) {
    fingerprints.list(range, listing);
    listPartitionEnds(range, listing);
    listImportedStreams(range, listing);
    listSnapshots(range, listing);
  }

  /** Lists the last sequence number in each partition of an id's events. */
  private void listPartitionEnds(TokenRange range, IdListing listing) {
    reads.forEachPage(
        reads.keyspace().scanPartitionEnds(range).inLongPages(),
        page ->
            page.forEach(
                end -> listing.add(end.getKey(), Fact.TARGET_PARTITION, end.getValue(), 0)));
  }

  private void listImportedStreams(TokenRange range, IdListing listing) {
    reads.forEachPage(
        reads.keyspace().scanStreams(range).inLongPages(),
        page -> {
          for (StoredStream stream : page) {
            stream
                .owner()
                .filter(this::isImported)
                .ifPresent(
                    row -> listing.add(stream.persistenceId(), Fact.IMPORTED, ownerHash(row), 0));
          }
        });
  }

  private void listSnapshots(TokenRange range, IdListing listing) {
    reads.forEachPage(
        reads.keyspace().scanSnapshots(range).inLongPages(),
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
   * Reads the state of an id. It reads the owner after the snapshots: if that is still an import,
   * no application has saved them.
   *
   * @param isRetry whether to read the snapshots even if the listing has found none
   */
  Copy read(ListedId listed, boolean isRetry) {
    String id = listed.id();
    NavigableMap<Long, Long> snapshots =
        isRetry || listed.has(Fact.TARGET_SNAPSHOT) ? snapshotTimes(id) : new TreeMap<>();
    StreamOwnership row = reads.owner(id).orElse(null);
    if (row == null) {
      return Copy.withoutStream(snapshots);
    }
    return readFinishedImport(id, row, snapshots).orElseGet(() -> readSettled(id, row, snapshots));
  }

  /**
   * A shortcut: the events that a finished import has written are settled and logged, so the tail
   * is enough. Empty if somebody else may have written the last batch.
   */
  private Optional<Copy> readFinishedImport(
      String id, StreamOwnership row, NavigableMap<Long, Long> snapshots) {
    if (!isImported(row) || !hasFinishedOwner(row)) {
      return Optional.empty();
    }
    Tail tail = Answers.get(node.storage().readTail(id, row.head(), row.deletedTo()));
    long highest = Math.max(tail.sequenceNr(), row.settledTo());
    // A batch up to the head is an earlier owner's, and that one may not be finished.
    boolean ownerWroteLastBatch = highest > row.head();
    boolean hasEvents = highest != row.deletedTo();
    if (hasEvents && !ownerWroteLastBatch) {
      return Optional.empty();
    }
    return Optional.of(
        new Copy(
            Holder.IMPORT,
            ownerHash(row),
            row.deletedTo(),
            /* hiddenTo= */ KeptDeletions.deletedTo(row.deletedTo(), row.properties()),
            highest,
            /* isLogged= */ true,
            /* hasProperties= */ false,
            snapshots));
  }

  /** Reads the stream as a query does. If it is imported, searches the log for its last batch. */
  private Copy readSettled(String id, StreamOwnership row, NavigableMap<Long, Long> snapshots) {
    boolean imported = isImported(row);
    SettledStream settled = node.node().settled(id);
    // An actor's deletion may only hide events, for the feed's sake. The properties record that.
    return new Copy(
        imported ? Holder.IMPORT : Holder.OTHER,
        ownerHash(row),
        settled.deletedTo(),
        /* hiddenTo= */ KeptDeletions.deletedTo(settled.deletedTo(), settled.properties()),
        settled.sequenceNr(),
        /* isLogged= */ !imported || (settled.complete() && node.isLogged(id, settled)),
        KeptDeletions.hasOtherProperties(settled.properties()),
        snapshots);
  }

  /** The timestamps of an id's snapshots in milliseconds, by sequence number. */
  NavigableMap<Long, Long> snapshotTimes(String id) {
    return reads.get(keyspace -> keyspace.readSnapshotTimes(id));
  }

  /** Adds the events between two sequence numbers, both inclusive, to a digest. */
  void digest(String id, long from, long to, EventDigest digest) {
    events.forEachPage(id, from, to, page -> page.forEach(digest::add));
  }

  Optional<SnapshotRow> snapshot(String id, long sequenceNr) {
    reads.count(1); // This read bypasses Reads, but counts toward its limit of rows a second.
    SnapshotCriteria exactly = SnapshotCriteria.between(sequenceNr, sequenceNr);
    return Answers.get(
        node.snapshots().load(id, exactly, /* use= */ CompletableFuture::completedFuture));
  }

  /**
   * Ends the writer's log. It stays open if a stream cannot be settled, so that the next run
   * examines this writer's streams as it does after a kill.
   */
  void end() {
    adoptions.finish(node); // Recovers the streams whose writes have failed, or throws.
    Answers.get(node.writer().end());
    Answers.get(node.writer().seal());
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
