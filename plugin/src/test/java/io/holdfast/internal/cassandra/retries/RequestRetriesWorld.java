// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import static com.datastax.oss.driver.api.core.DefaultConsistencyLevel.QUORUM;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.NodeUnavailableException;
import com.datastax.oss.driver.api.core.connection.ClosedConnectionException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.ExecutionInfo;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import com.datastax.oss.driver.internal.core.cql.DefaultAsyncResultSet;
import com.datastax.oss.driver.internal.core.cql.DefaultExecutionInfo;
import com.datastax.oss.driver.internal.core.cql.EmptyColumnDefinitions;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.retries.Failures.Sent;
import io.holdfast.internal.cassandra.retries.RequestRetries.Answer;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One write through the real {@link RequestRetries}, with three coordinators and a virtual clock.
 * The first coordinator may be frozen or joining. Each is in a rack of its name. The model leaves
 * out the driver's own retries and its timeout, and gives all timers one length.
 */
final class RequestRetriesWorld implements RequestRetries.Driver {
  enum Kind {
    PLAIN(Sent.PLAIN, RetryRule.REPEATABLE),
    PARTITIONS(new Sent(true, false, false), RetryRule.REPEATABLE),
    CONDITIONAL(new Sent(false, true, false), RetryRule.SINGLE),
    RECOGNIZED(new Sent(false, true, false), RetryRule.REPEATABLE);

    @SuppressWarnings("ImmutableEnumChecker") // a record of booleans
    private final Sent sent;

    private final RetryRule rule;

    Kind(Sent sent, RetryRule rule) {
      this.sent = sent;
      this.rule = rule;
    }
  }

  enum FirstNode {
    HEALTHY,
    FROZEN,
    /**
     * The driver counts an open connection, but has none for requests yet. The other nodes work,
     * but their probes are overdue, as they are on an overloaded client.
     */
    JOINING
  }

  enum Bug {
    NONE,
    /** The last attempt alone says whether the request is clean. */
    LAST_FAILURE_COUNTS,
    LOST_ANSWER_TAKEN_FOR_UNSENT,
    EVERYTHING_REPEATED,
    /** A conditional write is taken for a plain one. */
    CONDITION_FORGOTTEN,
    NO_RETRIES,
    NO_HEDGES,
    NO_CONNECTION_TAKEN_FOR_NO_QUORUM
  }

  private record Attempt(Node coordinator, CompletableFuture<AsyncResultSet> answer) {}

  private static final SimpleStatement WRITE = SimpleStatement.newInstance("INSERT");
  static final List<Node> NODES = List.of(node("a"), node("b"), node("c"));
  static final CassandraSettings DEFAULTS = settings("");
  private static final CassandraSettings NO_RETRIES = settings("retry-timeout = off");
  private static final CassandraSettings NO_HEDGES = settings("hedge-delay = off");
  private static final Duration TIMER = Duration.ofMillis(100);

  private final Kind kind;
  private final Bug bug;
  private final boolean freezes;
  private final boolean joins;
  private final List<Attempt> inFlight = new ArrayList<>();
  private final Queue<CompletableFuture<Void>> timers = new ArrayDeque<>();
  private final List<String> trace = new ArrayList<>();
  private final Set<Node> refusers = new HashSet<>();
  private final CompletableFuture<Answer> result;

  private long nanos;
  private boolean mayBeApplied;
  private boolean isInvalid;
  private @Nullable Throwable lastFailure;
  private @Nullable String violation;

  RequestRetriesWorld(Kind kind, Bug bug, FirstNode firstNode, Optional<String> localRack) {
    this.kind = kind;
    this.bug = bug;
    this.freezes = firstNode == FirstNode.FROZEN;
    this.joins = firstNode == FirstNode.JOINING;
    CassandraSettings settings =
        bug == Bug.NO_RETRIES ? NO_RETRIES : bug == Bug.NO_HEDGES ? NO_HEDGES : DEFAULTS;
    Clocks clocks = new Clocks(InstantSource.system(), () -> nanos, time -> timer());
    this.result =
        new RequestRetries(this, settings, localRack, clocks, () -> {})
            .send(
                WRITE,
                bug == Bug.CONDITION_FORGOTTEN ? Sent.PLAIN : kind.sent,
                bug == Bug.EVERYTHING_REPEATED ? RetryRule.REPEATABLE : kind.rule)
            .toCompletableFuture();
    var _ = result.whenComplete(this::judge);
  }

  private static CassandraSettings settings(String section) {
    return CassandraSettings.of(
        ConfigFactory.parseString("holdfast.cassandra { %s }".formatted(section))
            .withFallback(ConfigFactory.load()),
        "holdfast");
  }

