// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static io.holdfast.internal.cassandra.schema.RestoreCheck.PLAN;
import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.events.RevocationsTable;
import io.holdfast.internal.cassandra.log.EventCopiesTable;
import io.holdfast.internal.cassandra.log.UnloggedBatchesTable;
import io.holdfast.internal.cassandra.schema.NodesTable;
import io.holdfast.internal.cassandra.schema.RestoreCheck;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SettingsTable;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import io.holdfast.internal.cassandra.schema.StoredSettings;
import io.holdfast.internal.cassandra.snapshots.StreamSnapshotsTable;
import io.holdfast.internal.cassandra.states.SubjectKeysTable;
import io.holdfast.internal.cassandra.subscriptions.ParkedEventsTable;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.reserved.SettingsKeys;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Replaces the tables of a keyspace with empty ones with new ids, so that a backup can be loaded.
 *
 * <p>{@code TRUNCATE} is not enough. Cassandra keeps the last conditional write of each partition
 * in {@code system.paxos}, under the table's id, and applies it again if a replica has missed it. A
 * deletion or a take-over from after the backup would then hit the restored rows.
 *
 * <p>{@code subject_keys} stays as it is, because it knows who was erased since the backup. It
 * keeps its rows, so its last conditional writes change nothing if they are applied again. {@code
 * store_lock} stays, because it keeps out the nodes that ran before the restore.
 *
 * <p>The statements that create the tables are stored in the table {@link RestoreCheck#PLAN} before
 * the first table is dropped. A later run takes them from there, and no node starts while that
 * table exists. It also has the names of the tables that had rows. They go to the new table {@code
 * settings}, so that a table that was not loaded can be noticed.
 */
public final class RestorePreparation {
  private static final List<TableDefinition> KEPT =
      List.of(SubjectKeysTable.DEFINITION, StoreLockTable.DEFINITION);

  /** The rows of the plan's table. */
  private static final int STATEMENTS = 0;

  private static final int TABLES_WITH_ROWS = 1;

  /** Tables that a restore leaves out, or whose rows come and go, and are not needed afterwards. */
  private static final List<TableDefinition> MAY_STAY_EMPTY =
      List.of(
          EventCopiesTable.DEFINITION,
          StreamSnapshotsTable.DEFINITION,
          NodesTable.DEFINITION,
          RevocationsTable.DEFINITION,
          UnloggedBatchesTable.DEFINITION,
          ParkedEventsTable.DEFINITION);

  private final AllReplicas replicas;
  private final String keyspace;

  /**
   * Changes nothing yet.
   *
   * @throws IllegalArgumentException if the keyspace does not belong to Holdfast, or the role may
   *     not replace its tables
   */
  public RestorePreparation(AllReplicas replicas) {
    this.replicas = replicas;
    this.keyspace = replicas.keyspace();
    // Has each table's name, and each column as "table.column".
    Set<String> names = replicas.names();
    String existingTable = requireTableOfHoldfast(names);
    List<String> dropped =
        Stream.concat(tables().stream(), Stream.of(PLAN)).filter(names::contains).toList();
    // The right to create is tested on a table that exists, so that the test changes nothing.
    SchemaRights.require(replicas, existingTable, dropped);
    tables().stream().filter(names::contains).forEach(this::requireDroppable);
  }

  /** A table that shows that the keyspace is Holdfast's. An interrupted run may leave only PLAN. */
  private String requireTableOfHoldfast(Set<String> names) {
    for (String sign : List.of(PLAN, "events.partition_nr", "streams.epoch")) {
      if (names.contains(sign)) {
        return tableOf(sign);
      }
    }
    throw new IllegalArgumentException(
        "keyspace '%s' does not have the tables of Holdfast. To restore into a new keyspace, create it with the statements of `holdfast schema print`"
            .formatted(keyspace));
  }

  /** Lets {@link #describe} refuse a table with a view now, before the command locks the store. */
  private void requireDroppable(String table) {
    var _ = describe(table);
  }

  private static String tableOf(String tableOrColumn) {
    return tableOrColumn.replaceFirst("\\..*", "");
  }

  /** A table's description has its former id, under which Paxos would find the old writes. */
  private static String withNewTableId(String statement) {
    return statement.replaceFirst(
        "\\) WITH ID = [0-9a-f-]{36}", ") WITH ID = " + UUID.randomUUID());
  }

  /**
   * The tables that are emptied, in the order in which they are dropped. Nodes that still run stop
   * working when the first one, {@code settings}, is dropped.
   */
  public static List<String> tables() {
    List<String> tables = new ArrayList<>(List.of(SettingsTable.DEFINITION.name()));
    Schema.TABLES.stream()
        .filter(table -> table != SettingsTable.DEFINITION && !KEPT.contains(table))
        .forEach(table -> tables.add(table.name()));
    return tables;
  }

  /** The emptied tables whose rows a restore must bring back. */
  public static List<String> neededTables() {
    List<String> needed = new ArrayList<>(tables());
    MAY_STAY_EMPTY.forEach(table -> needed.remove(table.name()));
    return needed;
  }

  /**
   * Blocks until all tables are replaced. After a failure, run it again.
   *
   * @param progress receives one message per step
   */
  public void run(Consumer<String> progress) {
    replicas.awaitSchema(); // An interrupted run may have left a change on its way.
    List<String> plan = storedOrNewPlan();
    dropTables(progress);
    progress.accept("Creating the tables");
    createTables(plan);
    String hadRows = String.join(",", stored(TABLES_WITH_ROWS));
    replicas.execute(SettingsTable.insert(keyspace, SettingsKeys.EMPTIED_TABLES, hadRows));
    replicas.changeSchema("DROP TABLE IF EXISTS %s.%s".formatted(keyspace, PLAN));
  }

  private void dropTables(Consumer<String> progress) {
    // Skip dropped tables: their rights are gone, and Cassandra checks rights despite IF EXISTS.
    for (String table : tables().stream().filter(replicas.names()::contains).toList()) {
      replicas.beginSchemaChange("DROP TABLE IF EXISTS %s.%s".formatted(keyspace, table));
      progress.accept("Dropped " + table);
    }
    replicas.awaitSchema();
  }

  private void createTables(List<String> plan) {
    for (String statement : plan) {
      replicas.beginSchemaChange(withNewTableId(statement));
      // The store's lock stops a frozen writer by a notice in its inbox, in the table revocations.
      // The notices were dropped with that table. It is created first, so that it has them again
      // before any event can be stored.
      boolean hasCreatedRevocations = statement.equals(plan.get(0));
      if (hasCreatedRevocations) {
        ExclusiveUse.of(replicas).stopWriters(); // Stores the notices again.
      }
    }
    replicas.awaitSchema();
  }

  /**
   * The statements that create the tables: those of an interrupted run, or new ones, which it
   * stores.
   */
  private List<String> storedOrNewPlan() {
    Set<String> names = replicas.names();
    List<String> stored = names.contains(PLAN) ? stored(STATEMENTS) : List.of();
    if (!stored.isEmpty()) {
      return stored;
    }
    List<String> plan = newPlan(names);
    List<String> withRows = tablesWithRows(names);
    replicas.changeSchema(
        "CREATE TABLE IF NOT EXISTS %s.%s (id int PRIMARY KEY, statements frozen<list<text>>)"
            .formatted(keyspace, PLAN));
    store(TABLES_WITH_ROWS, withRows);
    store(STATEMENTS, plan);
    return plan;
  }

  /** If a restore begins anew, those that had rows before its first attempt count, too. */
  private List<String> tablesWithRows(Set<String> names) {
    Set<String> found = new TreeSet<>();
    for (String table : neededTables().stream().filter(names::contains).toList()) {
      try {
        if (!replicas.execute("SELECT * FROM %s.%s LIMIT 1".formatted(keyspace, table)).isEmpty()) {
          found.add(table);
        }
        if (table.equals(SettingsTable.DEFINITION.name())) {
          found.addAll(
              emptiedTablesIn(
                  StoredSettings.of(replicas.execute(SettingsTable.selectAll(keyspace)))
                      .getOrDefault(SettingsKeys.EMPTIED_TABLES, "")));
        }
      } catch (StorageException | IllegalArgumentException unreadable) {
        found.add(table); // A damaged table is a reason for a restore, and must not prevent it.
      }
    }
    return List.copyOf(found);
  }

  /** Parses the row {@link SettingsKeys#EMPTIED_TABLES}. */
  public static List<String> emptiedTablesIn(String value) {
    return value.isEmpty() ? List.of() : List.of(value.split(",", -1));
  }

  /** An existing table is created as it is now, and a missing one as this build defines it. */
  private List<String> newPlan(Set<String> names) {
    List<String> plan = new ArrayList<>();
    Set<TableDefinition> inboxesFirst = new LinkedHashSet<>(List.of(RevocationsTable.DEFINITION));
    inboxesFirst.addAll(Schema.TABLES);
    for (TableDefinition table : inboxesFirst) {
      if (!names.contains(table.name())) {
        plan.add(String.format(Locale.ROOT, table.create(), keyspace));
      } else if (!KEPT.contains(table)) {
        plan.addAll(describe(table.name()));
      }
    }
    return plan;
  }

  private void store(int id, List<String> values) {
    replicas.execute(
        "INSERT INTO %s.%s (id, statements) VALUES (?, ?)".formatted(keyspace, PLAN), id, values);
  }

  /** Empty if the row is missing. */
  private List<String> stored(int id) {
    List<Row> rows =
        replicas.execute("SELECT statements FROM %s.%s WHERE id = ?".formatted(keyspace, PLAN), id);
    return rows.isEmpty()
        ? List.of()
        : requireNonNull(rows.get(0).getList(0, String.class), "statements");
  }

  /**
   * The statements that create a table again. They include options, indexes and dropped columns,
   * which the files of a backup may still have.
   *
   * @throws IllegalArgumentException if the table has a materialized view
   */
  private List<String> describe(String table) {
    List<String> statements = new ArrayList<>();
    for (Row row :
        replicas.execute("DESCRIBE TABLE %s.%s WITH INTERNALS".formatted(keyspace, table))) {
      if ("materialized_view".equals(row.getString("type"))) {
        throw new IllegalArgumentException(
            "table %s has the materialized view %s, so it cannot be dropped: drop the view first"
                .formatted(table, row.getString("name")));
      }
      String script = String.valueOf(row.getString("create_statement"));
      // A dropped column appears as an ALTER TABLE after the CREATE TABLE. Each is sent alone.
      statements.addAll(List.of(script.split("(?<=;)\\s+(?=ALTER TABLE )", -1)));
    }
    return statements;
  }
}
