// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.jdbc.JdbcLedgerRows;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.handler.LedgerRows;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContextExecutor;

/**
 * Keeps tables of a SQL database up to date with events. Each event takes effect exactly once, in
 * stream order.
 *
 * <pre>{@code
 * JdbcReadModel list =
 *     JdbcReadModel.of(dataSource, "order-list", orders, (connection, event) -> update(connection, event))
 *         .start();
 * }</pre>
 *
 * <p>The read model is a {@link DurableSubscription} whose offsets are in the same database. It
 * therefore resumes at the right event even after that database is restored from a backup.
 * Thread-safe; no method blocks.
 */
public final class JdbcReadModel {
  /** How long a rebuild waits for the start, like the operations of a subscription. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The parts of a running read model.
   *
   * @param transactions applies events and rebuilds, together with the offsets in Holdfast's tables
   * @param blocking for work that waits for the database
   */
  private record Started(
      DurableSubscription subscription, LedgerTransactions transactions, Executor blocking) {}

  private final Definition definition;
  private volatile @Nullable Started started;

  JdbcReadModel(Definition definition) {
    this.definition = definition;
  }

  /** Defines a read model with the defaults of {@link #builder}. */
  public static <E> JdbcReadModel of(
      DataSource dataSource,
      String name,
      TypedStreams<E> streams,
      JdbcHandler<StreamDomainEvent<E>> handler) {
    return builder(dataSource, name).build(streams, handler);
  }

  /**
   * Configures a read model.
   *
   * @param dataSource should be a pool, because each transaction asks it for a connection
   * @param name the name of the subscription, 1–200 characters. It must also be unique in the
   *     database's schema
   */
  public static JdbcReadModelBuilder builder(DataSource dataSource, String name) {
    return new JdbcReadModelBuilder(requireNonNull(dataSource, "dataSource"), name);
  }

  /**
   * The SQL script that creates the tables which all read models share, for PostgreSQL, MariaDB,
   * MySQL and H2. Keep its comments, because MariaDB and MySQL read them.
   */
  public static String schema() {
    return LedgerSchema.script();
  }

  /**
   * Deletes a read model like {@link DurableSubscription#delete(EventStore, String)}, together with
   * its rows in Holdfast's tables. The application's own tables stay: drop or empty them
   * afterwards.
   *
   * @return also fails with {@link RejectedException} if the database lacks Holdfast's tables
   */
  public static CompletionStage<Void> delete(EventStore store, DataSource dataSource, String name) {
    requireValidName(name);
    // retire() applies the change to Cassandra and to the rows in SQL. Then it stops the
    // subscription on this node.
    return SubscriptionRegistry.get(Destination.systemOf(store), store)
        .retire(name, rowsIn(dataSource), subscriptions -> subscriptions.delete(name));
  }

  /**
   * Renames a read model like {@link DurableSubscription#rename(EventStore, String, String)},
   * together with its rows in Holdfast's tables. Under the new name, it continues with the next
   * event.
   *
   * @return also fails with {@link RejectedException} if the database has no offset for it
   */
  public static CompletionStage<Void> rename(
      EventStore store, DataSource dataSource, String from, String to) {
    requireValidName(from);
    requireValidName(to);
    return SubscriptionRegistry.get(Destination.systemOf(store), store)
        .retire(from, rowsIn(dataSource), subscriptions -> subscriptions.rename(from, to));
  }

  private static void requireValidName(String name) {
    DurableSubscription.named(name); // The builder checks the name.
  }

  private static Optional<LedgerRows> rowsIn(DataSource dataSource) {
    return Optional.of(new JdbcLedgerRows(requireNonNull(dataSource, "dataSource")::getConnection));
  }

  /**
   * Starts the read model on this node; call it on every node. It does not wait for Cassandra or
   * for the database. After its subscription has {@linkplain DurableSubscription#stop stopped}, it
   * may be started again.
   *
   * @return this read model
   * @throws IllegalStateException if it, or a subscription with the same name, has already been
   *     started, or if it lacks what {@link JdbcReadModelBuilder#keepsNoPersonalData} describes
   */
  public JdbcReadModel start() {
    return startWith(PlainTransactions::run);
  }

