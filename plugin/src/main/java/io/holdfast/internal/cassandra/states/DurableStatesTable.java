// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.states;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.retries.RequestRetries;
import io.holdfast.internal.cassandra.session.Consistency;
import io.holdfast.internal.cassandra.table.ChecksumIds;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.ObjectColumns;
import io.holdfast.internal.cassandra.table.PersistenceIdPages;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.writerlog.LogEntry;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code durable_states}: the latest revision of each durable state. Only conditional
 * statements write it. A deletion is a revision, too. So revisions only grow, and no tombstone is
 * needed.
 *
 * <p>Each write is logged with a random number before it is made. A reader of the log that does not
 * find the write's revision cannot know whether the write is still on its way. So it refuses the
 * write ({@link #decide}): a write whose number is in {@code refused_writes} is never stored.
 */
public final class DurableStatesTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "durable_states",
          """
          CREATE TABLE IF NOT EXISTS %s.durable_states (
            persistence_id text PRIMARY KEY,
            revision bigint,
            write_id uuid,
            stored_at timestamp,
            deleted boolean,
            tag text,
            ser_id int,
            ser_manifest text,
            payload blob,
            refused_writes map<bigint, boolean>)
          WITH read_repair = 'BLOCKING'\
          """,
          "refused_writes map<bigint, boolean>"); // added to the tables of earlier builds

  private static final String SELECT_ROWS =
      "SELECT persistence_id, revision, write_id, stored_at, deleted, tag, ser_id, ser_manifest,"
          + " payload, refused_writes FROM %s.durable_states";

  private static final TableStatement SELECT =
      DEFINITION.statement(SELECT_ROWS + " WHERE persistence_id = ?");

  public static final TableStatement SCAN =
      DEFINITION.scan(
          SELECT_ROWS + " WHERE token(persistence_id) > ? AND token(persistence_id) <= ?");

  private static final TableStatement SELECT_IDS =
      DEFINITION.statement(
          "SELECT DISTINCT persistence_id, token(persistence_id) FROM %s.durable_states"
              + " WHERE token(persistence_id) > -9223372036854775808"); // the lowest token

  private static final TableStatement SELECT_IDS_FROM =
      DEFINITION.statement(
          "SELECT DISTINCT persistence_id, token(persistence_id) FROM %s.durable_states"
              + " WHERE token(persistence_id) >= token(?)");

  /**
   * The condition on {@code write_id} only makes Cassandra return that column if the write is not
   * applied. A retry recognizes its own earlier attempt by it.
   */
  private static final TableStatement UPDATE =
      DEFINITION.statement(
          "UPDATE %s.durable_states SET revision = ?, write_id = ?, stored_at = ?, deleted = ?,"
              + " tag = ?, ser_id = ?, ser_manifest = ?, payload = ? WHERE persistence_id = ?"
              + " IF revision = ? AND write_id != ? AND refused_writes[?] = null");

  /** Sets {@code deleted} too, so that a row which this creates does not look like a state. */
  private static final TableStatement REFUSE =
      DEFINITION.statement(
          "UPDATE %s.durable_states SET refused_writes[?] = true, deleted = ?"
              + " WHERE persistence_id = ? IF revision = ?");

  /** The assumed size of a state, unless larger ones were read lately. */
  private static final int USUAL_BYTES = 16 << 10;

  /**
   * The revision that is stored now.
   *
   * @param revision 0 if there is none
   * @param writeId the id of the write that stored it; null if there is none
   * @param wasRepeated whether another attempt of the write may have been stored, or may still be
   */
  public record Stored(long revision, @Nullable UUID writeId, boolean wasRepeated) {}

  private final Requests requests;
  private final Statements statements;
  private final ConsistencyLevel serial;
  private final ReadBudget budget; // The node's memory for reads; a Use says who waits for it.
  private final LargestLately largest = new LargestLately();

  public DurableStatesTable(
      Requests requests, Statements statements, Consistency consistency, ReadBudget budget) {
    this.requests = requests;
    this.statements = statements;
    this.serial = consistency.serial;
    this.budget = budget;
  }

  /** A write's number, which a log entry has as its epoch. The UUID's variant makes it negative. */
  static long numberOf(UUID writeId) {
    return writeId.getLeastSignificantBits();
  }

  /**
   * Reads the latest revision for an actor. The serial read also completes a write that Paxos had
   * accepted before it was cut off. After a plain read, such a write could appear later.
   */
  public CompletionStage<DurableStateRow> recover(String persistenceId, Use use) {
    BoundStatement select = statements.get(SELECT).bind(persistenceId).setConsistencyLevel(serial);
    return read(persistenceId, use, select).thenApply(StoredState::latest);
  }

  /** Reads the latest revision. It has every write that was acknowledged before. */
  public CompletionStage<StoredState> read(String persistenceId, Use use) {
    return read(persistenceId, use, statements.get(SELECT).bind(persistenceId));
  }

  private CompletionStage<StoredState> read(String persistenceId, Use use, BoundStatement select) {
    String operation = "read the state of '%s'".formatted(persistenceId);
    return budget.with(
        use,
        operation,
        Need.of(Math.max(USUAL_BYTES, largest.bytes())),
        room ->
            requests
                .send(select, () -> operation)
                .thenApply(result -> checkedState(persistenceId, result.one())));
  }

  private StoredState checkedState(String persistenceId, @Nullable Row row) {
    if (row == null) {
      DurableStateRow neverWritten = new DurableStateRow(persistenceId, 0, Instant.EPOCH, "", null);
      return new StoredState(neverWritten, Set.of());
    }
    largest.saw(Columns.sizeOf(row));
    DurableStateRow latest = revisionIn(row);
    if (isDamaged(latest, row)) {
      throw new DamageException(
          persistenceId,
          ("revision %s of the state of '%s' was changed after it was written: it does not match its checksum."
                  + " Restore the row from a backup, or store the next revision with upsertObject")
              .formatted(latest.revision(), persistenceId));
    }
    Map<Long, Boolean> refused =
        requireNonNullElse(row.getMap("refused_writes", Long.class, Boolean.class), Map.of());
    return new StoredState(latest, refused.keySet());
  }

  private static DurableStateRow revisionIn(Row row) {
    return new DurableStateRow(
        requireNonNull(row.getString("persistence_id"), "persistence_id"),
        row.getLong("revision"),
        requireNonNullElse(row.getInstant("stored_at"), Instant.EPOCH),
        ObjectColumns.text(row, "tag"),
        row.getBoolean("deleted")
            ? null
            : new SerializedObject(
                row.getInt("ser_id"),
                ObjectColumns.text(row, "ser_manifest"),
                ObjectColumns.bytes(row.getBytesUnsafe("payload"))));
  }

  /** A write's id contains the checksum of its revision. */
  private static boolean isDamaged(DurableStateRow latest, Row row) {
    UUID writeId = row.getUuid("write_id");
    return writeId != null && ChecksumIds.isStateChanged(writeId, latest.checksum());
  }

  /** The revision in a row of {@link #SCAN}, if it does not match its checksum. */
  public static Optional<DurableStateRow> changed(Row row) {
    return Optional.of(revisionIn(row)).filter(latest -> isDamaged(latest, row));
  }

  /**
   * Stores a revision if the {@code previous} one is the latest. Answers which revision is stored
   * then. If that is still the previous one, the write was refused, and never will be stored.
   *
   * @param writeId the same for each attempt of one write, and for no other write
   */
  public CompletionStage<Stored> write(DurableStateRow row, long previous, UUID writeId) {
    SerializedObject state =
        requireNonNullElseGet(
            row.state(), () -> new SerializedObject(0, "", ByteString.emptyByteString()));
    BoundStatement update =
        statements
            .get(UPDATE)
            .bind(
                row.revision(),
                writeId,
                row.storedAt(),
                row.state() == null, // deleted
                row.tag(),
                state.serializerId(),
                state.manifest(),
                state.bytes().asByteBuffer(),
                row.persistenceId(),
                asColumn(previous), // From here on, the three conditions.
                writeId,
                numberOf(writeId));
    return requests
        .sendUntilCertain(
            // A deletion keeps the last tag. Only its copy names one.
            row.state() == null && row.tag().isEmpty() ? update.unset("tag") : update,
            () ->
                "store revision %s of the state of '%s'"
                    .formatted(row.revision(), row.persistenceId()))
        .thenApply(answer ->
            answer.result().wasApplied()
                ? new Stored(row.revision(), writeId, answer.mayFollowOwnAttempt())
                : storedInstead(answer));
  }

  /** A revision as a condition must name it: the column is null before the first write. */
  private static @Nullable Long asColumn(long revision) {
    return revision == 0 ? null : revision;
  }

  /** If there is no row, the answer has none of its columns. */
  private static Stored storedInstead(RequestRetries.Answer answer) {
    Row row = requireNonNull(answer.result().one(), "the answer");
    return row.getColumnDefinitions().contains("revision")
        ? new Stored(row.getLong("revision"), row.getUuid("write_id"), answer.mayFollowOwnAttempt())
        : new Stored(0, null, answer.mayFollowOwnAttempt());
  }

  /**
   * Makes the outcome of a logged write certain: after this, it is stored, or never will be.
   *
   * @return the latest revision at a moment after that
   */
  public CompletionStage<DurableStateRow> decide(LogEntry write, Use use) {
    return read(write.persistenceId(), use)
        .thenCompose(found ->
            found.isDecided(write)
                ? completedFuture(found.latest())
                : refuse(write, found.latest())
                    .thenCompose(
                        refused -> refused ? completedFuture(found.latest()) : decide(write, use)));
  }

  /** Returns false if another revision is stored now. */
  private CompletionStage<Boolean> refuse(LogEntry write, DurableStateRow latest) {
    String id = write.persistenceId();
    long writeNumber = write.epoch();
    long revision = write.firstSequenceNr();
    boolean deleted = latest.state() == null;
    return requests
        .sendUntilCertain(
            statements.get(REFUSE).bind(writeNumber, deleted, id, asColumn(latest.revision())),
            () -> "refuse revision %s of the state of '%s'".formatted(revision, id))
        .thenApply(answer -> answer.result().wasApplied());
  }

  /**
   * The ids that have a row, in an order that does not change. An id without a state may be among
   * them.
   *
   * @param firstId begins with this id, or with another one that has the same token; null for the
   *     first one
   */
  public PersistenceIdPages readIds(@Nullable String firstId, int pageSize) {
    BoundStatement select =
        firstId == null
            ? statements.get(SELECT_IDS).bind()
            : statements.get(SELECT_IDS_FROM).bind(firstId);
    return new PersistenceIdPages(
        requests,
        select.setPageSize(pageSize),
        "list the durable states",
        row ->
            Optional.of(
                new PersistenceIdPages.Entry(
                    requireNonNull(row.getString(0), "persistence_id"), row.getLong(1))));
  }
}
