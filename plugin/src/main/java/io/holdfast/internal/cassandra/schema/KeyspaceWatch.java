// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.internal.core.context.EventBus;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import com.datastax.oss.driver.internal.core.metadata.schema.events.KeyspaceChangeEvent;
import com.datastax.oss.driver.internal.core.metadata.schema.events.TableChangeEvent;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.metrics.Problem;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the checks of a start while the node runs: when the driver reports a change of the
 * schema, and once a minute. {@link ReplicationWatch} covers the replication. Thread-safe.
 *
 * <ul>
 *   <li>If stored data was removed, the node is shut out, because its memory no longer fits the
 *       store.
 *   <li>While an option breaks the promise of an acknowledgement, the node is suspended.
 *   <li>Any other change that a start would refuse is reported, and the node goes on.
 * </ul>
 */
public final class KeyspaceWatch {
  private static final Logger LOG = LoggerFactory.getLogger(KeyspaceWatch.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int TICKS_PER_CHECK = 60;

  /** Cassandra announces neither a truncation nor a {@link LossRecord}. */
  private static final int TICKS_PER_POLL = 5;

  /**
   * While the node writes. An append reads no table of events, so it cannot notice a truncation.
   */
  private static final Duration TRUNCATION_INTERVAL = Duration.ofMillis(200);

  private static final Set<String> EXPENDABLE = Set.of("event_copies", "stream_snapshots", "nodes");
  private static final List<String> NEVER_TRUNCATED =
      List.of("events", "streams", "transactions", "durable_states", "subject_keys");

  private final CqlSession session;
  private final CassandraSettings settings;
  private final SchemaSetup setup;
  private final Fitness fitness;
  private final LongSupplier writes;
  private final Runnable pollLosses;
  private final Runnable readBack;
  private final SetupRequests requests;
  private final Optional<String> datacenter;
  private final Map<String, UUID> idsAtStart = new ConcurrentHashMap<>();
  private final Set<String> columnsAtStart = ConcurrentHashMap.newKeySet();

  /**
   * The first answer of each Cassandra node, by its id. Each has its own records, by the table's
   * id.
   */
  private final Map<UUID, Map<UUID, ByteBuffer>> truncations = new ConcurrentHashMap<>();

  private final AtomicBoolean isDue = new AtomicBoolean();
  private final AtomicBoolean isChecking = new AtomicBoolean();
  private final AtomicLong ticks = new AtomicLong();
  private final AtomicLong checkedWrites = new AtomicLong();

  /**
   * @param stored the rows of the table {@code settings}, as the start has found them
   * @param writes counts the writes of this node
   * @param readBack looks for the latest of these writes, once a minute
   */
  public KeyspaceWatch(
      CqlSession session,
      CassandraSettings settings,
      SchemaSetup setup,
      Map<String, String> stored,
      Fitness fitness,
      LongSupplier writes,
      Runnable pollLosses,
      Runnable readBack) {
    this.writes = writes;
    this.pollLosses = pollLosses;
    this.readBack = readBack;
    this.session = session;
    this.settings = settings;
    this.setup = setup;
    this.fitness = fitness;
    this.requests = new SetupRequests(session, settings);
    this.datacenter = Optional.ofNullable(stored.get(Schema.LOCAL_DATACENTER));
  }

  /** Notes the present tables. Must complete before the node's first write. */
  public CompletionStage<Void> noteTables() {
    return readTables()
        .thenAccept(
            tables ->
                tables.forEach(
                    (name, row) -> idsAtStart.put(name, requireNonNull(row.getUuid("id")))))
        .thenCombine(
            setup.existing(), (noted, existing) -> columnsAtStart.addAll(existing.keySet()))
        .thenCompose(noted -> checkTruncations().exceptionally(unreadable -> null));
  }

  /**
   * Begins to watch, and returns the action that ends this.
   *
   * @param sameStore completes if the session still leads to this node's store
   */
  public Runnable watch(ActorSystem system, Supplier<CompletionStage<Void>> sameStore) {
    EventBus events = ((InternalDriverContext) session.getContext()).getEventBus();
    Runnable changed =
        () -> {
          isDue.set(true);
          checkIfDue(sameStore);
          isDue.set(true); // The change may not have reached the coordinator yet.
        };
    Object keyspaces = events.register(KeyspaceChangeEvent.class, event -> changed.run());
    Object tables = events.register(TableChangeEvent.class, event -> changed.run());
    Cancellable timer =
        system
            .scheduler()
            .scheduleWithFixedDelay(TICK, TICK, () -> tick(sameStore), system.dispatcher());
    Cancellable afterWrites =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                TRUNCATION_INTERVAL,
                TRUNCATION_INTERVAL,
                () -> checkIfWritten(sameStore),
                system.dispatcher());
    return () -> {
      afterWrites.cancel();
      timer.cancel();
      events.unregister(keyspaces, KeyspaceChangeEvent.class);
      events.unregister(tables, TableChangeEvent.class);
    };
  }

