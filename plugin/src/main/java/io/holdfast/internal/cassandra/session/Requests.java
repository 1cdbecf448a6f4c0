// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.TokenMap;
import com.datastax.oss.driver.api.core.servererrors.ReadTimeoutException;
import com.datastax.oss.driver.internal.core.specex.NoSpeculativeExecutionPolicy;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import io.holdfast.internal.cassandra.session.Failures.Sent;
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
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends statements, and converts failures to the protocol's exceptions. */
@SuppressWarnings("AnnotateFormatMethod") // the annotation would need a library only for itself
public final class Requests {
  /** The factor by which the number of rows is reduced after a page was too large. */
  private static final int SMALLER = 8;

  private final CqlSession session;
  private final BiFunction<Statement<?>, Sent, CompletionStage<AsyncResultSet>> sender;
  private final CqlIdentifier keyspace;
  private final Runnable keyspaceCheck;
  private final Supplier<CompletionStage<Void>> admission;
  private final BooleanSupplier waitsForDisk;
  private final InLimits inLimits;

  /**
   * Whether the driver may send an idempotent statement to a second node while the first one has
   * not answered.
   */
  private final boolean speculates;

  /** The timeout of a request. A read that has taken this long is not retried. */
  private final Duration timeout;

  private final BiConsumer<Problem, String> problems;

  /** For a session without a {@link Reconnection}. */
  public Requests(
      CqlSession session,
      CassandraSettings settings,
      InLimits inLimits,
      Runnable keyspaceCheck,
      boolean isShared,
      BiConsumer<Problem, String> problems) {
    this(
        session,
        settings,
        inLimits,
        keyspaceCheck,
        () -> CompletableFuture.completedFuture(null),
        () -> false,
        isShared,
        problems,
        () -> {});
  }

  /**
   * @param admission see {@link Reconnection#admission}
   * @param isShared whether the session belongs to the application
   * @param problems gets what failures tell about Cassandra
   * @param onHedge is called for each further copy of a slow request
   */
  public Requests(
      CqlSession session,
      CassandraSettings settings,
      InLimits inLimits,
      Runnable keyspaceCheck,
      Supplier<CompletionStage<Void>> admission,
      BooleanSupplier waitsForDisk,
      boolean isShared,
      BiConsumer<Problem, String> problems,
      Runnable onHedge) {
    this.session = session;
    this.inLimits = inLimits;
    this.keyspaceCheck = keyspaceCheck;
    this.admission = admission;
    this.waitsForDisk = waitsForDisk;
    this.problems = problems;
    this.keyspace = CqlIdentifier.fromInternal(settings.keyspace());
    this.speculates =
        !(session.getContext().getSpeculativeExecutionPolicy(settings.driverProfile())
            instanceof NoSpeculativeExecutionPolicy);
    this.timeout =
        session
            .getContext()
            .getConfig()
            .getProfile(settings.driverProfile())
            .getDuration(DefaultDriverOption.REQUEST_TIMEOUT);
    Function<Statement<?>, CompletionStage<AsyncResultSet>> direct =
        isShared ? new SharedSession(session, settings, timeout)::execute : session::executeAsync;
    this.sender =
        settings.hedgeDelay().isPresent()
            ? new Hedging(
                    session, direct, settings.driverProfile(), settings.hedgeDelay().get(), onHedge)
                ::send
            : (statement, sent) -> direct.apply(statement);
  }

  /** The limits that each query with a list of keys must keep. */
  public InLimits inLimits() {
    return inLimits;
  }

  /** See {@link CommitLogSyncCheck#waitsForDisk}. */
  boolean waitsForDisk() {
    return waitsForDisk.getAsBoolean();
  }

  /** The version of the protocol, which encodes values. */
  ProtocolVersion protocol() {
    return session.getContext().getProtocolVersion();
  }

  /** The nodes that have the partition with this routing key; empty if they are not known. */
  Set<Node> replicas(@Nullable ByteBuffer key) {
    Optional<TokenMap> tokens = session.getMetadata().getTokenMap();
    return key == null || tokens.isEmpty() ? Set.of() : tokens.get().getReplicas(keyspace, key);
  }

