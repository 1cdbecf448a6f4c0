// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.requests;

import static io.holdfast.internal.cassandra.retries.RetryRule.DIVISIBLE;
import static io.holdfast.internal.cassandra.retries.RetryRule.REPEATABLE;
import static io.holdfast.internal.cassandra.retries.RetryRule.SINGLE;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.TokenMap;
import com.datastax.oss.driver.internal.core.specex.NoSpeculativeExecutionPolicy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.retries.Failures.Sent;
import io.holdfast.internal.cassandra.retries.RequestRetries;
import io.holdfast.internal.cassandra.retries.RequestRetries.Answer;
import io.holdfast.internal.cassandra.retries.RetryRule;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.LocalRack;
import io.holdfast.internal.cassandra.session.SharedSession;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.metrics.Problem;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the CQL statements of the table classes through the driver. It adds retries and paging, and
 * translates each final failure to a {@link StorageException}, which says whether the statement may
 * have taken effect.
 *
 * <p>Each method chooses a {@link RetryRule}, which {@link RequestRetries} carries out. {@code
 * REPEATABLE} retries freely. {@code DIVISIBLE} does so unless a read may have failed for its size,
 * so that the caller can ask for less. {@code SINGLE} retries only after a failure that certainly
 * had no effect.
 */
@SuppressWarnings("AnnotateFormatMethod") // the annotation would need a library only for itself
public final class Requests {
  /** The factor by which the number of rows is reduced after a page was too large. */
  private static final int PAGE_DIVISOR = 8;

  private final CqlSession session;
  private final CassandraSettings settings;
  private final RequestRetries retries;
  private final CqlIdentifier keyspace;
  private final BooleanSupplier waitsForDisk;
  private final InLimits inLimits;
  private final boolean isReadOnly;

  /** Whether the driver itself may send further copies of a request: {@link Sent#speculative}. */
  private final boolean speculates;

  /** The timeout of a request. A read that has taken this long tries no smaller page. */
  private final Duration timeout;

  private final BiConsumer<Problem, String> problems;
  private final Runnable onQuorum;

  /** For a session without checks before its requests, and without metrics. */
  public Requests(
      CqlSession session,
      CassandraSettings settings,
      InLimits inLimits,
      boolean isShared,
      BiConsumer<Problem, String> problems) {
    this(
        session,
        settings,
        inLimits,
        /* gate= */ statement -> CompletableFuture.completedFuture(null),
        /* waitsForDisk= */ () -> false,
        isShared,
        /* isReadOnly= */ false,
        problems,
        /* onHedge= */ () -> {},
        /* onQuorum= */ () -> {});
  }

  /**
   * @param gate runs before each attempt, and may delay or refuse it
   * @param isShared whether the session is the application's. Holdfast then throttles its requests
   * @param isReadOnly whether to refuse all statements but prepared queries
   * @param problems gets the problems of Cassandra that failures reveal
   * @param onHedge is called for each additional copy of a slow request
   * @param onQuorum is called for each answer at quorum consistency
   */
  public Requests(
      CqlSession session,
      CassandraSettings settings,
      InLimits inLimits,
      Function<Statement<?>, CompletionStage<Void>> gate,
      BooleanSupplier waitsForDisk,
      boolean isShared,
      boolean isReadOnly,
      BiConsumer<Problem, String> problems,
      Runnable onHedge,
      Runnable onQuorum) {
    this.session = session;
    this.settings = settings;
    this.inLimits = inLimits;
    this.isReadOnly = isReadOnly;
    this.waitsForDisk = waitsForDisk;
    this.problems = problems;
    this.onQuorum = onQuorum;
    this.keyspace = CqlIdentifier.fromInternal(settings.keyspace());
    var speculation = session.getContext().getSpeculativeExecutionPolicy(settings.driverProfile());
    this.speculates = !(speculation instanceof NoSpeculativeExecutionPolicy);
    var profile = session.getContext().getConfig().getProfile(settings.driverProfile());
    this.timeout = profile.getDuration(DefaultDriverOption.REQUEST_TIMEOUT);
    Function<Statement<?>, CompletionStage<AsyncResultSet>> direct =
        isShared ? new SharedSession(session, settings, timeout)::execute : session::executeAsync;
    RequestRetries.Driver driver =
        new CheckedDriver(session, settings.driverProfile(), gate, direct);
    Optional<String> rack = new LocalRack(session, settings).preferred();
    this.retries = new RequestRetries(driver, settings, rack, Clocks.system(), onHedge);
  }

