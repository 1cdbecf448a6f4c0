// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.InvalidKeyspaceException;
import com.datastax.oss.driver.api.core.UnsupportedProtocolVersionException;
import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.internal.core.config.typesafe.DefaultDriverConfigLoader;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.events.WriteSignals;
import io.holdfast.internal.cassandra.log.LogSignals;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.schema.StorageDemands;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.ContactPoints;
import io.holdfast.internal.cassandra.session.DriverDefaults;
import io.holdfast.internal.cassandra.session.DriverSessions;
import io.holdfast.internal.cassandra.session.TlsFailures;
import io.holdfast.internal.cassandra.startup.CommitLogSyncCheck;
import io.holdfast.internal.errors.NoCassandraException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.fitness.Agreement;
import io.holdfast.internal.fitness.Contact;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.fitness.Fitness.Access;
import io.holdfast.internal.fitness.KnownWrites;
import io.holdfast.internal.lock.NodeAdmission;
import io.holdfast.internal.metrics.Measurements;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The session of one store in an actor system. It is opened on first use, unless the application
 * gives one to the actor system. Failed attempts are logged and retried until Cassandra can be
 * used.
 *
 * <p>Callers wait up to {@code connect.timeout} after the first attempt began. Later callers get
 * the last failure at once, unless an attempt has opened a session: it may be creating tables, so
 * they wait for it. A wrong configuration fails all callers at once, and ends the retries. The next
 * call after a backoff starts them again.
 *
 * <p>{@link StoreStart} has the steps of an attempt. {@link StoreShutdown} closes the session, if
 * it was opened here.
 */
final class CassandraConnection {
  private static final Logger LOG = LoggerFactory.getLogger(CassandraConnection.class);

  private final ActorSystem system;
  private final CassandraSettings settings;
  private final Config driver;
  private final ContactPoints contactPoints;

  /** The session that the application has given; null if each store opens its own. */
  private final @Nullable CqlSession shared;

  /** The driver looks up host names and loads classes on the thread that opens a session. */
  private final MessageDispatcher blocking;

  private final WriteSignals writeSignals = new WriteSignals();
  private final LogSignals logSignals = new LogSignals();
  private final StoreShutdown shutdown;
  private final Measurements measurements;
  private final StoreParts parts;

  /** The result that callers get now or wait for; null before the first call. */
  private volatile @Nullable CompletableFuture<Tables> tables;

  private final CompletableFuture<Void> started = new CompletableFuture<>();

  /** Whether an attempt is in progress or will follow. */
  @GuardedBy("this")
  private boolean connecting;

  /** The setup of the attempt in progress; null unless that attempt has opened a session. */
  private volatile @Nullable StoreStart runningSetup;

  /** The failure of the last attempt of this series. */
  private volatile @Nullable StorageException lastFailure;

  /** Identifies the last warning, so that a lasting problem gets one only once a minute. */
  private volatile List<?> warnedOf = List.of();

  private volatile long beganNanos;

  @GuardedBy("this")
  private long failedNanos;

  /** The attempt that has succeeded; null until then. */
  private volatile @Nullable StoreStart running;

  private volatile boolean closed;

  CassandraConnection(ActorSystem system, CassandraSettings settings, ReadBudget reads) {
    this.system = system;
    this.settings = settings;
    StorageDemands demands = StorageDemands.of(system.settings().config(), settings);
    this.driver =
        DriverDefaults.in(system.settings().config().getConfig("datastax-java-driver"), settings);
    this.shared =
        system.settings().setup().get(SessionSetup.class).map(SessionSetup::session).orElse(null);
    this.contactPoints = shared == null ? new ContactPoints(driver) : ContactPoints.of(shared);
    this.blocking = system.dispatchers().lookup(Dispatchers.DefaultBlockingDispatcherId());
    this.shutdown = new StoreShutdown(system, settings.store(), () -> running != null, this::close);
    this.measurements = Measurements.get(system);
    Fitness fitness = new Fitness(measurements);
    KnownWrites writes = new KnownWrites();
    logSignals.listen((writer, row) -> writes.logged(writer, row.position()));
    this.parts =
        new StoreParts(
            system,
            settings,
            demands,
            reads,
            new CommitLogSyncCheck(system, settings, ReadOnlyUse.isOf(system)),
            fitness,
            new Agreement(
                (ExtendedActorSystem) system, settings.store(), fitness, writes, this::tables),
            writes,
            new Contact(),
            /* schemaChanges= */ new AtomicLong());
  }

