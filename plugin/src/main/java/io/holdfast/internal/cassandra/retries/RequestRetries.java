// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import static java.util.Comparator.comparingInt;

import com.datastax.oss.driver.api.core.NodeUnavailableException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.retries.Failures.Sent;
import io.holdfast.internal.cassandra.retries.RetryRule.Failure;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Retries and hedges requests to Cassandra, so that one slow or failing node fails no call. It
 * needs no driver settings, so it also works on a session that the application supplies.
 * Thread-safe.
 *
 * <ul>
 *   <li>The driver chooses the first coordinator, unless some nodes are unresponsive to probes, or
 *       {@link RackPreference} picks one in the local rack.
 *   <li>After a failure, the {@link RetryRule} decides whether to retry. A retry on a new
 *       coordinator is immediate, and one on a used coordinator follows a backoff.
 *   <li>After half the hedge delay without a reply, the nodes are probed. After the whole delay,
 *       and again after twice the delay, a repeatable request is also sent to a responsive node.
 *       The {@link HedgeBudget} limits these <em>hedges</em>.
 * </ul>
 *
 * <p>The first success is the result. A request fails only when no attempt is in flight. A failure
 * is called clean if it proves that nothing was applied, and a request's failure is clean only if
 * those of all its attempts were. If a write times out on node A, and B refuses the retry, the
 * caller gets the timeout, because A may still apply the write.
 */
public final class RequestRetries {
  /**
   * The answer to a conditional write.
   *
   * @param mayFollowOwnAttempt whether another attempt of the same write may have been applied, or
   *     may still be. If so, "not applied" alone tells nothing
   */
  public record Answer(AsyncResultSet result, boolean mayFollowOwnAttempt) {}

  private static final int MAX_HEDGES = 2;

  /** The parts of a session that attempts use. */
  public interface Driver {
    CompletionStage<AsyncResultSet> execute(Statement<?> statement);

    /** The driver's order of coordinators, which begins with the least busy replicas. */
    List<Node> plan(Statement<?> statement);

    boolean hasSeveralNodes();
  }

  private final Driver driver;
  private final UnresponsiveNodes unresponsive;
  private final @Nullable RackPreference preference;
  private final Clocks clocks;
  private final Duration retryTimeout;
  private final @Nullable Duration halfHedgeDelay;
  private final Runnable onHedge;
  private final HedgeBudget budget = new HedgeBudget();

  public RequestRetries(
      Driver driver,
      CassandraSettings settings,
      Optional<String> localRack,
      Clocks clocks,
      Runnable onHedge) {
    this.driver = driver;
    this.preference =
        localRack.map(rack -> new RackPreference(rack, driver, settings, clocks)).orElse(null);
    this.clocks = clocks;
    this.retryTimeout = settings.retryTimeout().orElse(Duration.ZERO);
    this.halfHedgeDelay = settings.hedgeDelay().map(delay -> delay.dividedBy(2)).orElse(null);
    this.onHedge = onHedge;
    this.unresponsive =
        new UnresponsiveNodes(
            driver::execute,
            settings.driverProfile(),
            halfHedgeDelay == null ? Duration.ZERO : halfHedgeDelay,
            clocks);
  }

  /**
   * Fails with the latest failure that is not clean, or else with the latest one.
   *
   * @param statement has its write time, if the rule repeats a write
   * @param sent the traits of the request that decide which failures are clean
   */
  public CompletionStage<Answer> send(Statement<?> statement, Sent sent, RetryRule rule) {
    // The request for a further page names the node of the previous page.
    Statement<?> forAnyNode = statement.getNode() == null ? statement : statement.setNode(null);
    return new Request(forAnyNode, sent, rule).begin();
  }

  /** The attempts of one request. */
  private final class Request {
    private final Statement<?> statement;
    private final Sent sent;
    private final RetryRule rule;
    private final long beganNanos = clocks.nanoTime().getAsLong();
    private final CompletableFuture<Answer> result = new CompletableFuture<>();