  /**
   * Starts the read model like {@link #start()}, and lets a framework run the transactions of the
   * handler and of rebuilds.
   */
  public synchronized JdbcReadModel startWith(TransactionRunner runner) {
    requireNonNull(runner, "runner");
    ActorSystem<?> system = Destination.systemOf(definition.store());
    if (started != null && !started.subscription().stopped().toCompletableFuture().isDone()) {
      throw new IllegalStateException(
          "read model '%s' is started already. Start it once; the Spring Boot starter does that for a bean"
              .formatted(definition.name()));
    }
    // Tells a new database from one that has lost its offsets, where events must not apply twice.
    OffsetMemory memory = new OffsetMemory();
    Database database = new Database(definition, runner, memory);
    LedgerTransactions transactions =
        new LedgerTransactions(definition, database, memory, this::beginAgain);
    ExecutionContextExecutor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    DurableSubscription subscription = startSubscription(transactions);
    started = new Started(subscription, transactions, blocking);
    // Polls the database, so that a node without instances learns of offsets and restores, too.
    memory.watch(database, system.scheduler(), blocking);
    return this;
  }

  /** The handler of the subscription is {@code transactions}, which calls the application's. */
  private DurableSubscription startSubscription(LedgerTransactions transactions) {
    var builder = definition.subscription();
    if (definition.onErased().isPresent()) {
      builder.onErasedInTransaction(transactions::erase);
    }
    return builder.startInTransactions(definition.store(), definition.batchSize(), transactions);
  }

  /**
   * The subscription: its status, waits, parked events and number of instances. Use {@link
   * #rebuild} in place of its {@code reset}.
   *
   * @throws IllegalStateException if the read model is not started
   */
  public DurableSubscription subscription() {
    return started().subscription();
  }

  /**
   * Rebuilds like {@link #rebuild(FeedOffset, JdbcWork)}, from where the subscription first began.
   */
  public CompletionStage<Void> rebuild(JdbcWork clear) {
    return beginAgain(Optional.empty(), clear);
  }

  /**
   * Empties the read model and restarts it, in one transaction. Call it on any one node, while the
   * instances run. A paused subscription stays paused.
   *
   * @param clear deletes the application's rows. It must not use statements that commit implicitly,
   *     such as {@code TRUNCATE} in H2
   * @return completes when the transaction is committed; {@link DurableSubscription#awaitCaughtUp}
   *     then waits for the new rows. Fails with {@link RejectedException} if the feed cannot be
   *     read from the offset, while the number of instances changes, or if {@code clear} fails on a
   *     working connection; with {@link UnavailableException} if a database has failed and nothing
   *     was changed; and with {@link UnknownOutcomeException} if the commit has failed: call it
   *     again
   * @throws IllegalStateException if the read model is not started
   */
  public CompletionStage<Void> rebuild(FeedOffset from, JdbcWork clear) {
    return beginAgain(Optional.of(requireNonNull(from, "from")), clear);
  }

  private CompletionStage<Void> beginAgain(Optional<FeedOffset> from, JdbcWork clear) {
    requireNonNull(clear, "clear");
    Started running = started();
    Executor blocking = running.blocking();
    var subscriptionStart = running.subscription().started().toCompletableFuture();
    return Stages.translated(
        Stages.limited(START_TIMEOUT, subscriptionStart, blocking)
            .thenRunAsync(() -> running.transactions().rebuild(from, clear), blocking),
        this::explainRebuildFailure);
  }

  /**
   * Only a failed commit has an unknown outcome, and the transaction reports that itself. So any
   * other failure is translated like that of an operation which changes nothing.
   */
  private RuntimeException explainRebuildFailure(Throwable failure) {
    return failure instanceof TimeoutException
        ? SubscriptionFailures.notStarted(definition.name(), failure)
        : SubscriptionFailures.of(definition.name(), failure, /* isChange= */ false);
  }

  private Started started() {
    Started running = started;
    if (running == null) {
      throw new IllegalStateException(
          "read model '%s' is not started: call start() first".formatted(definition.name()));
    }
    return running;
  }
}
