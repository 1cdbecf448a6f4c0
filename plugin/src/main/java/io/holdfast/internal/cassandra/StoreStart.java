// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.schema.NodesTable;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SchemaSetup;
import io.holdfast.internal.cassandra.schema.SchemaSetup.Found;
import io.holdfast.internal.cassandra.schema.StoreIdentity;
import io.holdfast.internal.cassandra.schema.StoredSettings;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.LocalRack;
import io.holdfast.internal.cassandra.startup.DriverCheck;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.fitness.Agreement;
import io.holdfast.internal.fitness.Check;
import io.holdfast.internal.lock.NodeAdmission;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to start a store on an open session. {@link #run} has the steps, and {@link #end}
 * stops all that they have begun. Thread-safe.
 */
final class StoreStart {
  private static final Logger LOG = LoggerFactory.getLogger(StoreStart.class);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  /** The results of the steps so far. The requests of {@code unchecked} wait for no check. */
  private record Prepared(
      Found found, StoreIdentity store, Statements statements, Requests unchecked) {}

  private final StoreParts parts;
  private final ActorSystem system;
  private final CassandraSettings settings;
  private final CqlSession session;
  private final boolean isShared;
  private final boolean isReadOnly;
  private final @Nullable UUID heldLock;
  private final Measurements measurements;
  private final SchemaSetup setup;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletionStage<Void> left = ended.thenCompose(end -> leave());

  private volatile @Nullable StoreWatch watch;
  private volatile @Nullable Presence presence;

  /**
   * @param isShared whether the session is the application's, and so stays open
   */
  StoreStart(StoreParts parts, CqlSession session, boolean isShared) {
    this.parts = parts;
    this.system = parts.system();
    this.settings = parts.settings();
    this.session = session;
    this.isShared = isShared;
    this.isReadOnly = ReadOnlyUse.isOf(system);
    this.heldLock =
        system.settings().setup().get(LockHolder.class).map(LockHolder::generation).orElse(null);
    this.measurements = Measurements.get(system);
    this.setup =
        new SchemaSetup(session, settings, parts.demands(), parts.schemaChanges()::incrementAndGet);
  }

  CompletionStage<Tables> run() {
    CompletionStage<Statements> statements =
        setup
            .tablesComplete()
            .thenCompose(done -> Statements.prepare(session, settings, Schema.TABLES));
    return checkAndCompleteSchema(checkCommitLog())
        .thenCompose(found -> recordUse(found, statements))
        .thenCompose(this::beginChecks)
        .thenCompose(this::enter);
  }

  private CompletionStage<Void> checkCommitLog() {
    stopAtEnd(parts.commitLogSync().watch(session));
    return parts.commitLogSync().atStart(session);
  }

  private CompletionStage<Found> checkAndCompleteSchema(CompletionStage<Void> durable) {
    return (isReadOnly ? setup.runReadOnly(heldLock) : setup.run(heldLock, durable))
        .thenCompose(
            found -> new DriverCheck(session, settings).requireSchema().thenApply(read -> found));
  }

  private CompletionStage<Prepared> recordUse(Found found, CompletionStage<Statements> statements) {
    Requests unchecked =
        new Requests(
            session, settings, setup.inLimits(), /* isShared= */ false, measurements::report);
    return StoreIdentity.read(new SetupRequests(session, settings), settings.keyspace())
        .thenCompose(store ->
            setup.recordUse(found, store, ToolUse.isOf(system)).thenApply(recorded -> store))
        .thenCombine(statements, (store, all) -> new Prepared(found, store, all, unchecked));
  }

  private CompletionStage<Prepared> beginChecks(Prepared prepared) {
    Tables tables = tablesOf(prepared, prepared.unchecked());
    boolean isPassive = isReadOnly || heldLock != null;
    StoreWatch checks =
        new StoreWatch(
            parts, session, setup, prepared.found(), prepared.store(), tables, isPassive);
    return checks.begin(ended).thenRun(() -> watch = checks).thenApply(begun -> prepared);
  }

  /** Shows this node to the command-line tool, and to the other members. */
  private CompletionStage<Tables> enter(Prepared prepared) {
    new LocalRack(session, settings).warning().ifPresent(LOG::warn);
    Requests requests =
        new Requests(
            session,
            settings,
            setup.inLimits(),
            watch()::admit,
            parts.commitLogSync()::waitsForDisk,
            isShared,
            isReadOnly,
            measurements::report,
            () -> measurements.add(Quantity.HEDGES, 1),
            parts.contact()::answered);
    CompletionStage<Void> listed = completedFuture(null);
    if (!isReadOnly) {
      Presence entering =
          new Presence(
              system,
              session,
              settings,
              requests,
              prepared.statements(),
              prepared.found().lock(),
              reason -> parts.fitness().shutOut(Check.LOCKED, reason));
      presence = entering;
      listed = entering.enter();
    }
    return listed
        .thenRun(() -> compareWithMembers(prepared))
        .thenApply(done -> tablesOf(prepared, requests));
  }

  /** Also keeps reporting this node's problems. */
  private void compareWithMembers(Prepared prepared) {
    Map<String, String> values = new HashMap<>(prepared.found().stored());
    String storeId = String.valueOf(values.get(Schema.STORE_ID));
    values.keySet().retainAll(StoredSettings.CONFIGURED);
    values.put(settings.store() + ".cassandra.keyspace", settings.keyspace());
    values.put(Agreement.STORE_ID, storeId);
    // No version falls within a history. A command that locks the store may lower some.
    String history =
        "%s %s %s".formatted(settings.keyspace(), storeId, prepared.found().lock().generation());
    Agreement agreement = parts.agreement();
    agreement.connected(
        new Agreement.Store(
            values,
            // An idle member must record what it knows before it answers a node that joins.
            () ->
                watch()
                    .beforeUse(/* isOfStream= */ false)
                    .thenCompose(done ->
                        NodesTable.readAddresses(prepared.unchecked(), prepared.statements())),
            new ServerProcesses(session, settings.driverProfile()),
            history,
            watch()::findWrites));
    Runnable report =
        () -> {
          parts.fitness().report();
          agreement.compareMembers();
        };
    stopAtEnd(
        system
            .scheduler()
            .scheduleWithFixedDelay(Duration.ZERO, REPORT_INTERVAL, report, system.dispatcher()));
  }

  private Tables tablesOf(Prepared prepared, Requests requests) {
    String address = ((ExtendedActorSystem) system).provider().getDefaultAddress().toString();
    return Tables.of(
        requests,
        prepared.statements(),
        settings,
        parts.reads(),
        prepared.found().stored(),
        address);
  }

  private void stopAtEnd(Cancellable timer) {
    var _ = ended.thenRun(timer::cancel);
  }

  /** The thing that {@link #run} waits for now, for messages. */
  Optional<String> awaited() {
    return setup.awaited();
  }

  StoreWatch watch() {
    return requireNonNull(watch);
  }

  NodeAdmission admission() {
    return requireNonNull(presence, "this actor system only reads").admission();
  }

  /** A repair, which holds the lock, must not replace the record of a commit that is still lost. */
  void committed(UUID transaction) {
    if (heldLock == null) {
      setup.knownCommit().record(transaction);
    }
  }

  /** Completes when no command takes this node for a running one any more. Never fails. */
  CompletionStage<Void> end() {
    ended.complete(null);
    return left;
  }

  /** A closing session could not prepare the node's last statements again, so it closes last. */
  private CompletionStage<Void> leave() {
    StoreWatch checks = watch;
    Presence entered = presence;
    return (checks == null ? CompletableFuture.<Void>completedFuture(null) : checks.finish())
        .thenCompose(checked -> entered == null ? completedFuture(null) : entered.leave())
        .thenCompose(gone -> isShared ? completedFuture(null) : closeSession());
  }

  /**
   * Waits for the driver's threads. They load classes in order to end, which fails once an
   * application server has closed the class loader. Unanswered requests would delay them.
   */
  private CompletionStage<Void> closeSession() {
    CompletableFuture<Void> closed = Stages.unwrapped(session.closeAsync());
    return Stages.limited(Duration.ofSeconds(2), closed, SharedThreads.workers())
        .exceptionally(late -> null);
  }
}
