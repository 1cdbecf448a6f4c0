// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.internal.cassandra.events.EventOutlines;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRanges;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.log.CopyFormat;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Bid;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.FenceStorage;
import io.holdfast.internal.fence.Revocation;
import io.holdfast.internal.fence.RowUpdate;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.fitness.Agreement;
import io.holdfast.internal.fitness.Contact;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.fitness.Fitness.Access;
import io.holdfast.internal.fitness.KnownWrites.Written;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.writerlog.AdoptionPlace;
import io.holdfast.internal.writerlog.BatchCopy;
import io.holdfast.internal.writerlog.BatchPointer;
import io.holdfast.internal.writerlog.Candidate;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.Seal;
import io.holdfast.internal.writerlog.StoredBatch;
import io.holdfast.internal.writerlog.TimeSkew;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.event.EventStream;
import org.jspecify.annotations.Nullable;

/**
 * The facade through which the rest of Holdfast reaches one store's tables in Cassandra. It
 * implements {@link FenceStorage}, the storage interface of the write protocol, and adds the
 * operations that combine several tables. For a single request, call the table's own method through
 * {@link #with}. Readers also get their memory budget here, and notifications of this node's
 * writes.
 *
 * <p>The first use connects. Operations wait for the connection, and fail with effect {@code NONE}
 * if it cannot be made. Those that go through {@code connection.guarded} also check that no
 * operator's command has locked the store. Thread-safe; nothing blocks.
 */
public class CassandraStorage implements FenceStorage<EventRow> {
  private final CassandraConnection connection;
  private final EventStream eventStream;

  /** For tests: a further view of the store {@code holdfast}. */
  public CassandraStorage(ClassicActorSystemProvider system) {
    this(system, Section.DEFAULT_STORE);
  }

  /** For tests and benchmarks, which may override operations: a further view of a store. */
  public CassandraStorage(ClassicActorSystemProvider system, String store) {
    this(of(system, store).connection, system.classicSystem().eventStream());
  }

  CassandraStorage(CassandraConnection connection, EventStream eventStream) {
    this.connection = connection;
    this.eventStream = eventStream;
  }

  /** The one storage of a store, which is the path of its sections in the configuration. */
  public static CassandraStorage of(ClassicActorSystemProvider system, String store) {
    return CassandraConnections.of(system).storage(store);
  }

  /** The storage of each store that the actor system has used so far. */
  public static List<CassandraStorage> inUse(ClassicActorSystemProvider system) {
    return CassandraConnections.of(system).all();
  }

  CassandraConnection connection() {
    return connection;
  }

  /** An id for a new writer: a time UUID, unique over all nodes and starts. */
  public static UUID newWriterId() {
    return Uuids.timeBased();
  }

  /** Connects if there is no connection yet, and completes when the tables are ready for use. */
  public CompletionStage<Tables> connect() {
    return connection.tables();
  }

  /** Completes when a recovery should no longer wait for the first connection. Never fails. */
  public CompletionStage<Void> started() {
    return connection.started();
  }

  /** The reason why callers wait although Cassandra answers; empty if they do not. */
  public Optional<StorageException> unfinishedStart() {
    return connection.unfinishedStart();
  }

  /** A number that grows while Cassandra creates the missing tables for this node. */
  public long schemaChanges() {
    return connection.parts().schemaChanges().get();
  }

  /** Runs an operation on the tables when they are ready. */
  public <T> CompletionStage<T> with(Function<Tables, CompletionStage<T>> operation) {
    return connection.tables().thenCompose(operation);
  }

  /**
   * Connects if necessary, and reads something small at the consistency of all reads.
   *
   * @param timeout of the read, without connecting; {@code null} for that of other requests
   * @return the time of the Cassandra node that has answered, by its clock
   */
  public CompletionStage<Instant> probe(@Nullable Duration timeout) {
    return with(tables -> tables.settings().probe(timeout));
  }

  /** Admits each change that has several requests, so that no shutdown interrupts it. */
  public StoreShutdown shutdown() {
    return connection.shutdown();
  }

  /** The findings of this node's checks of the store, which may refuse operations. */
  public Fitness fitness() {
    return connection.parts().fitness();
  }

  /** The streams whose rows a truncation may have removed, after a check for a new truncation. */
  public CompletionStage<EmptiedStreams> emptiedStreams() {
    return connection
        .watch()
        .thenApply(StoreWatch::emptiedStreams)
        .thenCompose(emptied -> emptied.refresh().thenApply(read -> emptied));
  }

