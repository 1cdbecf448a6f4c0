// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.SyntaxError;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.requests.InLimits;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.startup.DriverCheck;
import io.holdfast.internal.cassandra.startup.ServerSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.lock.LockState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes sure that the tables exist, have our version and have the settings that all nodes use. All
 * that is {@linkplain Addition missing} is added or, with {@code schema.create = off}, refused. A
 * keyspace that breaks the guarantees is refused as well: the methods {@code check…} collect their
 * findings in a {@link SchemaCheck}, and {@link #logOrRefuse} acts on them. The parameter {@code
 * datacenter} says whose replicas make a quorum; it is empty if those of all data centres do.
 */
public final class SchemaSetup {
  /**
   * What a node finds at its start.
   *
   * @param stored the rows of the table {@code settings}, by name
   * @param lock was read before these rows, so a later change of them comes with a new generation
   */
  public record Found(Map<String, String> stored, LockState lock) {}

  private static final Logger LOG = LoggerFactory.getLogger(SchemaSetup.class);

  private final CqlSession session;
  private final CassandraSettings settings;
  private final StorageDemands demands;
  private final Runnable onProgress;
  private final Schema schema;
  private final SetupRequests requests;
  private final StoredSettings storedSettings;
  private final KnownCommit knownCommit;
  private final CompletableFuture<Void> tablesComplete = new CompletableFuture<>();

  /** The driver's read of a changed schema. It waits for gossip, so the start goes on meanwhile. */
  private volatile CompletionStage<?> metadataRead = completedFuture(null);

  private volatile InLimits inLimits = InLimits.USUAL;
  private volatile boolean isReadOnly;

  /**
   * @param onProgress is called repeatedly while Cassandra creates the missing tables
   */
  public SchemaSetup(
      CqlSession session, CassandraSettings settings, StorageDemands demands, Runnable onProgress) {
    this.onProgress = onProgress;
    this.session = session;
    this.settings = settings;
    this.demands = demands;
    this.schema = new Schema(settings);
    this.requests = new SetupRequests(session, settings);
    this.storedSettings = new StoredSettings(requests, settings);
    this.knownCommit = new KnownCommit(new SetupRequests(session, settings), settings);
  }

  /**
   * Fails with an {@link IllegalStateException} that says what is wrong and what to do.
   *
   * @param heldLock the generation of the store's lock, if this node works for its holder
   * @param durable nothing is created unless this check of Cassandra's nodes succeeds
   */
  public CompletionStage<Found> run(@Nullable UUID heldLock, CompletionStage<Void> durable) {
    return completedFuture(new DriverCheck(session, settings))
        .thenApply(DriverCheck::run)
        .thenCompose(datacenter -> setUp(datacenter, heldLock, durable))
        .thenCompose(found -> metadataRead.thenApply(read -> found))
        .whenComplete((found, failure) -> Stages.complete(tablesComplete, null, failure));
  }

  /** Completes when statements can be prepared, at the latest with {@link #run}. */
  public CompletionStage<Void> tablesComplete() {
    return tablesComplete;
  }

  /** Like {@link #run}, but fails where that would write. */
  public CompletionStage<Found> runReadOnly(@Nullable UUID heldLock) {
    isReadOnly = true;
    return run(heldLock, completedFuture(null));
  }

  private CompletionStage<Found> setUp(
      Optional<String> datacenter, @Nullable UUID heldLock, CompletionStage<Void> durable) {
    SchemaCheck findings = new SchemaCheck(settings);
    return LiveSchema.read(requests, settings.keyspace())
        .thenCompose(live ->
            check(findings, live, datacenter)
                // Both ask each Cassandra node, so an unresponsive one delays the start only once.
                .thenCompose(checked -> durable)
                .thenRun(() -> logOrRefuse(findings)) // throws before anything is created
                .thenCompose(done -> completeSchema(live, datacenter, heldLock)))
        .thenCompose(stored ->
            readLock(heldLock).thenCompose(lock -> deriveCommit(stored).thenApply(done -> lock)))
        .thenCompose(lock ->
            checkUseAndAgree(datacenter, /* holdsLock= */ heldLock != null)
                .thenApply(stored -> new Found(stored, lock)));
  }

