// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A process of a {@link Kubelet}. */
record Pod(String name, String app, String ip, Process process, Path log) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  String output() throws IOException {
    return new String(Files.readAllBytes(log), UTF_8);
  }

  int exitCode() throws Exception {
    return Patience.get(process.onExit()).exitValue();
  }

  void awaitReady() {
    await()
        .pollInterval(Duration.ofMillis(300))
        .failFast(name + " has ended", () -> !process.isAlive())
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> get(Kubelet.MANAGEMENT, "/ready"));
  }

  /** Waits until exactly these pods are the active members of its cluster. */
  void awaitMembers(List<Pod> pods) {
    await()
        .untilAsserted(() ->
            assertThat(
                    new ObjectMapper()
                        .readTree(get(Kubelet.MANAGEMENT, "/bootstrap/seed-nodes"))
                        .findValuesAsText("node"))
                .map(node -> URI.create(node).getHost())
                .containsExactlyInAnyOrderElementsOf(pods.stream().map(Pod::ip).toList()));
  }

  /** The body of a response, which must be a success. */
  String get(int port, String path) throws Exception {
    return send(HttpRequest.newBuilder(), port, path);
  }

  String put(int port, String path, String json) throws Exception {
    return send(
        HttpRequest.newBuilder()
            .header("Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString(json)),
        port,
        path);
  }

  private String send(HttpRequest.Builder request, int port, String path) throws Exception {
    URI address = URI.create("http://%s:%s%s".formatted(ip, port, path));
    HttpResponse<String> response =
        HTTP.send(
            request.uri(address).timeout(Patience.LIMIT).build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as("%s: %s", address, response.body()).isIn(200, 202);
    return response.body();
  }
}