  /** The connection of the store whose sections have this path. */
  static CassandraConnection get(ClassicActorSystemProvider system, String store) {
    return CassandraConnections.of(system).storage(store).connection();
  }

  CassandraSettings settings() {
    return settings;
  }

  Measurements measurements() {
    return measurements;
  }

  StoreParts parts() {
    return parts;
  }

  /** See {@link StoreWatch#admit(String, Access)}. */
  CompletionStage<Long> admit(String stream, Access access) {
    StoreStart store = running;
    return store != null && !closed
        ? store.watch().admit(stream, access)
        : tables().thenCompose(ready -> admit(stream, access));
  }

  CompletionStage<StoreWatch> watch() {
    return tables().thenApply(ready -> requireNonNull(running).watch());
  }

  CompletionStage<Long> recentEra() {
    StoreStart store = running;
    return store == null || closed
        ? CompletableFuture.completedFuture(0L)
        : store.watch().recentEra();
  }

  void committed(UUID transaction) {
    requireNonNull(running).committed(transaction);
  }

  WriteSignals writeSignals() {
    return writeSignals;
  }

  LogSignals logSignals() {
    return logSignals;
  }

  ReadBudget reads() {
    return parts.reads();
  }

  StoreShutdown shutdown() {
    return shutdown;
  }

  /**
   * Completes when the tables are ready; fails with a {@link StorageException} of effect {@code
   * NONE}.
   */
  CompletionStage<Tables> tables() {
    CompletableFuture<Tables> current = tables;
    return current != null && current.isDone() && !current.isCompletedExceptionally() && !closed
        ? current
        : connected();
  }

  /** Completes when this node is connected; fails like {@link #tables}. */
  CompletionStage<NodeAdmission> admission() {
    return tables().thenApply(ready -> requireNonNull(running).admission());
  }

  /** Makes a conditional write, see {@link NodeAdmission#guard}. */
  <T> CompletionStage<T> guarded(Function<Tables, CompletionStage<T>> write) {
    return tables()
        .thenCompose(ready -> requireNonNull(running).watch().beforeUse(/* isOfStream= */ false))
        .thenCompose(reviewed -> admission())
        .thenCompose(node -> node.guard(() -> tables().thenCompose(write)));
  }

  /**
   * Connects, and completes when recoveries should wait no longer: Cassandra can be used, another
   * attempt would not help, or {@code connect.recovery-timeout} has passed. Never fails.
   */
  CompletionStage<Void> started() {
    if (!started.isDone()) {
      var _ = tables();
    }
    return started;
  }

  private synchronized CompletionStage<Tables> connected() {
    if (closed) {
      return CompletableFuture.failedFuture(shutdownFailure());
    }
    CompletableFuture<Tables> current = tables;
    boolean isFailed = current != null && current.isCompletedExceptionally();
    if (current == null || (isFailed && !connecting && isBackoffOver())) {
      LOG.info("Connecting to Cassandra at {}", contactPoints);
      current = new CompletableFuture<>();
      tables = current;
      connecting = true;
      beganNanos = System.nanoTime();
      lastFailure = null;
      blocking.execute(() -> attempt(1));
      CompletableFuture<Tables> waiting = current;
      system
          .scheduler()
          .scheduleOnce(settings.connectTimeout(), () -> failWaitingCallers(waiting), blocking);
      system
          .scheduler()
          .scheduleOnce(
              settings.connectRecoveryTimeout(),
              () -> {
                started.complete(null);
                unfinishedStart().ifPresent(late -> LOG.info(late.getMessage()));
              },
              blocking);
    } else if (isFailed && runningSetup != null) {
      // A later attempt has opened a session, so callers wait for its result.
      current = new CompletableFuture<>();
      tables = current;
    }
    return current;
  }