  private CompletionStage<?> deriveCommit(Map<String, String> stored) {
    return isReadOnly ? completedFuture(null) : knownCommit.deriveAtUpgrade(stored);
  }

  private CompletionStage<Map<String, String>> checkUseAndAgree(
      Optional<String> datacenter, boolean holdsLock) {
    SchemaCheck findings = new SchemaCheck(settings);
    // The holder of the lock has checked the write times, and may be about to repair the rest.
    CompletionStage<Void> checked =
        holdsLock ? completedFuture(null) : checkUse(findings, datacenter);
    return checked
        .thenRun(() -> logOrRefuse(findings))
        .thenCompose(done -> storedSettings.agree(datacenter, /* storesMissing= */ !isReadOnly));
  }

  /** Checks the stored rows, and the risks of the replication. All tables must be complete. */
  public CompletionStage<Void> checkUse(SchemaCheck findings, Optional<String> datacenter) {
    return ReplicationRisks.read(session, requests, settings.keyspace(), datacenter)
        .thenAccept(risks -> risks.forEach(findings::warn))
        .thenCompose(done -> StreamSample.read(requests, settings))
        .thenCompose(sample -> {
          sample.lostWriteTimes().ifPresent(findings::refuse);
          sample.missingEvents().ifPresent(findings::warn);
          return checkLosses(findings, sample).thenCompose(done -> sample.missingStreams());
        })
        .thenAccept(missing -> missing.ifPresent(findings::refuse));
  }

  /** A tool that only reads may look at the remaining data. */
  private CompletionStage<Void> checkLosses(SchemaCheck findings, StreamSample sample) {
    Consumer<String> report = isReadOnly ? findings::warn : findings::refuse;
    return storedSettings
        .read()
        .thenCompose(stored -> {
          if (DamageRecord.isIn(stored)) {
            findings.warn(
                "keyspace '%s' has lost writes or tables, which `holdfast settings show` lists"
                    .formatted(settings.keyspace()));
          }
          return knownCommit.refusal(stored);
        })
        .thenAccept(lost -> lost.filter(reason -> sample.hasStreams()).ifPresent(report));
  }

  public KnownCommit knownCommit() {
    return knownCommit;
  }

  /**
   * Stores the rows by which later starts notice a restore. Follows {@link #run}. Fails only with
   * an {@link IllegalStateException}, if a node finds a restored store that has kept its id.
   */
  public CompletionStage<Void> recordUse(Found found, StoreIdentity store, boolean isTool) {
    if (isReadOnly) {
      return completedFuture(null);
    }
    Optional<String> keptId = StoreOrigin.keptId(settings, store, found.stored());
    if (keptId.isPresent() && !isTool) {
      return failedFuture(new IllegalStateException(keptId.get()));
    }
    CompletionStage<Void> commit =
        found.lock().holder() == null ? knownCommit.update(found.stored()) : completedFuture(null);
    return Stages.all(
        List.of(StoreOrigin.record(requests, settings, store, found.stored()), commit));
  }

  /** Fails with an {@link IllegalStateException} if the store's lock keeps this node out. */
  private CompletionStage<LockState> readLock(@Nullable UUID held) {
    return StoreLockTable.readAtStart(requests, settings.keyspace())
        .thenApply(lock -> {
          Optional<String> refusal = lock.refusalOfStart(settings.keyspace(), Schema.VERSION, held);
          if (refusal.isPresent()) {
            throw new IllegalStateException(refusal.get());
          }
          return lock;
        });
  }