  /**
   * Sends a statement. The answer to a query has no row only if there is none. But it may have
   * fewer rows than the page size, although more follow: see {@link #readAll}.
   *
   * @param operation the purpose of the statement, as the end of "the request to …"; a format for
   *     the arguments
   */
  public CompletionStage<AsyncResultSet> send(
      Statement<?> statement, String operation, Object... arguments) {
    return send(statement, () -> String.format(Locale.ROOT, operation, arguments));
  }

  public CompletionStage<AsyncResultSet> send(Statement<?> statement, Supplier<String> operation) {
    Sent sent = sent(statement, false);
    CompletionStage<AsyncResultSet> answer = translated(statement, operation, sent);
    return sent.conditional() ? answer.thenApply(result -> certain(result, operation)) : answer;
  }

  /**
   * Sends a statement that touches several partitions. Cassandra writes them one after the other,
   * so an error about too few replicas for one of them says nothing about the others.
   */
  CompletionStage<AsyncResultSet> sendToPartitions(
      Statement<?> statement, Supplier<String> operation) {
    return translated(statement, operation, sent(statement, true));
  }

  /**
   * Describes how a statement is sent. Conditional statements are those that are not idempotent.
   */
  private Sent sent(Statement<?> statement, boolean partitions) {
    boolean conditional = Boolean.FALSE.equals(statement.isIdempotent());
    return new Sent(partitions, conditional, speculates && !conditional);
  }

  /**
   * Checks the answer to a conditional write. If the first node had too few replicas, the driver
   * sends the write again, to another node. If the first attempt was agreed on nevertheless, the
   * second attempt finds that its condition does not hold.
   */
  private static AsyncResultSet certain(AsyncResultSet result, Supplier<String> operation) {
    if (!result.wasApplied() && Failures.mayBeOfEarlierAttempt(result.getExecutionInfo())) {
      throw new StorageException(
          "Cassandra did not apply the request to %s, which an earlier attempt of it may have done: %s"
              .formatted(operation.get(), result.getExecutionInfo().getErrors()),
          Effect.UNKNOWN);
    }
    return result;
  }

  /**
   * Turns exceptions of the driver into failures. After such an exception, nobody knows whether the
   * request was sent. Passes over empty pages, which the protocol allows at any place.
   */
  private CompletionStage<AsyncResultSet> execute(Statement<?> statement, Sent sent) {
    try {
      keyspaceCheck.run();
      return admission
          .get()
          .thenCompose(admitted -> sender.apply(statement, sent))
          .thenCompose(
              page ->
                  page.remaining() == 0 && page.hasMorePages()
                      ? execute(after(statement, page), sent)
                      : CompletableFuture.completedFuture(page));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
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
        ? send(after((Statement<?>) page.getExecutionInfo().getRequest(), page), operation)
            .thenCompose(next -> readRest(next, operation, rows))
        : CompletableFuture.completedFuture(rows);
  }

  private static Statement<?> after(Statement<?> query, AsyncResultSet page) {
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
    return send(statement, operation)
        .exceptionallyCompose(
            failure ->
                rows > 1
                        && mayBeTooLargeToRepair(Stages.unwrap(failure))
                        && System.nanoTime() - beganNanos < timeout.toNanos()
                    ? readPage(
                        statement.setPageSize(Math.max(1, rows / SMALLER)), operation, beganNanos)
                    : CompletableFuture.failedFuture(Stages.unwrap(failure)));
  }

  /** If a repair is too large, Cassandra reports that a replica has not answered in time. */
  private static boolean mayBeTooLargeToRepair(Throwable failure) {
    return failure.getCause() instanceof ReadTimeoutException timeout && timeout.wasDataPresent();
  }

  private CompletionStage<AsyncResultSet> translated(
      Statement<?> statement, Supplier<String> operation, Sent sent) {
    return execute(statement, sent)
        .exceptionally(
            failure -> {
              Throwable cause = Stages.unwrap(failure);
              StorageException translated = Failures.translate(operation.get(), cause, sent);
              // A request with a shorter timeout than usual has not waited long enough to know.
              if (!(cause instanceof DriverTimeoutException) || statement.getTimeout() == null) {
                Failures.problem(cause)
                    .ifPresent(problem -> problems.accept(problem, translated.getMessage()));
              }
              throw translated;
            });
  }
}
