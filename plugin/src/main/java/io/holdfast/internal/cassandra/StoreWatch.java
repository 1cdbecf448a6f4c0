// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Statement;
import io.holdfast.internal.async.SharedRead;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.retries.Reconnection;
import io.holdfast.internal.cassandra.schema.DamageRecord;
import io.holdfast.internal.cassandra.schema.KeyspaceWatch;
import io.holdfast.internal.cassandra.schema.SchemaSetup;
import io.holdfast.internal.cassandra.schema.StoreIdentity;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import io.holdfast.internal.cassandra.schema.Truncations;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.fitness.Fitness.Access;
import io.holdfast.internal.fitness.KnownWrites;
import io.holdfast.internal.fitness.KnownWrites.Latest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;

/**
 * Decides when the checks of a running node run, and lets operations wait for them before they pass
 * the {@link Fitness}. Thread-safe.
 *
 * <ul>
 *   <li>After it has lost all connections, a node looks for the latest writes before any request.
 *   <li>While it writes, it looks for truncations at each tick. It also does before it stops.
 *   <li>While it uses streams or refuses something, it reviews the record every few seconds. The
 *       first operation after a longer pause waits for a review.
 *   <li>It checks the keyspace after each change of its schema.
 *   <li>Once a minute, it does all of this, and reads its new writes back.
 * </ul>
 */
final class StoreWatch {
  private static final Duration TICK = Duration.ofMillis(200);
  private static final int TICKS_PER_SECOND = 5;
  private static final int TICKS_PER_MINUTE = 300;
  private static final long REVIEW_NANOS = Duration.ofSeconds(4).toNanos();
  private static final long STALE_NANOS = Duration.ofSeconds(5).toNanos();

  /** An operation waits no longer for a review, unless it would be refused. */
  private static final Duration REVIEW_WAIT = Duration.ofMillis(500);

  private static final Duration LAST_REVIEW_WAIT = Duration.ofSeconds(2);

  private final StoreParts parts;
  private final Fitness fitness;
  private final KnownWrites known;
  private final boolean isPassive;
  private final Reconnection reconnection;
  private final KeyspaceWatch keyspace;
  private final Truncations truncations;
  private final Verdicts verdicts;
  private final LostWritesCheck losses;
  private final EmptiedStreams emptiedStreams;
  private final RollingRestarts restarts;
  private final SharedRead<Void> lossPolls;
  private final SharedRead<Void> keyspaceChecks = new SharedRead<>(this::checkKeyspace);

  private final AtomicLong ticks = new AtomicLong();
  private final AtomicLong checkedWrites = new AtomicLong();
  private final AtomicBoolean hasSchemaChanged = new AtomicBoolean();
  private volatile boolean isUsed;
  private volatile long reviewedNanos = System.nanoTime();

  /** The review for which operations wait. It never fails. */
  private volatile CompletableFuture<Void> awaitedReview = completedFuture(null);

  /**
   * @param tables their requests must not wait for the checks
   * @param isPassive whether the node only reads, or works for the holder of the lock. It then
   *     looks for no lost writes, and ignores the record
   */
  StoreWatch(
      StoreParts parts,
      CqlSession session,
      SchemaSetup setup,
      SchemaSetup.Found found,
      StoreIdentity store,
      Tables tables,
      boolean isPassive) {
    CassandraSettings settings = parts.settings();
    SetupRequests requests = SetupRequests.withPreparedQueries(session, settings);
    SetupRequests plain = new SetupRequests(session, settings);
    this.parts = parts;
    this.fitness = parts.fitness();
    this.known = parts.knownWrites();
    this.isPassive = isPassive;
    this.keyspace = new KeyspaceWatch(session, settings, requests, setup, found.stored(), fitness);
    this.truncations = new Truncations(requests, settings.keyspace(), keyspace::idOf);
    this.verdicts =
        new Verdicts(
            settings.keyspace(),
            fitness,
            truncations,
            isPassive ? null : new DamageRecord(tables.settings(), tables.storeId()),
            () ->
                StoreLockTable.readAtStart(requests, settings.keyspace())
                    .thenApply(now -> Objects.equals(now.generation(), found.lock().generation())),
            () -> {
              forgetStreams();
              return isPassive ? completedFuture(null) : setup.knownCommit().forget();
            });
    this.losses = new LostWritesCheck(tables, verdicts);
    this.emptiedStreams = new EmptiedStreams(truncations, verdicts::readTruncations, tables);
    this.lossPolls = new SharedRead<>(losses::poll);
    this.restarts = new RollingRestarts(session, this::knownWrites, losses::lookFor);
    this.reconnection =
        new Reconnection(
            parts.system(),
            session,
            settings,
            () ->
                store
                    .verify(plain)
                    .thenCompose(same -> parts.agreement().learnWrites())
                    .thenCompose(learned -> findWrites()));
  }

