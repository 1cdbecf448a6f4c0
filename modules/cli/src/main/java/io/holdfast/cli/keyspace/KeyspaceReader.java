// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import com.typesafe.config.Config;
import io.holdfast.internal.cassandra.Tables;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.events.StreamsTable;
import io.holdfast.internal.cassandra.log.CommitLogKeys;
import io.holdfast.internal.cassandra.log.CopyFormat;
import io.holdfast.internal.cassandra.log.EventCopiesTable;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.log.WritersTable;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.requests.InLimits;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.schema.DamageRecord;
import io.holdfast.internal.cassandra.schema.KnownCommit;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Consistency;
import io.holdfast.internal.cassandra.snapshots.SnapshotChunksTable;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.SnapshotsTable;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.cassandra.snapshots.StreamSnapshotsTable;
import io.holdfast.internal.cassandra.startup.Durability;
import io.holdfast.internal.cassandra.startup.ServerSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.states.DurableStateRow;
import io.holdfast.internal.cassandra.states.DurableStatesTable;
import io.holdfast.internal.cassandra.subscriptions.InstanceRow;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionRow;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.LostBatches;
import io.holdfast.internal.fence.PartDecisions;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.fence.TailReads;
import io.holdfast.internal.lock.LockState;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables of a store for the command-line tool. It needs no actor system, and changes
 * neither data nor schema. All reads have the consistency that the keyspace is used with. Stages
 * fail with a {@link StorageException}. Thread-safe.
 *
 * <p>It also exposes the keyspace's settings, and remembers whether the command holds the store
 * lock. Data is called <em>changed</em> if it is damaged so that it does not match its checksum.
 */
public final class KeyspaceReader implements AutoCloseable {
  /** The number of positions of a log in one partition of {@code commit_log}. */
  public static final long LOG_PARTITION_SIZE = CommitLogKeys.BUCKET_SIZE;

  private final KeyspaceSession connection;
  private final Requests requests;
  private final ReadBudget budget;
  private final Tables tables;
  private final SnapshotsTable snapshots;

  /** Sizes the pages of all scans of events. Each other scan learns the size of its own rows. */
  private final LargestLately largestEventRow = new LargestLately();

  private volatile @Nullable UUID heldLock;

  private KeyspaceReader(KeyspaceSession connection) {
    CassandraSettings settings = connection.settings();
    Statements statements = connection.statements();
    this.connection = connection;
    // This join cannot hang, because the requests have a timeout.
    List<ServerSettings> servers =
        ServerSettings.readAll(connection.session(), settings).toCompletableFuture().join();
    this.requests =
        new Requests(
            connection.session(),
            settings,
            InLimits.of(servers),
            /* isShared= */ false,
            /* problems= */ (problem, text) -> {});
    this.budget = new ReadBudget(settings.path("cassandra"), settings.reads(), Runnable::run);
    this.tables =
        Tables.of(requests, statements, settings, budget, connection.stored(), /* address= */ "");
    this.snapshots = new SnapshotsTable(requests, statements);
  }

  /**
   * Connects. Blocks.
   *
   * @param config an application's configuration. The keyspace's own partition size and consistency
   *     replace those in it
   * @param store the path of the store's sections there
   * @throws IllegalArgumentException if the configuration is wrong, or the keyspace has no Holdfast
   *     tables of this schema version
   * @throws StorageException if Cassandra cannot be reached
   */
  public static KeyspaceReader open(Config config, String store) {
    return new KeyspaceReader(KeyspaceSession.open(config, store));
  }

  /** Like {@link #open}, but only warns of a keyspace that has lost its write times. */
  public static KeyspaceReader openToDiagnose(Config config, String store, Consumer<String> warn) {
    return new KeyspaceReader(KeyspaceSession.open(config, store, warn));
  }

  KeyspaceSession session() {
    return connection;
  }

  Requests requests() {
    return requests;
  }

  /** Records that the command has locked the store, so that its own nodes may start. */
  public void holdLock(UUID generation) {
    heldLock = generation;
  }

