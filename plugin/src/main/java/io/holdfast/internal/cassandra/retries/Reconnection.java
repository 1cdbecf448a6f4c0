// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.internal.core.context.EventBus;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import com.datastax.oss.driver.internal.core.metadata.NodeStateEvent;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.metrics.Measurements;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a session back that has lost all its connections. It {@linkplain NodeSearch searches} for
 * Cassandra, and admits requests again only after it has found the same store. This also holds if
 * the driver reconnects by itself, because another Cassandra may have the former address.
 * Thread-safe.
 */
public final class Reconnection {
  private static final Logger LOG = LoggerFactory.getLogger(Reconnection.class);

  private final ActorSystem system;
  private final CqlSession session;
  private final Duration interval;
  private final Duration timeout;
  private final Supplier<CompletionStage<Void>> sameStore;
  private final MessageDispatcher blocking;
  private final NodeSearch search;

  /** The check since the last loss, which has succeeded or is in flight; null if one is due. */
  private final AtomicReference<@Nullable CompletableFuture<Void>> storeCheck =
      new AtomicReference<>(CompletableFuture.completedFuture(null));

  private volatile List<String> searchFailures = List.of();

  private volatile CompletableFuture<Void> searching = CompletableFuture.completedFuture(null);

  /**
   * Does nothing until {@link #watch} is called.
   *
   * @param sameStore fails unless the session reads the store that it read at first
   */
  public Reconnection(
      ActorSystem system,
      CqlSession session,
      CassandraSettings settings,
      Supplier<CompletionStage<Void>> sameStore) {
    this.system = system;
    this.session = session;
    this.interval = settings.connectRetryInterval();
    this.timeout =
        session
            .getContext()
            .getConfig()
            .getProfile(settings.driverProfile())
            .getDuration(DefaultDriverOption.REQUEST_TIMEOUT);
    this.sameStore = sameStore;
    this.blocking = system.dispatchers().lookup(Dispatchers.DefaultBlockingDispatcherId());
    this.search = new NodeSearch(session, blocking);
  }

  /** Begins to watch the connections, and returns the action that ends this. */
  public Runnable watch() {
    Cancellable searches =
        system.scheduler().scheduleWithFixedDelay(interval, interval, this::searchIfLost, blocking);
    EventBus events = ((InternalDriverContext) session.getContext()).getEventBus();
    Object listener = events.register(NodeStateEvent.class, event -> noticeLoss());
    noticeLoss();
    return () -> {
      searches.cancel();
      events.unregister(listener, NodeStateEvent.class);
    };
  }

  private boolean isLost() {
    return session.getMetadata().getNodes().values().stream()
        .noneMatch(
            node -> node.getDistance() == NodeDistance.LOCAL && node.getOpenConnections() > 0);
  }

  private void noticeLoss() {
    if (isLost()) {
      storeCheck.set(null);
    }
  }

  private void searchIfLost() {
    if (!isLost() || session.isClosed()) {
      searchFailures = List.of();
    } else if (searching.isDone()) {
      searching =
          CompletableFuture.completedFuture(search)
              .thenCompose(NodeSearch::run)
              .exceptionally(failure -> List.of(Stages.unwrap(failure).toString()))
              .thenAccept(this::searched);
    }
  }

  private void searched(List<String> failures) {
    if (!failures.isEmpty() && !failures.equals(searchFailures)) {
      LOG.warn("Cannot reconnect to Cassandra; attempts go on: {}", failures);
    }
    searchFailures = failures;
  }

  /**
   * Completes when a request may be sent. After a loss, the first caller starts the check of the
   * store, and the others share it. Fails with a {@link StorageException} without effect.
   */
  public CompletionStage<Void> admission() {
    while (true) {
      CompletableFuture<Void> current = storeCheck.get();
      if (current != null) {
        return current;
      }
      CompletableFuture<Void> next = new CompletableFuture<>();
      if (storeCheck.compareAndSet(null, next)) {
        checkStore(next);
        return next;
      }
    }
  }

  private void checkStore(CompletableFuture<Void> result) {
    CompletableFuture<Void> read =
        CompletableFuture.completedFuture(sameStore).thenCompose(Supplier::get);
    // To the driver, a timeout of zero means none.
    CompletionStage<Void> limited =
        timeout.isZero() ? read : Stages.limited(timeout, read, SharedThreads.workers());
    limited.whenComplete((same, failure) -> {
      if (failure == null) {
        result.complete(null);
      } else {
        storeCheck.compareAndSet(result, null);
        result.completeExceptionally(refusal(Stages.unwrap(failure)));
      }
    });
  }

  private StorageException refusal(Throwable cause) {
    List<String> known = isLost() ? searchFailures : List.of();
    String message =
        "Cassandra never saw the request, because this node has not reconnected: %s%s"
            .formatted(
                known.isEmpty() ? "" : known + ", ",
                cause instanceof StorageException ? cause.getMessage() : cause);
    Failures.problem(cause).ifPresent(problem -> Measurements.get(system).report(problem, message));
    return new StorageException(message, Effect.NONE, cause);
  }
}