  private List<Latest> knownWrites() {
    return known.all(truncations.emptiedBefore());
  }

  private void forgetStreams() {
    emptiedStreams.refresh(); // For the readers that run already.
    known.forget();
    losses.forget();
    restarts.forget();
  }

  /** Makes the first checks, which must precede the first write, and watches until the end. */
  CompletionStage<Void> begin(CompletionStage<Void> end) {
    end.thenRun(reconnection.watch());
    end.thenRun(restarts.watch());
    end.thenRun(
        keyspace.listen(() -> {
          hasSchemaChanged.set(true);
          afterReconnection(keyspaceChecks::get)
              // The change may not have reached the coordinator yet.
              .thenRun(() -> hasSchemaChanged.set(true));
        }));
    return keyspaceChecks
        .get()
        .thenCompose(checked -> poll())
        .thenRun(() -> {
          var system = parts.system();
          Cancellable timer =
              system
                  .scheduler()
                  .scheduleWithFixedDelay(TICK, TICK, this::tick, system.dispatcher());
          end.thenRun(timer::cancel);
        });
  }

  /** Looks for a truncation, because the next start could not tell that it is a new one. */
  CompletionStage<Void> finish() {
    if (isPassive || fitness.isShutOut()) {
      return completedFuture(null);
    }
    return limited(
        LAST_REVIEW_WAIT,
        afterReconnection(
            verdicts.hasUnrecorded() ? verdicts::review : verdicts::reviewIfTruncated));
  }

  EmptiedStreams emptiedStreams() {
    return emptiedStreams;
  }

  /**
   * The {@linkplain Verdicts#era era}, for a node that is about to rely on states in its memory. It
   * is at most a few seconds old, unless Cassandra does not answer in time. Never fails.
   */
  CompletionStage<Long> recentEra() {
    CompletionStage<Void> reviewed = beforeUse(/* isOfStream= */ false);
    return isDone(reviewed)
        ? verdicts.era()
        : limited(REVIEW_WAIT, reviewed).thenCompose(done -> verdicts.era());
  }

  /** Completes when the known writes of all members are found, or have their verdicts. */
  CompletionStage<Void> findWrites() {
    if (isPassive) {
      return completedFuture(null);
    }
    return verdicts
        .review()
        .thenCompose(reviewed -> {
          if (mayLook()) {
            return Stages.all(knownWrites(), losses::examine);
          }
          knownWrites().forEach(losses::postpone);
          return completedFuture(null);
        });
  }

  /** A read finds no rows in a truncated table or on new replicas, which have their own checks. */
  private boolean mayLook() {
    return !isPassive
        && fitness.refusal(Access.TABLE_READ, "events").isEmpty()
        && fitness.refusal(Access.TABLE_READ, "streams").isEmpty();
  }

  /** Completes when a request may be sent. Fails without effect. */
  CompletionStage<Void> admit(Statement<?> request) {
    parts.contact().asked();
    CompletionStage<Void> reconnected = reconnection.admission();
    if (fitness.isOpen() && isDone(reconnected)) {
      return reconnected;
    }
    Access access = Requests.isWrite(request) ? Access.TABLE_WRITE : Access.TABLE_READ;
    return pass(reconnected, access, Requests.tableOf(request));
  }

  /** Completes with the {@linkplain Verdicts#era era} when a stream may be used. */
  CompletionStage<Long> admit(String stream, Access access) {
    CompletionStage<Void> reviewed = beforeUse(!stream.equals(Fitness.ANY_STREAM));
    if (fitness.isOpen() && isDone(reviewed) && !losses.hasUnchecked()) {
      return verdicts.era();
    }
    CompletionStage<Void> checked =
        pass(reviewed, access, stream).thenCompose(done -> losses.check(stream));
    return StorageException.withoutEffect(checked)
        .thenCompose(done -> pass(completedFuture(null), access, stream))
        .thenCompose(passed -> verdicts.era());
  }