  @SuppressWarnings("ReferenceEquality")
  private static Node node(String name) {
    return (Node)
        Proxy.newProxyInstance(
            Node.class.getClassLoader(),
            new Class<?>[] {Node.class},
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "getOpenConnections" -> 1;
                  case "getDistance" -> NodeDistance.LOCAL;
                  case "hashCode" -> name.hashCode();
                  case "equals" -> self == arguments[0];
                  default -> name;
                });
  }

  private CompletionStage<Void> timer() {
    CompletableFuture<Void> timer = new CompletableFuture<>();
    timers.add(timer);
    return timer;
  }

  @Override
  public List<Node> plan(Statement<?> statement) {
    return List.of(NODES.get(1), NODES.get(2), NODES.get(0));
  }

  @Override
  public boolean hasSeveralNodes() {
    return true;
  }

  @Override
  public CompletionStage<AsyncResultSet> execute(Statement<?> statement) {
    // Without a frozen node, the driver's own choice makes no difference.
    Node first = NODES.get(freezes && kind != Kind.PARTITIONS ? 0 : 1);
    Attempt attempt =
        new Attempt(
            statement.getNode() == null ? first : statement.getNode(), new CompletableFuture<>());
    if (!((SimpleStatement) statement).getQuery().equals(WRITE.getQuery())) {
      if (isJoining(attempt.coordinator)) {
        attempt.answer.completeExceptionally(noConnection(attempt.coordinator));
      } else if (!joins && !isFrozen(attempt.coordinator)) {
        attempt.answer.complete(answerOf(attempt.coordinator)); // a probe
      }
      return attempt.answer;
    }
    trace.add("sent to " + attempt.coordinator);
    require(result == null || !result.isDone(), "an attempt follows the result");
    require(
        kind.rule != RetryRule.SINGLE || (!mayBeApplied && inFlight.isEmpty()),
        "the write may be applied twice");
    inFlight.add(attempt);
    return attempt.answer;
  }

  private boolean isFrozen(Node node) {
    return freezes && node.equals(NODES.get(0));
  }

  private boolean isJoining(Node node) {
    return joins && node.equals(NODES.get(0));
  }

  /** How the driver fails a request that names its coordinator. */
  private DriverException noConnection(Node node) {
    return bug == Bug.NO_CONNECTION_TAKEN_FOR_NO_QUORUM
        ? new UnavailableException(node, QUORUM, 2, 1)
        : AllNodesFailedException.fromErrors(
            List.of(Map.entry(node, new NodeUnavailableException(node))));
  }

  private static ExecutionInfo info(Node coordinator) {
    return new DefaultExecutionInfo(
        WRITE, coordinator, 0, 0, null, null, null, true, null, null, null);
  }

  static AsyncResultSet answerOf(Node coordinator) {
    return new DefaultAsyncResultSet(
        EmptyColumnDefinitions.INSTANCE, info(coordinator), new ArrayDeque<>(), null, null);
  }

  /** All that can happen next. */
  List<Runnable> choices() {
    List<Runnable> choices = new ArrayList<>();
    if (result.isDone()) {
      return choices;
    }
    for (Attempt attempt : inFlight) {
      Node node = attempt.coordinator;
      if (isJoining(node)) {
        choices.add(() -> refuse(attempt, noConnection(node), false));
      } else if (!isFrozen(node)) {
        choices.add(() -> succeed(attempt));
        choices.add(() -> refuse(attempt, new NodeUnavailableException(node), false));
        choices.add(() ->
            refuse(attempt, new UnavailableException(node, QUORUM, 2, 1), kind != Kind.PLAIN));
        choices.add(() ->
            fail(
                attempt,
                bug == Bug.LOST_ANSWER_TAKEN_FOR_UNSENT
                    ? new NodeUnavailableException(node)
                    : new ClosedConnectionException("closed"),
                true));
        choices.add(() -> {
          isInvalid = true;
          fail(attempt, new InvalidQueryException(node, "invalid"), false);
        });
      }
    }
    choices.add(this::tick);
    return choices;
  }

  private void succeed(Attempt attempt) {
    trace.add(attempt.coordinator + " answers");
    inFlight.remove(attempt);
    attempt.answer.complete(answerOf(attempt.coordinator));
  }

  private void refuse(Attempt attempt, DriverException error, boolean mayApply) {
    refusers.add(attempt.coordinator);
    fail(attempt, error, mayApply);
  }

  private void fail(Attempt attempt, DriverException error, boolean mayApply) {
    trace.add(attempt.coordinator + ": " + error.getClass().getSimpleName());
    inFlight.remove(attempt);
    mayBeApplied |= mayApply;
    lastFailure = error;
    error.setExecutionInfo(info(attempt.coordinator));
    attempt.answer.completeExceptionally(error);
  }

  private void tick() {
    trace.add("time passes");
    nanos += TIMER.toNanos();
    for (int due = timers.size(); due > 0; due--) {
      timers.remove().complete(null);
    }
  }

  private void judge(@Nullable Answer answer, @Nullable Throwable failure) {
    boolean isInDoubt = mayBeApplied || !inFlight.isEmpty();
    if (answer != null) {
      require(
          kind != Kind.RECOGNIZED || !isInDoubt || answer.mayFollowOwnAttempt(),
          "the answer hides another attempt");
      return;
    }
    Throwable reported = bug == Bug.LAST_FAILURE_COUNTS ? lastFailure : Stages.unwrap(failure);
    require(
        !Failures.isClean(reported, kind.sent) || !isInDoubt,
        "a write in doubt is reported as clean");
    require(
        isInvalid
            || (kind.rule == RetryRule.SINGLE && mayBeApplied)
            || NODES.stream().allMatch(node -> isFrozen(node) || refusers.contains(node)),
        "the write has failed although a coordinator answers");
  }

  /** From now on all nodes answer, except a frozen one. Returns the first violation. */
  Optional<String> calmDown() {
    for (int round = 0; round < 10 && !result.isDone(); round++) {
      List.copyOf(inFlight).stream()
          .filter(attempt -> !isFrozen(attempt.coordinator))
          .forEach(this::succeed);
      tick();
    }
    tick();
    boolean needsFrozenNode =
        kind.rule == RetryRule.SINGLE || refusers.containsAll(NODES.subList(1, 3));
    require(result.isDone() || (freezes && (needsFrozenNode || isInvalid)), "it has not ended");
    return Optional.ofNullable(violation);
  }

  private void require(boolean holds, String otherwise) {
    if (!holds && violation == null) {
      violation = otherwise + " after " + trace;
    }
  }
}
