// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.RawRows;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.reserved.SubscriptionInstancesKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One search of the keyspace, which changes nothing. With a secret, it reads every column of every
 * table. So a place for which it has no rule is reported, and not overlooked.
 */
final class Search {
  private static final String NO_ERROR = "(removed by holdfast redact)";

  /** Above the row's own write time. Its deletion has the same, and wins the tie. */
  private static final TableStatement PARKED_ERROR =
      new TableStatement(
          "UPDATE %s.parked_events USING TIMESTAMP 2 SET error = '"
              + NO_ERROR
              + "' WHERE name = ? AND instance = ? AND stream_id = ? AND version = ? AND generation = ?");

  /** Conditional like the nodes' writes, which also replaces their last one in system.paxos. */
  private static final TableStatement INSTANCE_ERROR =
      new TableStatement(
          "UPDATE %s.subscription_instances SET error = '"
              + NO_ERROR
              + "' WHERE name = ? AND instance = ? IF EXISTS");

  /** The answer to an operator's request may quote an error. It stays if the command was killed. */
  private static final TableStatement DELETE_REQUEST =
      new TableStatement(
          "DELETE FROM %s.subscription_instances WHERE name = ? AND instance = ? IF EXISTS");

  private final Plan plan = new Plan();
  private final Reads reads;
  private final RawRows rows;
  private final PassRunner runner;
  private final Secret secret;
  private final EventRedaction events;
  private final ActorSnapshots snapshots;
  private final Set<String> scanned = new HashSet<>();

  Search(
      LocalNode node,
      Reads reads,
      PassRunner runner,
      Secret secret,
      @Nullable Replacement replacement) {
    this.reads = reads;
    this.rows = new RawRows(reads.keyspace());
    this.runner = runner;
    this.secret = secret;
    this.events = new EventRedaction(reads, secret, replacement, plan);
    this.snapshots = new ActorSnapshots(node, secret, plan);
  }

  Plan run() {
    events.checkNamed();
    if (secret.isGiven()) {
      scan("events", EventsTable.SCAN_RANGE, events::check);
    }
    // An error may quote a part of the secret, or quote it in another form. So it is also replaced
    // if it may be about a changed event.
    scan(
        "parked_events",
        (row, place) ->
            checkError(
                row,
                place,
                PARKED_ERROR,
                events.streams().contains(requireNonNull(row.getString("stream_id")))));
    scan("subscription_instances", this::checkInstance);
    if (secret.isGiven()) {
      scanOtherTables();
    }
    return plan;
  }

  private void scanOtherTables() {
    scan("event_copies", this::checkCopies);
    scan("stream_snapshots", this::checkStreamSnapshot);
    scan("snapshot_chunks", (row, place) -> snapshots.checkChunk(row));
    scan("snapshots", (row, place) -> snapshots.check(row));
    snapshots.checkOrphans();
    scan("durable_states", (row, place) -> report(row, place, "let its actor store another state"));
    scan(
        "commit_log",
        (row, place) ->
            report(
                row,
                place,
                "a writer log keeps stream ids, types and tags until feed.retention deletes its rows"));
    for (TableDefinition table : Schema.TABLES) {
      if (!scanned.contains(table.name())) {
        scan(table.name(), this::reportName);
      }
    }
  }

  private void reportName(Row row, Supplier<String> place) {
    report(row, place, "ids and names cannot be changed");
  }

  private void report(Row row, Supplier<String> place, String remedy) {
    if (secret.isIn(row)) {
      plan.leave(place.get(), remedy);
    }
  }

  private void checkInstance(Row row, Supplier<String> place) {
    boolean isSuspect = !events.streams().isEmpty();
    if (SubscriptionInstancesKeys.isRequest(row.getInt("instance")) && secret.isIn(row)) {
      planWrite(Plan.Kind.REQUEST, place.get(), DELETE_REQUEST, row);
    } else {
      checkError(row, place, INSTANCE_ERROR, isSuspect);
    }
  }

  private void checkError(
      Row row, Supplier<String> place, TableStatement update, boolean isSuspect) {
    String error = requireNonNullElse(row.getString("error"), "");
    // Rows with a negative instance keep other data in this column.
    boolean isError = row.getInt("instance") >= 0 && !error.isEmpty() && !error.equals(NO_ERROR);
    if (isError && (isSuspect || secret.isIn(error))) {
      planWrite(Plan.Kind.ERROR, place.get(), update, row);
    } else {
      reportName(row, place);
    }
  }

  /** Also finds the copies of events that are lost. */
  private void checkCopies(Row row, Supplier<String> place) {
    for (String column : List.of("copies", "lane_copies")) {
      requireNonNull(row.getMap(column, Long.class, ByteBuffer.class))
          .forEach((key, copy) -> {
            if (secret.isIn(copy)) {
              String cell = "%s[%s]".formatted(column, key);
              var removal =
                  new TableStatement(
                      "UPDATE %s.event_copies USING TIMESTAMP 2 SET "
                          + cell
                          + " = 0x WHERE writer_id = ? AND bucket = ? AND position = ?");
              planWrite(Plan.Kind.COPY, place.get() + " " + cell, removal, row);
            }
          });
    }
  }

  private void checkStreamSnapshot(Row row, Supplier<String> place) {
    if (secret.isIn(row)) {
      String id = requireNonNull(row.getString("stream_id"));
      long version = row.getLong("version");
      plan.change(
          Plan.Kind.SNAPSHOT,
          place.get(),
          node ->
              node.change(() ->
                  node.storage()
                      .with(tables -> tables.streamSnapshots().deleteEndingBy(id, version))));
    }
  }

  /** Plans a statement whose variables are the row's key. */
  private void planWrite(Plan.Kind kind, String place, TableStatement update, Row row) {
    PreparedStatement prepared = rows.prepare(update);
    List<Object> key = new ArrayList<>();
    prepared
        .getVariableDefinitions()
        .forEach(column -> key.add(requireNonNull(row.getObject(column.getName()))));
    plan.change(kind, place, node -> node.change(() -> rows.write(prepared.bind(key.toArray()))));
  }

  /** Passes each row on, with its table and key for people. */
  private void scan(String table, BiConsumer<Row, Supplier<String>> check) {
    RawRows.Key key = reads.get(keyspace -> rows.readKey(table));
    String range =
        " WHERE token(%s) > ? AND token(%<s) <= ?".formatted(String.join(", ", key.partition()));
    scan(
        table,
        new TableStatement("SELECT * FROM %s." + table + range),
        row -> check.accept(row, () -> place(table, key, row)));
  }

  private static String place(String table, RawRows.Key key, Row row) {
    return Stream.concat(key.partition().stream(), key.clustering().stream())
        .map(column -> String.valueOf(row.getObject(column)))
        .collect(Collectors.joining(", ", table + " (", ")"));
  }

  private void scan(String table, TableStatement select, Consumer<Row> check) {
    scanned.add(table);
    runner.run(
        Pass.overRanges(
            "Table " + table,
            reads,
            range -> rows.scan(select, range.after(), range.upTo()),
            range -> reads.forEachPage(range, page -> page.forEach(check))));
  }
}
