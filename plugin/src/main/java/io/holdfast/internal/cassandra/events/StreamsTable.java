// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.cassandra.requests.GroupedReads;
import io.holdfast.internal.cassandra.requests.GroupedWrites;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.PersistenceIdPages;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.fence.Bid;
import io.holdfast.internal.fence.RowUpdate;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code streams}: who owns each stream, and up to where it is deleted. A writer becomes
 * the owner in one of two ways:
 *
 * <ul>
 *   <li>If nobody owns the stream, it {@linkplain #announce announces} a <em>bid</em> with a plain
 *       write, and wins if there is no other. The bid for a new stream is a <em>birth</em>.
 *   <li>Otherwise it makes a full claim. It {@linkplain #contest contests} the stream with a plain
 *       write, so that no bid wins meanwhile, and then {@linkplain #take takes} it.
 * </ul>
 *
 * <p>All other writes are conditional. An <em>epoch</em> numbers a period of ownership. The column
 * {@code epoch} has the claimed one, which the last {@link #take} has stored; it counts as 0 before
 * the first. A bid names the ended epoch, that of the sealed owner before it.
 */
public final class StreamsTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "streams",
          """
          CREATE TABLE IF NOT EXISTS %s.streams (
            persistence_id text PRIMARY KEY,
            owner timeuuid,
            epoch bigint,
            head bigint,
            deleted_to bigint,
            properties text,
            births set<frozen<tuple<timeuuid, bigint>>>,
            checked_by uuid,
            bids set<frozen<tuple<timeuuid, bigint, bigint, bigint>>>,
            contested set<bigint>,
            truncated_to bigint,
            limits_revision bigint)
          WITH read_repair = 'BLOCKING'\
          """
              + TableDefinition.COMPACTION,
          "properties text", // From here on: the columns that a start adds to older tables.
          "births set<frozen<tuple<timeuuid, bigint>>>",
          "checked_by uuid",
          "bids set<frozen<tuple<timeuuid, bigint, bigint, bigint>>>",
          "contested set<bigint>",
          "truncated_to bigint",
          "limits_revision bigint");

  private static final String COLUMNS =
      "persistence_id, owner, epoch, head, deleted_to, properties, births, checked_by, bids,"
          + " contested, truncated_to, limits_revision";

  private static final String ROWS = "SELECT " + COLUMNS + " FROM %s.streams";
  private static final TableStatement SELECT =
      DEFINITION.statement(ROWS + " WHERE persistence_id IN ? LIMIT ?");

  // Read by position, since thousands of streams may start within a second.
  private static final int OWNER = Columns.indexOf("owner", COLUMNS);
  private static final int EPOCH = Columns.indexOf("epoch", COLUMNS);
  private static final int HEAD = Columns.indexOf("head", COLUMNS);
  private static final int DELETED_TO = Columns.indexOf("deleted_to", COLUMNS);
  private static final int PROPERTIES = Columns.indexOf("properties", COLUMNS);
  private static final int BIRTHS = Columns.indexOf("births", COLUMNS);
  private static final int CHECKED_BY = Columns.indexOf("checked_by", COLUMNS);
  private static final int BIDS = Columns.indexOf("bids", COLUMNS);
  private static final int CONTESTED = Columns.indexOf("contested", COLUMNS);
  private static final int TRUNCATED_TO = Columns.indexOf("truncated_to", COLUMNS);
  private static final int LIMITS_REVISION = Columns.indexOf("limits_revision", COLUMNS);

  // A list of ids selects all columns, too. Otherwise its read repair could omit a row's owner.
  private static final String LIST_COLUMNS =
      "persistence_id, token(persistence_id), owner, epoch, head, deleted_to, properties, births,"
          + " checked_by, bids, contested, truncated_to, limits_revision";

  private static final String LIST_ABOVE_TOKEN =
      "SELECT " + LIST_COLUMNS + " FROM %s.streams WHERE token(persistence_id) > ";

  /** Selects all rows, because the partitioner gives the smallest token to no key. */
  private static final TableStatement SELECT_IDS =
      DEFINITION.statement(LIST_ABOVE_TOKEN + Long.MIN_VALUE);

  private static final TableStatement SELECT_IDS_AFTER =
      DEFINITION.statement(LIST_ABOVE_TOKEN + "token(?)");

  private static final String ROWS_FROM_ID = ROWS + " WHERE token(persistence_id) >= token(?)";
  private static final TableStatement SCAN_FROM = DEFINITION.statement(ROWS_FROM_ID);
  private static final TableStatement SELECT_BETWEEN =
      DEFINITION.statement(ROWS_FROM_ID + " AND token(persistence_id) <= token(?)");
  public static final TableStatement SCAN =
      DEFINITION.statement(
          ROWS + " WHERE token(persistence_id) > ? AND token(persistence_id) <= ?");

  // Read by position, since a list has the rows of all streams.
  private static final int LISTED_ID = Columns.indexOf("persistence_id", LIST_COLUMNS);
  private static final int LISTED_TOKEN = Columns.indexOf("token(persistence_id)", LIST_COLUMNS);
  private static final int LISTED_OWNER = Columns.indexOf("owner", LIST_COLUMNS);
  private static final int LISTED_PROPERTIES = Columns.indexOf("properties", LIST_COLUMNS);
  private static final int LISTED_BIRTHS = Columns.indexOf("births", LIST_COLUMNS);

  // The writes without a condition. No other statement writes their columns.
  private static final TableStatement BIRTH =
      DEFINITION.statement("UPDATE %s.streams SET births = births + ? WHERE persistence_id = ?");

  /**
   * The write time is the ended epoch. Setting a collection deletes its older cells, so bids for
   * one epoch add up, and hide those for earlier epochs, whenever these arrive.
   */
  private static final TableStatement BID =
      DEFINITION.statement(
          "UPDATE %s.streams USING TIMESTAMP ? SET bids = ? WHERE persistence_id = ?");

  /** Has the usual write time, like the births: there is no claimed epoch to take one from. */
  private static final TableStatement CONTEST_FIRST =
      DEFINITION.statement(
          "UPDATE %s.streams SET contested = contested + ? WHERE persistence_id = ?");

  /** The write time is the claimed epoch, so that only values of earlier epochs are replaced. */
  private static final TableStatement CONTEST =
      DEFINITION.statement(
          "UPDATE %s.streams USING TIMESTAMP ? SET contested = ? WHERE persistence_id = ?");

  private static final String SET_OWNER =
      "UPDATE %s.streams SET owner = ?, epoch = ?, head = ?, deleted_to = ?, properties = ?,"
          + " checked_by = ?, truncated_to = ?, limits_revision = ? WHERE persistence_id = ?";

  /** The position of the new {@code checked_by} among the values of {@link #SET_OWNER}. */
  private static final int NEW_CHECK = 5;

  /** The positions of the new {@code truncated_to} in {@link #SET_OWNER} and in a change. */
  private static final int TRUNCATION_IN_TAKE = 6;

  private static final int TRUNCATION_IN_CHANGE = 2;

  private static final TableStatement TAKE_FIRST =
      DEFINITION.statement(SET_OWNER + " IF owner = null");
  private static final TableStatement TAKE =
      DEFINITION.statement(
          SET_OWNER
              + " IF epoch = ? AND deleted_to = ? AND properties = ? AND checked_by = ?"
              + " AND truncated_to = ?");
  private static final TableStatement RECORD_CHANGE =
      DEFINITION.statement(
          "UPDATE %s.streams SET deleted_to = ?, properties = ?, truncated_to = ?,"
              + " limits_revision = ? WHERE persistence_id = ? IF epoch = ?");
  private static final TableStatement RECORD_CHECK =
      DEFINITION.statement(
          "UPDATE %s.streams SET checked_by = ? WHERE persistence_id = ? IF epoch = ?");

  private final Requests requests;
  private final Statements statements;
  private final GroupedReads reads;
  private final GroupedWrites writes;

  public StreamsTable(
      Requests requests, Statements statements, CassandraSettings settings, GroupedWrites writes) {
    this.requests = requests;
    this.statements = statements;
    this.reads = new GroupedReads(requests, statements.get(SELECT), settings, "owner", "stream");
    this.writes = writes;
  }

  public CompletionStage<Optional<StreamOwnership>> read(String persistenceId) {
    return reads.read(persistenceId).thenApply(row -> row.flatMap(StreamsTable::ownership));
  }

  /**
   * Bids that follow the last {@link #take} name the owner; without any, the column {@code owner}
   * does. Empty for a row that has only its key: an earlier build listed streams by their keys
   * alone, so its read repair could copy just the key of an unfinished creation.
   */
  static Optional<StreamOwnership> ownership(Row row) {
    UUID owner = row.getUuid(OWNER);
    List<Bid> bids = BidColumns.read(row, BIDS, BidColumns.BIDS);
    StreamOwnership claimed = null;
    if (owner != null) {
      long epoch = row.getLong(EPOCH);
      long deletedTo = row.getLong(DELETED_TO);
      claimed =
          new StreamOwnership(owner, epoch, row.getLong(HEAD), deletedTo, row.getString(PROPERTIES))
              .with(new Truncation(row.getLong(TRUNCATED_TO), row.getLong(LIMITS_REVISION)))
              .withCheckBy(row.getUuid(CHECKED_BY));
    } else if (bids.isEmpty()) { // A claim or a later bid makes the births outdated.
      bids = BidColumns.read(row, BIRTHS, BidColumns.BIRTHS);
    }
    long lastContestedEpoch =
        row.isNull(CONTESTED)
            ? StreamOwnership.NEVER_CONTESTED
            : Collections.max(requireNonNull(row.getSet(CONTESTED, Long.class)));
    return StreamOwnership.of(claimed, bids, lastContestedEpoch); // Drops outdated bids.
  }

  /** Adds a bid. */
  public CompletionStage<Void> announce(String persistenceId, Bid bid) {
    BoundStatement row =
        bid.isBirth()
            ? statements
                .get(BIRTH)
                .boundStatementBuilder()
                .set(0, BidColumns.of(bid), BidColumns.BIRTHS)
                .setString(1, persistenceId)
                .build()
            : statements
                .get(BID)
                .boundStatementBuilder()
                .setLong(0, bid.endedEpoch())
                .set(1, BidColumns.of(bid), BidColumns.BIDS)
                .setString(2, persistenceId)
                .build();
    return writes.write(List.of(row), () -> "announce stream '%s'".formatted(persistenceId));
  }

  /** Lets no bid win until a {@link #take} has replaced this epoch. */
  public CompletionStage<Void> contest(String persistenceId, long claimedEpoch) {
    Set<Long> contested = Set.of(claimedEpoch);
    return writes.write(
        List.of(
            claimedEpoch == 0
                ? statements.get(CONTEST_FIRST).bind(contested, persistenceId)
                : statements.get(CONTEST).bind(claimedEpoch, contested, persistenceId)),
        () -> "begin the claim of stream '%s'".formatted(persistenceId));
  }

  /** Stores the next owner, unless a conditional write has changed the previous row. */
  public CompletionStage<RowUpdate> take(
      String persistenceId, StreamOwnership next, StreamOwnership previous) {
    boolean isFirst = previous.claimedEpoch() == 0;
    BoundStatement take =
        isFirst
            ? statements
                .get(TAKE_FIRST)
                .bind(
                    next.owner(),
                    next.epoch(),
                    next.head(),
                    next.deletedTo(),
                    next.properties(),
                    next.checkedBy(),
                    orNull(next.truncation().to()),
                    orNull(next.truncation().limitsRevision()),
                    persistenceId)
            : statements
                .get(TAKE)
                .bind(
                    next.owner(),
                    next.epoch(),
                    next.head(),
                    next.deletedTo(),
                    next.properties(),
                    next.checkedBy(),
                    orNull(next.truncation().to()),
                    orNull(next.truncation().limitsRevision()),
                    persistenceId,
                    previous.claimedEpoch(),
                    previous.deletedTo(),
                    previous.properties(),
                    previous.checkedBy(),
                    orNull(previous.truncation().to()));
    if (next.truncation().equals(previous.truncation())) {
      take = withoutTruncation(take, TRUNCATION_IN_TAKE);
    }
    return update(
        () -> "%s stream '%s'".formatted(isFirst ? "create" : "claim", persistenceId),
        next.checkedBy() == null ? take.unset(NEW_CHECK) : take);
  }

  /** A 0 is stored as null, so that a condition finds it equal to a cell that was never written. */
  private static @Nullable Long orNull(long value) {
    return value == 0 ? null : (Long) value;
  }

  /** Leaves both columns as they are. Most rows would otherwise get two tombstones. */
  private static BoundStatement withoutTruncation(BoundStatement write, int position) {
    return write.unset(position).unset(position + 1);
  }

  public CompletionStage<RowUpdate> recordChange(
      String persistenceId,
      long deletedTo,
      @Nullable String properties,
      long expectedEpoch,
      Optional<Truncation> truncation) {
    Supplier<String> operation = () -> "record a change of stream '%s'".formatted(persistenceId);
    Truncation next = truncation.orElse(Truncation.NONE);
    BoundStatement change =
        statements
            .get(RECORD_CHANGE)
            .bind(
                deletedTo,
                properties,
                orNull(next.to()),
                orNull(next.limitsRevision()),
                persistenceId,
                expectedEpoch);
    return update(
        operation,
        truncation.isPresent() ? change : withoutTruncation(change, TRUNCATION_IN_CHANGE));
  }

  /** Records that a transaction relies on the stream's version, without appending to it. */
  public CompletionStage<RowUpdate> recordCheck(
      String persistenceId, UUID transaction, long expectedEpoch) {
    Supplier<String> operation = () -> "record a check of stream '%s'".formatted(persistenceId);
    return update(
        operation, statements.get(RECORD_CHECK).bind(transaction, persistenceId, expectedEpoch));
  }

  /**
   * Reads the ids of all streams, page by page, in an order that does not change.
   *
   * @param afterId begins after this id, whether it exists or not; null to begin with the first id
   */
  public PersistenceIdPages readIds(@Nullable String afterId, int pageSize) {
    BoundStatement select =
        afterId == null
            ? statements.get(SELECT_IDS).bind()
            : statements.get(SELECT_IDS_AFTER).bind(afterId);
    return new PersistenceIdPages(
        requests, select.setPageSize(pageSize), "list the streams", StreamsTable::listed);
  }

  public TableScan<StoredStream> scan(TokenRange range) {
    return scan(statements.get(SCAN).bind(range.after(), range.upTo()));
  }

  /** Begins with this id, or with another one that has the same token. */
  public TableScan<StoredStream> scanFrom(String firstId) {
    return scan(statements.get(SCAN_FROM).bind(firstId));
  }

  private TableScan<StoredStream> scan(BoundStatement select) {
    return new TableScan<>(requests, new LargestLately(), select, "scan streams", StoredStream::of);
  }

  /**
   * The rows of several streams, by their ids.
   *
   * @param ids at least one; for a range, in the order of their tokens
   * @param asRange whether to read all streams from the first to the last one
   */
  public CompletionStage<Map<String, StreamOwnership>> read(List<String> ids, boolean asRange) {
    BoundStatement select =
        asRange
            ? statements.get(SELECT_BETWEEN).bind(ids.get(0), ids.get(ids.size() - 1))
            : statements.get(SELECT).bind(ids, ids.size()).setPageSize(ids.size());
    return requests
        .readAll(select, () -> "read the owners of %s streams".formatted(ids.size()))
        .thenApply(rows -> {
          Map<String, StreamOwnership> byId = new HashMap<>();
          rows.forEach(row -> ownership(row).ifPresent(found -> byId.put(row.getString(0), found)));
          return byId;
        });
  }

  /** The id in a row of a list; empty if the row has only its key, see {@link #ownership}. */
  private static Optional<PersistenceIdPages.Entry> listed(Row row) {
    return row.isNull(LISTED_OWNER) && row.isNull(LISTED_BIRTHS)
        ? Optional.empty()
        : Optional.of(
            new PersistenceIdPages.Entry(
                requireNonNull(row.getString(LISTED_ID), "persistence_id"),
                row.getLong(LISTED_TOKEN),
                row.getString(LISTED_PROPERTIES)));
  }

  private CompletionStage<RowUpdate> update(Supplier<String> operation, BoundStatement statement) {
    return requests
        .sendUntilCertain(statement, operation)
        .thenApply(
            answer -> new RowUpdate(answer.result().wasApplied(), answer.mayFollowOwnAttempt()));
  }

  /** The query for some whole rows, before statements are prepared. */
  public static String selectSome(String keyspace, int limit) {
    return (ROWS + " LIMIT %s").formatted(keyspace, limit);
  }

  /** The same for one stream. */
  public static String selectOne(String keyspace, String id) {
    return (ROWS + " WHERE persistence_id = %s").formatted(keyspace, TypeCodecs.TEXT.format(id));
  }
}
