// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.console.internal.common.Json;
import io.holdfast.sample.DemoMain;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./demo serve} as a process, and its end. */
@Tag("slow")
@Tag("sample")
class ServeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Pattern NODE = Pattern.compile("(?m)^Node \\d +(http://\\S+)");
  private static final int STREAMS = 20;
  private static final String EVENT = "{\"type\":\"A\"}";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir private Path folder;

  private Process serve(Path output, String... options) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-Xmx128m",
            "-Dholdfast.demo.log=" + folder.resolve("demo.log"),
            "-cp",
            System.getProperty("java.class.path"),
            DemoMain.class.getName(),
            "serve",
            "--http-port=0"));
    command.addAll(List.of(options));
    ProcessBuilder process = new ProcessBuilder(command);
    // This variable reaches the nodes, too. They live too briefly for the second compiler.
    process.environment().put("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
    return process.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  private static void stop(Process serve) {
    serve.descendants().forEach(ProcessHandle::destroyForcibly);
    serve.destroyForcibly();
  }

  /** With a Cassandra of its own, which takes a minute. */
  @Tag("exhaustive")
  @Test
  void saysThatCassandraHasEndedAndEnds() throws Exception {
    Path output = folder.resolve("output");
    Process serve = serve(output, "--nodes=1");
    try {
      await()
          .atMost(Patience.WHOLE_JOB)
          .until(() -> !serve.isAlive() || Files.readString(output).contains("Open "));
      String started = Files.readString(output);
      // The output names the processes of the nodes. Cassandra's is the other one.
      ProcessHandle cassandra =
          serve
              .children()
              .filter(child -> !started.contains("(process %s)".formatted(child.pid())))
              .findFirst()
              .orElseThrow(() -> new AssertionError(started));

      cassandra.destroyForcibly();

      assertThat(Patience.get(serve.onExit()).exitValue()).isEqualTo(1);
      assertThat(Files.readString(output))
          .containsPattern(
              "Cassandra +has ended: exit code 137, signal 9; its log is .*cassandra.log. The nodes are stopped");
    } finally {
      stop(serve);
    }
  }

  /** Serves nodes that use the shared Cassandra. */
  private Process serveNodes(Path output, int size) throws IOException {
    return serve(
        output,
        "--nodes=" + size,
        "--contact-points=%s:%s"
            .formatted(
                CASSANDRA.contactPoint().getHostString(), CASSANDRA.contactPoint().getPort()),
        "--local-datacenter=" + CASSANDRA.localDatacenter(),
        "--keyspace=" + CASSANDRA.newKeyspaceName());
  }

  @Test
  void nodesLeaveWhenToldToAndEndWithTheProcessThatStartedThemHoweverItDies()
      throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    Process serve = serveNodes(output, 2);
    try {
      await()
          .atMost(Patience.WHOLE_JOB)
          .until(() -> !serve.isAlive() || Files.readString(output).contains("Open "));
      List<ProcessHandle> nodes = serve.descendants().toList();
      assertThat(nodes).as(Files.readString(output)).hasSize(2);
      letTheSecondLeave(nodesWithStreams(output));
      await().until(() -> nodes.stream().filter(ProcessHandle::isAlive).count() == 1);
      await()
          .untilAsserted(() ->
              assertThat(Files.readString(output))
                  .containsPattern("Node 2 +has ended: exit code 0; its log is .*node-2.log"));

      serve.destroyForcibly();

      await().until(() -> nodes.stream().noneMatch(ProcessHandle::isAlive));
    } finally {
      stop(serve);
    }
  }

  /** Stand-ins serve its streams, until the others have removed it after some 20 seconds. */
  @Tag("exhaustive")
  @Test
  void streamsOfAKilledNodeGoOnWithAllTheirEvents() throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    Process serve = serveNodes(output, 3);
    try {
      await()
          .atMost(Patience.WHOLE_JOB)
          .until(() -> !serve.isAlive() || Files.readString(output).contains("Open "));
      List<String> nodes = nodesWithStreams(output);
      String killed = cluster(nodes.get(1)).path("self").asText();

      stopMember(nodes.get(0), killed, "kill");

      for (int i = 0; i < STREAMS; i++) {
        String stream = nodes.get(0) + "/api/streams/s-" + i;
        // An earlier attempt may have stored the event. Because of its id, it is stored once.
        await()
            .until(
                () -> post(stream, "{\"id\":\"second\",\"type\":\"A\"}", "If-Match", "\"1\""),
                status -> status == 201 || status == 200);
        assertThat(get(stream + "/version")).contains("\"version\":2");
      }
      await().untilAsserted(() -> assertStory(cluster(nodes.get(0)).path("story"), killed));
      assertThat(cluster(nodes.get(0)).path("story").findValuesAsText("what")).contains("failover");
    } finally {
      stop(serve);
    }
  }

  /** Appends an event to each stream. Returns the nodes when all of them host streams. */
  private static List<String> nodesWithStreams(Path output)
      throws IOException, InterruptedException {
    List<String> nodes =
        NODE.matcher(Files.readString(output)).results().map(result -> result.group(1)).toList();
    for (int i = 0; i < STREAMS; i++) {
      assertThat(post(nodes.get(i % nodes.size()) + "/api/streams/s-" + i, EVENT)).isEqualTo(201);
    }
    // The first node tells what it has seen.
    await().until(() -> cluster(nodes.get(0)).at("/shards/regions").asInt() == nodes.size());
    return nodes;
  }

  /** Its streams go on at the first. */
  private static void letTheSecondLeave(List<String> nodes)
      throws IOException, InterruptedException {
    String second = cluster(nodes.get(1)).path("self").asText();

    stopMember(nodes.get(0), second, "leave");

    await().until(() -> cluster(nodes.get(0)).path("members").size() == 1);
    for (int i = 0; i < STREAMS; i++) {
      String stream = nodes.get(0) + "/api/streams/s-" + i;
      assertThat(post(stream, EVENT)).isEqualTo(201);
      assertThat(get(stream + "/version")).contains("\"version\":2");
    }
    await().untilAsserted(() -> assertStory(cluster(nodes.get(0)).path("story"), second));
  }

  /** Lets a node stop another one. */
  private static void stopMember(String node, String address, String how) {
    String member =
        node + "/api/cluster/nodes/" + URLEncoder.encode(address, StandardCharsets.UTF_8);
    // A node that takes longer than two seconds to answer the other one is told of as 503: ask
    // again.
    await().until(() -> get(member + "/metrics").contains("appendsPerSecond"));
    await().until(() -> post(member + "/stop", "{\"how\":\"%s\"}".formatted(how)) != 503);
  }

  /** Who left, what moved, and how long that took. */
  private static void assertStory(JsonNode story, String left) {
    List<String> ofMember = new ArrayList<>();
    for (JsonNode entry : story) {
      if (entry.path("address").asText().equals(left)) {
        ofMember.add(0, entry.path("what").asText());
        assertThat(entry.path("millis").isNumber())
            .isEqualTo(List.of("Removed", "failover").contains(entry.path("what").asText()));
      }
    }
    assertThat(ofMember).contains("Up", "stopped").endsWith("Removed");
    assertThat(story)
        .anySatisfy(entry -> {
          assertThat(entry.path("what").asText()).isEqualTo("shards");
          assertThat(entry.path("from").asText()).isEqualTo(left);
          assertThat(entry.path("shards")).isNotEmpty();
          assertThat(entry.path("millis").isNumber()).isTrue();
        });
  }

  private static JsonNode cluster(String node) throws IOException, InterruptedException {
    return Json.MAPPER.readTree(get(node + "/api/cluster"));
  }

  /** Sends JSON, with further headers: a name, its value, and so on. */
  private static int post(String uri, String json, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(uri));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.send(
            request
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build(),
            HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  private static String get(String uri) throws IOException, InterruptedException {
    return HTTP.send(
            HttpRequest.newBuilder(URI.create(uri)).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }
}