  /** Returns the settings that were stored before. */
  private CompletionStage<Map<String, String>> completeSchema(
      LiveSchema live, Optional<String> datacenter, @Nullable UUID heldLock) {
    Set<String> ours = new HashSet<>(SchemaCheck.ALL_TABLES);
    ours.retainAll(live.types().keySet());
    // If another node has just created these tables, some Cassandra nodes do not know them yet.
    return requests
        .awaitTables(ours)
        .thenCompose(agreed -> readCheckedSettings(ours, datacenter))
        .thenCompose(stored -> {
          // Settings that a refused node has added would replace those of a backup.
          boolean mayBeEmptied =
              ours.contains(StoreLockTable.DEFINITION.name())
                  && !stored.containsKey(Schema.SCHEMA_VERSION);
          CompletionStage<?> admitted = mayBeEmptied ? readLock(heldLock) : completedFuture(null);
          return admitted
              .thenCompose(done -> addMissing(live, stored, datacenter))
              .thenApply(done -> stored);
        });
  }

  private CompletionStage<Void> addMissing(
      LiveSchema live, Map<String, String> stored, Optional<String> datacenter) {
    Set<String> existing = live.types().keySet();
    boolean exists = live.replication() != null;
    List<Addition> missing =
        Addition.missing(settings, existing, stored, unrecorded(live, datacenter));
    if (missing.isEmpty()) {
      return completedFuture(null);
    }
    boolean lacksOnlyComment =
        Addition.missing(settings, existing, stored, Optional.empty()).isEmpty();
    if (lacksOnlyComment && (isReadOnly || !settings.createSchema())) {
      Addition comment = missing.get(0);
      LOG.warn(
          "Keyspace {} lacks {}. Run: {}",
          settings.keyspace(),
          comment.text(),
          comment.statement());
      return completedFuture(null);
    }
    if (isReadOnly) {
      throw new IllegalStateException(
          exists
              ? "keyspace '%s' lacks %s; run `holdfast schema migrate`"
                  .formatted(settings.keyspace(), missing.stream().map(Addition::text).toList())
              : "keyspace '%s' does not exist; check %s"
                  .formatted(settings.keyspace(), settings.path("cassandra.keyspace")));
    }
    if (!settings.createSchema()) {
      throw lacks(missing);
    }
    LOG.info(
        "Creating {} in keyspace {}, replication {}",
        missing.stream().map(Addition::name).toList(),
        settings.keyspace(),
        exists ? live.replication() : newReplication(datacenter));
    // Otherwise the driver would read the schema again after each statement, and wait a second for
    // more changes.
    session.setSchemaMetadataEnabled(false);
    return completedFuture(live)
        .thenCompose(old -> exists ? completedFuture(old) : createAndCheck(datacenter))
        // Lists them again: another node may have made the keyspace with another replication.
        .thenApply(
            made -> Addition.missing(settings, existing, stored, unrecorded(made, datacenter)))
        .thenApply(all -> all.stream().map(Addition::statement).toList())
        .thenCompose(all -> changeTables(all).thenApply(changed -> all))
        // Null stands for the configured value. The application may use the session after a
        // failure.
        .whenComplete((all, failure) -> metadataRead = session.setSchemaMetadataEnabled(null))
        .thenCompose(all -> {
          tablesComplete.complete(null);
          return writeSettings(all);
        });
  }

  /** The last two changes may create and alter {@code settings}, so they keep their order. */
  private CompletionStage<Void> changeTables(List<String> additions) {
    List<String> changes = additions.stream().filter(SetupRequests::changesSchema).toList();
    int independent = Math.max(0, changes.size() - 2);
    return requests
        .changeAll(changes.subList(0, independent), onProgress)
        .thenCompose(done -> requests.runAll(changes.subList(independent, changes.size())))
        .thenCompose(done -> requests.awaitTables(SchemaCheck.ALL_TABLES))
        .thenCompose(agreed -> checkNewTables());
  }

  private CompletionStage<Void> writeSettings(List<String> additions) {
    return requests.writeAll(
        additions.stream().filter(cql -> !SetupRequests.changesSchema(cql)).toList());
  }

