// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import com.datastax.oss.driver.internal.core.context.EventBus;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import com.datastax.oss.driver.internal.core.metadata.schema.events.KeyspaceChangeEvent;
import com.datastax.oss.driver.internal.core.metadata.schema.events.TableChangeEvent;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import io.holdfast.internal.cassandra.schema.DamageRecord.Kind;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.fitness.Check;
import io.holdfast.internal.fitness.Fitness;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a start's checks of the keyspace while the node runs, and reports to its {@link Fitness}.
 * One {@link #check} must end before the next begins.
 */
public final class KeyspaceWatch {
  private static final Logger LOG = LoggerFactory.getLogger(KeyspaceWatch.class);
  private static final String SETTINGS = SettingsTable.DEFINITION.name();
  private static final Set<String> ALL_TABLES =
      Schema.TABLES.stream().map(TableDefinition::name).collect(Collectors.toUnmodifiableSet());

  /** Holdfast's rows of {@code system_schema.tables} by name, and the parts that are gone. */
  private record Found(Map<String, Row> tables, List<Entry> drops) {}

  private final CqlSession session;
  private final CassandraSettings settings;
  private final SetupRequests requests;
  private final SchemaSetup setup;
  private final Fitness fitness;
  private final Optional<String> datacenter;
  private final Map<String, UUID> firstIds = new ConcurrentHashMap<>();
  private final Set<String> seenColumns = ConcurrentHashMap.newKeySet();
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  private volatile List<String> schemaRisks = List.of();

  /** The replication that the comment of {@code settings} has recorded last. */
  private volatile @Nullable Replication comment;

  /** The replication that all stored rows have. */
  private volatile Replication ofStoredRows;

  /**
   * @param stored the rows of the table {@code settings}, as the start has found them
   */
  public KeyspaceWatch(
      CqlSession session,
      CassandraSettings settings,
      SetupRequests requests,
      SchemaSetup setup,
      Map<String, String> stored,
      Fitness fitness) {
    this.session = session;
    this.settings = settings;
    this.requests = requests;
    this.setup = setup;
    this.fitness = fitness;
    this.datacenter = Optional.ofNullable(stored.get(Schema.LOCAL_DATACENTER));
    this.ofStoredRows = setup.ofStoredRows();
  }

  /** The id that the first check has found. */
  public @Nullable UUID idOf(String table) {
    return firstIds.get(table);
  }

  /**
   * Tells of each change of this keyspace's schema, and returns the action that ends this. The
   * driver's own interface for listeners is only for sessions that are not open yet.
   */
  public Runnable listen(Runnable onChange) {
    EventBus events = ((InternalDriverContext) session.getContext()).getEventBus();
    Object keyspaces =
        events.register(
            KeyspaceChangeEvent.class,
            event -> {
              KeyspaceMetadata old = event.oldKeyspace;
              if (old != null && isOurs(old.getName())) {
                changed(/* isStoreGone= */ event.newKeyspace == null, onChange);
              }
            });
    Object tables =
        events.register(
            TableChangeEvent.class,
            event -> {
              TableMetadata table = event.newTable == null ? event.oldTable : event.newTable;
              if (isOurs(table.getKeyspace())) {
                boolean isSettings = table.getName().asInternal().equals(SETTINGS);
                changed(/* isStoreGone= */ isSettings && event.newTable == null, onChange);
              }
            });
    return () -> {
      events.unregister(keyspaces, KeyspaceChangeEvent.class);
      events.unregister(tables, TableChangeEvent.class);
    };
  }

  private boolean isOurs(CqlIdentifier keyspace) {
    return keyspace.asInternal().equals(settings.keyspace());
  }

  /** A check could miss a drop: a snapshot's {@code schema.cql} creates tables with their ids. */
  private void changed(boolean isStoreGone, Runnable onChange) {
    if (isStoreGone) {
      shutOut();
    }
    onChange.run();
  }

  private void shutOut() {
    String finding = "Keyspace '%s' was dropped while this node ran".formatted(settings.keyspace());
    fitness.shutOut(Check.FOREIGN_STORE, Check.FOREIGN_STORE.explain(finding));
  }

  /**
   * Reports the options and the replication, and returns the drops that must be recorded.
   *
   * @param describes whether to look for Accord, too, which needs an unprepared statement
   */
  public CompletionStage<List<Entry>> check(boolean describes) {
    List<String> risks = new ArrayList<>();
    return readTables()
        // A Cassandra node that lags may lack a new table, so all must confirm a drop.
        .thenCompose(
            found ->
                found.drops().isEmpty()
                    ? completedFuture(found)
                    : requests.awaitTables(Set.of()).thenCompose(agreed -> readTables()))
        .thenCompose(
            found -> {
              if (found.drops().stream().anyMatch(drop -> drop.subject().equals(SETTINGS))) {
                shutOut();
                return completedFuture(List.<Entry>of());
              }
              return checkOptions(found.tables(), describes, risks)
                  .thenApply(done -> withoutExpendable(found.drops(), risks));
            })
        .thenCompose(
            drops -> {
              schemaRisks = List.copyOf(risks);
              return checkSettings().thenApply(done -> drops);
            });
  }

  private CompletionStage<Found> readTables() {
    return readSchema(
            "table_name, id, read_repair, default_time_to_live, gc_grace_seconds, comment",
            "tables")
        .thenCombine(readSchema("table_name, column_name", "columns"), this::compare);
  }

  private Found compare(List<Row> tableRows, List<Row> columnRows) {
    Map<String, Row> tables = new TreeMap<>();
    tableRows.forEach(row -> tables.put(requireNonNull(row.getString(0)), row));
    tables.keySet().retainAll(ALL_TABLES);
    Set<String> columns = new HashSet<>();
    columnRows.forEach(row -> columns.add(row.getString(0) + "." + row.getString(1)));
    seenColumns.addAll(columns);
    List<Entry> drops = new ArrayList<>();
    for (TableDefinition table : Schema.TABLES) {
      String name = table.name();
      Row row = tables.get(name);
      UUID id = row == null ? null : row.getUuid("id");
      if (id == null
          || (!SchemaCheck.EXPENDABLE.contains(name)
              && !id.equals(firstIds.computeIfAbsent(name, first -> id)))) {
        drops.add(Entry.ofTable(Kind.DROPPED, name, "was dropped"));
        continue;
      }
      for (String column : table.columns().keySet()) {
        if (seenColumns.contains(name + "." + column) && !columns.contains(name + "." + column)) {
          drops.add(Entry.ofTable(Kind.DROPPED, name, "has lost its column " + column));
        }
      }
    }
    return new Found(tables, drops);
  }

  private static List<Entry> withoutExpendable(List<Entry> drops, List<String> risks) {
    List<Entry> needed = new ArrayList<>();
    for (Entry drop : drops) {
      if (SchemaCheck.EXPENDABLE.contains(drop.subject())) {
        risks.add(
            "table %s %s. Run `holdfast schema migrate`".formatted(drop.subject(), drop.finding()));
      } else {
        needed.add(drop);
      }
    }
    return needed;
  }

  /**
   * All writes override a default time to live, and a short grace period harms only after a further
   * failure. So these are only risks.
   */
  private CompletionStage<Void> checkOptions(
      Map<String, Row> tables, boolean describes, List<String> risks) {
    SchemaCheck ofKeyspace = new SchemaCheck(settings);
    SchemaCheck ofReadRepair = new SchemaCheck(settings);
    SchemaCheck ofRest = new SchemaCheck(settings);
    Set<String> unsafe = new HashSet<>();
    tables.forEach(
        (name, row) -> {
          if (ofReadRepair.readRepair(name, String.valueOf(row.getString("read_repair")))) {
            unsafe.add(name);
          }
          ofRest.expiry(name, row.getInt("default_time_to_live"), row.getInt("gc_grace_seconds"));
        });
    if (unsafe.contains("events")) {
      unsafe.add("streams"); // Even a read may claim a stream, by what it finds in its events.
    }
    risks.addAll(ofReadRepair.warnings());
    risks.addAll(ofRest.refusals());
    return readSchema("durable_writes, replication", "keyspaces")
        .thenAccept(
            rows -> {
              ofKeyspace.durableWrites(rows.get(0).getBoolean(0));
              checkReplication(
                  Replication.of(requireNonNull(rows.get(0).getMap(1, String.class, String.class))),
                  requireNonNull(tables.get(SETTINGS)).getString("comment"));
            })
        .thenCompose(done -> describes ? setup.checkAccord(ofKeyspace) : completedFuture(null))
        .thenRun(
            () -> {
              List<String> all = new ArrayList<>(ofKeyspace.refusals());
              all.addAll(ofReadRepair.refusals());
              report(
                  Check.UNSAFE_OPTION, ofKeyspace.refusals().isEmpty() ? unsafe : ALL_TABLES, all);
            });
  }

  private void checkReplication(Replication live, @Nullable String commentText) {
    Replication recorded = SettingsTable.recordedReplication(commentText).orElse(comment);
    if (recorded != null && !Objects.equals(recorded, comment)) {
      comment = recorded;
      ofStoredRows = recorded;
    }
    Replication same = ofStoredRows.inClassOf(live, session.getMetadata().getNodes().values());
    SchemaCheck findings = new SchemaCheck(settings);
    findings.replication(live, same, datacenter.orElse(null));
    if (!same.equals(ofStoredRows) && same.equals(live)) {
      String statement = SettingsTable.recordReplication(settings.keyspace(), live);
      LOG.warn("The replicas are the same. Before you add Cassandra nodes, run: {}", statement);
      ofStoredRows = same;
    }
    findings.warnings().stream().filter(logged::add).forEach(LOG::warn);
    report(Check.CHANGED_REPLICATION, ALL_TABLES, findings.refusals());
  }

  /** The last part of a {@link #check}, and the only one that does not depend on the schema. */
  public CompletionStage<Void> checkSettings() {
    List<String> risks = new ArrayList<>(schemaRisks);
    StoredSettings stored = new StoredSettings(requests, settings);
    return stored
        .read()
        .thenAccept(
            rows -> {
              try {
                stored.checkFound(rows, datacenter);
                LostDatacenters.refuseLost(session, settings.keyspace(), rows);
              } catch (IllegalStateException refusal) {
                risks.add(String.valueOf(refusal.getMessage()));
              }
            })
        .exceptionally(unreadable -> null) // The changed replication may allow no quorum.
        .thenRun(() -> report(Check.RISKY_SCHEMA, Set.of(), risks));
  }

  private void report(Check check, Set<String> tables, List<String> findings) {
    String text =
        "Keyspace '%s' was changed while this node ran: %s"
            .formatted(settings.keyspace(), String.join("; ", findings));
    fitness.find(
        check, tables, findings.isEmpty() ? Optional.empty() : Optional.of(check.explain(text)));
  }

  private CompletionStage<List<Row>> readSchema(String columns, String table) {
    return requests.rows(
        "SELECT %s FROM system_schema.%s WHERE keyspace_name = '%s'"
            .formatted(columns, table, settings.keyspace()));
  }
}
