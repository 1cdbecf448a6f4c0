// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import static io.holdfast.internal.cassandra.log.WritersKeys.SUMMARY_ROW;
import static io.holdfast.internal.cassandra.log.WritersKeys.bucketOf;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.TupleValue;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.writerlog.Candidate;
import io.holdfast.internal.writerlog.Closing;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.TimeSkew;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code writers}: the list in which readers of the feed find all writers' logs, with
 * their heartbeats and ends. It only grows. Each writer appends itself with a conditional insert,
 * so the numbers have no gaps and no two writers have the same number. All later changes of an
 * entry are plain writes, which do not compete. Each returns whether the entry exists.
 *
 * <p>Writers that start together propose themselves as candidates in the first free row, and one of
 * them enters all with one conditional write. The <em>summary</em> in row 0 names the entries that
 * still matter, so that a starting node need not read the whole list.
 */
public final class WritersTable {
  /** An entry's columns, with the write times of its id ({@code entered}) and of its log's end. */
  private static final String COLUMNS =
      "number, writer_id, started_at, heartbeat, log_end, retired_at, address, schema_version,"
          + " idle_at, closed, swept, trimmed, summary, writetime(writer_id) AS entered, writetime(log_end) AS ended";

  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "writers",
          """
          CREATE TABLE IF NOT EXISTS %s.writers (
            bucket bigint,
            number bigint,
            writer_id timeuuid,
            address text,
            started_at timestamp,
            heartbeat timestamp,
            retired_at timestamp,
            log_end bigint,
            schema_version int,
            idle_at bigint,
            closed boolean,
            swept boolean,
            trimmed boolean,
            candidates map<timeuuid, frozen<tuple<timestamp, text, int>>>,
            summary frozen<map<bigint, timeuuid>>,
            PRIMARY KEY (bucket, number))
          WITH read_repair = 'BLOCKING'\
          """,
          "schema_version int",
          "idle_at bigint",
          "closed boolean",
          "swept boolean",
          "trimmed boolean",
          "candidates map<timeuuid, frozen<tuple<timestamp, text, int>>>",
          "summary frozen<map<bigint, timeuuid>>");

  /** Creates the row, or completes a row of which only a part is left. */
  private static final TableStatement ENTER =
      DEFINITION.statement(
          "UPDATE %s.writers SET writer_id = ?, address = ?, started_at = ?, schema_version = ?"
              + " WHERE bucket = ? AND number = ? IF writer_id = null");

  private static final TableStatement SELECT_FROM =
      DEFINITION.statement(
          "SELECT " + COLUMNS + " FROM %s.writers WHERE bucket = ? AND number >= ?");
  private static final TableStatement SELECT_ONE =
      DEFINITION.statement(
          "SELECT "
              + COLUMNS
              + ", writetime(heartbeat), now() AS cassandra_time"
              + " FROM %s.writers WHERE bucket = ? AND number = ?");
  private static final TableStatement SELECT_SEVERAL =
      DEFINITION.statement(
          "SELECT " + COLUMNS + " FROM %s.writers WHERE bucket = ? AND number IN ?");
  private static final TableStatement SELECT_CANDIDATES =
      DEFINITION.statement(
          "SELECT " + COLUMNS + ", candidates FROM %s.writers WHERE bucket = ? AND number = ?");
  private static final TableStatement SELECT_SUMMARY =
      DEFINITION.statement("SELECT summary FROM %s.writers WHERE " + SUMMARY_ROW);
  public static final TableStatement SCAN =
      DEFINITION.scan("SELECT bucket, " + COLUMNS + " FROM %s.writers");
  private static final TableStatement PROPOSE =
      DEFINITION.statement(
          "UPDATE %s.writers SET candidates[?] = (?, ?, ?) WHERE bucket = ? AND number = ?");
  private static final TableStatement UPDATE_SUMMARY =
      DEFINITION.statement("UPDATE %s.writers SET summary = ? WHERE " + SUMMARY_ROW);
  private static final TableStatement UPDATE_HEARTBEAT = updateOf("heartbeat = ?, idle_at = ?");
  private static final TableStatement RETIRE = updateOf("retired_at = ?, log_end = ?, closed = ?");
  private static final TableStatement UPDATE_SKEW = updateOf("summary = ?");
  private static final TableStatement UPDATE_SWEPT = updateOf("swept = true");
  private static final TableStatement UPDATE_TRIMMED = updateOf("trimmed = true");

  private static final int MAX_NUMBERS_PER_QUERY = 1_000;

  /** Builds from this schema version on notice that their logs are closed. */
  private static final int CLOSABLE_VERSION = 9;

  private final Requests requests;
  private final Statements statements;
  private final String address;
  private final int schemaVersion;

  /**
   * @param address the address of this actor system, for people
   * @param schemaVersion the latest one that this build supports
   */
  public WritersTable(Requests requests, Statements statements, String address, int schemaVersion) {
    this.requests = requests;
    this.statements = statements;
    this.address = address;
    this.schemaVersion = schemaVersion;
  }

  private static TableStatement updateOf(String assignments) {
    return DEFINITION.statement(
        "UPDATE %s.writers USING TIMESTAMP ? SET "
            + assignments
            + " WHERE bucket = ? AND number = ?");
  }

  public CompletionStage<Void> propose(UUID writer, long number, Instant now) {
    String operation = "register writer " + writer;
    return send(operation, PROPOSE, writer, now, address, schemaVersion, bucketOf(number), number)
        .thenApply(stored -> null);
  }

  /** The candidates that wait for a number; an empty optional if a writer has it already. */
  public CompletionStage<Optional<List<Candidate>>> readCandidates(long number) {
    String operation = "read the candidates for number " + number;
    return send(operation, SELECT_CANDIDATES, bucketOf(number), number)
        .thenApply(page -> {
          Row row = page.one();
          return row != null && isEntry(row)
              ? Optional.empty()
              : Optional.of(row == null ? List.of() : candidates(row));
        });
  }

  private static List<Candidate> candidates(Row row) {
    List<Candidate> candidates = new ArrayList<>();
    requireNonNull(row.getMap("candidates", UUID.class, TupleValue.class), "candidates")
        .forEach((id, values) -> {
          Instant startedAt = requireNonNull(values.getInstant(0));
          String address = requireNonNullElse(values.getString(1), "");
          int schemaVersion = values.getInt(2);
          candidates.add(new Candidate(id, startedAt, address, schemaVersion));
        });
    return candidates;
  }

  /** Numbers the candidates from {@code first} to its bucket's end. False if a number is taken. */
  public CompletionStage<Boolean> enterAll(List<Candidate> candidates, long first) {
    long bucket = bucketOf(first);
    List<BoundStatement> entries = new ArrayList<>();
    for (Candidate next : candidates) {
      long number = first + entries.size();
      if (bucketOf(number) == bucket) { // A conditional batch cannot span partitions.
        Object[] values = {
          next.id(), next.address(), next.startedAt(), next.schemaVersion(), bucket, number
        };
        entries.add(statements.get(ENTER).bind(values));
      }
    }
    BoundStatement template = entries.get(0); // for the options, which a batch does not inherit
    BatchStatement batch =
        BatchStatement.newInstance(BatchType.UNLOGGED)
            .addAll(entries)
            .setExecutionProfileName(template.getExecutionProfileName())
            .setConsistencyLevel(template.getConsistencyLevel())
            .setSerialConsistencyLevel(template.getSerialConsistencyLevel())
            .setIdempotent(false);
    return requests
        .send(batch, "register %s writers", entries.size())
        .thenApply(AsyncResultSet::wasApplied);
  }

  /** Returns the writer that has the number afterwards: this one, or one that came first. */
  public CompletionStage<UUID> enter(UUID writer, long number, Instant now) {
    String operation = "register writer " + writer;
    return send(operation, ENTER, writer, address, now, schemaVersion, bucketOf(number), number)
        .thenApply(result -> result.wasApplied() ? writer : holderOfNumber(result));
  }

  /** The writer that has the number already, from the answer to a refused conditional write. */
  private static UUID holderOfNumber(AsyncResultSet refused) {
    Row found = requireNonNull(refused.one(), "row");
    boolean hasId = found.getColumnDefinitions().contains("writer_id");
    return requireNonNull(hasId ? found.getUuid("writer_id") : null, "the writer that is there");
  }

  /** Does nothing once the log has ended. {@code idleAt} is the present end of an idle log. */
  public CompletionStage<Boolean> heartbeat(UUID writer, long number, Instant now, long idleAt) {
    Predicate<RegisteredWriter> hasNoEnd = entry -> entry.end().isEmpty();
    return update(
        "write the heartbeat of", writer, number, hasNoEnd, UPDATE_HEARTBEAT, now, idleAt);
  }

  /** A wider skew has a later write time, so the order of arrival does not matter. */
  public CompletionStage<Void> storeSkew(UUID writer, long number, TimeSkew skew) {
    String operation = "store the time skew of writer " + number;
    Map<Long, UUID> value = WritersKeys.encodeSkew(writer, skew);
    return send(operation, SELECT_ONE, bucketOf(number), number)
        .thenCompose(page -> {
          Row row = page.one();
          if (row == null || !writer.equals(row.getUuid("writer_id"))) {
            return completedFuture(null);
          }
          long writeTime = row.getLong("entered") + skew.rank();
          return send(operation, UPDATE_SKEW, writeTime, value, bucketOf(number), number)
              .thenApply(stored -> null);
        });
  }

  /** Ends a log. It is {@code closed} if others end it while the writer may still be alive. */
  public CompletionStage<Boolean> retire(
      UUID writer, long number, long end, Instant now, boolean closed) {
    Predicate<RegisteredWriter> hasNoEnd = entry -> entry.end().isEmpty();
    return update("retire", writer, number, hasNoEnd, RETIRE, now, end, closed);
  }

  /** Records the last sweep for a closed log. Does nothing for other logs. */
  public CompletionStage<Boolean> recordSwept(RegisteredWriter writer) {
    Predicate<RegisteredWriter> awaitsSweep = entry -> entry.closing() == Closing.CLOSED;
    return update(
        "record the last sweep for", writer.id(), writer.number(), awaitsSweep, UPDATE_SWEPT);
  }

  /** Records that an ended log has no more rows that can be deleted. */
  public CompletionStage<Boolean> recordTrimmed(RegisteredWriter writer) {
    String verb = "record the deletion of the log of";
    Predicate<RegisteredWriter> isUntrimmed = entry -> !entry.isTrimmed();
    return update(verb, writer.id(), writer.number(), isUntrimmed, UPDATE_TRIMMED);
  }

  /**
   * Reads a writer's entry, and changes it with a plain write. The write time comes from that read,
   * so this node's clock does not matter.
   */
  private CompletionStage<Boolean> update(
      String verb,
      UUID writer,
      long number,
      Predicate<RegisteredWriter> isNeeded,
      TableStatement statement,
      Object... values) {
    String operation = verb + " writer " + number;
    return send(operation, SELECT_ONE, bucketOf(number), number)
        .thenCompose(page -> {
          Row row = page.one();
          if (row == null || !writer.equals(row.getUuid("writer_id"))) {
            return completedFuture(false);
          }
          if (!isNeeded.test(toEntry(row))) {
            return completedFuture(true);
          }
          List<Object> bound = new ArrayList<>(); // in the order of updateOf()'s markers
          bound.add(nextWriteTime(row));
          bound.addAll(List.of(values));
          bound.addAll(List.of(bucketOf(number), number));
          return send(operation, statement, bound.toArray()).thenApply(stored -> true);
        });
  }

  /** Cassandra's time, but after the write times of the writer's id and of its last heartbeat. */
  private static long nextWriteTime(Row row) {
    long nowMicros =
        1_000 * Uuids.unixTimestamp(requireNonNull(row.getUuid("cassandra_time"), "now()"));
    long lastWriteMicros = Math.max(row.getLong("entered"), row.getLong("writetime(heartbeat)"));
    return Math.max(nowMicros, lastWriteMicros + 1);
  }

  /** Reads in ascending order. Each request names one bucket, and keeps Cassandra's IN limit. */
  public CompletionStage<List<RegisteredWriter>> readEntries(Set<Long> numbers) {
    return readEntries(new TreeSet<>(numbers), new ArrayList<>());
  }

  private CompletionStage<List<RegisteredWriter>> readEntries(
      NavigableSet<Long> numbers, List<RegisteredWriter> found) {
    if (numbers.isEmpty()) {
      return completedFuture(found);
    }
    long bucket = bucketOf(numbers.first());
    List<Long> asked =
        numbers.stream()
            .takeWhile(number -> bucketOf(number) == bucket)
            .limit(Math.min(MAX_NUMBERS_PER_QUERY, requests.inLimits().rows()))
            .toList();
    return requests
        .readAll(
            statements.get(SELECT_SEVERAL).bind(bucket, asked), () -> "read the list of writers")
        .thenCompose(rows -> {
          rows.forEach(row -> entry(row).ifPresent(found::add));
          return readEntries(numbers.tailSet(asked.get(asked.size() - 1), false), found);
        });
  }

  public CompletionStage<Void> writeSummary(List<RegisteredWriter> entries) {
    return send("write the summary of the writers", UPDATE_SUMMARY, idsOf(entries))
        .thenApply(stored -> null);
  }

  /** The entries that the summary names; none if it does not match the list any more. */
  public CompletionStage<List<RegisteredWriter>> readSummary() {
    return send("read the summary of the writers", SELECT_SUMMARY)
        .thenCompose(page -> {
          Row row = page.one();
          Map<Long, UUID> ids =
              row == null
                  ? Map.of()
                  : requireNonNull(row.getMap(0, Long.class, UUID.class), "summary");
          return readEntries(ids.keySet())
              .thenApply(entries -> idsOf(entries).equals(ids) ? entries : List.of());
        });
  }

  private static Map<Long, UUID> idsOf(List<RegisteredWriter> entries) {
    Map<Long, UUID> ids = new TreeMap<>();
    entries.forEach(entry -> ids.put(entry.number(), entry.id()));
    return ids;
  }

  /** The entries of the first page from that number on, up to the first gap. */
  public CompletionStage<List<RegisteredWriter>> read(long from) {
    return send("read the list of writers", SELECT_FROM, bucketOf(from), from)
        .thenApply(page -> {
          List<RegisteredWriter> writers = new ArrayList<>();
          for (Row row : page.currentPage()) {
            if (row.getLong("number") != from + writers.size() || !isEntry(row)) {
              break;
            }
            writers.add(toEntry(row));
          }
          return writers;
        });
  }

  /** All entries, also those after a missing number. */
  public CompletionStage<List<WriterRow>> readAll() {
    return readBuckets(0, new ArrayList<>());
  }

  private CompletionStage<List<WriterRow>> readBuckets(long bucket, List<WriterRow> found) {
    return requests
        .readAll(
            statements.get(SELECT_FROM).bind(bucket, RegisteredWriter.FIRST_NUMBER),
            () -> "read the list of writers")
        .thenCompose(rows -> {
          rows.forEach(row -> listed(row).ifPresent(found::add));
          return rows.isEmpty() ? completedFuture(found) : readBuckets(bucket + 1, found);
        });
  }

  public CompletionStage<Optional<RegisteredWriter>> readOne(long number) {
    String operation = "read entry " + number + " of the list of writers";
    return send(operation, SELECT_ONE, bucketOf(number), number)
        .thenApply(page -> Optional.ofNullable(page.one()).flatMap(WritersTable::entry));
  }

  /** Empty for a row that {@linkplain #isEntry is no entry}. */
  static Optional<RegisteredWriter> entry(Row row) {
    return isEntry(row) ? Optional.of(toEntry(row)) : Optional.empty();
  }

  /** The latest schema version that the writer's build supports; 0 if it records none. */
  public static int schemaVersion(Row row) {
    return row.getInt("schema_version");
  }

  /** Like {@link #entry}, with the writer's address, and the times of its start and end. */
  public static Optional<WriterRow> listed(Row row) {
    String address = requireNonNullElse(row.getString("address"), "");
    Instant retiredAt = row.getInstant("retired_at");
    return entry(row)
        .map(entry ->
            new WriterRow(entry, address, startedAt(row), retiredAt, skew(row, entry.id())));
  }

  private static TimeSkew skew(Row row, UUID writer) {
    Map<Long, UUID> stored = requireNonNull(row.getMap("summary", Long.class, UUID.class));
    return WritersKeys.decodeSkew(writer, stored);
  }

  private static Instant startedAt(Row row) {
    return requireNonNull(row.getInstant("started_at"), "started_at");
  }

  /**
   * Whether the row is an entry. It may have only candidates, or a heartbeat that was written after
   * the row had been deleted. The list ends before such a row, and the next writer completes it.
   */
  private static boolean isEntry(Row row) {
    return !row.isNull("writer_id");
  }

  private static RegisteredWriter toEntry(Row row) {
    Instant started = startedAt(row);
    Instant heartbeat = row.getInstant("heartbeat");
    // An end that was written before the writer's id belongs to a deleted entry of this number.
    boolean hasEnded = !row.isNull("log_end") && row.getLong("ended") >= row.getLong("entered");
    return new RegisteredWriter(
        row.getLong("number"),
        requireNonNull(row.getUuid("writer_id"), "writer_id"),
        // The heartbeat may be left from an earlier entry.
        heartbeat == null || heartbeat.isBefore(started) ? started : heartbeat,
        hasEnded ? OptionalLong.of(row.getLong("log_end")) : OptionalLong.empty(),
        row.getLong("idle_at"),
        closing(row, hasEnded),
        hasEnded && row.getBoolean("trimmed"));
  }

  private static Closing closing(Row row, boolean hasEnded) {
    if (hasEnded && row.getBoolean("closed")) {
      return row.getBoolean("swept") ? Closing.SWEPT : Closing.CLOSED;
    }
    return schemaVersion(row) >= CLOSABLE_VERSION ? Closing.POSSIBLE : Closing.UNSUPPORTED;
  }

  private CompletionStage<AsyncResultSet> send(
      String operation, TableStatement statement, @Nullable Object... values) {
    return requests.send(statements.get(statement).bind(values), "%s", operation);
  }
}