    /** The coordinator of each attempt. The driver names its own choice only after a failure. */
    @GuardedBy("this")
    private final List<Node> triedCoordinators = new ArrayList<>(0);

    /** The coordinators that had no connection, or saw too few replicas. */
    private final List<Node> refusers = new ArrayList<>(0);

    /**
     * The refusers that had no connection. The driver counts those of a new node as open before it
     * sends requests through them.
     */
    @GuardedBy("this")
    private final List<Node> unconnected = new ArrayList<>(0);

    /** The attempts that are in flight or wait for their backoff. */
    @GuardedBy("this")
    private int openAttempts = 1;

    @GuardedBy("this")
    private @Nullable Throwable failureToReport;

    /** Stops hedges before the result completes, or {@link Answer} could overlook an attempt. */
    @GuardedBy("this")
    private boolean isAnswered;

    Request(Statement<?> statement, Sent sent, RetryRule rule) {
      this.statement = statement;
      this.sent = sent;
      this.rule = rule;
    }

    CompletionStage<Answer> begin() {
      if (!beginInLocalRack()) {
        attempt(unresponsive.isEmpty() ? null : nextCoordinator().map(this::addUse).orElse(null));
      }
      if (halfHedgeDelay != null && driver.hasSeveralNodes()) {
        budget.countRequest();
        boolean isRepeatable = rule != RetryRule.SINGLE;
        boolean driverHedges = sent.speculative();
        watch(halfHedgeDelay, isRepeatable && !driverHedges ? MAX_HEDGES : 0);
      }
      return result;
    }

    /**
     * Sends to a node in the local rack, if any. A request without retries is not pinned to one
     * node.
     */
    private boolean beginInLocalRack() {
      RackPreference rack = preference;
      if (rack == null || rule == RetryRule.SINGLE) {
        return false;
      }
      Optional<Node> local =
          rack.choose(connected().filter(node -> !unresponsive.contains(node)).toList());
      local.ifPresent(node ->
          attempt(addUse(node))
              .whenComplete((answer, failure) -> rack.ended(node, failure != null)));
      return local.isPresent();
    }

    private Stream<Node> connected() {
      return driver.plan(statement).stream().filter(node -> node.getOpenConnections() > 0);
    }

    /**
     * The least used coordinator that has not refused. An unresponsive one counts only if all are.
     */
    private synchronized Optional<Node> nextCoordinator() {
      List<Node> connected = new ArrayList<>(connected().toList());
      connected.removeAll(unconnected);
      boolean areAllUnresponsive = connected.stream().allMatch(unresponsive::contains);
      return connected.stream()
          .filter(node ->
              (areAllUnresponsive || !unresponsive.contains(node)) && !refusers.contains(node))
          .min(comparingInt(this::timesUsed));
    }

    private synchronized int timesUsed(Node node) {
      return Collections.frequency(triedCoordinators, node);
    }

    private synchronized Node addUse(Node node) {
      triedCoordinators.add(node);
      return node;
    }

    /** Sends the request once. Without a coordinator, the driver chooses one. */
    private CompletionStage<?> attempt(@Nullable Node coordinator) {
      return CompletableFuture.completedStage(statement)
          .thenCompose(any -> driver.execute(coordinator == null ? any : any.setNode(coordinator)))
          .whenComplete((answer, failure) -> {
            try {
              if (failure == null) {
                Optional.ofNullable(answer.getExecutionInfo().getCoordinator())
                    .ifPresent(unresponsive::recordAnswer);
                result.complete(afterSuccess(answer));
              } else {
                afterFailure(coordinator, Stages.unwrap(failure)).run();
              }
            } catch (RuntimeException e) {
              result.completeExceptionally(e); // not clean
            }
          });
    }

    private synchronized Answer afterSuccess(AsyncResultSet answer) {
      isAnswered = true;
      boolean mayFollowOwnAttempt =
          sent.conditional()
              && (openAttempts > 1
                  || (failureToReport != null && !Failures.isClean(failureToReport, sent))
                  || Failures.mayBeOfEarlierAttempt(answer.getExecutionInfo()));
      return new Answer(answer, mayFollowOwnAttempt);
    }

