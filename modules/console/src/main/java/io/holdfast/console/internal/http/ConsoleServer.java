// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.typesafe.config.Config;
import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.cassandra.ReadOnlyUse;
import io.holdfast.internal.query.ToolSystems;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running console, in a service or in the command-line tool.
 *
 * @param link opens the page, and has the token in its fragment, which browsers do not send
 */
public record ConsoleServer(ServerBinding binding, URI link) implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);
  private static final Duration LAST_REQUESTS = Duration.ofSeconds(1);
  private static final long TIMEOUT_SECONDS = 120;

  /**
   * Starts the server, and waits until it listens.
   *
   * @param store the path of the store's sections
   * @param service has the serializer and the keys; {@code null} in the tool
   */
  public static ConsoleServer start(
      ActorSystem<?> system, Config config, String store, @Nullable EventStore service) {
    ConsoleSettings settings = ConsoleSettings.of(config);
    ConsoleRoutes routes = new ConsoleRoutes(system, settings);
    if (ReadOnlyUse.isOf(system)) {
      return bind(system, settings, routes.route(system, store, service));
    }
    ActorSystem<?> reading =
        Adapter.toTyped(ToolSystems.startReadOnlyBeside(system.classicSystem()));
    try {
      ConsoleServer server = bind(system, settings, routes.route(reading, store, service));
      server.binding().whenTerminated().whenComplete((done, failure) -> reading.terminate());
      return server;
    } catch (RuntimeException e) {
      reading.terminate();
      throw e;
    }
  }

  private static ConsoleServer bind(ActorSystem<?> system, ConsoleSettings settings, Route route) {
    HttpSettings http = settings.http();
    ServerBinding binding =
        await(
            Server.bindApart(system, http, settings.pekko(), route),
            "The console cannot listen on %s:%s; choose another holdfast.console.port or host"
                .formatted(http.host(), http.port()));
    binding.addToCoordinatedShutdown(LAST_REQUESTS, system);
    URI address = http.address(binding.localAddress());
    URI link = URI.create(address + "/#token=" + http.token());
    LOG.info(
        "The console is at {} ({})",
        settings.isTokenGenerated() ? link : address,
        settings.actions() ? "actions are allowed" : "read-only");
    return new ConsoleServer(binding, link);
  }

  private static <T> T await(CompletionStage<T> stage, String otherwise) {
    try {
      return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the console was starting", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalArgumentException(otherwise, e);
    }
  }

  @Override
  public void close() {
    var _ = binding.terminate(LAST_REQUESTS);
  }
}
