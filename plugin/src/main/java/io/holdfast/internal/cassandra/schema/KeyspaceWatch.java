// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNullElse;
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
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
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

  private final CqlSession session;
  private final CassandraSettings settings;
  private final SetupRequests requests;
  private final SchemaSetup setup;
  private final Fitness fitness;
  private final Optional<String> datacenter;
  private final Map<String, UUID> firstIds = new ConcurrentHashMap<>();
  private final Set<String> seenColumns = ConcurrentHashMap.newKeySet();

  /** The warnings of the last check; null before the first, which repeats those of the start. */
  private volatile @Nullable List<String> warnings;

  /** The replication that the comment of {@code settings} has recorded last. */
  private volatile @Nullable Replication comment;

  /** The replication that all stored rows have; null before the first check. */
  private volatile @Nullable Replication ofStoredRows;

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
    return LiveSchema.read(requests, settings.keyspace())
        // A Cassandra node that lags may lack a new table, so all must confirm a drop.
        .thenCompose(live ->
            live.replication() != null && dropsIn(live).isEmpty()
                ? completedFuture(live)
                : requests
                    .awaitTables(Set.of())
                    .thenCompose(agreed -> LiveSchema.read(requests, settings.keyspace())))
        .thenCompose(live -> judge(live, describes));
  }

  private List<Entry> dropsIn(LiveSchema live) {
    seenColumns.addAll(live.types().keySet());
    List<Entry> drops = new ArrayList<>();
    for (TableDefinition table : Schema.TABLES) {
      String name = table.name();
      Row row = live.tables().get(name);
      UUID id = row == null ? null : row.getUuid("id");
      if (id == null
          || (!SchemaCheck.EXPENDABLE.contains(name)
              && !id.equals(firstIds.computeIfAbsent(name, first -> id)))) {
        drops.add(Entry.ofTable(Kind.DROPPED, name, "was dropped"));
        continue;
      }
      for (String column : table.columns().keySet()) {
        String path = name + "." + column;
        if (seenColumns.contains(path) && !live.types().containsKey(path)) {
          drops.add(Entry.ofTable(Kind.DROPPED, name, "has lost its column " + column));
        }
      }
    }
    return drops;
  }

  private CompletionStage<List<Entry>> judge(LiveSchema live, boolean describes) {
    List<Entry> drops = dropsIn(live);
    Replication replication = live.replication();
    if (replication == null || drops.stream().anyMatch(one -> one.subject().equals(SETTINGS))) {
      shutOut();
      return completedFuture(List.of());
    }
    SchemaCheck findings = new SchemaCheck(settings);
    findings.options(live);
    checkReplication(findings, replication, live.recorded().orElse(comment));
    report(Check.CHANGED_REPLICATION, findings);
    List<String> logged = requireNonNullElse(warnings, findings.warnings());
    warnings = List.copyOf(findings.warnings());
    findings.warnings().stream()
        .filter(one -> !logged.contains(one) && !texts(Check.RISKY_SCHEMA, findings).contains(one))
        .forEach(LOG::warn);
    List<Entry> needed = new ArrayList<>();
    for (Entry drop : drops) {
      if (SchemaCheck.EXPENDABLE.contains(drop.subject())) {
        findings.risk(
            "table %s %s. Run `holdfast schema migrate`".formatted(drop.subject(), drop.finding()));
      } else {
        needed.add(drop);
      }
    }
    return (describes ? setup.checkAccord(findings) : completedFuture(null))
        .thenRun(() -> report(Check.UNSAFE_OPTION, findings))
        .thenCompose(done -> checkSettings(findings))
        .thenRun(() -> report(Check.RISKY_SCHEMA, findings))
        .thenApply(done -> needed);
  }

  private void checkReplication(
      SchemaCheck findings, Replication live, @Nullable Replication recorded) {
    if (!Objects.equals(recorded, comment)) {
      comment = recorded;
      ofStoredRows = recorded;
    }
    Replication before = requireNonNullElse(ofStoredRows, live);
    Replication same = before.inClassOf(live, session.getMetadata().getNodes().values());
    findings.replication(live, same, datacenter.orElse(null));
    if (same.equals(live)) {
      ofStoredRows = same;
      if (!same.equals(before)) {
        String statement = SettingsTable.recordReplication(settings.keyspace(), live);
        LOG.warn("The replicas are the same. Before you add Cassandra nodes, run: {}", statement);
      }
    }
  }

  private CompletionStage<Void> checkSettings(SchemaCheck findings) {
    StoredSettings stored = new StoredSettings(requests, settings);
    return stored
        .read()
        .thenAccept(rows -> {
          try {
            stored.checkFound(rows, datacenter);
            LostDatacenters.refuseLost(session, settings.keyspace(), rows);
          } catch (IllegalStateException refusal) {
            findings.risk(String.valueOf(refusal.getMessage()));
          }
        })
        .exceptionally(unreadable -> null); // The changed replication may allow no quorum.
  }

  private void report(Check check, SchemaCheck findings) {
    Set<String> tables = new HashSet<>();
    findings.flaws(check).forEach(one -> tables.addAll(one.tables()));
    List<String> texts = texts(check, findings);
    String text =
        "Keyspace '%s' was changed while this node ran: %s"
            .formatted(settings.keyspace(), String.join("; ", texts));
    fitness.find(
        check, tables, texts.isEmpty() ? Optional.empty() : Optional.of(check.explain(text)));
  }

  private static List<String> texts(Check check, SchemaCheck findings) {
    return findings.flaws(check).stream().map(SchemaCheck.Flaw::text).toList();
  }
}
