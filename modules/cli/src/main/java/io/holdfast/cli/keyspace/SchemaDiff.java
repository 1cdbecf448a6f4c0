// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.typesafe.config.Config;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.schema.Addition;
import io.holdfast.internal.cassandra.schema.LiveSchema;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SchemaCheck;
import io.holdfast.internal.cassandra.schema.SchemaSetup;
import io.holdfast.internal.cassandra.schema.SettingsTable;
import io.holdfast.internal.cassandra.schema.StorageDemands;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import io.holdfast.internal.cassandra.schema.StoreOrigin;
import io.holdfast.internal.cassandra.schema.StoredSettings;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.DriverCheck;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.lock.LockState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Compares the live tables of a store with those that this version expects. It makes the same
 * checks as the start of a node, and reports all that they find. {@link #remove} can remove some of
 * the differences.
 */
public final class SchemaDiff {
  /** The kinds of differences. */
  public enum Kind {
    /** A table, a column, a setting or a record is missing. A start adds it, if it may. */
    MISSING,
    /** The schema version is too low, so a start is refused. */
    OUTDATED,
    /** A start is refused. */
    REFUSED,
    /** Some requests may fail, or cost more than they have to. */
    WARNING,
    /** A table or a column that this version does not know, and does not use. */
    UNKNOWN
  }

  /**
   * A difference.
   *
   * @param text what differs; for a refusal or a warning, also what to do
   * @param statement the CQL that removes the difference; null if there is none, or if the text has
   *     it
   */
  public record Difference(Kind kind, String text, @Nullable String statement) {
    public boolean stopsStart() {
      return kind != Kind.WARNING && kind != Kind.UNKNOWN;
    }

    /** Whether the statement only improves a table's options, whichever builds use it. */
    public boolean tunes() {
      return kind == Kind.WARNING && statement != null && statement.startsWith("ALTER TABLE");
    }
  }

  /**
   * The keyspace as it is.
   *
   * @param storedValues the rows of the table {@code settings}
   */
  private record Live(LiveSchema schema, Map<String, String> storedValues) {
    boolean has(TableDefinition table) {
      return schema.types().containsKey(table.name());
    }
  }

  private final CqlSession session;
  private final Config config;
  private final CassandraSettings settings;
  private final Schema schema;
  private final SchemaSetup setup;
  private final StoredSettings settingsTable;
  private final List<Difference> differences = new ArrayList<>();

  private SchemaDiff(CqlSession session, Config config, CassandraSettings settings) {
    this.session = session;
    this.config = config;
    this.settings = settings;
    this.schema = new Schema(settings);
    this.setup =
        new SchemaSetup(
            session, settings, StorageDemands.of(config, settings), /* onProgress= */ () -> {});
    this.settingsTable = new StoredSettings(new SetupRequests(session, settings), settings);
  }

  /**
   * Connects, and compares. Blocks.
   *
   * @param config an application's configuration. The keyspace's own partition size and consistency
   *     replace those in it
   * @param store the path of the store's sections there
   * @throws IllegalArgumentException if the configuration is wrong
   * @throws io.holdfast.internal.errors.StorageException if Cassandra cannot be reached
   */
  public static List<Difference> read(Config config, String store) {
    CassandraSettings given = CassandraSettings.of(config, store);
    CqlSession session = KeyspaceSession.connect(config, given);
    try {
      // Explains an unknown data centre, in which no request would find a node.
      new DriverCheck(session, given).run();
      Live live = new SchemaDiff(session, config, given).readLive();
      // Begin anew with the keyspace's own settings, which are known only now.
      Config agreed = KeyspaceSession.agreeing(config, store, live.storedValues());
      CassandraSettings settings = CassandraSettings.of(agreed, store);
      SchemaDiff diff = new SchemaDiff(session, agreed, settings);
      Optional<String> datacenter = new DriverCheck(session, settings).run();
      diff.compareAll(live, datacenter);
      return diff.differences;
    } catch (RuntimeException e) {
      throw KeyspaceSession.explained(given, Stages.unwrap(e));
    } finally {
      session.closeAsync();
    }
  }

  /**
   * Runs the statements of differences, in their order. A setting that somebody else has stored or
   * changed meanwhile stays as it is. Blocks.
   *
   * @param differences all have a statement
   * @throws IllegalArgumentException if Cassandra refuses a statement
   * @throws io.holdfast.internal.errors.StorageException if Cassandra cannot be reached
   */
  public static void remove(Config config, String store, List<Difference> differences) {
    CassandraSettings given = CassandraSettings.of(config, store);
    CqlSession session = KeyspaceSession.connect(config, given);
    try {
      Map<String, String> stored =
          await(new StoredSettings(new SetupRequests(session, given), given).read());
      CassandraSettings settings =
          CassandraSettings.of(KeyspaceSession.agreeing(config, store, stored), store);
      List<String> statements =
          differences.stream().map(one -> requireNonNull(one.statement(), "statement")).toList();
      await(new SetupRequests(session, settings).runAll(statements));
    } catch (RuntimeException e) {
      throw KeyspaceSession.explained(given, Stages.unwrap(e));
    } finally {
      session.closeAsync();
    }
  }

  private static <T> T await(CompletionStage<T> answer) {
    return answer.toCompletableFuture().join(); // The requests have a timeout.
  }

  private Live readLive() {
    LiveSchema live =
        await(LiveSchema.read(new SetupRequests(session, settings), settings.keyspace()));
    boolean hasSettings = live.types().containsKey(SettingsTable.DEFINITION.name());
    return new Live(live, hasSettings ? await(settingsTable.read()) : Map.of());
  }

  private void compareAll(Live live, Optional<String> datacenter) {
    SchemaCheck check = new SchemaCheck(settings);
    // This fills the check with the refusals, warnings and tunings that are reported below.
    await(setup.check(check, live.schema(), datacenter));
    if (!live.has(SettingsTable.DEFINITION)) {
      String create = schema.createKeyspace(setup.newReplication(datacenter));
      add(Kind.MISSING, "the tables in keyspace " + settings.keyspace(), create);
    }
    if (agrees(live.storedValues(), datacenter)) {
      compareWithLatestVersion(live, datacenter);
    }
    if (live.has(StoreLockTable.DEFINITION)) {
      checkStoreLock(live);
    }
    // The rows of an outdated keyspace are checked after its migration, which their repair needs.
    if (check.refusals().isEmpty() && differences.stream().noneMatch(Difference::stopsStart)) {
      await(setup.checkUse(check, datacenter));
    }
    addFindings(check);
  }

  /**
   * Reports if the store's lock would refuse the start of an ordinary node, which holds none. A
   * loaded backup may need a migration before it can return to service, so it only gets a warning.
   */
  private void checkStoreLock(Live live) {
    LockState lock =
        await(
            StoreLockTable.readAtStart(new SetupRequests(session, settings), settings.keyspace()));
    boolean isLoaded =
        lock.awaitsReturn() && live.storedValues().containsKey(Schema.SCHEMA_VERSION);
    lock.refusalOfStart(settings.keyspace(), Schema.VERSION, /* held= */ null)
        .ifPresent(refusal -> add(isLoaded ? Kind.WARNING : Kind.REFUSED, refusal));
  }

  private void addFindings(SchemaCheck check) {
    check.refusals().forEach(refusal -> add(Kind.REFUSED, refusal));
    check.warnings().forEach(warning -> add(Kind.WARNING, warning));
    for (Map.Entry<String, String> tuning : check.tunings().entrySet()) {
      String text = "table %s has %s".formatted(tuning.getKey(), SchemaCheck.UNTUNED);
      add(Kind.WARNING, text, tuning.getValue());
    }
  }

  /** Reports what a start would add, and an outdated schema version. */
  private void compareWithLatestVersion(Live live, Optional<String> datacenter) {
    Map<String, String> storedValues = live.storedValues();
    var replicationToRecord = setup.unrecorded(live.schema(), datacenter);
    List<Addition> missing =
        Addition.missing(
            settings, live.schema().types().keySet(), storedValues, replicationToRecord);
    missing.forEach(one -> addMissing(one, /* mayHaveEvents= */ live.has(EventsTable.DEFINITION)));
    compareColumns(live, missing.stream().map(Addition::name).toList());
    addUnknown(live);
    if (Schema.isOutdated(storedValues)) {
      // The first builds did not record it. A return to service needs it before any node starts.
      datacenter
          .filter(name -> !storedValues.containsKey(Schema.LOCAL_DATACENTER))
          .ifPresent(name ->
              add(
                  Kind.MISSING,
                  "%s (all nodes must use the data centre %s)"
                      .formatted(Addition.nameOfSetting(Schema.LOCAL_DATACENTER), name),
                  SettingsTable.insert(settings.keyspace(), Schema.LOCAL_DATACENTER, name)));
      int version = Schema.versionOf(storedValues);
      add(
          Kind.OUTDATED,
          "the keyspace has schema version %s, and nodes need %s: run `holdfast schema migrate --stopped`"
              .formatted(version, Schema.VERSION),
          schema.changeToLatest(version));
    }
  }

  /** Compares the stored settings as a start does, and reports its refusal. */
  private boolean agrees(Map<String, String> storedValues, Optional<String> datacenter) {
    try {
      settingsTable.checkFound(storedValues, datacenter);
      StoreOrigin.requirePartitionSize(settings, storedValues);
      return true;
    } catch (IllegalStateException refusal) {
      add(Kind.REFUSED, String.valueOf(refusal.getMessage()));
      return false;
    }
  }

  /**
   * Reports something that is missing, usually with the statement that adds it. A setting that the
   * tool would have to guess gets no statement. Otherwise this could happen:
   *
   * <ol>
   *   <li>Nodes have written events with a partition size of 500, but the stored setting is
   *       missing.
   *   <li>The tool runs without their configuration, and stores the default.
   *   <li>The nodes are refused, and told to use the default. With it, they miss stored events.
   * </ol>
   *
   * <p>With several data centres, the same holds for the consistency.
   */
  private void addMissing(Addition missing, boolean mayHaveEvents) {
    for (String name : settingsNeverGuessed()) {
      String path = settings.path(requireNonNull(Schema.CONFIGURED.get(name)));
      if (mayHaveEvents && missing.name().equals(Addition.nameOfSetting(name)) && isDefault(path)) {
        add(
            Kind.MISSING,
            "%s, which must not be guessed: set %s in the file of --config to the value with which the events were written"
                .formatted(missing.name(), path));
        return;
      }
    }
    add(Kind.MISSING, missing.text(), missing.statement());
  }

  private List<String> settingsNeverGuessed() {
    long datacenters =
        session.getMetadata().getNodes().values().stream()
            .map(Node::getDatacenter)
            .distinct()
            .count();
    return datacenters > 1
        ? List.of(Schema.PARTITION_SIZE, Schema.CONSISTENCY)
        : List.of(Schema.PARTITION_SIZE);
  }

  private boolean isDefault(String path) {
    return "reference.conf".equals(config.getValue(path).origin().resource());
  }

  /**
   * Reports columns that are missing or have another type.
   *
   * @param additions the names that a start would add, which are reported already
   */
  private void compareColumns(Live live, List<String> additions) {
    for (TableDefinition table : Schema.TABLES) {
      for (Map.Entry<String, String> column : table.columns().entrySet()) {
        String name = table.name() + "." + column.getKey();
        String type = column.getValue();
        String liveType = live.schema().types().get(name);
        if (liveType == null) {
          if (live.has(table) && !additions.contains(name)) {
            add(Kind.REFUSED, "column %s %s is missing".formatted(name, type));
          }
        } else if (!withoutFrozen(liveType).equals(withoutFrozen(type))) {
          add(Kind.REFUSED, "column %s is a %s, and must be a %s".formatted(name, liveType, type));
        }
      }
    }
  }

  /** Reports unknown tables, and the unknown columns of known tables. */
  private void addUnknown(Live live) {
    Set<String> known = new HashSet<>();
    for (TableDefinition table : Schema.TABLES) {
      known.add(table.name());
      table.columns().keySet().forEach(column -> known.add(table.name() + "." + column));
    }
    live.schema().types().keySet().stream()
        .filter(name -> !known.contains(name) && (isTable(name) || known.contains(tableOf(name))))
        .forEach(name -> add(Kind.UNKNOWN, name));
  }

  private static boolean isTable(String name) {
    return name.indexOf('.') < 0;
  }

  private static String tableOf(String column) {
    return column.substring(0, column.indexOf('.'));
  }

  /** A type without what Cassandra adds to its name: inner types are always frozen. */
  private static String withoutFrozen(String type) {
    return type.replaceAll("frozen<|>|\\s", "");
  }

  private void add(Kind kind, String text) {
    add(kind, text, /* statement= */ null);
  }

  private void add(Kind kind, String text, @Nullable String statement) {
    differences.add(new Difference(kind, text, statement));
  }
}