  private IllegalStateException lacks(List<Addition> missing) {
    return new IllegalStateException(
        String.format(
            Locale.ROOT,
            "keyspace '%s' lacks %s, and %s is off. For a new keyspace,"
                + " io.holdfast.cassandra.PrintSchema %s prints it all. Otherwise run `holdfast schema"
                + " migrate`, start once with %3$s = on, or run: %5$s",
            settings.keyspace(),
            missing.stream().map(Addition::text).toList(),
            settings.path("cassandra.schema.create"),
            settings.store(),
            String.join("; ", missing.stream().map(Addition::statement).toList())));
  }

  /** Checks the settings, because nothing must be added to the tables of another version. */
  private CompletionStage<Map<String, String>> readCheckedSettings(
      Set<String> existing, Optional<String> datacenter) {
    if (!existing.contains(SettingsTable.DEFINITION.name())) {
      return completedFuture(Map.of());
    }
    return storedSettings
        .read()
        .thenApply(stored -> {
          storedSettings.checkFound(stored, datacenter);
          storedSettings.requireMigrated(stored);
          StoreOrigin.requirePartitionSize(settings, stored);
          LostDatacenters.refuseLost(session, settings.keyspace(), stored);
          return stored;
        });
  }

  /** Creates the keyspace, and checks it: another node may have been faster, with other options. */
  private CompletionStage<LiveSchema> createAndCheck(Optional<String> datacenter) {
    SchemaCheck findings = new SchemaCheck(settings);
    return createKeyspace(datacenter)
        // The nodes list the keyspace itself among its tables.
        .thenCompose(done -> requests.awaitTables(Set.of(settings.keyspace())))
        .thenCompose(agreed -> LiveSchema.read(requests, settings.keyspace()))
        .thenApply(live -> {
          checkOptions(findings, live, datacenter);
          logOrRefuse(findings);
          if (live.replication() == null) {
            throw new StorageException(
                "keyspace '%s' was created, but not all Cassandra nodes know it yet"
                    .formatted(settings.keyspace()),
                Effect.NONE);
          }
          return live;
        });
  }

  /**
   * Creates the keyspace, but not with more replicas than there can be: the keyspace would keep
   * that number, even after the setting is corrected.
   */
  private CompletionStage<AsyncResultSet> createKeyspace(Optional<String> datacenter) {
    Replication chosen = newReplication(datacenter);
    Replication replication = Replication.of(chosen.options());
    Map<String, Integer> nodes = nodes(datacenter);
    // If a data centre does not exist, Cassandra refuses it.
    Replication.Placed placed = replication.place(nodes);
    if (placed.quorum() > placed.possible()) {
      throw new StorageException(
          "Not enough replicas: keyspace '%s' would need at least %s of them to answer (%s = %s), and there can be %s on Cassandra's %s node(s)%s. Start more, or set fewer replicas"
              .formatted(
                  settings.keyspace(),
                  placed.quorum(),
                  settings.path("cassandra.schema.replication"),
                  replication,
                  placed.possible(),
                  nodes.values().stream().mapToInt(Integer::intValue).sum(),
                  datacenter.map(" in the data centre '%s'"::formatted).orElse("")),
          Effect.NONE);
    }
    return requests.createKeyspace(schema.createKeyspace(chosen));
  }

  /** The replication for a keyspace that is created now. */
  public Replication newReplication(Optional<String> datacenter) {
    return settings.chosenReplication().orElseGet(() -> Replication.forNodes(nodes(datacenter)));
  }

  /**
   * Checks the keyspace, the options of its tables, and Cassandra's limits. The replication may be
   * one with which a quorum lacks stored rows. For this reason, a start reads nothing from the
   * tables before this check.
   */
  public CompletionStage<Void> check(
      SchemaCheck findings, LiveSchema live, Optional<String> datacenter) {
    checkOptions(findings, live, datacenter);
    return RestoreCheck.run(requests, live, findings)
        .thenCompose(done -> checkAndKeepLimits(findings))
        .thenCompose(
            done -> live.replication() == null ? completedFuture(null) : checkAccord(findings));
  }

