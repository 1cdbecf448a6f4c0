// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One transaction of a read model, on one thread.
 *
 * <p>A database may roll a transaction back under the application's code, and silently begin
 * another one. So a unique placeholder is written into an offset before that code runs, and the
 * last statement replaces the placeholder with the real offset. If the placeholder is gone, nothing
 * is committed.
 *
 * <p>A stored offset has the form {@code instances#comment/place}, and the comment is optional. The
 * placeholder is the former offset with a random comment. With 4 instances, the offset goes from
 * {@code 4/old} to {@code 4#uuid/old}, and then to {@code 4/new}.
 *
 * <p>Without the placeholder, a handler that catches a deadlock and goes on would commit the new
 * offset with only the second half of its changes.
 *
 * <p>{@link Database} creates one object for each attempt, and calls {@link #runWith}. The runner,
 * which may be a framework's, then calls back:
 *
 * <ol>
 *   <li>{@link #work} sets the time limits, and runs the {@link Work}. That writes the placeholder
 *       with {@link #advance}, and runs the application's code with {@link #call}.
 *   <li>{@link #beforeCommit} replaces the placeholder.
 *   <li>{@link #afterCompletion} gives the connection its former settings.
 * </ol>
 */
final class Transaction implements TransactionRunner.Participant {
  private static final int VALIDATION_SECONDS = 5;

  interface Work {
    void run(Transaction transaction) throws Exception;
  }

  /** The party whose code has failed. */
  enum Culprit {
    /** Holdfast's statements, or the connection. */
    DATABASE,
    /** The application's code, its callbacks, or the commit of its changes. */
    APPLICATION
  }

  /**
   * A failure, and how far the transaction had come.
   *
   * @param hasOffset whether it had written its placeholder. If not, no code of the application has
   *     run
   * @param isCommitting whether it may be committed all the same
   */
  record Failure(
      Exception cause,
      Culprit culprit,
      boolean hasConnection,
      boolean hasOffset,
      boolean isCommitting) {}

  private final Definition definition;
  private final TransactionRunner
      framework; // Sees the connection while the application's code runs.
  private final DatabaseFacts facts;
  private final WaitLimits limits;
  private final Work work;

  /** Gives the connection its former settings. */
  private final Deque<JdbcWork> undo = new ArrayDeque<>();

  private @Nullable Connection connection;
  private @Nullable Ledger ledger;

  /** The change from the placeholder to the new offset; null until {@link #advance}. */
  private @Nullable OffsetChange placeholderToFinal;

  /** The offset before the placeholder; the placeholder itself if the instance had none. */
  private String offsetToRestore = "";

  private boolean isPlaceholderWritten;
  private boolean hasCalledApplication;
  private boolean isCommitting;

  /**
   * The party to blame if the transaction fails now. Only the application's failures park events.
   */
  private Culprit culprit = Culprit.DATABASE;

  private @Nullable Exception firstFailure;

  Transaction(
      Definition definition,
      TransactionRunner framework,
      DatabaseFacts facts,
      WaitLimits limits,
      Work work) {
    this.definition = definition;
    this.framework = framework;
    this.facts = facts;
    this.limits = limits;
    this.work = work;
  }

  /** Runs the transaction; empty if it is committed. */
  Optional<Failure> runWith(TransactionRunner runner) {
    try {
      runner.run(definition.dataSource(), this);
      if (!isCommitting) {
        throw new IllegalStateException(runner + " has not called beforeCommit");
      }
      return Optional.empty();
    } catch (Exception e) {
      // A failure of the rollback may have replaced the first one.
      Exception cause = firstFailure == null ? e : firstFailure;
      boolean hasConnection = connection != null;
      return Optional.of(
          new Failure(cause, culprit, hasConnection, isPlaceholderWritten, isCommitting));
    }
  }

  Ledger ledger() {
    return requireNonNull(ledger);
  }

  /**
   * Locks an offset by writing the placeholder, which {@link #beforeCommit} replaces. If the offset
   * is not the expected one, this call fails. The {@link Pipeline} may send the write only with the
   * next statement, which then fails instead.
   */
  void advance(OffsetChange change) throws SQLException {
    String placeholder = placeholderFor(change);
    ledger()
        .storeOffsetUnlessRestoring(
            new OffsetChange(change.instance(), change.before(), placeholder),
            isStored -> {
              if (!isStored) {
                throw new OutageException(
                    "the offset of instance %s has changed, or a restore or restart has intervened"
                        .formatted(change.instance()),
                    null);
              }
              isPlaceholderWritten = true;
            });
    placeholderToFinal =
        new OffsetChange(change.instance(), Optional.of(placeholder), change.after());
    offsetToRestore = change.before().orElse(placeholder);
  }

  /**
   * The change that restores the offset, if the application's code has committed the placeholder.
   */
  Optional<OffsetChange> removalOfPlaceholder() {
    return Optional.ofNullable(placeholderToFinal)
        .map(change -> new OffsetChange(change.instance(), change.before(), offsetToRestore));
  }

  /**
   * A statement such as {@code CREATE TABLE} may commit the placeholder, so it must mean the same
   * as the former offset. If there was none, the placeholder names no position, which stands for
   * the beginning.
   */
  private static String placeholderFor(OffsetChange change) {
    String instances = change.before().orElse(change.after()).split("[#/]", 2)[0];
    String place = change.before().map(old -> old.substring(old.indexOf('/') + 1)).orElse("");
    return instances + "#" + UUID.randomUUID() + "/" + place;
  }

  /** Runs the application's code. An offset must be locked. */
  void call(JdbcWork code) throws Exception {
    // A replay or a rebuild has locked all offsets, and changed none. Any can hold the placeholder.
    if (placeholderToFinal == null) {
      Map.Entry<Integer, String> any = ledger().lockOffsets().entrySet().iterator().next();
      advance(new OffsetChange(any.getKey(), Optional.of(any.getValue()), any.getValue()));
    }
    Connection guarded = ledger().connection(); // It refuses to end the transaction.
    hasCalledApplication = true;
    culprit = Culprit.APPLICATION;
    // The database may end an idle transaction, so send statements while the code pauses.
    Optional<KeepAlive> keepAlive =
        ledger()
            .dialect()
            .signOfLife()
            .map(sql -> new KeepAlive(requireNonNull(connection), sql, limits));
    keepAlive.ifPresent(KeepAlive::start);
    try {
      framework.call(definition.dataSource(), guarded, code);
    } finally {
      keepAlive.ifPresent(KeepAlive::stop);
    }
    culprit = Culprit.DATABASE;
  }

  @Override
  public void work(Connection given) throws Exception {
    connection = given;
    runAndBlame(used -> {
      begin(used);
      work.run(this);
    });
  }

  /**
   * Creates the ledger, and sets the isolation level and the time limits. Records in {@link #undo}
   * how to reset them.
   */
  private void begin(Connection given) throws SQLException {
    Cancellation cancellation = new Cancellation(given);
    // Its users cannot end the transaction, and their statements can be cancelled.
    Connection guarded = GuardedConnection.of(given, cancellation::add);
    Dialect dialect = Dialect.of(guarded, facts);
    ledger = new Ledger(dialect, LedgerSchema.key(definition.name()));
    ensureNetworkTimeout(given);
    ensureIsolation(given, dialect);
    undo.push(used -> dialect.end());
    cancelWhenGivenUp(cancellation, dialect);
    dialect.begin(ledger().name(), limits); // Sets the database's limits, and end() resets them.
  }

  /**
   * The subscription gives a call up at the handler's timeout, or at a stop. Another thread must
   * then end this transaction: it locks the offset, so no retry could succeed.
   */
  private void cancelWhenGivenUp(Cancellation cancellation, Dialect dialect) {
    undo.push(used -> cancellation.prevent()); // Back in its pool, the connection serves others.
    JdbcWork abortTransaction = used -> dialect.abort(used, definition.dataSource());
    LedgerStore.whenGivenUp(() -> cancellation.cancel(abortTransaction));
  }

  /** Switches to "read committed", if the limits ask for that and the dialect leaves it to JDBC. */
  private void ensureIsolation(Connection given, Dialect dialect) throws SQLException {
    Optional<Integer> formerLevel = dialect.levelToReplace(limits);
    if (formerLevel.isPresent()) {
      given.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
      undo.push(used -> used.setTransactionIsolation(formerLevel.get()));
    }
  }

  private void ensureNetworkTimeout(Connection given) {
    try {
      if (given.getNetworkTimeout() == 0) {
        given.setNetworkTimeout(Runnable::run, WaitLimits.millis(limits.answer()));
        undo.push(used -> used.setNetworkTimeout(Runnable::run, 0));
      }
    } catch (SQLException ignored) {
      // The driver lacks this limit, or the next statement fails, too.
    }
  }

  @Override
  public void beforeCommit() throws Exception {
    runAndBlame(_ -> replacePlaceholder());
    isCommitting = true;
  }

  private void replacePlaceholder() throws SQLException {
    if (placeholderToFinal != null && !ledger().storeOffset(placeholderToFinal)) {
      throw new SQLTransactionRollbackException(
          "the transaction was rolled back while the application's code ran, perhaps after a deadlock. That code should not catch such a failure",
          "40001");
    }
    ledger().dialect().pipeline.flush(); // Sends the statements that wait to share a round trip.
  }

  /**
   * Runs a step, and sets the {@link #culprit}. Between the steps, only the runner's callbacks and
   * the commit can fail. These count as the application's, if its code has run.
   */
  private void runAndBlame(JdbcWork step) throws Exception {
    Connection used = requireNonNull(connection);
    culprit = Culprit.DATABASE;
    try {
      step.run(used);
    } catch (Exception e) {
      firstFailure = e;
      culprit = isApplicationToBlame(e, used) ? Culprit.APPLICATION : Culprit.DATABASE;
      throw e;
    }
    culprit = hasCalledApplication ? Culprit.APPLICATION : Culprit.DATABASE;
  }

  /**
   * The application is to blame if its code has thrown, or has left the transaction aborted. But
   * that counts only if the server still answers.
   */
  private boolean isApplicationToBlame(Exception failure, Connection used) {
    boolean hasThrown = culprit == Culprit.APPLICATION;
    boolean isSuspect = hasThrown || (hasCalledApplication && SqlFailures.isAborted(failure));
    // A pool may close a connection after a timeout, although the server has just answered.
    return isSuspect && (SqlFailures.isCancelled(failure) || isAlive(used));
  }

  private static boolean isAlive(Connection connection) {
    try {
      return connection.isValid(VALIDATION_SECONDS);
    } catch (SQLException e) {
      return false;
    }
  }

  @Override
  public void afterCompletion() {
    for (JdbcWork reset : undo) {
      try {
        reset.run(requireNonNull(connection));
      } catch (Exception ignored) {
        // The connection is broken, so its pool drops it.
      }
    }
  }
}
