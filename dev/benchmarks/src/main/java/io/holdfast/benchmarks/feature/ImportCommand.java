// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.datastax.oss.driver.api.core.CqlSession;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.benchmarks.database.CassandraFlush;
import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.ClassPaths;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.embedded.EmbeddedCassandra;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the last run of an import, from the start of the tool's process to its end. Both tools
 * take turns on one keyspace, which the baseline has created.
 */
@Command(
    name = "import",
    description =
        "How long an application stops for the last run of an import, when 1 %% of its ids have changed.",
    mixinStandardHelpOptions = true)
public final class ImportCommand implements Callable<Integer> {
  private static final List<String> IMPORT = List.of("import", "pekko-cassandra");

  @Option(
      names = "--ids",
      paramLabel = "N",
      description =
          "Persistence ids. Each fourth has a snapshot, and each twentieth a deletion (default: ${DEFAULT-VALUE}).")
  private int ids = 100_000;

  @Option(
      names = "--events",
      paramLabel = "N",
      description = "Events of 200 bytes in each id (default: ${DEFAULT-VALUE}).")
  private int events = 10;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Last runs of each tool (default: ${DEFAULT-VALUE}).")
  private int rounds = 2;

  @Option(
      names = "--baseline",
      paramLabel = "FOLDER",
      description = "An earlier clone of this project, whose tool is measured too.")
  private @Nullable Path baseline;

  /** Each run changes another hundredth of the ids. */
  private int round;

  @Override
  public Integer call() throws Exception {
    if (ids < 100 || events < 2 || rounds < 1 || rounds > 33) {
      throw new IllegalArgumentException(
          "--ids is %s, --events %s and --rounds %s; give at least 100, at least 2, and 1-33"
              .formatted(ids, events, rounds));
    }
    Path own = ClassPaths.self().resolve("../../../..").normalize();
    Path first = baseline == null ? own : baseline.toAbsolutePath();
    for (Path clone : List.of(first, own)) {
      run(clone, List.of("--version")); // builds the tool
    }
    try (EmbeddedCassandra cassandra = CassandraNodes.single().start();
        CqlSession session = HoldfastNode.contact(cassandra).connect()) {
      PeerRows rows = new PeerRows(session);
      if (baseline != null) {
        run(first, on(cassandra, IMPORT)); // creates a keyspace that both tools can use
        run(own, on(cassandra, List.of("schema", "migrate"))); // only adds the missing columns
      }
      fill(rows);
      timed("first import", own, cassandra, (long) ids * events - (ids + 19) / 20);
      double before = 0;
      double now = 0;
      for (int i = 0; i < rounds; i++) {
        // The guide asks for such a run. It also catches up with the baseline's changes.
        afterChanges("run before the stop", own, rows, cassandra);
        now += afterChanges("last run, holdfast", own, rows, cassandra);
        before += baseline == null ? 0 : afterChanges("last run, baseline", first, rows, cassandra);
      }
      if (baseline != null) {
        System.out.printf(
            Locale.ROOT,
            "Means: %.1f s and %.1f s, %.1f times as fast%n",
            before / rounds,
            now / rounds,
            before / now);
      }
    }
    return 0;
  }

  private void fill(PeerRows rows) {
    for (int id = 0; id < ids; id++) {
      rows.events(id, 1, events);
      if (id % 4 == 0) {
        rows.snapshot(id, events / 2);
      }
      if (id % 20 == 0) {
        rows.deleteTo(id, 1);
      }
    }
    rows.finish();
  }

  /** Returns the seconds. */
  private double afterChanges(String title, Path clone, PeerRows rows, EmbeddedCassandra cassandra)
      throws Exception {
    int changed = ids / 100;

    CassandraFlush.of(cassandra.pid());
    for (int id = round * changed; id < (round + 1) * changed; id++) {
      rows.events(id, events + 1L, events + 1L);
    }
    rows.finish();
    round++;
    return timed(title, clone, cassandra, changed);
  }

  private double timed(String title, Path clone, EmbeddedCassandra cassandra, long newEvents)
      throws Exception {
    long began = System.nanoTime();
    String output = run(clone, on(cassandra, IMPORT));
    double seconds = (System.nanoTime() - began) / 1e9;
    JsonNode report = new ObjectMapper().readTree(output);
    if (report.get("ids").asInt() != ids || report.get("eventsWritten").asLong() != newEvents) {
      throw new IllegalStateException(
          "expected %s ids and %s new events: %s".formatted(ids, newEvents, output));
    }
    String estimate =
        report.has("expectedStopSeconds")
            ? " (expects %s s + %s ms for each changed id)"
                .formatted(report.get("expectedStopSeconds"), report.get("millisPerChangedId"))
            : "";
    System.out.printf(Locale.ROOT, "%s: %.1f s%s%n", title, seconds, estimate);
    return seconds;
  }

  private static List<String> on(EmbeddedCassandra cassandra, List<String> command) {
    Contact contact = HoldfastNode.contact(cassandra);
    return Stream.concat(
            command.stream(),
            Stream.of("--yes", "--json", "--contact-points", contact.host() + ":" + contact.port()))
        .toList();
  }

  /** Runs the tool of a clone with 256 MB of heap, and returns its output. */
  private static String run(Path clone, List<String> arguments) throws Exception {
    List<String> command = new ArrayList<>(arguments);
    command.add(0, clone.resolve("holdfast").toString());
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    if (!arguments.contains("--version")) { // Maven needs more.
      builder.environment().put("JDK_JAVA_OPTIONS", "-Xmx256m");
    }
    Process process = builder.start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException("%s has failed: %s".formatted(command, output));
      }
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