  private void tick(Supplier<CompletionStage<Void>> sameStore) {
    long tick = ticks.incrementAndGet();
    if (tick % TICKS_PER_CHECK == 0 || fitness.refusal().isPresent()) {
      isDue.set(true);
    }
    if (tick % TICKS_PER_CHECK == 0 && fitness.refusal().isEmpty()) {
      sameStore.get().thenRun(readBack);
    }
    if (tick % TICKS_PER_POLL == 0 && !fitness.isShutOut()) {
      sameStore.get().thenRun(pollLosses).thenCompose(same -> checkTruncations());
    }
    checkIfDue(sameStore);
  }

  private void checkIfWritten(Supplier<CompletionStage<Void>> sameStore) {
    long now = writes.getAsLong();
    if (checkedWrites.getAndSet(now) != now) {
      sameStore.get().thenCompose(same -> checkTruncations());
    }
  }

  private void checkIfDue(Supplier<CompletionStage<Void>> sameStore) {
    if (isDue.get() && !fitness.isShutOut() && isChecking.compareAndSet(false, true)) {
      isDue.set(false);
      sameStore
          .get()
          .thenCompose(same -> check())
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {
                  LOG.debug("Could not check the keyspace; another attempt follows", failure);
                  isDue.set(true);
                }
                isChecking.set(false);
              });
    }
  }

  private CompletionStage<Void> check() {
    SchemaCheck harmful = new SchemaCheck(settings);
    SchemaCheck risky = new SchemaCheck(settings);
    return findDrops()
        // A Cassandra node that lags may lack a new table, so all must confirm a drop.
        .thenCompose(
            drops ->
                drops.isEmpty()
                    ? completedFuture(drops)
                    : requests.awaitTables(Set.of()).thenCompose(agreed -> findDrops()))
        .thenAccept(drops -> drops.forEach((table, part) -> dropped(table, part, risky)))
        .thenCompose(done -> readTables())
        .thenAccept(
            tables -> tables.forEach((name, row) -> checkOptions(name, row, harmful, risky)))
        .thenCompose(done -> readSchema("durable_writes", "keyspaces"))
        .thenAccept(rows -> rows.forEach(row -> harmful.durableWrites(row.getBoolean(0))))
        .thenCompose(done -> setup.checkAccord(harmful))
        .thenRun(
            () ->
                fitness.suspend(
                    Fitness.Check.SCHEMA,
                    text(harmful, "This node serves no requests until that is undone")))
        .thenCompose(done -> checkSettings(risky.refusals()))
        .thenRun(
            () ->
                fitness.warn(
                    Problem.SCHEMA_UNSAFE,
                    text(risky, "This node goes on, but would not start like this")));
  }

  private Optional<String> text(SchemaCheck findings, String effect) {
    return findings.refusals().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Keyspace '%s' was changed while this node ran. %s: %s"
                .formatted(settings.keyspace(), effect, String.join("; ", findings.refusals())));
  }

  /**
   * All writes override a default time to live, and a short grace period harms only after a further
   * failure. No acknowledgement rests on the read repair of an expendable table.
   */
  private static void checkOptions(String name, Row row, SchemaCheck harmful, SchemaCheck risky) {
    String readRepair = String.valueOf(row.getString("read_repair"));
    SchemaCheck ofReadRepair = EXPENDABLE.contains(name) ? risky : harmful;
    ofReadRepair.table(
        new SchemaCheck.Table(
            name, readRepair, /* defaultTimeToLive= */ 0, SchemaCheck.LEAST_GC_GRACE_SECONDS));
    risky.table(
        new SchemaCheck.Table(
            name, "BLOCKING", row.getInt("default_time_to_live"), row.getInt("gc_grace_seconds")));
  }

  /** By the table's name, a part of it that is gone. */
  private CompletionStage<Map<String, String>> findDrops() {
    return readTables()
        .thenCombine(
            setup.existing(),
            (tables, existing) -> {
              Map<String, String> drops = new TreeMap<>();
              for (TableDefinition table : Schema.TABLES) {
                String name = table.name();
                Row row = tables.get(name);
                if (row == null
                    || (!EXPENDABLE.contains(name)
                        && !requireNonNull(row.getUuid("id")).equals(idsAtStart.get(name)))) {
                  drops.put(name, "table " + name);
                }
                table.columns().keySet().stream()
                    .map(column -> name + "." + column)
                    .filter(
                        column -> columnsAtStart.contains(column) && !existing.containsKey(column))
                    .forEach(column -> drops.putIfAbsent(name, "column " + column));
              }
              return drops;
            });
  }

  private void dropped(String table, String part, SchemaCheck risky) {
    if (EXPENDABLE.contains(table)) {
      risky.refusals().add(part + " is missing. Run `holdfast schema migrate`");
    } else {
      removed(part, "dropped");
    }
  }

  private CompletionStage<Void> checkSettings(List<String> warnings) {
    StoredSettings stored = new StoredSettings(requests, settings);
    return stored
        .read()
        .thenAccept(
            rows -> {
              try {
                stored.checkFound(rows, datacenter);
                LostDatacenters.refuseLost(session, settings.keyspace(), rows);
              } catch (IllegalStateException refusal) {
                warnings.add(String.valueOf(refusal.getMessage()));
              }
            });
  }

  private CompletionStage<Void> checkTruncations() {
    return requests
        .rows("SELECT host_id, truncated_at FROM system.local WHERE key = 'local'")
        .thenAccept(
            rows -> {
              Map<UUID, ByteBuffer> now =
                  requireNonNull(rows.get(0).getMap(1, UUID.class, ByteBuffer.class));
              Map<UUID, ByteBuffer> before =
                  truncations.computeIfAbsent(requireNonNull(rows.get(0).getUuid(0)), first -> now);
              for (String table : NEVER_TRUNCATED) {
                UUID id = idsAtStart.get(table);
                if (now.containsKey(id) && !now.get(id).equals(before.get(id))) {
                  removed("table " + table, "truncated");
                }
              }
            });
  }

  private void removed(String part, String how) {
    fitness.shutOut(
        "The %s of keyspace '%s' was %s while this node ran, which does nothing more until it is started again. If the data is needed, first stop all nodes and restore a backup"
            .formatted(part, settings.keyspace(), how));
  }

  /** Holdfast's tables, by name. */
  private CompletionStage<Map<String, Row>> readTables() {
    return readSchema(
            "table_name, id, read_repair, default_time_to_live, gc_grace_seconds", "tables")
        .thenApply(
            rows -> {
              Map<String, Row> tables = new TreeMap<>();
              rows.forEach(row -> tables.put(requireNonNull(row.getString(0)), row));
              tables.keySet().retainAll(Schema.TABLES.stream().map(TableDefinition::name).toList());
              return tables;
            });
  }

  private CompletionStage<List<Row>> readSchema(String columns, String table) {
    return requests.rows(
        "SELECT %s FROM system_schema.%s WHERE keyspace_name = '%s'"
            .formatted(columns, table, settings.keyspace()));
  }
}
