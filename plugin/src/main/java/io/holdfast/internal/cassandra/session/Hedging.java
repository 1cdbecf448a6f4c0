// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one slow Cassandra node from holding up requests. It needs no setting of the session, so it
 * also works on one of the application. Thread-safe.
 *
 * <ul>
 *   <li>After half the delay, an unanswered request starts a search for {@link SilentNodes}.
 *   <li>After the delay, and again after twice the delay, an idempotent request is also sent to a
 *       node that answers, within the {@link HedgeBudget}. The first success counts.
 *   <li>While a node is silent, all new requests go to the others, including conditional writes.
 * </ul>
 *
 * <p>All copies have the same write time. So a late copy is like a hint, which Cassandra may
 * deliver at any time anyway.
 */
final class Hedging {
  private static final int MAX_HEDGES = 2;

  private final CqlSession session;
  private final Function<Statement<?>, CompletionStage<AsyncResultSet>> sender;
  private final String profile;
  private final Duration delay;
  private final Runnable onHedge;
  private final SilentNodes silent;
  private final HedgeBudget budget = new HedgeBudget();

  Hedging(
      CqlSession session,
      Function<Statement<?>, CompletionStage<AsyncResultSet>> sender,
      String profile,
      Duration delay,
      Runnable onHedge) {
    this.session = session;
    this.sender = sender;
    this.profile = profile;
    this.delay = delay;
    this.onHedge = onHedge;
    this.silent = new SilentNodes(sender, profile, delay.dividedBy(2));
  }

  /** Fails when all copies have failed, with a clean error only if all their errors are clean. */
  CompletionStage<AsyncResultSet> send(Statement<?> request, Failures.Sent sent) {
    // The request for a further page names the node of the previous page.
    Statement<?> statement = request.getNode() == null ? request : request.setNode(null);
    if (session.getMetadata().getNodes().size() < 2) {
      return sender.apply(statement);
    }
    budget.countRequest();
    return new Copies(sent.conditional() ? statement : withWriteTime(statement), sent).begin();
  }

  private Statement<?> withWriteTime(Statement<?> statement) {
    return statement.getQueryTimestamp() == Statement.NO_DEFAULT_TIMESTAMP
        ? statement.setQueryTimestamp(session.getContext().getTimestampGenerator().next())
        : statement;
  }

  /** The copies of one request. */
  private final class Copies {
    private final Statement<?> statement;
    private final Failures.Sent sent;
    private final CompletableFuture<AsyncResultSet> result = new CompletableFuture<>();

    // Guarded by this object.
    private final List<Node> chosen = new ArrayList<>(0);
    private int inFlight = 1;
    private @Nullable Throwable worst;

    Copies(Statement<?> statement, Failures.Sent sent) {
      this.statement = statement;
      this.sent = sent;
    }

    CompletionStage<AsyncResultSet> begin() {
      Optional<Node> coordinator = silent.isEmpty() ? Optional.empty() : choose(plan());
      coordinator.ifPresent(chosen::add);
      send(coordinator.isPresent() ? statement.setNode(coordinator.get()) : statement);
      watch(mayRepeat() ? MAX_HEDGES : 0);
      return result;
    }

    private void watch(int hedges) {
      Duration half = delay.dividedBy(2);
      unlessAnswered(
          half,
          () -> {
            silent.probe(this::plan);
            if (hedges > 0) {
              unlessAnswered(half, () -> hedge(hedges));
            }
          });
    }

    /** A statement with its own timeout is a truncation or a health check. */
    private boolean mayRepeat() {
      return !sent.conditional()
          && !sent.speculative()
          && statement.getTimeout() == null
          && statement.getQueryTimestamp() != Statement.NO_DEFAULT_TIMESTAMP;
    }

    private void unlessAnswered(Duration time, Runnable action) {
      var unused = Stages.unlessDone(result, time, action, Runnable::run);
    }

    /** The driver's order of coordinators, which begins with the least busy replicas. */
    private List<Node> plan() {
      return List.copyOf(
          session.getContext().getLoadBalancingPolicy(profile).newQueryPlan(statement, session));
    }

    private synchronized Optional<Node> choose(List<Node> plan) {
      return plan.size() < 2
          ? Optional.empty()
          : plan.stream()
              .filter(
                  node ->
                      node.getOpenConnections() > 0
                          && !silent.contains(node)
                          && !chosen.contains(node))
              .findFirst();
    }

    /** Tries again after each delay, because no node may answer yet, or the budget may be empty. */
    private void hedge(int left) {
      Optional<Node> coordinator = choose(plan()).filter(this::addCopy);
      coordinator.ifPresent(
          node -> {
            onHedge.run();
            send(statement.setNode(node));
          });
      int rest = coordinator.isPresent() ? left - 1 : left;
      if (rest > 0) {
        watch(rest);
      }
    }

    /** No copy may follow the last failure, which may have been reported as clean. */
    private synchronized boolean addCopy(Node coordinator) {
      boolean isAllowed = inFlight > 0 && !result.isDone() && budget.tryHedge(!silent.isEmpty());
      if (isAllowed) {
        inFlight++;
        chosen.add(coordinator);
      }
      return isAllowed;
    }

    private void send(Statement<?> copy) {
      CompletableFuture.completedStage(copy)
          .thenCompose(sender)
          .whenComplete(
              (answer, failure) -> {
                if (failure == null) {
                  result.complete(answer);
                } else {
                  afterFailure(Stages.unwrap(failure)).ifPresent(result::completeExceptionally);
                }
              });
    }

    /** The failure to report, if no copy is left. */
    private synchronized Optional<Throwable> afterFailure(Throwable failure) {
      if (worst == null || Failures.isClean(worst, sent)) {
        worst = failure;
      }
      inFlight--;
      return inFlight == 0 ? Optional.of(worst) : Optional.empty();
    }
  }
}
