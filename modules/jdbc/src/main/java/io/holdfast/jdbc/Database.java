// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static io.holdfast.internal.subscription.node.SubscriptionFailures.ALL_STREAMS;
import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.handler.LedgerStore.Contents;
import io.holdfast.internal.subscription.handler.LedgerStore.EarlierEventParkedException;
import io.holdfast.internal.subscription.handler.LedgerStore.Host;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.jdbc.StatementTimeouts.Execution;
import io.holdfast.jdbc.Transaction.Culprit;
import io.holdfast.jdbc.Transaction.Failure;
import io.holdfast.jdbc.Transaction.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the transactions of a read model on one node, and decides whose fault a failure is.
 *
 * <p>A failure counts against the events only if the application's code has caused it: Holdfast's
 * own statements have worked, the connection is alive, and the database names no other cause. Every
 * other failure is an {@link OutageException}, which parks no event. Methods named {@code attempt…}
 * return a raw {@link Failure}, and {@link #classify} makes that decision. For a statement that has
 * timed out, {@link StatementTimeouts} has the last word.
 *
 * <p>Batches of several instances run side by side, and in turns after a conflict; see {@link
 * ConflictQueue}. Replays and handovers lock all offsets. Thread-safe.
 *
 * <p>{@link LedgerTransactions} supplies the work, and picks the method:
 *
 * <ul>
 *   <li>{@link #read}, {@link #write} and {@link #move} run only Holdfast's own statements.
 *   <li>{@link #batch} runs the handler for one <em>instance</em>, a worker with its own streams
 *       and offset. {@link #retry} does so for an event that has failed before.
 *   <li>{@link #exclusively} serves replays of parked events, and <em>handovers</em>, in which the
 *       number of instances changes. {@link #rebuild} empties the read model.
 * </ul>
 *
 * <p>This class also guards Holdfast's tables. {@link #prepare} creates and checks them. Their
 * <em>stamp</em> consists of numbers from the database's catalog, which change when a restore
 * replaces the tables. The {@link OffsetMemory} knows whether an offset has ever been seen: {@code
 * remember} records that, and from then on {@code check} fails if the database has no offsets.
 */
final class Database {
  private final Definition definition;
  private final TransactionRunner runner; // Runs the transactions with the application's code.
  private final OffsetMemory memory;
  private final ConflictQueue turns = new ConflictQueue();
  private final AnswerLimits answerLimits = new AnswerLimits(); // a timeout for each instance
  private final DatabaseFacts facts = new DatabaseFacts(); // shared by all transactions
  private final StatementTimeouts timeouts = new StatementTimeouts(this::unpreventedLockWaits);

  @GuardedBy("this")
  private Future<?> upgrade = CompletableFuture.completedFuture(null);

  Database(Definition definition, TransactionRunner runner, OffsetMemory memory) {
    this.definition = definition;
    this.runner = runner;
    this.memory = memory;
  }

  void attach(Host host) {
    facts.attach(host);
  }

  boolean isClosed() {
    return facts.isClosed();
  }

  RestoreRule.Tables trustedTables() {
    return facts.restores.trust().tables();
  }

  boolean isSerializable() {
    return facts.isSerializable;
  }

  /** Whether this node has seen no offset, no complete set of tables, and no sign of a restore. */
  boolean looksNew() {
    return !memory.hasHadOffset() && !facts.hasHadTables && !facts.restores.isInDoubt();
  }

  /**
   * Checks tables that a restore may have replaced. Once the {@link RestoreRule} allows them,
   * stores their stamp, so that other nodes trust them, too. {@link OffsetMemory#watch} calls this.
   */
  void followRestore() {
    Work checkAndStamp =
        transaction -> {
          transaction.ledger().contents(); // Fails while the rule suspects a restore.
          new RestoreEvidence(transaction.ledger()).storeStamp();
        };
    if (facts.restores.isInDoubt() && attemptPlain(checkAndStamp).isEmpty()) {
      facts.restores.stampStored();
    }
  }

  /** Whether the tables can be read. This needs no right to create tables. */
  private boolean hasTables() throws Exception {
    Optional<Failure> failure = attemptPlain(t -> LedgerSchema.requireReadable(t.ledger()));
    if (failure.isPresent()
        && (!failure.get().hasConnection() || SqlFailures.isConflict(failure.get().cause()))) {
      throw classify(failure.get(), plainLimits());
    }
    return failure.isEmpty();
  }

  /**
   * Makes sure that the tables exist and can work.
   *
   * @param mayBegin whether missing tables mean a new database, and so may be created. Otherwise a
   *     restore may have dropped them
   */
  void prepare(boolean mayBegin) throws Exception {
    prepare(mayBegin, /* rebuilds= */ false);
  }

  private void prepare(boolean mayBegin, boolean rebuilds) throws Exception {
    if (mayBegin && definition.createsTables() && !hasTables()) {
      createTables(rebuilds);
    }
    Work check =
        transaction -> {
          LedgerSchema.requireFit(transaction.ledger());
          if (definition.createsTables()) {
            // In MariaDB and MySQL, a restore replaces this table first, and so reveals itself.
            LedgerSchema.addFirstTable(transaction.ledger());
          }
        };
    Optional<Failure> failure = attemptPlain(check);
    // requireFit reports a fault of the tables as an outage. An upgrade may mend it.
    boolean areUnfit = failure.isPresent() && failure.get().cause() instanceof OutageException;
    if (areUnfit && definition.createsTables()) {
      upgrade().get();
      failure = attemptPlain(check);
    }
    if (failure.isPresent()) {
      throw mayBegin && lacksTable(failure.get())
          ? LedgerSchema.unreadable(failure.get().cause())
          : classify(failure.get(), plainLimits());
    }
  }

  /**
   * Creates the missing tables, unless a restore may have dropped them, or a read model would go on
   * from its offset without their rows. With no parked events, for example, it would skip those.
   */
  private void createTables(boolean rebuilds) throws Exception {
    write(transaction -> {
      if (transaction.ledger().dialect().hasRestoreSession()) {
        throw LedgerSchema.restoring();
      }
    });
    List<String> users = readModelsWithOffsets();
    boolean hasOwnOffsets = rebuilds && users.remove(LedgerSchema.key(definition.name()));
    boolean losesRows = hasOwnOffsets && reportsMissingTable();
    Work create =
        transaction -> {
          LedgerSchema.create(transaction.ledger());
          if (losesRows) { // Without offsets, the read model waits until a rebuild has committed.
            memory.remember();
            transaction.ledger().forgetOffsets();
          }
        };
    Optional<OutageException> refusal =
        users.isEmpty()
            ? attemptPlain(create).map(failure -> LedgerSchema.unreadable(failure.cause()))
            : Optional.of(LedgerSchema.incomplete(users));
    // Another instance may have created them at the same time.
    if (refusal.isPresent() && !hasTables()) {
      throw refusal.get();
    }
  }

  /** Stricter than {@link #hasTables}, which is also false after a lost connection. */
  private boolean reportsMissingTable() {
    return attemptPlain(t -> LedgerSchema.requireReadable(t.ledger()))
        .filter(Database::lacksTable)
        .isPresent();
  }

  private List<String> readModelsWithOffsets() {
    List<String> found = new ArrayList<>();
    String query = "SELECT DISTINCT read_model FROM holdfast_offsets";
    Optional<Failure> failure = attemptPlain(t -> found.addAll(t.ledger().dialect().column(query)));
    // An untested database may report a missing table in any way. It never has a known schema.
    if (failure.isPresent() && !lacksTable(failure.get()) && facts.schema().isPresent()) {
      throw LedgerSchema.unreadable(failure.get().cause());
    }
    return found;
  }

  /**
   * Mends the tables of an earlier release. That may take longer than any caller waits, so all
   * share one attempt on a thread of its own. If it fails, the next check tells the operator which
   * statements to run.
   */
  private synchronized Future<?> upgrade() {
    if (upgrade.isDone()) {
      WaitLimits limits = WaitLimits.ofRebuild(definition.handlerTimeout());
      upgrade =
          CompletableFuture.supplyAsync(
              () -> attempt(PlainTransactions::run, limits, t -> LedgerSchema.upgrade(t.ledger())),
              HandlerCalls.threads());
    }
    return upgrade;
  }

  /** Takes no lock. Before the first start has created the tables, they count as empty. */
  Contents read() throws Exception {
    AtomicReference<Contents> found = new AtomicReference<>(new Contents(Map.of(), Map.of()));
    Work query = transaction -> found.set(memory.check(transaction.ledger()::contents));
    boolean willCreateTables = looksNew() && definition.createsTables();
    Failure failure = attemptPlain(query).orElse(null);
    if (failure != null && !(willCreateTables && lacksTable(failure))) {
      throw classify(failure, plainLimits());
    }
    return requireNonNull(found.get());
  }

  /** Runs a transaction without the application's code. It need not write anything. */
  void write(Work work) throws Exception {
    Optional<Failure> failure = attemptPlain(work);
    if (failure.isPresent()) {
      throw classify(failure.get(), plainLimits());
    }
  }

  /** Replaces an offset, without the application's code. */
  void move(OffsetChange change, Work work) throws Exception {
    write(advancing(change, work));
    memory.remember();
  }

  /**
   * Runs a transaction that replaces the offset of one instance.
   *
   * @param instances how many the subscription has. A single one need not take turns
   * @throws LostRaceException if the caller should try again at once
   */
  void batch(OffsetChange change, int instances, Work work) throws Exception {
    timeouts.judging(change.instance(), work, tried -> runBatch(change, instances, tried));
  }

  /** The server's count of lock waits, if it cannot be told to wait for no lock at all. */
  private long unpreventedLockWaits() throws Exception {
    AtomicLong count = new AtomicLong();
    write(transaction -> count.set(transaction.ledger().dialect().unpreventedLockWaits()));
    return count.get();
  }

  private void runBatch(OffsetChange change, int instances, Work work) throws Exception {
    WaitLimits limits = WaitLimits.ofBatch(definition.handlerTimeout());
    if (instances == 1) {
      runOrThrow(change.instance(), limits, advancing(change, work));
    } else if (turns.areTaken()) { // There was a conflict a short time ago.
      runInTurn(limits, change, work);
    } else {
      boolean isCommitted = tryConcurrently(limits, change, work);
      if (!isCommitted) {
        runInTurn(limits, change, work);
      }
    }
    memory.remember();
  }

  private void runInTurn(WaitLimits limits, OffsetChange change, Work work) throws Exception {
    Work inTurn =
        transaction -> {
          transaction.ledger().lockOffset(0); // Nodes take turns at the row of instance 0.
          advancing(change, work).run(transaction);
        };
    turns.take(exclusiveLimits().lock(), () -> runOrThrow(change.instance(), limits, inTurn));
  }

  /**
   * Runs a batch beside those of other instances. Returns false if it has conflicted with them
   * after it had locked its own offset. Batches then take turns for a while.
   */
  private boolean tryConcurrently(WaitLimits limits, OffsetChange change, Work work)
      throws Exception {
    Work impatient =
        transaction -> {
          transaction.ledger().dialect().noticeDeadlocksEarly();
          work.run(transaction);
        };
    Optional<Failure> failure =
        attemptApplication(change.instance(), limits, advancing(change, impatient));
    if (failure.isEmpty()) {
      return true;
    }
    Exception cause = failure.get().cause();
    boolean hasCollided = SqlFailures.isConflict(cause) || SqlFailures.isLostRace(cause);
    if (failure.get().hasOffset() && hasCollided) {
      turns.conflicted();
      return false;
    }
    throw classifyOrRace(failure.get(), limits);
  }

  /** Adds the change of an offset to some work. A first offset is refused if all have vanished. */
  private Work advancing(OffsetChange change, Work work) {
    return transaction -> {
      if (change.before().isEmpty()) {
        memory.check(transaction.ledger()::contents);
      }
      transaction.advance(change);
      work.run(transaction);
    };
  }

  /** Runs a transaction while no instance has one. */
  void exclusively(Work work) throws Exception {
    LostRaceException.retrying(
        () -> timeouts.judging(AnswerLimits.ALL_INSTANCES, work, this::runAlone));
  }

  /** Runs a transaction for an event that is set aside. The work must lock an offset. */
  void retry(Work work) throws Exception {
    WaitLimits limits = WaitLimits.ofRetry(definition.handlerTimeout());
    Execution limited = tried -> runOrThrow(AnswerLimits.ALL_INSTANCES, limits, tried);
    LostRaceException.retrying(() -> timeouts.judging(AnswerLimits.ALL_INSTANCES, work, limited));
  }

  private void runAlone(Work work) throws Exception {
    runOrThrow(
        AnswerLimits.ALL_INSTANCES,
        exclusiveLimits(),
        transaction -> {
          Ledger ledger = transaction.ledger();
          // Locks all offsets, and checks that there are some: the lock misses rows that a restore
          // has replaced while it waited.
          memory.check(() -> new Contents(ledger.lockOffsets(), Map.of()));
          LedgerSchema.requireRestored(ledger);
          work.run(transaction);
        });
  }

  /** Runs a transaction with the failures of {@link JdbcReadModel#rebuild}. */
  void rebuild(Work work) {
    try {
      prepare(/* mayBegin= */ true, /* rebuilds= */ true);
    } catch (Exception e) {
      throw new UnavailableException(ALL_STREAMS, unchanged(e), e);
    }
    WaitLimits limits = WaitLimits.ofRebuild(definition.handlerTimeout());
    Failure failure = attemptApplication(AnswerLimits.ALL_INSTANCES, limits, work).orElse(null);
    if (failure == null) {
      memory.remember();
      return;
    }
    Exception cause = failure.cause();
    if (failure.isCommitting()) {
      throw new UnknownOutcomeException(
          ALL_STREAMS,
          "read model '%s' may have begun its rebuild; call rebuild again: %s"
              .formatted(definition.name(), cause),
          cause);
    } else if (failure.culprit() == Culprit.APPLICATION) {
      throw new RejectedException(ALL_STREAMS, unchanged(cause), cause);
    } else if (cause instanceof RejectedException rejected) {
      throw rejected;
    }
    throw new UnavailableException(ALL_STREAMS, unchanged(classify(failure, limits)), cause);
  }

  private String unchanged(Exception failure) {
    return "read model '%s' is unchanged, because its rebuild has failed: %s"
        .formatted(definition.name(), failure);
  }

  private void runOrThrow(int instance, WaitLimits limits, Work work) throws Exception {
    Optional<Failure> failure = attemptApplication(instance, limits, work);
    if (failure.isPresent()) {
      throw classifyOrRace(failure.get(), limits);
    }
  }

  /**
   * A transaction that may run the application's code. If the database does not answer in time, the
   * instance's next attempt waits twice as long.
   */
  private Optional<Failure> attemptApplication(int instance, WaitLimits usual, Work work) {
    return answerLimits.attempt(instance, usual, limits -> attempt(runner, limits, work));
  }

  /** A transaction with only Holdfast's own statements. */
  private Optional<Failure> attemptPlain(Work work) {
    return attempt(PlainTransactions::run, plainLimits(), work);
  }

  private Optional<Failure> attempt(TransactionRunner through, WaitLimits limits, Work work) {
    Transaction transaction = new Transaction(definition, runner, facts, limits, work);
    Optional<Failure> failure = transaction.runWith(through);
    if (failure.isPresent() && failure.get().culprit() == Culprit.APPLICATION) {
      undoOffsetLock(transaction);
    }
    return failure;
  }

  /**
   * A transaction locks its offset by writing a placeholder. The handler may have committed that
   * value, as with {@code CREATE TABLE}. If it stayed, the instance would take the changed offset
   * for a restore, and never count the failure.
   */
  private void undoOffsetLock(Transaction failed) {
    failed
        .removalOfPlaceholder()
        .ifPresent(removal -> attemptPlain(t -> t.ledger().storeOffset(removal)));
  }

  /** Like {@link #classify}, but tells the caller to retry at once if it has only lost a race. */
  private Exception classifyOrRace(Failure failure, WaitLimits limits) {
    Exception classified = classify(failure, limits);
    return SqlFailures.isLostRace(failure.cause()) ? new LostRaceException(classified) : classified;
  }

  /**
   * The exception to throw. Without {@link Failure#hasOffset}, the transaction has failed before it
   * had locked its offset, so the lock or table in question is one of Holdfast's.
   */
  private Exception classify(Failure failure, WaitLimits limits) {
    Exception cause = failure.cause();
    if (cause instanceof OutageException
        || cause instanceof EarlierEventParkedException
        || cause instanceof LostRaceException) {
      return cause;
    } else if (failure.culprit() == Culprit.APPLICATION && !SqlFailures.isOutage(cause)) {
      return explained(cause);
    } else if (!failure.hasOffset() && isLockTimeout(cause)) {
      return new OutageException(
          "waits for a lock on holdfast_offsets, held by %s: %s"
              .formatted(confrontHolders(limits), cause.getMessage()),
          null);
    } else if (!failure.hasOffset() && lacksTable(failure)) {
      return investigateMissingTable(cause);
    } else if (SqlFailures.isOfAnotherSession(cause)) {
      return new OutageException(
          "a prepared statement belongs to another session. Behind PgBouncer, add prepareThreshold=0 to the JDBC URL: "
              + cause,
          cause);
    }
    return new OutageException(cause.toString(), cause);
  }

  private static boolean isLockTimeout(Exception cause) {
    return SqlFailures.isConflict(cause) && !SqlFailures.isLostRace(cause);
  }

  private static Exception explained(Exception ofEvent) {
    if (SqlFailures.violatesForeignKey(ofEvent)) {
      return new ForeignKeyException(ofEvent);
    }
    return SqlFailures.violatesUniqueKey(ofEvent) ? new UniqueValueException(ofEvent) : ofEvent;
  }

  /** A login to a database that does not exist fails with a similar state. */
  private static boolean lacksTable(Failure failure) {
    return failure.hasConnection() && SqlFailures.isMissingTable(failure.cause());
  }

  /**
   * Finds out whether the missing table is that of the offsets, and tells the {@link RestoreRule},
   * because a restore may have dropped it. The result advises a rebuild only if they are gone.
   */
  private OutageException investigateMissingTable(Exception cause) {
    if (!memory.hasHadOffset()) {
      return LedgerSchema.unreadable(cause);
    }
    facts.restores.doubt(); // From now on, followRestore checks the tables.
    // Only the tables that were trusted before the probe may count as vanished, because a rebuild
    // may create new ones meanwhile.
    RestoreRule.Trust trustBeforeProbe = facts.restores.trust();
    Work probe = t -> t.ledger().dialect().column("SELECT 1 FROM holdfast_offsets WHERE 1 = 0");
    boolean lacksOffsets = attemptPlain(probe).map(Database::lacksTable).orElse(false);
    if (!lacksOffsets) {
      return new OutageException(
          "one of Holdfast's tables is missing. The read model waits until it is back: "
              + cause.getMessage(),
          null);
    }
    facts.restores.vanished(trustBeforeProbe);
    return OffsetMemory.missing();
  }

  /**
   * Names the sessions that lock the offsets. On PostgreSQL, it also ends those of unresponsive
   * nodes.
   */
  private String confrontHolders(WaitLimits limits) {
    List<String> found = new ArrayList<>();
    Optional<Failure> failure =
        attemptPlain(transaction -> found.addAll(transaction.ledger().confrontHolders(limits)));
    return failure.isPresent() || found.isEmpty()
        ? "another transaction"
        : String.join(" and ", found);
  }

  private WaitLimits plainLimits() {
    return WaitLimits.ofBookkeeping(definition.handlerTimeout());
  }

  private WaitLimits exclusiveLimits() {
    return WaitLimits.ofExclusive(definition.handlerTimeout());
  }
}