  /**
   * A counter that grows when this node learns of lost data. It is 0 until the store has started.
   */
  public CompletionStage<Long> recentEra() {
    return connection.recentEra();
  }

  /** Compares this node's store with that of the other members of the cluster. */
  public Agreement agreement() {
    return connection.parts().agreement();
  }

  /** Tracks whether a quorum of Cassandra answers this node. */
  public Contact contact() {
    return connection.parts().contact();
  }

  public String keyspace() {
    return connection.settings().keyspace();
  }

  /** The number of sequence numbers in a partition; no batch may be longer. */
  public int partitionSize() {
    return connection.settings().partitionSize();
  }

  public int pageSize() {
    return connection.settings().pageSize();
  }

  /** Reads a range of one stream's rows. The caller must close the result. */
  public CompletionStage<ReadAhead<EventRow>> readEvents(
      String persistenceId, EventPages.Range range, Use use) {
    return eventPages(persistenceId, range).thenApply(pages -> readAhead(pages, use));
  }

  public ReadAhead<EventRow> readAhead(EventPages pages, Use use) {
    return new ReadAhead<>(readBudget(), use, pages, System::nanoTime);
  }

  public CompletionStage<EventPages> eventPages(String persistenceId, EventPages.Range range) {
    return connect()
        .thenApply(tables ->
            tables.events().read(persistenceId, range, () -> readDeletedTo(persistenceId)));
  }

  /** See {@link EventOutlines#skipOlder}. */
  public CompletionStage<EventOutlines.Skipped> skipOlder(
      String id, long from, long to, long oldestMillis) {
    return with(tables ->
        tables.events().outlines().skipOlder(id, from, to, oldestMillis, () -> readDeletedTo(id)));
  }

  public CompletionStage<EventRanges.Found> readRanges(
      List<EventRanges.StreamRange> ranges, int parallelism, long maxBytes) {
    return with(tables ->
        new EventRanges(tables.events(), ranges, this::readDeletedTo, parallelism, maxBytes)
            .read());
  }

  /** Sizes a reader's page. {@code seen} is the size of its largest recent row, or 0 for none. */
  public PageSize eventPageSize(long seen) {
    long largest = connection.settings().largestEventBytes();
    return PageSize.of(largest, /* recentOfNode= */ 0, seen, /* maxRows= */ Long.MAX_VALUE);
  }

  /** The memory for all reads of this actor system. */
  public ReadBudget readBudget() {
    return connection.reads();
  }

  public long maxReadBytes() {
    return connection.reads().maxBytes();
  }

  public long heldReadBytes() {
    return connection.reads().heldBytes();
  }

  private CompletionStage<Long> readDeletedTo(String persistenceId) {
    return readOwnership(persistenceId)
        .thenApply(row -> row.map(StreamOwnership::deletedTo).orElse(0L));
  }

  /**
   * Completes with the next write to the stream from this actor system. This is a notification that
   * a read may find something new. A caller that no longer waits must complete the future itself.
   */
  public CompletableFuture<Void> nextWrite(String persistenceId) {
    return connection.writeSignals().next(persistenceId);
  }

  /**
   * Completes the futures of {@link #nextWrite}. An insert does so itself. A transaction's events
   * become visible only with the commit, so it needs this call as well.
   */
  public void signalWrite(String persistenceId) {
    connection.writeSignals().written(persistenceId);
  }

  /**
   * Calls the listener with each log row that this actor system writes, once the row is stored.
   * This is a notification that saves reading the row. The listener must not block.
   */
  public void onLogRow(BiConsumer<UUID, LogRow> listener) {
    connection.logSignals().listen(listener);
  }

  /** Tells how many nodes of the cluster read the feed. Only costs depend on it. */
  public void setReadingNodes(int nodes) {
    connection.logSignals().setReadingNodes(nodes);
  }

  @Override
  public CompletionStage<Optional<StreamOwnership>> readOwnership(String persistenceId) {
    return with(tables -> tables.streams().read(persistenceId));
  }

  @Override
  public CompletionStage<Void> announce(String persistenceId, Bid bid) {
    return connection
        .admission()
        .thenCompose(node ->
            node.guardBid(() -> with(tables -> tables.streams().announce(persistenceId, bid))));
  }

  @Override
  public CompletionStage<Void> admit(UUID writer) {
    return connection.admission().thenCompose(node -> node.admit(writer));
  }