  /** Completes when the findings are recent enough for a change or a linearizable answer. */
  CompletionStage<Void> beforeUse(boolean isOfStream) {
    if (!isUsed) {
      isUsed = true;
    }
    long now = System.nanoTime();
    if (now - reviewedNanos > STALE_NANOS || (isOfStream && verdicts.wasJustEmptied())) {
      CompletionStage<Void> review = afterReconnection(verdicts::review);
      awaitedReview =
          limited(REVIEW_WAIT, isOfStream ? review.thenRun(verdicts::usedAgain) : review);
      reviewedNanos = now;
    }
    CompletionStage<Void> reconnected = reconnection.admission();
    return isDone(reconnected) ? awaitedReview : reconnected;
  }

  /** A finding may just have ended, so a refusal needs a review of its own. */
  private CompletionStage<Void> pass(CompletionStage<Void> before, Access access, String name) {
    CompletionStage<Void> reviewed =
        fitness.isShutOut()
            ? completedFuture(null)
            : before.thenCompose(done ->
                fitness.refusal(access, name).isEmpty()
                    ? completedFuture(null)
                    : verdicts.review().exceptionally(failure -> null));
    return reviewed.thenCompose(done ->
        fitness
            .refusal(access, name)
            .<CompletionStage<Void>>map(refusal -> failedFuture(refusal))
            .orElse(before));
  }

  private void tick() {
    long tick = ticks.incrementAndGet();
    if (fitness.isShutOut()) {
      return;
    }
    boolean isMinute = tick % TICKS_PER_MINUTE == 0;
    boolean isSecond = tick % TICKS_PER_SECOND == 0;
    boolean isBusy = isUsed || !fitness.isOpen() || losses.hasWork();
    boolean isReviewDue = isBusy && System.nanoTime() - reviewedNanos > REVIEW_NANOS;
    if (isMinute) {
      losses.lookFor(known.takeUnread(restarts.reserved()));
    }
    if (isMinute || (isReviewDue && !fitness.isOpen())) {
      hasSchemaChanged.set(true); // The driver does not announce every change.
    }
    if (isSecond && hasSchemaChanged.get()) {
      afterReconnection(keyspaceChecks::get);
    }
    if (isMinute || isReviewDue || (!fitness.isOpen() && verdicts.hasUnrecorded())) {
      isUsed = false;
      reviewedNanos = System.nanoTime();
      afterReconnection(this::poll);
    } else if (hasWritten()) {
      afterReconnection(verdicts::reviewIfTruncated);
    }
  }

  private boolean hasWritten() {
    long now = known.count();
    return checkedWrites.getAndSet(now) != now;
  }

  private CompletionStage<Void> poll() {
    return verdicts
        .review()
        .thenCompose(reviewed ->
            mayLook() ? lossPolls.get().exceptionally(unreadable -> null) : completedFuture(null));
  }

  private CompletionStage<Void> checkKeyspace() {
    // The start has just looked for Accord, so the first check need not.
    boolean describes = hasSchemaChanged.getAndSet(false) || !fitness.isOpen();
    return keyspace
        .check(describes)
        .thenAccept(verdicts::add)
        .whenComplete((done, failure) -> hasSchemaChanged.compareAndSet(false, failure != null));
  }

  /** Runs a check, unless the session leads to another store. After a failure, another follows. */
  private CompletionStage<Void> afterReconnection(Supplier<CompletionStage<Void>> check) {
    return reconnection.admission().thenCompose(same -> check.get()).exceptionally(failure -> null);
  }

  private static CompletableFuture<Void> limited(Duration limit, CompletionStage<Void> check) {
    return Stages.limited(limit, Stages.unwrapped(check), SharedThreads.workers())
        .exceptionally(late -> null);
  }

  private static boolean isDone(CompletionStage<Void> stage) {
    CompletableFuture<Void> future = stage.toCompletableFuture();
    return future.isDone() && !future.isCompletedExceptionally();
  }
}