  /** The reason why callers wait although Cassandra answers; empty if they do not. */
  Optional<StorageException> unfinishedStart() {
    return Optional.ofNullable(runningSetup)
        .map(setup ->
            "This node is connected to Cassandra at %s. After %s s, its start still waits for %s"
                .formatted(
                    contactPoints,
                    Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(),
                    setup.awaited().orElse("its checks and prepared statements")))
        .map(message -> new StorageException(message, Effect.NONE));
  }

  @GuardedBy("this")
  private boolean isBackoffOver() {
    return System.nanoTime() - failedNanos >= settings.connectRetryInterval().toNanos();
  }

  /** Whether the connection is closed, so that no request can succeed any more. */
  boolean isClosed() {
    return closed;
  }

  /** Begins a change that consists of several requests. A shutdown does not interrupt it. */
  <T> CompletionStage<T> change(Supplier<CompletionStage<T>> change) {
    return shutdown.admit(change);
  }

  private static StorageException shutdownFailure() {
    return new StorageException(
        "this actor system has closed its connection to Cassandra to shut down", Effect.NONE);
  }

  private void attempt(int attempt) {
    open()
        .whenComplete((opened, failure) -> {
          if (failure == null) {
            LOG.info("Connected to Cassandra, keyspace {}", settings.keyspace());
            publish(CompletableFuture.completedFuture(opened), /* willRetry= */ false);
          } else {
            blocking.execute(() -> failed(attempt, plainCause(Stages.unwrap(failure))));
          }
        });
  }

  private Throwable plainCause(Throwable failure) {
    boolean hasNoSession = failure instanceof AllNodesFailedException && runningSetup == null;
    return hasNoSession ? contactPoints.refusal().orElse(failure) : failure;
  }

  private void failed(int attempt, Throwable failure) {
    Duration pause = settings.connectRetryInterval();
    if (closed) {
      return;
    }
    if (isMisconfigured(failure)) {
      String message =
          "Cassandra at %s cannot be used: %s".formatted(contactPoints, failure.getMessage());
      publish(
          CompletableFuture.failedFuture(new StorageException(message, Effect.NONE, failure)),
          /* willRetry= */ false);
      return;
    }
    String error = contactPoints.explain(failure) + Failures.remedy(failure);
    String advice =
        runningSetup != null || Failures.isUnreadableRole(failure)
            ? ""
            : " Check datastax-java-driver.%s.".formatted(suspectedSetting(failure));
    Duration passed = Duration.ofNanos(System.nanoTime() - beganNanos);
    String message =
        ("Cassandra at %s is not ready, after %s s (attempt %s; others follow): %s.%s How long"
                + " requests wait at start for Cassandra says %s (%s s)")
            .formatted(
                contactPoints,
                passed.toSeconds(),
                attempt,
                error,
                advice,
                settings.path("cassandra.connect.timeout"),
                settings.connectTimeout().toSeconds());
    StorageException notReady =
        failure instanceof ConnectException || failure.getCause() instanceof UnknownHostException
            ? new NoCassandraException(message, failure)
            : new StorageException(message, Effect.NONE, failure);
    lastFailure = notReady;
    runningSetup = null;
    Failures.problem(failure).ifPresent(problem -> measurements.report(problem, message));
    if (passed.plus(pause).compareTo(settings.connectTimeout()) > 0) {
      publish(CompletableFuture.failedFuture(notReady), /* willRetry= */ true);
    }
    List<?> warning = List.of(failure.getClass(), advice, passed.toMinutes());
    boolean isNew = attempt == 1 || !warning.equals(warnedOf);
    warnedOf = warning;
    LOG.atLevel(isNew ? Level.WARN : Level.DEBUG)
        .log(
            "Cassandra at {} is not ready (attempt {}; others follow): {}",
            contactPoints,
            attempt,
            error);
    system.scheduler().scheduleOnce(pause, () -> attempt(attempt + 1), blocking);
  }

