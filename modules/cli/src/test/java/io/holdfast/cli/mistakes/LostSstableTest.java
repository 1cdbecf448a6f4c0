// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Nodetool;
import io.holdfast.cli.Tool;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.journal.HoldfastHealthCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single Cassandra loses the file with version 2 of more streams than a node remembers. */
@Tag("slow")
@Tag("cli")
class LostSstableTest {
  private static final List<String> DAMAGED =
      IntStream.range(0, 60).mapToObj(i -> "Order|" + i).toList();
  private static final List<String> INTACT =
      IntStream.range(0, 10).mapToObj(i -> "Cart|" + i).toList();

  private final Nodetool nodetool = new Nodetool();

  @TempDir private Path folder = Path.of("");

  @Test
  void allStreamsWaitUntilTheFileIsBackOrAllLossesAreAccepted() throws Exception {
    var builder = EmbeddedCassandra.builder().heap("512m").dataFolder(folder.resolve("data"));
    nodetool.jvmOptions().forEach(builder::jvmOption);
    try (EmbeddedCassandra cassandra = builder.start();
        Application node = Application.start(configOf(cassandra), "shop")) {
      Set<String> handled = ConcurrentHashMap.newKeySet();
      DurableSubscription.named("orders")
          .start(
              node.store(),
              event -> {
                handled.add(event.event().streamId() + " " + event.event().version());
                return CompletableFuture.completedFuture(null);
              });
      appendAndFlush(node, cassandra, DAMAGED);
      List<Path> before = filesOfEvents();
      appendAndFlush(node, cassandra, DAMAGED);
      List<Path> lost = filesOfEvents().stream().filter(file -> !before.contains(file)).toList();
      appendAndFlush(node, cassandra, INTACT);
      await().until(() -> handled.size() == 2 * DAMAGED.size() + INTACT.size());

      setAside(cassandra, lost);
      assertRefusesAll(node);
      cassandra.stop();
      for (Path file : lost) {
        Files.move(folder.resolve(file.getFileName()), file);
      }
      cassandra.restart();
      await().until(() -> get(health(node).problem()).isEmpty() && hasVersion2(node));

      setAside(cassandra, lost);
      assertRefusesAll(node);
      Tool tool = new Tool(cassandra.contactPoint(), "shop");
      Tool.Result single = tool.run("stream", "accept-loss", "-y", DAMAGED.get(59));
      assertThat(single.code()).isEqualTo(2);
      assertThat(single.err()).contains("streams accept-losses");
      Tool.Result all = tool.run("streams", "accept-losses", "-y", "--save-to", folder.toString());
      assertThat(all.code()).as(all.toString()).isZero();
      assertThat(all.out()).hasLineCount(DAMAGED.size());
      assertThat(folder.toFile().list((parent, name) -> name.startsWith("deleted-events-")))
          .hasSameSizeAs(DAMAGED);

      for (String stream : DAMAGED) {
        assertThat(node.append(stream, 1)).as(stream).isEqualTo(3);
      }
      await().until(() -> DAMAGED.stream().allMatch(stream -> handled.contains(stream + " 3")));
      assertThat(get(health(node).problem())).isEmpty();
      assertThat(tool.run("verify", "--pause=1").code()).isZero();
    }
  }

  private static Config configOf(EmbeddedCassandra cassandra) {
    return ConfigFactory.parseString(
        """
        datastax-java-driver.basic.contact-points = ["127.0.0.1:%s"]
        datastax-java-driver.basic.load-balancing-policy.local-datacenter = %s
        """
            .formatted(cassandra.contactPoint().getPort(), cassandra.datacenter()));
  }

  private void appendAndFlush(Application node, EmbeddedCassandra cassandra, List<String> streams)
      throws Exception {
    for (String stream : streams) {
      node.append(stream, 1);
    }
    nodetool.run(cassandra, List.of("flush", "shop"));
  }

  private List<Path> filesOfEvents() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
      return files
          .filter(file -> file.toString().matches(".*/shop/events-\\w+/[^/]+\\.\\w+"))
          .toList();
    }
  }

  private void setAside(EmbeddedCassandra cassandra, List<Path> files) throws Exception {
    cassandra.stop();
    for (Path file : files) {
      Files.move(file, folder.resolve(file.getFileName()));
    }
    cassandra.restart();
  }

  private static boolean hasVersion2(Application node) throws Exception {
    return get(node.store().getStreamVersion(DAMAGED.get(59)).exceptionally(refused -> 0L)) == 2;
  }

  private static HoldfastHealthCheck health(Application node) {
    return new HoldfastHealthCheck(node.system().classicSystem());
  }

  private static void assertRefusesAll(Application node) throws Exception {
    await().until(() -> refusal(node, DAMAGED.get(59)).orElseThrow().contains("has lost writes"));
    for (String stream : DAMAGED) {
      assertThat(refusal(node, stream)).as(stream).isPresent();
    }
    assertThat(get(health(node).problem()).orElse("")).contains("streams accept-losses");
  }

  private static Optional<String> refusal(Application node, String stream) throws Exception {
    var batch = AppendBatchInput.of(stream, List.of(NewEvent.of("Counted", "one")));
    return get(node.store().tryAppend(batch)).failure().map(Throwable::getMessage);
  }
}
