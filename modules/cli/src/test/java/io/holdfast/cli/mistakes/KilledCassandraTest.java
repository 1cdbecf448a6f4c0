// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.embedded.CommitLogSync;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.journal.HoldfastHealthCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A single Cassandra that acknowledges writes before they are on disk is killed under load. With
 * the default commit log, such a kill often loses nothing. A compressed one stays in the process
 * until it is synced, so here all writes since the last graceful stop are lost.
 */
@Tag("slow")
@Tag("cli")
class KilledCassandraTest {
  private static final List<String> STREAMS =
      IntStream.range(0, 10).mapToObj(i -> "Order|" + i).toList();

  @Test
  void theErrorNamesTheOneCommandThatEndsIt(@TempDir Path folder) throws Exception {
    try (EmbeddedCassandra cassandra =
        EmbeddedCassandra.builder()
            .heap("512m")
            .dataFolder(folder)
            .commitLogSync(CommitLogSync.PERIODIC)
            .setting("commitlog_sync_period", "1h")
            .setting("commitlog_compression", "[{class_name: LZ4Compressor}]")
            .start()) {
      Config config =
          ConfigFactory.parseString(
              """
              datastax-java-driver.basic.contact-points = ["127.0.0.1:%s"]
              datastax-java-driver.basic.load-balancing-policy.local-datacenter = %s
              holdfast.cassandra.require-commitlog-sync = off
              # The default. A node cannot end its log in such a store.
              pekko.coordinated-shutdown.phases.before-actor-system-terminate.timeout = 5 s
              """
                  .formatted(cassandra.contactPoint().getPort(), cassandra.datacenter()));
      String error;
      try (Application node = Application.start(config, "shop")) {
        for (String stream : STREAMS) {
          node.append(stream, 1);
        }
        cassandra.restart();
        node.append(STREAMS.get(0), 1); // The node has reconnected.
        AtomicInteger acknowledged = new AtomicInteger();
        STREAMS.forEach(stream -> appendUntilDeath(node, stream, acknowledged, cassandra));
        await().until(() -> acknowledged.get() >= 350);
        cassandra.kill();
        cassandra.restart();
        HoldfastHealthCheck health = new HoldfastHealthCheck(node.system().classicSystem());
        error = await().until(() -> health.recentProblems().get("node-unfit"), Objects::nonNull);
      }

      Matcher command = Pattern.compile("`holdfast ([^`]+)`").matcher(error);
      assertThat(command.find()).as(error).isTrue();
      Tool tool = new Tool(cassandra.contactPoint(), "shop");
      Tool.Result result =
          tool.run((command.group(1) + " --yes --no-require-commitlog-sync").split(" ", -1));
      assertThat(result.code()).as(result.toString()).isZero();

      try (Application node = Application.start(config, "shop")) {
        for (String stream : STREAMS) {
          long version = node.append(stream, 1);
          assertThat(get(node.store().getStreamVersion(stream))).isEqualTo(version);
        }
      }
      assertThat(tool.run("verify").out()).contains("nothing found");
    }
  }

  private static void appendUntilDeath(
      Application node, String stream, AtomicInteger acknowledged, EmbeddedCassandra cassandra) {
    var _ =
        node.store()
            .append(AppendEventInput.of(stream, "Counted", "one"))
            .thenRun(() -> {
              acknowledged.incrementAndGet();
              if (cassandra.isRunning()) {
                appendUntilDeath(node, stream, acknowledged, cassandra);
              }
            });
  }
}