  @Override
  public CompletionStage<Void> contest(String persistenceId, long claimedEpoch) {
    return with(tables -> tables.streams().contest(persistenceId, claimedEpoch));
  }

  @Override
  public CompletionStage<RowUpdate> replaceRow(
      String persistenceId, StreamOwnership next, StreamOwnership previous) {
    return connection.guarded(tables -> tables.streams().take(persistenceId, next, previous));
  }

  @Override
  public CompletionStage<RowUpdate> recordChange(
      String persistenceId,
      long deletedTo,
      @Nullable String properties,
      long expectedEpoch,
      Optional<Truncation> truncation) {
    return connection.guarded(tables ->
        tables
            .streams()
            .recordChange(persistenceId, deletedTo, properties, expectedEpoch, truncation));
  }

  @Override
  public CompletionStage<RowUpdate> recordCheck(
      String persistenceId, UUID transaction, long expectedEpoch) {
    return with(tables -> tables.streams().recordCheck(persistenceId, transaction, expectedEpoch));
  }

  @Override
  public CompletionStage<Decision> decide(UUID transaction, Decision wanted) {
    return connection
        .guarded(tables -> tables.transactions().decide(transaction, wanted))
        .thenApply(decision -> {
          if (decision == Decision.COMMIT) {
            connection.committed(transaction);
          }
          return decision;
        });
  }

  @Override
  public CompletionStage<Optional<Decision>> readDecision(UUID transaction) {
    return with(tables -> tables.transactions().read(transaction));
  }

  @Override
  public CompletionStage<Tail> readTail(String persistenceId, long head, long deletedTo) {
    return with(tables -> tables.events().batches().readTail(persistenceId, head, deletedTo));
  }

  @Override
  public CompletionStage<Optional<StoredBatch>> readWholeTail(
      String persistenceId, Tail tail, long deletedTo) {
    return with(tables -> tables.events().batches().readWholeTail(persistenceId, tail, deletedTo));
  }

  @Override
  public CompletionStage<Optional<StoredBatch>> readRemains(String persistenceId, Tail tail) {
    return with(tables -> tables.events().batches().readRemains(persistenceId, tail));
  }

  @Override
  public void reportStored(
      String persistenceId, long epoch, long sequenceNr, @Nullable UUID transaction) {
    connection
        .parts()
        .knownWrites()
        .add(new Written(persistenceId, epoch, sequenceNr, transaction));
  }

  @Override
  public void reportUnsettled(String persistenceId, long epoch) {
    eventStream.publish(new UnsettledStream(connection.settings().store(), persistenceId, epoch));
  }

  @Override
  public CompletionStage<Long> epochAfter(String persistenceId, long head) {
    return with(tables -> tables.events().batches().epochAfter(persistenceId, head));
  }

  @Override
  public CompletionStage<Void> insert(
      Batch<EventRow> batch, long batchFirst, long epoch, UUID writer, long logPosition) {
    return extend(
            batch.persistenceId(),
            tables -> tables.events().insert(batch, batchFirst, epoch, writer, logPosition))
        .thenAccept(stored -> connection.writeSignals().written(batch.persistenceId()));
  }

  @Override
  public CompletionStage<Void> fill(
      String persistenceId, long first, long last, long epoch, UUID writer, long logPosition) {
    return extend(
        persistenceId,
        tables -> tables.events().fill(persistenceId, first, last, epoch, writer, logPosition));
  }

  /**
   * Writes, and then checks the stream again: the node may have reconnected and found lost data.
   */
  private CompletionStage<Void> extend(String id, Function<Tables, CompletionStage<Void>> write) {
    return with(write)
        .thenCompose(
            stored -> StorageException.ofUnknownEffect(admitStream(id, /* isWrite= */ true)))
        .thenApply(era -> null);
  }

  @Override
  public CompletionStage<Long> admitStream(String persistenceId, boolean isWrite) {
    return connection.admit(persistenceId, isWrite ? Access.STREAM_WRITE : Access.STREAM_READ);
  }

  @Override
  public CompletionStage<Void> insertLogRow(UUID writer, LogRow row) {
    return with(tables ->
            connection.logSignals().hasSeveralReaders()
                ? tables.commitLog().insertByLane(writer, row)
                : tables.commitLog().insert(writer, row))
        .thenAccept(stored -> connection.logSignals().written(writer, row));
  }

