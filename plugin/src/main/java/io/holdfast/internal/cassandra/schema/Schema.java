// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import com.typesafe.config.Config;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.RevocationsTable;
import io.holdfast.internal.cassandra.events.StreamsTable;
import io.holdfast.internal.cassandra.events.TransactionsTable;
import io.holdfast.internal.cassandra.log.CommitLogTable;
import io.holdfast.internal.cassandra.log.EventCopiesTable;
import io.holdfast.internal.cassandra.log.UnloggedBatchesTable;
import io.holdfast.internal.cassandra.log.WritersTable;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.snapshots.SnapshotChunksTable;
import io.holdfast.internal.cassandra.snapshots.SnapshotsTable;
import io.holdfast.internal.cassandra.snapshots.StreamSnapshotsTable;
import io.holdfast.internal.cassandra.states.DurableStatesTable;
import io.holdfast.internal.cassandra.states.SubjectKeysTable;
import io.holdfast.internal.cassandra.subscriptions.ParkedEventsTable;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionInstancesTable;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionsTable;
import io.holdfast.internal.cassandra.table.TableDefinition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The CQL that creates the keyspace, its tables and its stored settings, and the range of schema
 * versions. {@code docs/internals/storage-format.md} explains each column.
 */
public final class Schema {
  /** All tables, in the order in which they are created. */
  public static final List<TableDefinition> TABLES =
      List.of(
          EventsTable.DEFINITION,
          StreamsTable.DEFINITION,
          RevocationsTable.DEFINITION,
          TransactionsTable.DEFINITION,
          CommitLogTable.DEFINITION,
          EventCopiesTable.DEFINITION,
          UnloggedBatchesTable.DEFINITION,
          WritersTable.DEFINITION,
          SnapshotsTable.DEFINITION,
          SnapshotChunksTable.DEFINITION,
          StreamSnapshotsTable.DEFINITION,
          DurableStatesTable.DEFINITION,
          SubjectKeysTable.DEFINITION,
          SubscriptionsTable.DEFINITION,
          SubscriptionInstancesTable.DEFINITION,
          ParkedEventsTable.DEFINITION,
          NodesTable.DEFINITION,
          StoreLockTable.DEFINITION,
          SettingsTable.DEFINITION);

  public static final String SCHEMA_VERSION = "schema-version";
  public static final String PARTITION_SIZE = "partition-size";
  public static final String CONSISTENCY = "consistency";
  static final String FEED = "feed";

  /** The stored settings that come from the configuration, with their keys in a store's section. */
  public static final Map<String, String> CONFIGURED =
      Map.of(
          PARTITION_SIZE, "cassandra.partition-size",
          CONSISTENCY, "cassandra.consistency",
          FEED, "journal.feed");

  /** The data centre whose replicas make a quorum, if only the replicas of one data centre do. */
  public static final String LOCAL_DATACENTER = "local-datacenter";

  /** The name of the keyspace in offsets of the feed: 16 hexadecimal digits, drawn at random. */
  public static final String STORE_ID = "store-id";

  /**
   * The only version on which a node runs. A version says which builds may share the keyspace, and
   * not which tables exist: columns and tables may be added to it.
   */
  public static final int VERSION = 10;

  /** The earliest version that can be migrated. */
  static final int FIRST_VERSION = 1;

  /** The version in the rows of the table {@code settings}, given by name; 0 if there is none. */
  public static int versionOf(Map<String, String> stored) {
    return Integer.parseInt(stored.getOrDefault(SCHEMA_VERSION, "0"));
  }

  /** Whether these rows name a version that must be migrated. */
  public static boolean isOutdated(Map<String, String> stored) {
    return stored.containsKey(SCHEMA_VERSION) && versionOf(stored) < VERSION;
  }

  /** Whether tables of this version can be used, perhaps after a migration. */
  static boolean isKnown(String version) {
    return IntStream.rangeClosed(FIRST_VERSION, VERSION)
        .anyMatch(known -> Integer.toString(known).equals(version));
  }

  private final CassandraSettings settings;

  public Schema(CassandraSettings settings) {
    this.settings = settings;
  }

  public String createKeyspace(Replication replication) {
    return "CREATE KEYSPACE IF NOT EXISTS %s\nWITH replication = %s"
        .formatted(settings.keyspace(), replication.cql());
  }

  /** The statement that creates each table, by the table's name, in the order of creation. */
  Map<String, String> createTables() {
    Map<String, String> tables = new LinkedHashMap<>();
    TABLES.forEach(table ->
        tables.put(table.name(), String.format(Locale.ROOT, table.create(), settings.keyspace())));
    return tables;
  }

  /** The same, but the comment of the table {@code settings} records the replication. */
  Map<String, String> createTables(Optional<Replication> replication) {
    Map<String, String> tables = createTables();
    String table = SettingsTable.DEFINITION.name();
    Optional<String> comment = replication.map(SettingsTable::comment);
    comment.ifPresent(
        text -> tables.computeIfPresent(table, (key, cql) -> "%s\nAND %s".formatted(cql, text)));
    return tables;
  }

  /** The statement that people run when no node of an earlier build is left. */
  public String changeToLatest(int from) {
    return SettingsTable.change(
        settings.keyspace(), SCHEMA_VERSION, Integer.toString(from), Integer.toString(VERSION));
  }

  /** The settings for which the tables were created, by name. All nodes must have the same. */
  Map<String, String> storedSettings() {
    Map<String, String> stored = new LinkedHashMap<>();
    stored.put(SCHEMA_VERSION, Integer.toString(VERSION));
    stored.put(PARTITION_SIZE, Integer.toString(settings.partitionSize()));
    stored.put(CONSISTENCY, settings.consistency().setting());
    // Every start requires this row, also that of the previous release.
    stored.put("fencing", "on");
    stored.put(FEED, settings.feed() ? "on" : "off");
    return stored;
  }

  /** The statements that store these settings, each only if it is not stored yet. */
  List<String> insertSettings() {
    return storedSettings().entrySet().stream()
        .map(setting ->
            SettingsTable.insert(settings.keyspace(), setting.getKey(), setting.getValue()))
        .toList();
  }

  /**
   * The replication that {@link #createKeyspace} gives the keyspace. Empty if only Cassandra can
   * tell, because it expands {@code replication_factor} to all data centres that exist.
   */
  static Optional<Replication> asCreated(Replication replication) {
    Map<String, String> options = replication.options();
    return options.getOrDefault("class", "").endsWith("NetworkTopologyStrategy")
            && options.containsKey("replication_factor")
        ? Optional.empty()
        : Optional.of(Replication.of(options));
  }

  /**
   * All statements for the store at this path, as a script for {@code cqlsh}.
   *
   * @throws IllegalArgumentException if the configuration has no replication
   */
  public static String script(Config config, String store) {
    return new Schema(CassandraSettings.of(config, store)).script();
  }

  private String script() {
    String unset =
        "%s is not set, and printed CQL cannot know Cassandra's nodes. Set it, for example to { class = NetworkTopologyStrategy, datacenter1 = 3 }"
            .formatted(settings.path("cassandra.schema.replication"));
    Replication replication =
        settings.chosenReplication().orElseThrow(() -> new IllegalArgumentException(unset));
    List<String> statements = new ArrayList<>();
    statements.add(createKeyspace(replication));
    statements.addAll(createTables(asCreated(replication)).values());
    statements.addAll(insertSettings());
    return String.join(";\n\n", statements) + ";\n";
  }
}
