// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The installed Prometheus, on loopback. It ends with this JVM at the latest. */
public final class Prometheus implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** One value of a query's result. */
  public record Sample(Map<String, String> labels, double value) {}

  private final String address = "127.0.0.1:" + FreePort.on("127.0.0.1");
  private final Process server;
  private final Thread hook;

  /** Starts it with a configuration file, beside which it keeps its data. */
  public Prometheus(Path configuration) throws IOException {
    Path log = configuration.resolveSibling("prometheus.log");
    server =
        start(
            log,
            "prometheus",
            "--config.file=" + configuration,
            "--storage.tsdb.path=" + configuration.resolveSibling("data"),
            "--web.listen-address=" + address);
    hook = new Thread(server::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(hook);
    await().until(() -> !server.isAlive() || Files.readString(log).contains("Server is ready"));
    if (!server.isAlive()) {
      throw new IOException("Prometheus has failed: " + Files.readString(log));
    }
  }

  /** The condition for {@code @EnabledIf}; see {@link Programs#canTest}. */
  public static boolean canTest() {
    return Programs.canTest(
        "prometheus", program("prometheus").isPresent() && program("promtool").isPresent());
  }

  /** Runs a file of rule tests with promtool, and returns its output, which it also logs. */
  public static String testRules(Path tests, Path log) throws IOException {
    Process tool = start(log, "promtool", "test", "rules", tests.toString());
    try {
      await().until(() -> !tool.isAlive());
      return Files.readString(log);
    } finally {
      tool.destroyForcibly();
    }
  }

  private static Optional<Path> program(String name) {
    return Programs.find(name, Path.of("/usr/local/bin")).findFirst();
  }

  private static Process start(Path log, String name, String... arguments) throws IOException {
    ProcessBuilder process = new ProcessBuilder(program(name).orElseThrow().toString());
    process.command().addAll(List.of(arguments));
    return process.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  /** Evaluates a query now. */
  public List<Sample> query(String promQl) {
    List<Sample> samples = new ArrayList<>();
    for (JsonNode series : get("query?query=" + URLEncoder.encode(promQl, UTF_8)).path("result")) {
      Map<String, String> labels = new TreeMap<>();
      series
          .path("metric")
          .properties()
          .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
      samples.add(new Sample(labels, series.at("/value/1").asDouble(Double.NaN)));
    }
    return samples;
  }

  /** The query of each loaded rule, by the rule's name. */
  public Map<String, String> rules() {
    Map<String, String> rules = new TreeMap<>();
    get("rules")
        .findParents("query")
        .forEach(rule -> rules.put(rule.path("name").asText(), rule.path("query").asText()));
    return rules;
  }

  private JsonNode get(String resource) {
    URI uri = URI.create("http://%s/api/v1/%s".formatted(address, resource));
    try (InputStream answer = uri.toURL().openStream()) {
      return JSON.readTree(answer).path("data");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(hook);
    server.destroyForcibly().onExit().join();
  }
}
