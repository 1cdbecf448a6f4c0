// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.load.ClosedLoop;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Appends single events to streams through the HTTP API of the cluster application. Each client is
 * a thread that blocks: Java's asynchronous client needs more than half as much CPU time for a
 * request as the node does, and both may share a machine.
 */
final class HttpAppends {
  /** The size of a request's body. */
  static final int BODY_BYTES = 470;

  private static final int TIMEOUT_MILLIS = 60_000;
  private static final String BODY = "{\"type\":\"Written\",\"data\":\"%s\"}";
  private static final byte[] EVENT =
      String.format(
              Locale.ROOT,
              BODY,
              "x".repeat(BODY_BYTES - String.format(Locale.ROOT, BODY, "").length()))
          .getBytes(UTF_8);

  static {
    // By default, only five idle connections to a node are kept, and a request without an answer
    // is sent again.
    System.setProperty("http.maxConnections", "10000");
    System.setProperty("sun.net.http.retryPost", "false");
  }

  private final List<URI> nodes;
  private final int streams;
  private final AtomicInteger next = new AtomicInteger();

  /**
   * @param nodes get the requests in turn
   * @param streams the number of streams, which get the events in turn
   */
  HttpAppends(List<URI> nodes, int streams) {
    this.nodes = List.copyOf(nodes);
    this.streams = streams;
  }

  /**
   * Runs this number of clients, each of which waits for every answer. Fails if an event is not
   * stored.
   */
  Measurement measure(int clients, Duration window) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    try {
      return ClosedLoop.measure(
          clients,
          new Measurement.Recorder(window, List.of()),
          client -> CompletableFuture.runAsync(this::append, threads));
    } finally {
      threads.shutdownNow();
    }
  }

  private void append() {
    int number = next.getAndIncrement() & Integer.MAX_VALUE;
    URI stream = nodes.get(number % nodes.size()).resolve("/api/streams/http-" + number % streams);
    try {
      post(stream);
    } catch (IOException e) {
      throw new UncheckedIOException("%s gave no answer".formatted(stream), e);
    }
  }

  private static void post(URI stream) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) stream.toURL().openConnection();
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setRequestProperty("Accept", "application/json");
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setDoOutput(true);
    try (OutputStream body = connection.getOutputStream()) {
      body.write(EVENT);
    }
    int status = connection.getResponseCode();
    // The connection is used again only if the answer was read to its end.
    try (InputStream body =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      byte[] answer = body == null ? new byte[0] : body.readAllBytes();
      if (status != HttpURLConnection.HTTP_CREATED) {
        throw new IllegalStateException(
            "%s answered %s: %s".formatted(stream, status, new String(answer, UTF_8)));
      }
    }
  }
}
