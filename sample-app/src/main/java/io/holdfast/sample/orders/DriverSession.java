// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.orders;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.typesafe.config.ConfigRenderOptions;
import io.holdfast.cassandra.SessionSetup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * A session of the application's own, beside that of the event store and with its settings. It is
 * opened on first use, and closed with the actor system. Thread-safe.
 */
public final class DriverSession {
  /** The settings of the driver, as JSON. */
  private final String settings;

  private final Function<CqlSession, CompletionStage<?>> prepare;
  private @Nullable CompletableFuture<CqlSession> session;

  /**
   * Creates a session, without a connection.
   *
   * @param prepare is called before the first use. If it fails, the next use opens a new session
   */
  public DriverSession(ActorSystem<?> system, Function<CqlSession, CompletionStage<?>> prepare) {
    this.settings =
        system
            .settings()
            .config()
            .withOnlyPath("datastax-java-driver")
            .root()
            .render(ConfigRenderOptions.concise());
    this.prepare = prepare;
    CoordinatedShutdown.get(system.classicSystem())
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "close-driver-session",
            this::close);
  }

  /** The open session. */
  public synchronized CompletionStage<CqlSession> get() {
    CompletableFuture<CqlSession> current = session;
    if (current == null || current.isCompletedExceptionally()) {
      current = open().toCompletableFuture();
      session = current;
    }
    return current;
  }

  /** The rows of all pages of a result. */
  public static CompletionStage<List<Row>> allRows(AsyncResultSet first) {
    return addRows(first, new ArrayList<>());
  }

  private static CompletionStage<List<Row>> addRows(AsyncResultSet page, List<Row> rows) {
    page.currentPage().forEach(rows::add);
    return page.hasMorePages()
        ? page.fetchNextPage().thenCompose(next -> addRows(next, rows))
        : CompletableFuture.completedFuture(rows);
  }

  private CompletionStage<CqlSession> open() {
    CompletionStage<CqlSession> opening;
    try {
      opening =
          SessionSetup.sessionBuilder()
              .withConfigLoader(DriverConfigLoader.fromString(settings))
              .buildAsync();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
    return opening.thenCompose(open ->
        prepare
            .apply(open)
            .handle((done, failure) -> {
              if (failure == null) {
                return CompletableFuture.completedFuture(open);
              }
              open.closeAsync();
              return CompletableFuture.<CqlSession>failedFuture(failure);
            })
            .thenCompose(stage -> stage));
  }

  private synchronized CompletionStage<Done> close() {
    CompletableFuture<CqlSession> current = session;
    if (current == null || !current.isDone() || current.isCompletedExceptionally()) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    return current
        .thenCompose(CqlSession::closeAsync)
        .handle((done, failure) -> Done.getInstance());
  }
}