  /** The driver, behind the checks that each attempt must pass. */
  private record CheckedDriver(
      CqlSession session,
      String profile,
      Function<Statement<?>, CompletionStage<Void>> gate,
      Function<Statement<?>, CompletionStage<AsyncResultSet>> direct)
      implements RequestRetries.Driver {
    @Override
    public CompletionStage<AsyncResultSet> execute(Statement<?> statement) {
      return gate.apply(statement).thenCompose(admitted -> direct.apply(statement));
    }

    @Override
    public List<Node> plan(Statement<?> statement) {
      var balancing = session.getContext().getLoadBalancingPolicy(profile);
      return List.copyOf(balancing.newQueryPlan(statement, session));
    }

    @Override
    public boolean hasSeveralNodes() {
      return session.getMetadata().getNodes().size() > 1;
    }
  }

  /** The limits that each query with a list of keys must keep. */
  public InLimits inLimits() {
    return inLimits;
  }

  /** Whether writes wait for a disk sync; see {@code CommitLogSyncCheck#waitsForDisk}. */
  boolean waitsForDisk() {
    return waitsForDisk.getAsBoolean();
  }

  ProtocolVersion protocol() {
    return session.getContext().getProtocolVersion();
  }

  /** Cassandra's {@code cluster_name}. */
  public String clusterName() {
    return session.getMetadata().getClusterName().orElse("");
  }

  /** The nodes that have the partition with this routing key; empty if they are not known. */
  Set<Node> replicas(@Nullable ByteBuffer key) {
    Optional<TokenMap> tokens = session.getMetadata().getTokenMap();
    return key == null || tokens.isEmpty() ? Set.of() : tokens.get().getReplicas(keyspace, key);
  }

  /**
   * Sends a statement. A query's first page is empty only if the query has no rows, but it may be
   * shorter than the page size although more follow; see {@link #readAll}.
   *
   * @param operation describes the statement in error messages, after "the request to"; a format
   *     string for the arguments
   */
  public CompletionStage<AsyncResultSet> send(
      Statement<?> statement, String operation, Object... arguments) {
    return send(statement, () -> String.format(Locale.ROOT, operation, arguments));
  }

  public CompletionStage<AsyncResultSet> send(Statement<?> statement, Supplier<String> operation) {
    // This caller may not recognize the effect of an earlier attempt of its conditional write.
    RetryRule rule = isConditional(statement) ? SINGLE : REPEATABLE;
    return sendBy(rule, statement, /* isSpread= */ false, operation)
        .thenApply(answer -> requireCertain(answer, operation));
  }

  /**
   * Sends a conditional write with retries, possibly to several coordinators. The caller must
   * recognize the effect of an earlier attempt in the answer, and a late attempt must do no harm.
   */
  public CompletionStage<Answer> sendUntilCertain(
      Statement<?> statement, Supplier<String> operation) {
    return sendBy(REPEATABLE, statement, /* isSpread= */ false, operation);
  }

  /** Sends a query whose caller asks for less after {@link Failures#mayBeTooLarge}. */
  public CompletionStage<AsyncResultSet> sendDivisible(
      Statement<?> query, Supplier<String> operation) {
    return sendBy(DIVISIBLE, query, /* isSpread= */ false, operation).thenApply(Answer::result);
  }

