// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.benchmarks.harness.Measurement;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpAppendsTest {
  private final Set<String> paths = ConcurrentHashMap.newKeySet();
  private final Set<Integer> sizes = ConcurrentHashMap.newKeySet();
  private volatile int status = 201;
  private HttpServer node;

  @BeforeEach
  void start() throws IOException {
    node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext("/", this::answer);
    node.start();
  }

  @AfterEach
  void stop() {
    node.stop(0);
  }

  private void answer(HttpExchange request) throws IOException {
    paths.add(request.getRequestURI().getPath());
    sizes.add(request.getRequestBody().readAllBytes().length);
    request.sendResponseHeaders(status, -1);
    request.close();
  }

  private HttpAppends appends(int streams) {
    InetSocketAddress address = node.getAddress();
    return new HttpAppends(
        List.of(
            URI.create(
                "http://%s:%s"
                    .formatted(address.getAddress().getHostAddress(), address.getPort()))),
        streams);
  }

  @Test
  void appendsEventsOfOneSizeToTheStreamsInTurn() throws Exception {
    Measurement measured = appends(2).measure(2, Duration.ZERO);
    assertThat(measured.count()).isPositive();
    assertThat(paths).containsExactlyInAnyOrder("/api/streams/http-0", "/api/streams/http-1");
    assertThat(sizes).containsExactly(HttpAppends.BODY_BYTES);
  }

  @Test
  void failsIfAnEventIsNotStored() {
    status = 503;
    assertThatThrownBy(() -> appends(1).measure(1, Duration.ZERO))
        .hasMessageContaining("answered 503");
  }
}
