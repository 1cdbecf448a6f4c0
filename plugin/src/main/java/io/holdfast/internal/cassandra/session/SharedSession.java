// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultProtocolVersion;
import com.datastax.oss.driver.api.core.RequestThrottlingException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.session.throttling.Throttled;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import com.datastax.oss.driver.internal.core.session.throttling.ConcurrencyLimitingRequestThrottler;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests on a session of the application. Such a session seldom has a throttler, and then
 * its driver fails every request above the capacity of a connection. So the requests take turns
 * before they reach the driver. It also warns of harmful settings of the session. Thread-safe.
 */
public final class SharedSession {
  private static final Logger LOG = LoggerFactory.getLogger(SharedSession.class);

  private final CqlSession session;
  private final Duration maxWaitForTurn;
  private final RequestLimit turns;

  public SharedSession(CqlSession session, CassandraSettings settings, Duration maxWaitForTurn) {
    this.session = session;
    this.maxWaitForTurn = maxWaitForTurn;
    this.turns =
        new RequestLimit(
            settings.maxConcurrentRequests(),
            settings.maxQueuedRequests(),
            settings.path("cassandra"));
    warnOfDriverBugs((InternalDriverContext) session.getContext());
  }

  /** Holdfast's own sessions avoid these with {@link BoundedFrames} and {@link RequestQueue}. */
  private static void warnOfDriverBugs(InternalDriverContext driver) {
    if (driver.getProtocolVersion() == DefaultProtocolVersion.V5
        && !(driver.getFrameCodec() instanceof BoundedFrames)) {
      LOG.warn(
          "The application's session closes its connection whenever a conditional write times out,"
              + " which fails all requests on it. Open it with SessionSetup.sessionBuilder() instead"
              + " of CqlSession.builder(), or set datastax-java-driver.advanced.protocol.version ="
              + " V4");
    }
    if (driver.getRequestThrottler().getClass() == ConcurrencyLimitingRequestThrottler.class) {
      LOG.warn(
          "The application's session has the driver's ConcurrencyLimitingRequestThrottler. If its"
              + " limit is reached after an ALTER TABLE, all requests wait until they time out."
              + " Remove datastax-java-driver.advanced.throttler.class, or"
              + " spring.cassandra.request.throttler.type; Holdfast limits its own requests");
    }
  }

  /** Completes with whether the request had to wait. */
  private static final class Turn extends CompletableFuture<Boolean> implements Throttled {
    @Override
    public void onThrottleReady(boolean wasDelayed) {
      complete(wasDelayed);
    }

    @Override
    public void onThrottleFailure(RequestThrottlingException refusal) {
      completeExceptionally(refusal);
    }
  }

  public CompletionStage<AsyncResultSet> execute(Statement<?> statement) {
    Turn turn = new Turn();
    turns.register(turn);
    return (turn.isDone() ? turn : withTimeout(turn))
        .thenCompose(delayed -> session.executeAsync(statement))
        .whenComplete((rows, failure) -> turns.end(turn));
  }

  private CompletableFuture<Boolean> withTimeout(Turn turn) {
    return Stages.translated(
        Stages.limited(maxWaitForTurn, turn, SharedThreads.workers()),
        failure ->
            failure instanceof TimeoutException
                ? new RequestThrottlingException(
                    "the request has waited for its turn for " + maxWaitForTurn)
                : failure);
  }
}
