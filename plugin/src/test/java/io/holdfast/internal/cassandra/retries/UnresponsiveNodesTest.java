// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import static io.holdfast.internal.cassandra.retries.RequestRetriesWorld.NODES;
import static java.util.Objects.requireNonNullElseGet;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.retries.Failures.Sent;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The real {@link RequestRetries} on a virtual clock, with one request every 10 ms. */
class UnresponsiveNodesTest implements RequestRetries.Driver {
  private static final SimpleStatement WRITE = SimpleStatement.newInstance("INSERT");
  private static final Node FIRST = NODES.get(0);

  private final Map<Long, CompletableFuture<Void>> moments = new HashMap<>();
  private long nowMillis;
  private final RequestRetries attempts =
      new RequestRetries(
          this,
          RequestRetriesWorld.DEFAULTS,
          Optional.empty(),
          new Clocks(
              InstantSource.system(), () -> nowMillis * 1_000_000, time -> after(time.toMillis())),
          () -> {});

  private int writeMillis = 1;
  private boolean isFirstFrozen;
  private int turn;
  private int sentToFirst;
  private int probes;

  @Test
  void slowNodesThatAnswerGetNoProbes() {
    writeMillis = 500;
    run(1_000);
    probes = 0;

    run(5_000);

    assertThat(probes).isZero();
  }

  @Test
  void aFrozenNodeGetsNoRequestsAfterTheHedgeDelay() {
    run(1_000);
    isFirstFrozen = true;
    run(230); // The first request reaches it within 30 ms.
    sentToFirst = 0;

    run(1_000);

    assertThat(sentToFirst).isZero();
  }

  private void run(long millis) {
    for (long i = 0; i < millis; i++) {
      if (nowMillis % 10 == 0) {
        var _ = attempts.send(WRITE, Sent.PLAIN, RetryRule.REPEATABLE);
      }
      Optional.ofNullable(moments.remove(++nowMillis)).ifPresent(due -> due.complete(null));
    }
  }

  private CompletionStage<Void> after(long millis) {
    return moments.computeIfAbsent(nowMillis + millis, due -> new CompletableFuture<>()).copy();
  }

  @Override
  public CompletionStage<AsyncResultSet> execute(Statement<?> statement) {
    Node node = requireNonNullElseGet(statement.getNode(), () -> NODES.get(turn++ % NODES.size()));
    boolean isProbe = !((SimpleStatement) statement).getQuery().equals(WRITE.getQuery());
    probes += isProbe ? 1 : 0;
    sentToFirst += !isProbe && node.equals(FIRST) ? 1 : 0;
    return isFirstFrozen && node.equals(FIRST)
        ? new CompletableFuture<>()
        : after(isProbe ? 1 : writeMillis).thenApply(due -> RequestRetriesWorld.answerOf(node));
  }

  @Override
  public List<Node> plan(Statement<?> statement) {
    return NODES;
  }

  @Override
  public boolean hasSeveralNodes() {
    return true;
  }
}