  /**
   * The generation of the store's lock, if the command holds it, or if a loaded backup waits for
   * its return to service. Blocks.
   *
   * @throws IllegalArgumentException if the backup is not loaded yet
   */
  public Optional<UUID> usableLock() {
    if (heldLock != null) {
      return Optional.of(heldLock);
    }
    LockState lock = ExclusiveUse.of(this).state();
    if (lock.awaitsReturn() && !settings().containsKey(Schema.SCHEMA_VERSION)) {
      throw new IllegalArgumentException(
          "Keyspace '%s' is prepared for a restore: load the backup first.".formatted(keyspace()));
    }
    return lock.awaitsReturn() ? Optional.ofNullable(lock.generation()) : Optional.empty();
  }

  public String keyspace() {
    return connection.settings().keyspace();
  }

  /** The path of the store's sections in {@link #config}. */
  public String store() {
    return connection.settings().store();
  }

  /**
   * The given configuration, with the keyspace's own partition size, consistency and feed, as all
   * nodes must have them.
   */
  public Config config() {
    return connection.config();
  }

  /** The rows of the table {@code settings}, by name. */
  public Map<String, String> settings() {
    return connection.stored();
  }

  /**
   * Whether the keyspace has all settings that the first node to connect would store. Until then,
   * the tool must start no node, which would store its own settings for all others.
   *
   * <p>Only {@code local-quorum} has such a setting: the nodes' data centre. The store's id does
   * not count: it is random, and operators delete it to get a new one.
   */
  public boolean isInUse() {
    return connection.settings().consistency() == Consistency.QUORUM
        || settings().containsKey(Schema.LOCAL_DATACENTER);
  }

  /** Whether nodes log their writes, so that there is a feed. */
  public boolean hasFeed() {
    return connection.settings().feed();
  }

  /** The name of the keyspace in offsets of the feed; empty if no node was ever started on it. */
  public Optional<String> storeId() {
    return Optional.ofNullable(settings().get(Schema.STORE_ID));
  }

  /** Asks each Cassandra node that takes part in requests. Never fails. */
  public CompletionStage<Durability> readDurability() {
    return Durability.read(connection.session(), connection.settings());
  }

  /** Whether nodes with this configuration refuse to start on {@code commitlog_sync: periodic}. */
  public boolean requiresCommitLogSync() {
    return connection.settings().requireCommitLogSync();
  }

  public Partitions partitions() {
    return new Partitions(connection.settings().partitionSize());
  }

  private <T> TableScan<T> scan(
      TableStatement select,
      LargestLately largestRow,
      String operation,
      Function<Row, T> reader,
      Object... values) {
    return new TableScan<>(
        requests, largestRow, connection.statements().get(select).bind(values), operation, reader);
  }

  private <T> TableScan<T> scanRange(
      TableStatement select, TokenRange range, String operation, Function<Row, T> reader) {
    return scan(select, new LargestLately(), operation, reader, range.after(), range.upTo());
  }

  /** All rows of events whose partitions are in a range. The rows of a partition are in order. */
  public TableScan<StoredEvent> scanEvents(TokenRange range) {
    return scan(
        EventsTable.SCAN_RANGE,
        largestEventRow,
        "scan events",
        StoredEvent::of,
        range.after(),
        range.upTo());
  }

  /**
   * For each partition of events in a range, its persistence id and its highest sequence number.
   * Only one replica answers, which may lack events.
   */
  public TableScan<Map.Entry<String, Long>> scanPartitionEnds(TokenRange range) {
    return new TableScan<>(
        requests,
        new LargestLately(),
        connection
            .statements()
            .get(EventsTable.SCAN_ENDS)
            .bind(range.after(), range.upTo())
            .setConsistencyLevel(ConsistencyLevel.LOCAL_ONE),
        "scan the keys of events",
        row -> Map.entry(String.valueOf(row.getString(0)), row.getLong(1)));
  }

  /** The rows of a partition between two sequence numbers, both inclusive. */
  public TableScan<StoredEvent> scanEvents(
      String persistenceId, long partitionNr, long from, long to) {
    return scan(
        EventsTable.SCAN_PARTITION,
        largestEventRow,
        "read events of '" + persistenceId + "'",
        StoredEvent::of,
        persistenceId,
        partitionNr,
        from,
        to);
  }

