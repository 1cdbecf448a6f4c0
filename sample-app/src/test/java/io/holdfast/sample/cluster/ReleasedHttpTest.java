// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.test.Patience;
import io.holdfast.test.Released;
import io.holdfast.testkit.CassandraExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.yaml.snakeyaml.Yaml;

/**
 * The HTTP operations that clients may rely on. They come from the OpenAPI document, and a real
 * node confirms each of them: a route refuses an unknown parameter before it does anything, and
 * names the parameters that it knows. A {@link ReleasedClient} checks the answers.
 */
@Tag("slow")
class ReleasedHttpTest {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static Node node;
  private static JsonNode document;
  private static ReleasedClient client;

  @BeforeAll
  static void startNode() throws Exception {
    // This starts Cassandra, which could otherwise take the port that is chosen below.
    Config driver = CASSANDRA.config().withOnlyPath("datastax-java-driver");

    String settings =
        """
        holdfast.cassandra.keyspace = %s
        holdfast.sample.http { port = 0, token = "" }
        pekko {
          remote.artery.canonical.port = 0
          management.http.port = %s
          coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off, run-by-jvm-shutdown-hook = off }
        }
        """
            .formatted(CASSANDRA.newKeyspaceName(), FreePorts.take(1).get(0));
    node =
        Node.start(
            ConfigFactory.load(
                ConfigFactory.parseString(settings)
                    .withFallback(driver)
                    .withFallback(ConfigFactory.parseResources("node.conf"))));
    Cluster cluster = Cluster.get(node.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    await()
        .ignoreExceptions()
        .until(() -> send("GET", node.managementAddress() + "/ready").statusCode() == 200);
    client = new ReleasedClient(node.httpAddress().toString());
    // Jackson's own reader of YAML does not resolve aliases.
    Object yaml = new Yaml().load(send("GET", node.httpAddress() + "/openapi.yaml").body());
    document = new ObjectMapper().valueToTree(yaml);
  }

  @AfterAll
  static void stopNode() throws Exception {
    node.system().terminate();
    Patience.get(node.system().getWhenTerminated());
  }

  @Test
  void keepsOperationsAndParameters() throws Exception {
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : document.required("paths").properties()) {
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        if (operation.getValue().has("responses")) {
          List<JsonNode> parameters = new ArrayList<>();
          path.getValue().path("parameters").forEach(one -> parameters.add(resolved(one)));
          operation.getValue().path("parameters").forEach(one -> parameters.add(resolved(one)));
          String method = operation.getKey().toUpperCase(Locale.ROOT);
          confirm(method, path.getKey(), parameters);
          lines.addAll(describe(method + " " + path.getKey(), operation.getValue(), parameters));
        }
      }
    }
    for (String path : List.of("/", "/metrics", "/openapi.yaml")) {
      assertThat(send("GET", node.httpAddress() + path).statusCode()).as(path).isEqualTo(200);
      lines.add("GET " + path);
    }
    for (String path : List.of("/alive", "/ready")) {
      assertThat(send("GET", node.managementAddress() + path).statusCode()).as(path).isEqualTo(200);
      lines.add("GET " + path + " on the management port");
    }
    Released.named("http").check(lines);
  }

  @Test
  void appendsAndReads() throws Exception {
    client.appendsAndReads();
  }

  @Test
  void listsStreamsInPages() throws Exception {
    client.listsStreamsInPages();
  }

  @Test
  void importsAnEmptyLog() throws Exception {
    client.importsAnEmptyLog();
  }

  @Test
  void importsALogWithADuplicate() throws Exception {
    client.importsALogWithADuplicate();
  }

  /** The line of the operation names its required parameters, so a new one changes that line. */
  private static List<String> describe(String name, JsonNode operation, List<JsonNode> parameters) {
    List<String> lines = new ArrayList<>();
    SortedSet<String> required = new TreeSet<>();
    for (JsonNode parameter : parameters) {
      String place = parameter.required("in").asText();
      if (place.equals("path")) {
        continue;
      }
      String parameterName = parameter.required("name").asText();
      JsonNode schema = resolved(parameter.path("schema"));
      String line = String.join(" ", name, place, parameterName);
      lines.add(
          line
              + (" " + schema.path("type").asText("JSON"))
              + (schema.has("default") ? ", default " + schema.get("default").asText() : ""));
      schema.path("enum").forEach(value -> lines.add(line + " = " + value.asText()));
      if (parameter.path("required").asBoolean()) {
        required.add(parameterName);
      }
    }
    resolved(operation.path("requestBody"))
        .path("content")
        .fieldNames()
        .forEachRemaining(type -> lines.add(name + " body " + type));
    lines.add(name + (required.isEmpty() ? "" : " requires " + String.join(" ", required)));
    return lines;
  }

  /** Asserts that the node has the route, with exactly these query parameters. */
  private static void confirm(String method, String path, List<JsonNode> parameters)
      throws Exception {
    List<String> names =
        parameters.stream()
            .filter(parameter -> parameter.path("in").asText().equals("query"))
            .map(parameter -> parameter.path("name").asText())
            .sorted()
            .toList();
    String target = path.replaceAll("\\{\\w+}", "order-1") + "?unknown=1";

    HttpResponse<String> answer = send(method, node.httpAddress() + target);

    assertThat(answer.statusCode()).as("%s %s", method, path).isEqualTo(400);
    if (!method.equals("HEAD")) {
      assertThat(answer.body())
          .as("%s %s", method, path)
          .contains(names.isEmpty() ? "no parameters" : "are: " + String.join(", ", names) + '"');
    }
  }

  private static JsonNode resolved(JsonNode part) {
    return part.has("$ref") ? document.at(part.get("$ref").asText().substring(1)) : part;
  }

  private static HttpResponse<String> send(String method, String address) throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create(address))
            .timeout(Patience.LIMIT)
            .method(method, BodyPublishers.noBody())
            .build(),
        BodyHandlers.ofString());
  }
}
