// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rewritten header has the write time of the old one, and must win wherever the two meet. */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
class RedactReplicasTest {
  /** Nothing in them repeats, so Cassandra's compression leaves them as they are. */
  private static final List<String> SECRETS = List.of("Zq81xWv7", "Jk52mPy9");

  private final Nodetool nodetool = new Nodetool();

  @Test
  void aReplicaThatMissedARedactionDoesNotUndoIt(@TempDir Path folder) throws Exception {
    var builder =
        EmbeddedCassandraCluster.builder()
            .nodes(3)
            .heap("512m")
            .setting("hinted_handoff_enabled", "false");
    nodetool.jvmOptions().forEach(builder::jvmOption);
    try (EmbeddedCassandraCluster cluster = builder.start()) {
      try (Application node = Application.start(RunbookTest.config(cluster.nodes()), "shop")) {
        get(node.store().ready());
        get(node.store().append(AppendEventInput.of("Ticket|1", "Set", String.join(" ", SECRETS))));
      }
      EmbeddedCassandra stale = cluster.node(2);
      try (CqlSession session = RunbookTest.connect(stale)) {
        UnseenNodes.execute(session, "SELECT * FROM shop.events"); // In place of a repair.
      }
      nodetool.run(stale, List.of("flush", "shop"));
      Tool tool = new Tool(cluster.node(0).contactPoint(), "shop");

      stale.stop();
      redact(tool, Files.writeString(folder.resolve("first"), SECRETS.get(0)));
      stale.restart();
      cluster.awaitAllUp(Patience.LIMIT);
      cluster.node(1).stop(); // Now each quorum includes the stale replica.
      redact(tool, Files.writeString(folder.resolve("second"), SECRETS.get(1)));

      assertThat(eventFiles(stale)).contains(SECRETS);
      nodetool.run(stale, List.of("flush", "shop"));
      nodetool.run(stale, List.of("garbagecollect", "-g", "CELL", "shop"));
      await()
          .ignoreExceptions()
          .until(() -> SECRETS.stream().noneMatch(eventFiles(stale)::contains));
      assertThat(tool.run("stream", "export", "Ticket|1").out()).contains("*** ***");
      Tool.Result verified = tool.run("verify");
      assertThat(verified.code()).as(verified.toString()).isZero();
    }
  }

  private static void redact(Tool tool, Path secret) {
    Tool.Result result = tool.run("redact", "--secret-file=" + secret, "--apply", "-y");
    assertThat(result.code()).as(result.toString()).isZero();
  }

  private static String eventFiles(EmbeddedCassandra node) throws IOException {
    StringBuilder bytes = new StringBuilder();
    try (Stream<Path> files = Files.walk(node.dataFolder().resolve("data/shop"))) {
      for (Path file : files.filter(one -> one.toString().matches(".*events-.*Data.db")).toList()) {
        bytes.append(Files.readString(file, ISO_8859_1));
      }
    }
    return bytes.toString();
  }
}