  /**
   * Sends plain writes in one request. Fails with effect {@code NONE} if the driver refuses that.
   *
   * @param partitions whether they may touch several partitions. Cassandra writes those one after
   *     the other, so an error about too few replicas for one of them says nothing about the others
   */
  public CompletionStage<?> write(
      List<BoundStatement> rows, boolean partitions, Supplier<String> operation) {
    Statement<?> request;
    try {
      request =
          rows.size() == 1
              ? rows.get(0)
              : BatchStatement.builder(BatchType.UNLOGGED)
                  .addStatements(List.copyOf(rows))
                  .setExecutionProfileName(settings.driverProfile())
                  .setConsistencyLevel(settings.consistency().level)
                  .setIdempotence(true)
                  .build();
    } catch (RuntimeException e) {
      String message =
          String.format(
              Locale.ROOT, "%,d rows do not go into one request: %s", rows.size(), e.getMessage());
      return CompletableFuture.failedFuture(new StorageException(message, Effect.NONE, e));
    }
    return sendBy(REPEATABLE, request, /* isSpread= */ partitions, operation);
  }

  /** Conditional statements are those that are not idempotent. */
  private static boolean isConditional(Statement<?> statement) {
    return Boolean.FALSE.equals(statement.isIdempotent());
  }

  /**
   * Fails with an unknown outcome if a conditional write reports "not applied", but an earlier
   * attempt of it may have been applied. This happens when the driver resends the write to another
   * node, and the first attempt succeeds after all.
   */
  private static AsyncResultSet requireCertain(Answer answer, Supplier<String> operation) {
    if (answer.mayFollowOwnAttempt() && !answer.result().wasApplied()) {
      throw new StorageException(
          "Cassandra did not apply the request to %s, which an earlier attempt of it may have done: %s"
              .formatted(operation.get(), answer.result().getExecutionInfo().getErrors()),
          Effect.UNKNOWN);
    }
    return answer.result();
  }

  /**
   * Sends a statement, and translates its failure. {@code isSpread}: it writes several partitions.
   */
  private CompletionStage<Answer> sendBy(
      RetryRule rule, Statement<?> statement, boolean isSpread, Supplier<String> operation) {
    if (isReadOnly && isWrite(statement)) {
      return CompletableFuture.failedFuture(
          new StorageException(
              "this actor system only reads, so it has refused the request to " + operation.get(),
              Effect.NONE));
    }
    boolean conditional = isConditional(statement);
    Sent sent = new Sent(isSpread, conditional, /* speculative= */ speculates && !conditional);
    return execute(statement, sent, rule)
        .handle((answer, failure) -> {
          if (failure == null) {
            if (settings.consistency().level.equals(statement.getConsistencyLevel())) {
              onQuorum.run();
            }
            return answer;
          }
          Throwable cause = Stages.unwrap(failure);
          StorageException translated = Failures.translate(operation.get(), cause, sent);
          // A request's own timeout is too short to show that Cassandra has a problem.
          if (statement.getTimeout() == null || !(cause instanceof DriverTimeoutException)) {
            Failures.problem(cause)
                .ifPresent(problem -> problems.accept(problem, translated.getMessage()));
          }
          throw translated;
        });
  }