  /** The last row of a partition; empty if the partition has no rows. */
  public CompletionStage<Optional<StoredEvent>> readLastEvent(
      String persistenceId, long partitionNr) {
    return requests
        .send(
            connection.statements().get(EventsTable.SCAN_LAST).bind(persistenceId, partitionNr),
            "read the last event of '%s'",
            persistenceId)
        .thenApply(page -> Optional.ofNullable(page.one()).map(StoredEvent::of));
  }

  /**
   * The highest sequence number of a stream; 0 for a stream without events. A last batch that
   * belongs to a transaction counts unless a claim would clear it.
   */
  public CompletionStage<Long> readHighestSequenceNr(String persistenceId, StreamOwnership owner) {
    long settledTo = owner.settledTo(); // the head, or the last deleted event if that is later
    return tables
        .events()
        .batches()
        .readTail(persistenceId, owner.head(), owner.deletedTo())
        .thenCompose(tail -> committedEnd(persistenceId, tail, settledTo));
  }

  private CompletionStage<Long> committedEnd(String persistenceId, Tail tail, long settledTo) {
    if (tail.sequenceNr() <= settledTo) {
      return CompletableFuture.completedFuture(settledTo);
    }
    long beforeTail = Math.max(settledTo, tail.batchFirstSequenceNr() - 1);
    return tables
        .events()
        .batches()
        .readBatch(persistenceId, tail.sequenceNr())
        .thenCompose(batch ->
            batch.isPresent()
                ? parts().find(batch.get()).thenApply(PartDecisions.Answer.UNCOMMITTED::equals)
                : CompletableFuture.completedFuture(false))
        .thenApply(isCleared -> isCleared ? beforeTail : tail.sequenceNr());
  }

  /** Judges the parts of transactions as claims and reads do. */
  public PartDecisions parts() {
    return new PartDecisions(tails());
  }

  /** Whether the commit itself is stored, whatever other rows prove. */
  public CompletionStage<Boolean> hasCommit(UUID transaction) {
    return tables.transactions().read(transaction).thenApply(Optional.of(Decision.COMMIT)::equals);
  }

  public DamageRecord damage() {
    return new DamageRecord(tables.settings(), tables.storeId());
  }

  public KnownCommit knownCommit() {
    CassandraSettings settings = connection.settings();
    return new KnownCommit(new SetupRequests(connection.session(), settings), settings);
  }

  /** The reads with which a claim finds a stream's end. */
  public TailReads tails() {
    return new TableTailReads(tables);
  }

  /** The first row that a deletion has left; 0 if there is none. */
  public CompletionStage<Long> firstUndeleted(String persistenceId, long deletedTo) {
    return tables.events().firstUndeleted(persistenceId, deletedTo);
  }

  /** The entry of a row's batch in the log of its writer. */
  public CompletionStage<Optional<LogSearch.Found>> findLogEntry(StoredEvent row) {
    return row.writer() == null
        ? CompletableFuture.completedFuture(Optional.empty())
        : new LogSearch(tails()).find(row.batch());
  }

  /**
   * The stream's last batch, if it has lost some of its data, so that claims fail. Empty if other
   * damage, such as a changed header, hides the answer.
   */
  public CompletionStage<Optional<LostBatches.Lost>> findLostBatch(
      String persistenceId, StreamOwnership owner) {
    TailReads reads = tails();
    return reads
        .readTail(persistenceId, owner.head(), owner.deletedTo())
        .thenCompose(
            tail -> new LostBatches(reads).find(persistenceId, owner, tail, /* isWhole= */ false))
        .exceptionallyCompose(failure ->
            DamageException.in(failure).isPresent()
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(failure));
  }

  /** The stream's row in {@code streams}; empty if it has none. */
  public CompletionStage<Optional<StreamOwnership>> readOwnership(String persistenceId) {
    return tables.streams().read(persistenceId);
  }