  /**
   * Ends the waiting of callers after the timeout. An attempt may hang if something accepts
   * connections and does not answer. But callers wait for an attempt that Cassandra has answered.
   */
  private void failWaitingCallers(CompletableFuture<Tables> waiting) {
    if (runningSetup != null || waiting.isDone()) {
      return;
    }
    StorageException failure = lastFailure;
    // Only the waiting callers are told. If an attempt succeeds at this moment, later callers get
    // its result.
    waiting.completeExceptionally(failure == null ? noAnswer() : failure);
  }

  /** Not logged: this JVM may be the slow one. If Cassandra is, the attempt fails and says so. */
  private StorageException noAnswer() {
    String message =
        ("Cassandra at %s has not answered for %s s (%s); attempts go on. Check"
                + " datastax-java-driver.basic.contact-points, and whether the nodes are frozen or"
                + " overloaded")
            .formatted(
                contactPoints,
                settings.connectTimeout().toSeconds(),
                settings.path("cassandra.connect.timeout"));
    return new StorageException(message, Effect.NONE, new TimeoutException(message));
  }

  /** Gives the outcome to the waiting callers and to later ones. */
  private void publish(CompletableFuture<Tables> outcome, boolean willRetry) {
    CompletableFuture<Tables> waiting;
    synchronized (this) {
      waiting = tables;
      tables = outcome;
      connecting = willRetry;
      runningSetup = null;
      failedNanos = System.nanoTime();
    }
    CompletionStage<Tables> told = outcome;
    if (waiting != null) {
      told.whenComplete((opened, failure) -> Stages.complete(waiting, opened, failure));
    }
    if (!willRetry) {
      started.complete(null);
    }
  }

  /** The driver's setting that is probably wrong if no session can be opened. */
  private static String suspectedSetting(Throwable failure) {
    List<Throwable> causes =
        failure instanceof AllNodesFailedException all
            ? all.getAllErrors().values().stream().flatMap(List::stream).toList()
            : List.of(failure);
    for (Throwable cause : causes) {
      if (cause instanceof AuthenticationException) {
        return "advanced.auth-provider";
      } else if (cause instanceof UnsupportedProtocolVersionException) {
        return "advanced.protocol.version";
      } else if (cause instanceof InvalidKeyspaceException) {
        return "basic.session-keyspace";
      }
    }
    return TlsFailures.isHandshake(failure) ? TlsFailures.SECTION : "basic.contact-points";
  }

  /** Whether another attempt would fail in the same way. */
  private static boolean isMisconfigured(Throwable failure) {
    return failure instanceof IllegalArgumentException
        || failure instanceof IllegalStateException
        || failure instanceof ConfigException
        || Failures.lacksPermission(failure);
  }

  private CompletionStage<Tables> open() {
    try {
      if (shared != null) {
        return start(shared);
      }
      contactPoints.check();
      Optional<Throwable> refusal =
          lastFailure == null ? Optional.empty() : contactPoints.refusal();
      if (refusal.isPresent()) {
        return CompletableFuture.failedFuture(refusal.get());
      }
      return new DriverSessions(/* isOwn= */ true)
          .withConfigLoader(new DefaultDriverConfigLoader(() -> driver))
          .buildAsync()
          .thenCompose(this::start);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private CompletionStage<Tables> start(CqlSession opened) {
    StoreStart attempt = new StoreStart(parts, opened, /* isShared= */ opened == shared);
    runningSetup = attempt;
    return attempt
        .run()
        .whenComplete((ready, failure) -> {
          if (failure == null) {
            running = attempt;
          }
          if (failure != null || closed) {
            attempt.end();
          }
          if (failure != null) {
            parts.fitness().startAgain();
          }
        });
  }

  /** Completes when no command takes this node for a running one any more. Never fails. */
  private CompletionStage<Void> close() {
    closed = true;
    publish(CompletableFuture.failedFuture(shutdownFailure()), /* willRetry= */ false);
    StoreStart store = running;
    return store == null ? CompletableFuture.completedFuture(null) : store.end();
  }
}
