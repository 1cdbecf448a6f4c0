// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.RestorePreparation;
import io.holdfast.cli.verify.Damages;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores a backup into the keyspace that it came from, as {@code docs/operations/recovery.md}
 * describes it, after one of three replicas has missed deletions and take-overs. A second keyspace
 * has the same history, and is emptied with {@code TRUNCATE}.
 */
@Tag("exhaustive")
@Tag("alone")
class RestoreInPlaceTest {
  private static final String PREPARED = "prepared";
  private static final String TRUNCATED = "truncated";
  private static final List<String> KEYSPACES = List.of(PREPARED, TRUNCATED);
  private static final List<String> STREAMS =
      IntStream.range(0, 40).mapToObj(number -> "Order|" + number).toList();

  private final Nodetool nodetool = new Nodetool();
  private final EmbeddedCassandraCluster cluster = startCluster();
  private final Tool tool = new Tool(cluster.node(0).contactPoint(), PREPARED);

  private EmbeddedCassandraCluster startCluster() {
    var builder = EmbeddedCassandraCluster.builder().nodes(3).heap("512m");
    nodetool.jvmOptions().forEach(builder::jvmOption);
    return builder.start();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void keepsTheEventsThatARestoreAfterTruncateLoses(@TempDir Path backup) throws Exception {
    for (String keyspace : KEYSPACES) {
      appendToAll(keyspace, 2);
      appendToAll(keyspace, 1); // Claims each stream.
      for (EmbeddedCassandra node : cluster.nodes()) {
        nodetool.snapshot(node, keyspace, keyspace);
        copySnapshot(node, keyspace, backup);
      }
    }
    cluster.node(2).stop();
    for (String keyspace : KEYSPACES) {
      try (Application application = start(keyspace)) {
        for (String stream : STREAMS.subList(0, 20)) {
          get(application.store().deleteStream(stream, ExpectedVersion.any()));
        }
        for (String stream : STREAMS.subList(20, 40)) {
          application.append(stream, 1);
        }
      }
    }
    Tool.Result refused = tool.run("prepare-restore", "--yes");
    assertThat(refused.code()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("needs all replicas").doesNotContain("Dropped");
    cluster.node(2).restart();
    cluster.awaitAllUp(Patience.LIMIT);
    for (String keyspace : KEYSPACES) {
      nodetool.repair(cluster.node(0), keyspace);
    }

    Tool.Result prepared = tool.run("prepare-restore", "--yes");
    assertThat(prepared.code()).as(prepared.err()).isEqualTo(ExitCode.FINE);
    load(PREPARED, backup);
    assertThat(tool.run("verify").out()).contains("nothing found");
    try (CqlSession session = RunbookTest.connect(cluster.node(0))) {
      session.execute(
          "DELETE FROM %s.settings WHERE name = 'store-id' IF EXISTS".formatted(PREPARED));
    }
    assertThat(tool.run("unlock", "--yes").code()).isEqualTo(ExitCode.FINE);
    try (Application application = start(PREPARED)) {
      for (String stream : STREAMS) {
        assertThat(get(application.store().readStream(stream)).events()).as(stream).hasSize(3);
        assertThat(application.append(stream, 1)).as(stream).isEqualTo(4);
      }
      application.assertWhole(STREAMS);
    }

    try (CqlSession session = RunbookTest.connect(cluster.node(0))) {
      RestorePreparation.tables()
          .forEach(table -> session.execute("TRUNCATE %s.%s".formatted(TRUNCATED, table)));
    }
    load(TRUNCATED, backup);
    assertThat(new Tool(tool.cassandra(), TRUNCATED).run("verify").out()).contains("nothing found");
    try (Application application = start(TRUNCATED)) {
      List<CompletableFuture<Boolean>> emptied =
          STREAMS.subList(0, 20).stream()
              .map(stream ->
                  application
                      .store()
                      .appendBatch(AppendBatchInput.of(stream, List.of()))
                      .thenCompose(claimed -> application.store().readStream(stream))
                      .toCompletableFuture())
              .map(read -> read.handle((all, failure) -> all != null && all.events().isEmpty()))
              .toList();
      await("a restored stream that is deleted again")
          .until(() -> emptied.stream().anyMatch(one -> one.getNow(false)));
    }
  }

  private Application start(String keyspace) {
    return Application.start(RunbookTest.config(cluster.nodes()), keyspace);
  }

  private void appendToAll(String keyspace, int events) throws Exception {
    try (Application application = start(keyspace)) {
      for (String stream : STREAMS) {
        application.append(stream, events);
      }
    }
    // Only full claims leave the state of Paxos that this test is about.
    try (CqlSession session = RunbookTest.connect(cluster.node(0))) {
      Damages.removeSeals(session, keyspace);
    }
  }

  private Path folder(Path backup, EmbeddedCassandra node, String keyspace, String table) {
    return backup.resolve("%s/%s/%s".formatted(cluster.nodes().indexOf(node), keyspace, table));
  }

  private void copySnapshot(EmbeddedCassandra node, String keyspace, Path backup)
      throws IOException {
    try (Stream<Path> tables = Files.list(node.dataFolder().resolve("data").resolve(keyspace))) {
      for (Path table : tables.toList()) {
        String name = String.valueOf(table.getFileName()).replaceFirst("-.*", "");
        Path target = Files.createDirectories(folder(backup, node, keyspace, name));
        try (Stream<Path> files = Files.list(table.resolve("snapshots").resolve(keyspace))) {
          for (Path file : files.toList()) {
            Files.copy(file, target.resolve(file.getFileName()));
          }
        }
      }
    }
  }

  private void load(String keyspace, Path backup) throws Exception {
    for (EmbeddedCassandra node : cluster.nodes()) {
      for (String table : RestorePreparation.tables()) {
        nodetool.importFiles(
            node, keyspace, table, Set.of(folder(backup, node, keyspace, table).toString()));
      }
    }
    nodetool.repair(cluster.node(0), keyspace);
  }
}