  /** All rows of {@code streams} in a range. */
  public TableScan<StoredStream> scanStreams(TokenRange range) {
    return scanRange(StreamsTable.SCAN, range, "scan streams", StoredStream::of);
  }

  /** For each row of {@code event_copies} in a range, the batches of which it has copies. */
  public TableScan<List<LogEntry>> scanCopies(TokenRange range) {
    return scanRange(
        EventCopiesTable.SCAN,
        range,
        "scan the copies of events",
        row -> tables.copies().copies(row).batches());
  }

  /**
   * Whether a batch has an intact copy.
   *
   * @param batch with the place of its copy
   */
  public CompletionStage<Boolean> hasCopy(LogEntry batch) {
    return tables
        .copies()
        .read(Stream.ofNullable(batch.copy()).toList())
        .thenApply(found ->
            found.values().stream()
                .map(copiesAtPlace -> copiesAtPlace.find(batch))
                .anyMatch(copy -> copy != null && CopyFormat.decode(copy, batch) != null));
  }

  /** All snapshots of the persistent actors in a range. */
  public TableScan<StoredSnapshot> scanSnapshots(TokenRange range) {
    return scanRange(SnapshotsTable.SCAN, range, "scan snapshots", StoredSnapshot::of);
  }

  /** The latest snapshot of each persistent actor in a range. */
  public TableScan<StoredSnapshot> scanLatestSnapshots(TokenRange range) {
    return scanRange(SnapshotsTable.SCAN_LATEST, range, "scan snapshots", StoredSnapshot::of);
  }

  public CompletionStage<Optional<StoredSnapshot>> readLatestSnapshot(String persistenceId) {
    return readSnapshots(persistenceId, 1).thenApply(found -> found.stream().findFirst());
  }

  /** All snapshots of a persistent actor, the latest first. */
  public CompletionStage<List<StoredSnapshot>> readSnapshots(String persistenceId) {
    return readSnapshots(persistenceId, Integer.MAX_VALUE);
  }

  private CompletionStage<List<StoredSnapshot>> readSnapshots(String persistenceId, int limit) {
    return snapshots
        .find(persistenceId, SnapshotCriteria.between(0, Long.MAX_VALUE), limit)
        .thenApply(found ->
            found.stream().map(one -> StoredSnapshot.of(persistenceId, one.key())).toList());
  }

  /** The timestamps of a persistent actor's snapshots in milliseconds, by sequence number. */
  public CompletionStage<NavigableMap<Long, Long>> readSnapshotTimes(String persistenceId) {
    return snapshots
        .find(persistenceId, SnapshotCriteria.between(0, Long.MAX_VALUE), Integer.MAX_VALUE)
        .thenApply(found -> {
          NavigableMap<Long, Long> times = new TreeMap<>();
          for (SnapshotsTable.Found one : found) {
            Instant savedAt = one.key().savedAt();
            if (savedAt != null) {
              times.putIfAbsent(one.key().sequenceNr(), savedAt.toEpochMilli());
            }
          }
          return times;
        });
  }

  /** Reads a snapshot, and tells whether it has all its parts and does not match its checksum. */
  public CompletionStage<Boolean> isChanged(StoredSnapshot snapshot) {
    return tables.snapshotLoads().isChanged(snapshot);
  }

  /**
   * Finds the snapshots in a range of {@code stream_snapshots} that can be checked. A checksum has
   * a row of its own, which gives its snapshot's key. All other rows give an empty result.
   */
  public TableScan<Optional<SerializedSnapshot.Key>> scanStreamSnapshots(TokenRange range) {
    return scanRange(
        StreamSnapshotsTable.SCAN,
        range,
        "scan the snapshots of streams",
        StreamSnapshotsTable::checkedKey);
  }

  /** Reads a snapshot of a stream, and tells whether it does not match its checksum. */
  public CompletionStage<Boolean> isChanged(SerializedSnapshot.Key key) {
    return tables.streamSnapshots().isChanged(key);
  }