    /**
     * Records a failure. Returns the action that retries or fails the request, to run without the
     * lock.
     */
    private synchronized Runnable afterFailure(@Nullable Node coordinator, Throwable error) {
      boolean isClean = Failures.isClean(error, sent);
      Throwable earlier = failureToReport == null ? error : failureToReport;
      Throwable reported = isClean && !Failures.isClean(earlier, sent) ? earlier : error;
      failureToReport = reported; // A clean failure must not hide one that is not.
      recordCoordinators(coordinator, error);
      boolean hasTime = clocks.nanoTime().getAsLong() - beganNanos < retryTimeout.toNanos();
      boolean isOver = result.isDone() || refusers.size() >= RetryRule.MAX_REFUSALS;
      boolean retries = !isOver && rule.retries(Failure.of(error), isClean, hasTime);
      Optional<Node> next = retries ? nextCoordinator() : Optional.empty();
      if (next.isPresent()) {
        return retryOn(next.get());
      }
      openAttempts--;
      return openAttempts == 0 ? () -> result.completeExceptionally(reported) : () -> {};
    }

    /**
     * Retries at once on an unused node, or else after a backoff, unless the result comes first.
     */
    private synchronized Runnable retryOn(Node chosen) {
      int uses = timesUsed(chosen);
      triedCoordinators.add(chosen);
      return uses == 0
          ? () -> attempt(chosen)
          : () -> clocks.onTimeout(result, Backoff.OF_WRITES.jittered(uses), () -> attempt(chosen));
    }

    private synchronized void recordCoordinators(@Nullable Node chosen, Throwable error) {
      for (var one : Failures.byNode(error)) {
        if (one.getValue() instanceof NodeUnavailableException) {
          unconnected.add(one.getKey());
        }
      }
      if (chosen == null) { // The error names the nodes that the driver has tried.
        Failures.byNode(error)
            .forEach(one -> recordIfRefused(addUse(one.getKey()), one.getValue()));
      } else {
        recordIfRefused(chosen, error);
      }
    }

    private synchronized void recordIfRefused(Node coordinator, Throwable error) {
      if (Failure.of(error) == Failure.REFUSED) {
        refusers.add(coordinator);
      }
    }

    /** Probes after half the delay, and hedges after all of it. Repeats while hedges are left. */
    private void watch(Duration halfDelay, int hedgesLeft) {
      clocks.onTimeout(
          result,
          halfDelay,
          () -> {
            unresponsive.probe(driver.plan(statement));
            if (hedgesLeft > 0) {
              clocks.onTimeout(result, halfDelay, () -> hedgeAndWatch(halfDelay, hedgesLeft));
            }
          });
    }

    private void hedgeAndWatch(Duration halfDelay, int hedgesLeft) {
      Optional<Node> coordinator = hedgeCoordinator();
      if (coordinator.isPresent()) {
        onHedge.run();
        attempt(coordinator.get());
      }
      watch(halfDelay, coordinator.isPresent() ? hedgesLeft - 1 : hedgesLeft);
    }

    /**
     * Chooses the node for a hedge, and counts the attempt. A request that has failed gets no
     * hedge, because its caller may have been told that nothing was applied. Copies of a
     * conditional write hinder each other, so one that is merely slow gets none. A node that the
     * request has used is chosen again only while another one is unresponsive.
     */
    private synchronized Optional<Node> hedgeCoordinator() {
      boolean isAnyUnresponsive = !unresponsive.isEmpty();
      boolean isOver = openAttempts == 0 || isAnswered || result.isDone();
      if (isOver || (sent.conditional() && !isAnyUnresponsive)) {
        return Optional.empty();
      }
      Optional<Node> coordinator =
          nextCoordinator()
              .filter(node ->
                  !unresponsive.contains(node) && (isAnyUnresponsive || timesUsed(node) == 0))
              .filter(node -> budget.tryHedge(isAnyUnresponsive))
              .map(this::addUse);
      openAttempts += coordinator.isPresent() ? 1 : 0;
      return coordinator;
    }
  }
}
