// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import com.datastax.oss.driver.api.core.servererrors.CASWriteUnknownException;
import com.datastax.oss.driver.api.core.servererrors.InvalidConfigurationInQueryException;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.SyntaxError;
import com.datastax.oss.driver.api.core.servererrors.WriteTimeoutException;
import com.datastax.oss.driver.api.core.servererrors.WriteType;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the statements of a start, at the same consistency as all others, and waits until Cassandra
 * agrees on the tables. {@link #awaited} tells what a slow start is waiting for.
 */
public final class SetupRequests {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_WRITE_ATTEMPTS = 20;
  private static final Duration AGREEMENT_INTERVAL = Duration.ofMillis(200);

  /** Stands for the driver's setting. */
  private static final int DEFAULT_PAGE_ROWS = -1;

  private static final int SCAN_PAGE_ROWS = 200;

  /** Each blocks a thread of Cassandra. */
  private static final int MAX_WAITING_CHANGES = 6;

  /** Below the default timeouts of calls, so that callers learn the cause. */
  private static final Duration AGREEMENT_TIMEOUT = Duration.ofSeconds(20);

  private final CqlSession session;
  private final CassandraSettings settings;
  private volatile @Nullable String awaited;

  /** The statements in flight, the oldest first. */
  private final Queue<String> unanswered = new ConcurrentLinkedQueue<>();

  /** By their text; null if queries are sent unprepared. */
  private final @Nullable Map<String, PreparedStatement> prepared;

  public SetupRequests(CqlSession session, CassandraSettings settings) {
    this(session, settings, /* prepared= */ null);
  }

  private SetupRequests(
      CqlSession session,
      CassandraSettings settings,
      @Nullable Map<String, PreparedStatement> prepared) {
    this.session = session;
    this.settings = settings;
    this.prepared = prepared;
  }

  /** For checks that repeat a few queries. Each is prepared at its first use. */
  public static SetupRequests withPreparedQueries(CqlSession session, CassandraSettings settings) {
    return new SetupRequests(session, settings, new ConcurrentHashMap<>());
  }

  /** Fails with an {@link IllegalStateException} if retrying the statement would not help. */
  CompletionStage<AsyncResultSet> execute(String cql) {
    return send(cql, /* node= */ null, SetupRequests::isMalformed);
  }

  /**
   * Like {@link #execute}, for statements that change the schema. Nodes that start at the same time
   * send them to the same Cassandra node, which runs one after the other. If two Cassandra nodes
   * create a table at the same time, it has another id on each of them until they have exchanged
   * their schemas. Rows that are written under the losing id are lost; see {@link #awaitTables}.
   */
  private CompletionStage<AsyncResultSet> changeSchema(String cql) {
    return send(cql, schemaNode(), SetupRequests::isMalformed);
  }

  /**
   * Runs changes of the schema and conditional writes, one after the other. A write waits until the
   * replicas know the tables.
   */
  public CompletionStage<Void> runAll(List<String> statements) {
    CompletionStage<?> done = completedFuture(null);
    boolean followsWrite = false; // If so, that write has waited for the tables already.
    for (String cql : statements) {
      boolean isWrite = !changesSchema(cql);
      if (isWrite && !followsWrite) {
        done = done.thenCompose(before -> awaitTables(Set.of()));
      }
      followsWrite = isWrite;
      done =
          done.thenCompose(
              before -> isWrite ? writeConditionally(cql, MAX_WRITE_ATTEMPTS) : changeSchema(cql));
    }
    return done.thenApply(last -> null);
  }

  /**
   * Runs independent changes of the schema. Cassandra runs them one after the other, but a few wait
   * there for their turn: while the changes last, its nodes keep exchanging their whole schemas.
   */
  public CompletionStage<Void> changeAll(List<String> changes, Runnable afterEach) {
    return Stages.atATime(
        Math.min(MAX_WAITING_CHANGES, settings.setupConcurrency()),
        changes,
        cql -> changeSchema(cql).thenRun(afterEach));
  }

  public static boolean changesSchema(String cql) {
    return Stream.of("CREATE", "ALTER", "DROP").anyMatch(cql::startsWith);
  }

  /** Runs conditional writes of different rows in parallel. Must follow {@link #awaitTables}. */
  public CompletionStage<Void> writeAll(List<String> writes) {
    return Stages.atATime(
        settings.setupConcurrency(), writes, cql -> writeConditionally(cql, MAX_WRITE_ATTEMPTS));
  }

  /**
   * Completes when the replicas and coordinators {@linkplain KnownTables have the same tables}.
   * Fails with a {@link StorageException} if that takes too long.
   *
   * @param expected tables that must be among them
   */
  public CompletionStage<Void> awaitTables(Set<String> expected) {
    return awaitTables(expected, System.nanoTime());
  }

  private CompletionStage<Void> awaitTables(Set<String> expected, long beganNanos) {
    return ServerSettings.describeKeyspace(session, settings)
        .thenCompose(answers -> {
          Optional<String> difference = KnownTables.difference(answers, expected);
          if (difference.isEmpty()) {
            return completedFuture(null);
          }
          awaited =
              "all Cassandra nodes to agree on keyspace '%s' (%s)"
                  .formatted(settings.keyspace(), difference.get());
          if (System.nanoTime() - beganNanos > AGREEMENT_TIMEOUT.toNanos()) {
            throw new StorageException(
                "Holdfast has waited %s s for %s. If this lasts, restart the nodes for which `nodetool describecluster` shows another schema version. On a node that was killed while a table was created, run `nodetool reloadlocalschema`"
                    .formatted(AGREEMENT_TIMEOUT.toSeconds(), awaited),
                Effect.NONE);
          }
          return Stages.after(AGREEMENT_INTERVAL)
              .thenCompose(later -> awaitTables(expected, beganNanos));
        })
        .whenComplete((done, failure) -> awaited = null);
  }

  /** The thing that is waited for now, for messages. */
  public Optional<String> awaited() {
    return Optional.ofNullable(unanswered.peek())
        .map(cql -> "the answer to '%s'".formatted(cql.split(" \\(?\n|\n", 2)[0])) // its first line
        .or(() -> Optional.ofNullable(awaited));
  }

  /**
   * If other nodes write the row at the same moment, Cassandra may time out or not know the
   * outcome. Then this runs the statement again.
   */
  private CompletionStage<AsyncResultSet> writeConditionally(String cql, int attempts) {
    return execute(cql)
        .exceptionallyCompose(failure ->
            attempts > 1 && isContended(Stages.unwrap(failure))
                ? writeConditionally(cql, attempts - 1)
                : failedFuture(failure));
  }

  private static boolean isContended(Throwable failure) {
    return failure instanceof CASWriteUnknownException
        || (failure instanceof WriteTimeoutException timeout
            && timeout.getWriteType().equals(WriteType.CAS));
  }

  /** The local Cassandra node with the lowest id that is up. Null lets the driver choose. */
  private @Nullable Node schemaNode() {
    return session.getMetadata().getNodes().values().stream()
        .filter(node -> node.getState() == NodeState.UP)
        .filter(node -> node.getDistance() == NodeDistance.LOCAL)
        .min(Comparator.comparing(node -> String.valueOf(node.getHostId())))
        .orElse(null);
  }

  /**
   * Like {@link #changeSchema}. The statement depends on nothing that may exist later, so if
   * Cassandra calls it invalid, it always will.
   */
  public CompletionStage<AsyncResultSet> createKeyspace(String cql) {
    return send(
        cql, schemaNode(), cause -> isMalformed(cause) || cause instanceof InvalidQueryException);
  }

  private static boolean isMalformed(Throwable cause) {
    return cause instanceof InvalidConfigurationInQueryException || cause instanceof SyntaxError;
  }

  private CompletionStage<AsyncResultSet> send(
      String cql, @Nullable Node node, Predicate<Throwable> isFinal) {
    return send(cql, node, isFinal, settings.consistency().level, DEFAULT_PAGE_ROWS);
  }

  private CompletionStage<AsyncResultSet> send(
      String cql,
      @Nullable Node node,
      Predicate<Throwable> isFinal,
      ConsistencyLevel level,
      int pageRows) {
    unanswered.add(cql);
    return statementOf(cql)
        .thenCompose(statement ->
            session.executeAsync(
                statement
                    .setNode(node)
                    .setPageSize(pageRows)
                    .setExecutionProfileName(settings.driverProfile())
                    .setConsistencyLevel(level)
                    .setSerialConsistencyLevel(settings.consistency().serial)
                    .setTimeout(TIMEOUT)))
        .whenComplete((answer, failure) -> unanswered.remove(cql))
        .exceptionallyCompose(failure -> failedFuture(explained(cql, failure, isFinal)));
  }

  private CompletionStage<Statement<?>> statementOf(String cql) {
    SimpleStatement plain =
        SimpleStatement.newInstance(cql).setExecutionProfileName(settings.driverProfile());
    Map<String, PreparedStatement> known = prepared;
    if (known == null) {
      return completedFuture(plain);
    }
    PreparedStatement found = known.get(cql);
    return (found == null ? session.prepareAsync(plain) : completedFuture(found))
        .thenApply(statement -> known.computeIfAbsent(cql, first -> statement).bind());
  }

  private static Throwable explained(String cql, Throwable failure, Predicate<Throwable> isFinal) {
    Throwable cause = Stages.unwrap(failure);
    if (Failures.lacksPermission(cause)) {
      return new IllegalStateException(
          "the role that Holdfast uses may not run '%s': %s. Run it as a role that may, or give this one the permission"
              .formatted(cql, cause.getMessage()),
          cause);
    }
    return isFinal.test(cause)
        ? new IllegalStateException("it refuses '%s': %s".formatted(cql, cause.getMessage()), cause)
        : cause;
  }

  public CompletionStage<List<Row>> rows(String cql) {
    return execute(cql).thenCompose(page -> rows(new ArrayList<>(), page));
  }

  /** Like {@link #rows(String)}, from the Cassandra node with this id, or else from any. */
  public CompletionStage<List<Row>> rowsOf(@Nullable UUID host, String cql) {
    Node node = host == null ? null : session.getMetadata().getNodes().get(host);
    return send(cql, node, SetupRequests::isMalformed)
        .thenCompose(page -> rows(new ArrayList<>(), page));
  }

  /** Like {@link #rows(String)}, but one replica is enough if no quorum answers. It may lag. */
  public CompletionStage<List<Row>> rowsOfAnyReplica(String cql) {
    return execute(cql)
        .exceptionallyCompose(failure -> pageOfOneReplica(cql))
        .thenCompose(page -> rows(new ArrayList<>(), page));
  }

  /** The first page of a query that repairs nothing, and may lag. */
  public CompletionStage<AsyncResultSet> pageOfOneReplica(String cql) {
    return send(
        cql,
        /* node= */ null,
        SetupRequests::isMalformed,
        ConsistencyLevel.LOCAL_ONE,
        SCAN_PAGE_ROWS);
  }

  static CompletionStage<List<Row>> rows(List<Row> before, AsyncResultSet page) {
    page.currentPage().forEach(before::add);
    return page.hasMorePages()
        ? page.fetchNextPage().thenCompose(next -> rows(before, next))
        : completedFuture(before);
  }
}
