// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.connection.ClosedConnectionException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.retries.Failures.Sent;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real {@link RequestRetries} on a virtual clock. {@code ThreeReplicasTest} has real racks. */
class RackPreferenceTest implements RequestRetries.Driver {
  private static final SimpleStatement WRITE = SimpleStatement.newInstance("INSERT");
  private static final Node LOCAL = RequestRetriesWorld.NODES.get(2);
  private static final int REMOTE_MILLIS = 2;
  private static final int FROZEN = Integer.MAX_VALUE;

  private final Map<Long, CompletableFuture<Void>> moments = new HashMap<>();
  private final List<CompletableFuture<?>> results = new ArrayList<>();
  private RequestRetries attempts = preferring(LOCAL.getRack());
  private long nowMillis;
  private int localMillis = 1;
  private boolean localFails;
  private boolean othersFail;
  private int sentToLocal;
  private int probes;

  @Test
  void aHealthyLocalNodeGetsAllRequestsAndFewProbes() {
    assertThat(sentToLocalInASecond()).isEqualTo(1_000);
    assertThat(probes).isBetween(2, 10);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 50, 500})
  void aSlowLocalNodeIsNotPreferredUntilItHasRecovered(int millis) {
    localMillis = millis;
    assertThat(sentToLocalInASecond()).isLessThan(1_000 / 3);
    assertThat(sentToLocalInASecond()).isZero();

    localMillis = 1;
    sentToLocalInASecond();
    assertThat(sentToLocalInASecond()).isEqualTo(1_000);
  }

  @Test
  void aFrozenLocalNodeHoldsFewRequests() {
    sentToLocalInASecond();
    localMillis = FROZEN;

    assertThat(sentToLocalInASecond()).isLessThan(2 * RackPreference.REQUESTS_PER_RACE);
    assertAllAnsweredAfterOneHedge();
  }

  @Test
  void aBurstToAFrozenLocalNodeLeavesRoomForItsHedges() {
    localMillis = FROZEN;
    int burst = RequestRetriesWorld.DEFAULTS.maxConcurrentRequests();
    for (int i = 0; i < burst; i++) {
      send(RetryRule.REPEATABLE);
    }

    assertAllAnsweredAfterOneHedge();
    assertThat(sentToLocal).isBetween(1, burst / 3);
  }

  @Test
  void aFailingLocalNodeCostsOneRetry() {
    localFails = true;

    assertThat(sentToLocalInASecond()).isOne();
    assertAllAnsweredAfterOneHedge();
  }

  @Test
  void aRivalThatFailsAtOnceWinsNoRace() {
    localMillis = 5;
    othersFail = true;

    assertThat(sentToLocalInASecond()).isEqualTo(1_000);
  }

  @Test
  void theDriverChoosesForARequestThatCannotBeRepeated() {
    send(RetryRule.SINGLE);

    assertThat(sentToLocal).isZero();
  }

  @Test
  void anUnknownRackChangesNothing() {
    attempts = preferring("elsewhere");

    assertThat(sentToLocalInASecond()).isZero();
    assertThat(probes).isZero();
    assertAllAnsweredAfterOneHedge();
  }

  private RequestRetries preferring(String rack) {
    Clocks clocks =
        new Clocks(
            InstantSource.system(), () -> nowMillis * 1_000_000, time -> after(time.toMillis()));
    return new RequestRetries(
        this, RequestRetriesWorld.DEFAULTS, Optional.of(rack), clocks, () -> {});
  }

  /** Sends one request per millisecond. */
  private int sentToLocalInASecond() {
    sentToLocal = 0;
    for (int i = 0; i < 1_000; i++) {
      send(RetryRule.REPEATABLE);
      pass(1);
    }
    return sentToLocal;
  }

  private void send(RetryRule rule) {
    results.add(attempts.send(WRITE, Sent.PLAIN, rule).toCompletableFuture());
  }

  private void assertAllAnsweredAfterOneHedge() {
    pass(RequestRetriesWorld.DEFAULTS.hedgeDelay().orElseThrow().toMillis() + REMOTE_MILLIS);
    assertThat(results).allMatch(result -> result.isDone() && !result.isCompletedExceptionally());
  }

  private CompletionStage<Void> after(long millis) {
    return moments.computeIfAbsent(nowMillis + millis, due -> new CompletableFuture<>()).copy();
  }

  private void pass(long millis) {
    for (long i = 0; i < millis; i++) {
      Optional.ofNullable(moments.remove(++nowMillis)).ifPresent(due -> due.complete(null));
    }
  }

  /** The driver's own choice counts as a remote node. */
  @Override
  public CompletionStage<AsyncResultSet> execute(Statement<?> statement) {
    boolean isLocal = LOCAL.equals(statement.getNode());
    if (!((SimpleStatement) statement).getQuery().equals(WRITE.getQuery())) {
      probes++;
    } else if (isLocal) {
      sentToLocal++;
    }
    return (isLocal ? localFails : othersFail)
        ? CompletableFuture.failedFuture(new ClosedConnectionException("closed"))
        : after(isLocal ? localMillis : REMOTE_MILLIS)
            .thenApply(due ->
                RequestRetriesWorld.answerOf(isLocal ? LOCAL : RequestRetriesWorld.NODES.get(0)));
  }

  @Override
  public List<Node> plan(Statement<?> statement) {
    return RequestRetriesWorld.NODES;
  }

  @Override
  public boolean hasSeveralNodes() {
    return true;
  }
}