  @Override
  public CompletionStage<Void> insertPointers(List<BatchPointer> pointers) {
    return with(tables -> tables.commitLog().annex().insertPointers(pointers));
  }

  @Override
  public @Nullable ByteBuffer copyOf(Batch<EventRow> batch, LogEntry entry) {
    return connection.settings().copies() ? CopyFormat.encode(batch, entry) : null;
  }

  @Override
  public SizeBound sizesOf(Batch<EventRow> batch) {
    return EventRow.sizesOf(batch);
  }

  @Override
  public LongSummaryStatistics timesOf(Batch<EventRow> batch) {
    LongSummaryStatistics times = new LongSummaryStatistics();
    batch.rows().forEach(row -> times.accept(row.timestampMillis()));
    return times;
  }

  @Override
  public CompletionStage<SizeBound> readSizes(String persistenceId, long sequenceNr) {
    return with(tables -> tables.events().batches().readSizes(persistenceId, sequenceNr));
  }

  @Override
  public boolean logsEarly(long rows) {
    return rows == 1;
  }

  @Override
  public void insertCopies(List<BatchCopy> copies) {
    IntConsumer countLost = lost -> connection.measurements().add(Quantity.COPIES_LOST, lost);
    connection.tables().thenAccept(tables -> tables.copies().insert(copies, countLost));
  }

  public boolean readsCopies() {
    return connection.settings().copies();
  }

  @Override
  public CompletionStage<Void> removeCopies(String persistenceId, long highestSequenceNr) {
    return with(tables -> tables.copyRemoval().remove(persistenceId, highestSequenceNr, this));
  }

  @Override
  public CompletionStage<UUID> enter(UUID writer, long number, Instant now) {
    return with(tables -> tables.writers().enter(writer, number, now));
  }

  @Override
  public CompletionStage<Void> propose(UUID writer, long number, Instant now) {
    return with(tables -> tables.writers().propose(writer, number, now));
  }

  @Override
  public CompletionStage<Optional<List<Candidate>>> readCandidates(long number) {
    return with(tables -> tables.writers().readCandidates(number));
  }

  @Override
  public CompletionStage<Boolean> enterAll(List<Candidate> candidates, long first) {
    return with(tables -> tables.writers().enterAll(candidates, first));
  }

  @Override
  public CompletionStage<Boolean> heartbeat(UUID writer, long number, Instant now, long idleAt) {
    return with(tables -> tables.writers().heartbeat(writer, number, now, idleAt));
  }

  @Override
  public CompletionStage<Void> storeSkew(UUID writer, long number, TimeSkew skew) {
    return with(tables -> tables.writers().storeSkew(writer, number, skew));
  }

  @Override
  public CompletionStage<Boolean> closeLog(UUID writer, long number, long end, Instant now) {
    return with(tables -> tables.writers().retire(writer, number, end, now, /* closed= */ true));
  }

  @Override
  public CompletionStage<Boolean> retire(UUID writer, long number, long end, Instant now) {
    return with(tables -> tables.writers().retire(writer, number, end, now, /* closed= */ false));
  }

  @Override
  public CompletionStage<List<RegisteredWriter>> readWriters(long from) {
    return with(tables -> tables.writers().read(from));
  }

  @Override
  public CompletionStage<List<RegisteredWriter>> readEntries(Set<Long> numbers) {
    return with(tables -> tables.writers().readEntries(numbers));
  }

  @Override
  public CompletionStage<Void> writeSummary(List<RegisteredWriter> entries) {
    return with(tables -> tables.writers().writeSummary(entries));
  }

  @Override
  public CompletionStage<List<RegisteredWriter>> readSummary() {
    return with(tables -> tables.writers().readSummary());
  }

  public CompletionStage<Optional<RegisteredWriter>> readWriter(long number) {
    return with(tables -> tables.writers().readOne(number));
  }

  @Override
  public CompletionStage<List<LogRow>> readLog(UUID writer, long from) {
    return readLogPage(writer, from).thenApply(LogPage::rows);
  }

  @Override
  public CompletionStage<List<LogRow>> readLog(UUID writer, long from, int maxRows) {
    return with(tables -> tables.commitLog().readAtMost(writer, from, maxRows));
  }

  /** Like {@link #readLog}, but also tells whether there are more rows. */
  public CompletionStage<LogPage> readLogPage(UUID writer, long from) {
    return with(tables -> tables.commitLog().read(writer, from));
  }

  @Override
  public CompletionStage<Long> readLogEnd(UUID writer) {
    return with(tables -> tables.commitLog().readEnd(writer));
  }

