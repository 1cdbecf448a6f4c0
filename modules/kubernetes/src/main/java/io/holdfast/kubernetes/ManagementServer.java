// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Serves the probes and the node's {@link Report} at the pod's address. It ends with the actor
 * system, so Kubernetes restarts a node that the cluster has removed.
 */
final class ManagementServer {
  private static final String TEXT = "text/plain; charset=utf-8";

  private final Joining joining;
  private final Readiness readiness;
  private final Liveness liveness;
  private final HttpServer server;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> new Thread(task, "holdfast-management"));

  ManagementServer(PodSettings settings, Joining joining, Readiness readiness, Liveness liveness) {
    this.liveness = liveness;
    this.joining = joining;
    this.readiness = readiness;
    try {
      server = HttpServer.create(new InetSocketAddress(settings.ip(), settings.port()), 0);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "holdfast.kubernetes.port = %s: cannot be bound at %s (%s); give it a port that nothing else uses"
              .formatted(settings.port(), settings.ip(), e.getMessage()),
          e);
    }
  }

  void start() {
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  void stop() {
    server.stop(0);
    threads.shutdown();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      switch (exchange.getRequestURI().getPath()) {
        case "/alive" -> respond(exchange, liveness.problem());
        case "/ready" -> respond(exchange, readiness.problem());
        case Report.PATH -> respond(exchange, 200, "application/json", joining.report());
        default -> respond(exchange, 404, TEXT, "The probes are /ready and /alive");
      }
    }
  }

  private static void respond(HttpExchange exchange, Optional<String> problem) throws IOException {
    respond(exchange, problem.isEmpty() ? 200 : 503, TEXT, problem.orElse("OK"));
  }

  private static void respond(HttpExchange exchange, int status, String type, String text)
      throws IOException {
    byte[] body = text.getBytes(UTF_8);
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }
}