  /** The ids of the durable states in a range. */
  public TableScan<String> scanStateIds(TokenRange range) {
    return scanRange(
        DurableStatesTable.SCAN,
        range,
        "scan durable states",
        row -> String.valueOf(row.getString("persistence_id")));
  }

  /** For each durable state in a range, its revision if that does not match its checksum. */
  public TableScan<Optional<DurableStateRow>> scanChangedStates(TokenRange range) {
    return scanRange(
        DurableStatesTable.SCAN, range, "scan durable states", DurableStatesTable::changed);
  }

  /** The snapshots of which chunks are stored, in a range of the chunks' partitions. */
  public TableScan<StoredChunks> scanChunks(TokenRange range) {
    return scanRange(
        SnapshotChunksTable.SCAN_IDS, range, "scan the chunks of snapshots", StoredChunks::of);
  }

  public CompletionStage<Integer> countChunks(UUID snapshotId) {
    return scan(
            SnapshotChunksTable.SCAN,
            new LargestLately(),
            "read the chunks of snapshot " + snapshotId,
            row -> row.getInt("chunk_nr"),
            snapshotId)
        .all()
        .thenApply(List::size);
  }

  /** The keys of subjects, and the erased subjects, in a range. */
  public TableScan<StoredKey> scanSubjectKeys(TokenRange range) {
    return tables.subjectKeys().scan(range);
  }

  /** The key of a subject; empty if the subject never had one and was never erased. */
  public CompletionStage<Optional<StoredKey>> readSubjectKey(String subject) {
    return tables.subjectKeys().read(subject);
  }

  /** All listed writers, by number. Unlike a node, it continues after a missing number. */
  public CompletionStage<List<RegisteredWriter>> readWriters() {
    return readWriterRows().thenApply(rows -> rows.stream().map(WriterRow::entry).toList());
  }

  /** The same as {@link #readWriters}, with all that is stored about each writer. */
  public CompletionStage<List<WriterRow>> readWriterRows() {
    return scan(
            WritersTable.SCAN,
            new LargestLately(),
            "read the list of writers",
            WritersTable::listed)
        .all()
        .thenApply(rows ->
            rows.stream()
                .flatMap(Optional::stream)
                .sorted(Comparator.comparingLong(row -> row.entry().number()))
                .toList());
  }

  /** One page of the rows of a writer's log, from a position on. */
  public CompletionStage<List<LogRow>> readLog(UUID writer, long from) {
    return tables.commitLog().read(writer, from).thenApply(LogPage::rows);
  }

  /**
   * The first position from {@code from} on that has a complete row, if there is one before the
   * writer's log continues in the next partition.
   */
  public CompletionStage<OptionalLong> findLogRow(UUID writer, long from) {
    return tables.commitLog().find(writer, from);
  }

  /** Where a writer's log begins, since old rows may be deleted. */
  public CompletionStage<LogBegin> readLogBegin(UUID writer) {
    return tables.commitLog().readBegin(writer);
  }

  /** The position after the last row of a writer's log. */
  public CompletionStage<Long> readLogEnd(UUID writer) {
    return tables.commitLog().readEnd(writer);
  }

  /** All subscriptions, by name. */
  public CompletionStage<SortedMap<String, SubscriptionRow>> readSubscriptions() {
    return tables.subscriptions().readAll();
  }

  /** The stored instance; empty if the instance never had an owner. */
  public CompletionStage<Optional<InstanceRow>> readInstance(String name, int instance) {
    return tables.subscriptionInstances().read(name, instance);
  }

  /** Does not wait for the driver, which takes two seconds to end its threads. */
  @Override
  public void close() {
    budget.close();
    connection.session().closeAsync();
  }

  /**
   * The chunks of one snapshot in {@code snapshot_chunks}.
   *
   * @param savedAt when the save began, by the clock of its node
   */
  public record StoredChunks(UUID snapshotId, Instant savedAt) {
    public static StoredChunks of(Row row) {
      UUID id = Objects.requireNonNull(row.getUuid("snapshot_id"), "snapshot_id");
      return new StoredChunks(id, Instant.ofEpochMilli(Uuids.unixTimestamp(id)));
    }
  }
}