  @Override
  public CompletionStage<LogBegin> readLogBegin(UUID writer) {
    return with(tables -> tables.commitLog().readBegin(writer));
  }

  @Override
  public CompletionStage<Void> limitLog(UUID writer, long position) {
    return with(tables -> tables.commitLog().limit(writer, position));
  }

  @Override
  public CompletionStage<Long> readLogLimit(UUID writer) {
    return with(tables -> tables.commitLog().readLimit(writer));
  }

  @Override
  public CompletionStage<Void> insertSeal(UUID writer, Seal seal) {
    return with(tables -> tables.commitLog().insertSeal(writer, seal));
  }

  @Override
  public CompletionStage<Optional<Seal>> readSeal(UUID writer) {
    return with(tables -> tables.commitLog().readSeal(writer));
  }

  @Override
  public CompletionStage<Void> beginLogAt(UUID writer, long position) {
    return with(tables -> tables.commitLog().beginAt(writer, position));
  }

  @Override
  public CompletionStage<Void> deleteLog(UUID writer, long to) {
    return with(tables -> tables.commitLog().delete(writer, to, tables.copies()));
  }

  @Override
  public CompletionStage<Void> recordUnlogged(LogEntry batch) {
    // The write of a durable state is decided instead: it is then stored, or never will be.
    return with(tables ->
        batch.isState()
            ? tables.durableStates().decide(batch, Use.byNode()).thenApply(decided -> null)
            : tables.unloggedBatches().insert(batch));
  }

  @Override
  public CompletionStage<List<StoredBatch>> readLastBatches(Map<String, StreamOwnership> streams) {
    return with(tables -> tables.events().batches().readLastBatches(streams));
  }

  @Override
  public CompletionStage<Set<String>> withUnloggedBatches(Set<String> persistenceIds) {
    return with(tables -> tables.unloggedBatches().among(persistenceIds));
  }

  @Override
  public CompletionStage<Optional<AdoptionPlace>> readAdoption(LogEntry batch) {
    return with(tables -> tables.unloggedBatches().readAdoption(batch));
  }

  @Override
  public CompletionStage<Boolean> isUnlogged(LogEntry batch) {
    return with(tables -> tables.unloggedBatches().contains(batch));
  }

  @Override
  public CompletionStage<Optional<StoredBatch>> readBatch(
      String persistenceId, long lastSequenceNr) {
    return with(tables -> tables.events().batches().readBatch(persistenceId, lastSequenceNr));
  }

  @Override
  public CompletionStage<Void> insertRevocation(UUID owner, Map<String, Long> streams) {
    return with(tables -> tables.revocations().insert(owner, streams));
  }

  @Override
  public CompletionStage<Void> copyRevocation(UUID owner, Map<String, Long> streams) {
    return with(tables -> tables.revocations().insertCopies(owner, streams));
  }

  @Override
  public CompletionStage<List<Revocation>> readRevocations(UUID writer) {
    return with(tables -> tables.revocations().read(writer));
  }

  @Override
  public CompletionStage<List<Revocation>> readRevocations(UUID writer, String persistenceId) {
    return with(tables -> tables.revocations().read(writer, persistenceId));
  }

  @Override
  public CompletionStage<Void> deleteRevocation(UUID writer, UUID revocation) {
    return with(tables -> tables.revocations().delete(writer, revocation));
  }

  @Override
  public CompletionStage<Void> clearAfter(String persistenceId, long sequenceNr, long epoch) {
    return with(tables -> tables.events().clearAfter(persistenceId, sequenceNr, epoch));
  }

  @Override
  public CompletionStage<Long> firstUndeleted(String persistenceId, long deletedTo) {
    return with(tables -> tables.events().firstUndeleted(persistenceId, deletedTo));
  }

  /**
   * Also deletes the stream's snapshots that include one of the events. It deletes them first: as
   * long as a row of {@code events} remains, the deletion counts as incomplete and is retried.
   */
  @Override
  public CompletionStage<Void> deleteEvents(
      String persistenceId, long deletedTo, long toSequenceNr, long epoch) {
    return with(tables -> {
      CompletionStage<?> snapshotsDeleted =
          tables.streamSnapshots().deleteTo(persistenceId, toSequenceNr);
      return snapshotsDeleted.thenCompose(
          done -> tables.events().deleteRange(persistenceId, deletedTo, toSequenceNr, epoch));
    });
  }
}
