// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.HoldfastMain;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.feed.FeedOffset;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports many events in a process with 128 MB of heap, and prints the times. The properties {@code
 * import.ids} and {@code import.events} set the number of ids, and of events of each.
 */
@Tag("exhaustive")
class LargeImportTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private final OldTables old = new OldTables(CASSANDRA.session(), CASSANDRA.newKeyspaceName());

  @Test
  void importsAMillionEvents(@TempDir Path folder) throws Exception {
    int ids = Integer.getInteger("import.ids", 10_000);
    int events = Integer.getInteger("import.events", 100);
    fill(ids, 1, events);
    assertThat(timed("import", folder).get("eventsWritten").asInt()).isEqualTo(ids * events);
    fill(ids / 10, events + 1, events + 1);
    JsonNode last = timed("last pass", folder);
    assertThat(last.get("eventsWritten").asInt()).isEqualTo(ids / 10);
    assertThat(last.get("events").asInt()).isEqualTo(2 * (ids / 10));
    assertThat(timed("verification", folder, "--verify").get("events").asInt())
        .isEqualTo(ids * events + ids / 10);
  }

  @Test
  void goesOnAfterCtrlCAndAfterAKill(@TempDir Path folder) throws Exception {
    fill(40, 1, 1_500);
    Path out = folder.resolve("out");
    for (Consumer<Process> end :
        List.<Consumer<Process>>of(Process::destroy, Process::destroyForcibly)) {
      long before = importedIds();
      Process process = start(out, "--rate", "5000", "--parallel", "4");
      try {
        await().until(() -> importedIds() > before + 5);
      } finally {
        end.accept(process);
      }
      assertThat(Patience.get(process.onExit()).exitValue()).isNotZero();
    }
    JsonNode rest = tool.run(old.command("--json")).json();
    assertThat(rest.get("eventsWritten").asInt()).isBetween(1, 59_999);
    assertThat(tool.run(old.command("--verify")).out())
        .contains("60,000 events", "All ids are equal");
    Imported.recover(tool, IntStream.range(0, 40).mapToObj(id -> "Order|" + id).toList());
    assertThat(Imported.feed(tool, FeedOffset.beginning())).hasSize(60_000);
    assertThat(Imported.feed(tool, FeedOffset.parse(rest.get("offset").asText()))).isEmpty();
  }

  /** Cassandra fails a read that passes 100,000 tombstones. */
  @Test
  void readsSnapshotsAmongManyDeletedOnes() throws Exception {
    old.snapshot("busy", 1, 1);
    old.deleteSnapshots("busy", 2, 101_001);
    LongStream.rangeClosed(101_002, 101_004).forEach(nr -> old.snapshot("busy", nr, nr));
    old.deleteTo("busy", 101_004);
    Tool.Result first = tool.run(old.command("--json"));
    assertThat(first.code()).as(first.out() + first.err()).isEqualTo(ExitCode.FINE);
    assertThat(first.json().get("snapshotsWritten").asInt()).isEqualTo(4);

    old.deleteSnapshots("busy", 101_002, 101_004);
    Tool.Result second = tool.run(old.command());
    assertThat(second.code()).as(second.out() + second.err()).isEqualTo(ExitCode.FINE);
    try (KeyspaceReader keyspace = tool.open()) {
      assertThat(Patience.get(keyspace.readSnapshotTimes("busy"))).containsOnlyKeys(1L);
    }
  }

  private long importedIds() {
    try {
      return CASSANDRA
          .session()
          .execute("SELECT * FROM " + tool.keyspace() + ".streams")
          .all()
          .size();
    } catch (InvalidQueryException notYet) {
      return 0;
    }
  }

  private void fill(int ids, int first, int last) throws Exception {
    Deque<CompletionStage<?>> open = new ArrayDeque<>();
    for (int id = 0; id < ids; id++) {
      for (int from = first; from <= last; from += 100) {
        open.add(
            CASSANDRA
                .session()
                .executeAsync(
                    old.batch("Order|" + id, 0, from, Math.min(last, from + 99), "a", 200)));
        if (open.size() > 8) {
          Patience.get(open.remove());
        }
      }
    }
    for (CompletionStage<?> write : open) {
      Patience.get(write);
    }
  }

  private JsonNode timed(String title, Path folder, String... options) throws Exception {
    Path out = folder.resolve("out");
    long began = System.nanoTime();
    Process process = start(out, options);
    try {
      assertThat(Patience.get(process.onExit()).exitValue()).as(Files.readString(out)).isZero();
    } finally {
      process.destroyForcibly();
    }
    System.out.printf(Locale.ROOT, "%s: %.1f s%n", title, (System.nanoTime() - began) / 1e9);
    return new ObjectMapper().readTree(out.toFile());
  }

  private Process start(Path out, String... options) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx128m", "-cp", System.getProperty("java.class.path")));
    command.add(HoldfastMain.class.getName());
    command.addAll(List.of(old.command(options)));
    command.addAll(List.of("--json", "--keyspace", tool.keyspace(), "--contact-points"));
    command.add(tool.cassandra().getHostString() + ":" + tool.cassandra().getPort());
    return new ProcessBuilder(command)
        .redirectOutput(out.toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }
}