  /** Accord, the transactions of Cassandra 6, would override the write times of the fence. */
  CompletionStage<Void> checkAccord(SchemaCheck findings) {
    return requests
        .rows("DESCRIBE KEYSPACE " + settings.keyspace())
        // A server that does not know this statement has no Accord.
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure).getCause() instanceof SyntaxError
                ? completedFuture(List.of())
                : failedFuture(failure))
        .thenAccept(rows -> {
          for (Row row : rows) {
            String name = String.valueOf(row.getString("name"));
            if ("table".equals(row.getString("type")) && SchemaCheck.ALL_TABLES.contains(name)) {
              findings.accord(name, String.valueOf(row.getString("create_statement")));
            }
          }
        });
  }

  /** Cassandra may have given new tables to Accord. */
  private CompletionStage<Void> checkNewTables() {
    SchemaCheck findings = new SchemaCheck(settings);
    return checkAccord(findings).thenAccept(done -> logOrRefuse(findings));
  }

  private void checkOptions(SchemaCheck findings, LiveSchema live, Optional<String> datacenter) {
    Replication now = live.replication();
    if (now != null) {
      findings.replication(now, ofStoredRows(live, now), datacenter.orElse(null));
    }
    findings.options(live);
  }

  private Replication ofStoredRows(LiveSchema live, Replication now) {
    return live.recorded().orElse(now).inClassOf(now, session.getMetadata().getNodes().values());
  }

  /** The keyspace's replication, if the comment of {@code settings} has yet to record it. */
  public Optional<Replication> unrecorded(LiveSchema live, Optional<String> datacenter) {
    Replication now = live.replication();
    return now == null
        ? Schema.asCreated(newReplication(datacenter))
        : Optional.of(ofStoredRows(live, now))
            .filter(same -> same.equals(now) && !live.recorded().equals(Optional.of(now)));
  }

  /** The number of nodes, up or down, in each data centre whose replicas count. */
  private Map<String, Integer> nodes(Optional<String> datacenter) {
    Map<String, Integer> nodes = new HashMap<>();
    for (Node node : session.getMetadata().getNodes().values()) {
      String name = node.getDatacenter();
      if (name != null && datacenter.orElse(name).equals(name)) {
        nodes.merge(name, 1, Integer::sum);
      }
    }
    return nodes;
  }

  private CompletionStage<Void> checkAndKeepLimits(SchemaCheck findings) {
    return ServerSettings.readAll(session, settings)
        .thenAccept(servers -> {
          for (ServerSettings server : servers) {
            if (!server.isKnown()) {
              LOG.info(
                  "The limits of Cassandra node {} are not checked, since its system_views.settings cannot be read: {}",
                  server.address(),
                  server.failure().orElseThrow());
            }
          }
          findings.limits(servers, demands);
          inLimits = InLimits.of(servers);
        });
  }

  /** The thing that {@link #run} waits for now, for messages. */
  public Optional<String> awaited() {
    return requests.awaited();
  }

  /** The most keys that a query may have after {@code IN}, as {@link #run} has found them. */
  public InLimits inLimits() {
    return inLimits;
  }

  private void logOrRefuse(SchemaCheck findings) {
    findings.warnings().forEach(LOG::warn);
    if (!findings.tunings().isEmpty()) {
      LOG.info(
          "In keyspace {}, tables {} have {}. To change that, run `holdfast schema migrate`",
          settings.keyspace(),
          findings.tunings().keySet(),
          SchemaCheck.UNTUNED);
    }
    if (!findings.refusals().isEmpty()) {
      throw new IllegalStateException(
          "keyspace '%s' is not as Holdfast needs it: %s"
              .formatted(settings.keyspace(), String.join("; ", findings.refusals())));
    }
  }
}