  /**
   * Makes the attempts, and passes over empty pages, which the protocol allows at any place. If the
   * driver throws, the stage fails, and nobody knows whether the request was sent.
   */
  private CompletionStage<Answer> execute(Statement<?> statement, Sent sent, RetryRule rule) {
    try {
      boolean hasOwnTimeout = statement.getTimeout() != null; // such as a health check
      return sendWithOneWriteTime(statement, sent, hasOwnTimeout ? SINGLE : rule)
          .thenCompose(answer ->
              answer.result().remaining() == 0 && answer.result().hasMorePages()
                  ? execute(pageAfter(statement, answer.result()), sent, rule)
                  : CompletableFuture.completedFuture(answer));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletionStage<Answer> sendWithOneWriteTime(
      Statement<?> statement, Sent sent, RetryRule rule) {
    boolean isPlainWrite = !sent.conditional() && !isQuery(statement);
    if (!isPlainWrite || statement.getQueryTimestamp() != Statement.NO_DEFAULT_TIMESTAMP) {
      return retries.send(statement, sent, rule);
    }
    // All attempts of a write must have one write time. If the session leaves the time to
    // Cassandra, each attempt would get another one, so the write is not retried.
    long time = session.getContext().getTimestampGenerator().next();
    boolean cassandraSetsTime = time == Statement.NO_DEFAULT_TIMESTAMP;
    return retries.send(statement.setQueryTimestamp(time), sent, cassandraSetsTime ? SINGLE : rule);
  }

  /** Whether the statement may write. Only prepared queries are known not to. */
  public static boolean isWrite(Statement<?> statement) {
    return isConditional(statement) || !isQuery(statement);
  }

  /**
   * The table of a prepared statement with values, or of a batch of such; else the empty string.
   */
  public static String tableOf(Statement<?> statement) {
    if (statement instanceof BatchStatement batch) {
      return tableOf(batch.iterator().next());
    }
    return statement instanceof BoundStatement bound && bound.size() > 0
        ? bound.getPreparedStatement().getVariableDefinitions().get(0).getTable().asInternal()
        : "";
  }

  private static boolean isQuery(Statement<?> statement) {
    return statement instanceof BoundStatement bound
        && bound.getPreparedStatement().getResultSetDefinitions().size() > 0;
  }

  /** The rows of all pages. */
  public CompletionStage<List<Row>> readAll(Statement<?> query, Supplier<String> operation) {
    return send(query, operation).thenCompose(page -> readRest(page, operation));
  }

  /** The rows of this page that were not taken yet, and those of all later pages. */
  public CompletionStage<List<Row>> readRest(AsyncResultSet page, Supplier<String> operation) {
    return readRest(page, operation, new ArrayList<>(page.remaining()));
  }

  private CompletionStage<List<Row>> readRest(
      AsyncResultSet page, Supplier<String> operation, List<Row> rows) {
    page.currentPage().forEach(rows::add);
    return page.hasMorePages()
        ? send(pageAfter((Statement<?>) page.getExecutionInfo().getRequest(), page), operation)
            .thenCompose(next -> readRest(next, operation, rows))
        : CompletableFuture.completedFuture(rows);
  }

  private static Statement<?> pageAfter(Statement<?> query, AsyncResultSet page) {
    return query.setPagingState(page.getExecutionInfo().getPagingState());
  }

  public CompletionStage<AsyncResultSet> nextPage(
      AsyncResultSet page, String operation, Object... arguments) {
    return readPage(following(page), operation, arguments);
  }

  /** The request for the page after this one, with the same number of rows. */
  public static BoundStatement following(AsyncResultSet page) {
    BoundStatement statement = (BoundStatement) page.getExecutionInfo().getRequest();
    return statement.setPagingState(page.getExecutionInfo().getPagingState());
  }

  /**
   * Reads a page of a partition. The page has fewer rows than requested if Cassandra cannot repair
   * that many together. Cassandra writes everything that a replica lacks of a page in one mutation,
   * and fails the read if this exceeds {@code max_mutation_size}.
   *
   * @param statement has the page size
   */
  public CompletionStage<AsyncResultSet> readPage(
      BoundStatement statement, String operation, Object... arguments) {
    return readPage(
        statement, () -> String.format(Locale.ROOT, operation, arguments), System.nanoTime());
  }

  private CompletionStage<AsyncResultSet> readPage(
      BoundStatement statement, Supplier<String> operation, long beganNanos) {
    int rows = statement.getPageSize();
    if (rows <= 1) {
      return send(statement, operation);
    }
    int fewerRows = Math.max(1, rows / PAGE_DIVISOR);
    BooleanSupplier hasTime = () -> System.nanoTime() - beganNanos < timeout.toNanos();
    return sendDivisible(statement, operation)
        .exceptionallyCompose(failure ->
            Failures.mayBeTooLarge(failure) && hasTime.getAsBoolean()
                ? readPage(statement.setPageSize(fewerRows), operation, beganNanos)
                : CompletableFuture.failedFuture(Stages.unwrap(failure)));
  }
}
