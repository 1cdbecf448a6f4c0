// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.test.Patience;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes and commands on a Cassandra with several settings that break the guarantees. */
@Tag("slow")
@Tag("cli")
class UnsafeCassandraTest {
  private static final String FLAG = "--no-require-commitlog-sync";
  private static final String[] REASONS = {
    "commitlog_sync = periodic on",
    "paxos_variant = v2_without_linearizable_reads on",
    "cassandra.drop_oversized_readrepair_mutations = true on"
  };

  @AutoClose private static EmbeddedCassandra cassandra;
  private static Tool tool;

  @BeforeAll
  static void fill() throws Exception {
    cassandra =
        EmbeddedCassandra.builder()
            .heap("512m")
            .disposable()
            .jvmOption("-Dcassandra.holdfast.disposable=false")
            .jvmOption("-Dcassandra.drop_oversized_readrepair_mutations=true")
            .setting("paxos_variant", "v2_without_linearizable_reads")
            .start();
    tool = new Tool(cassandra.contactPoint(), "shop");
    try (Application node = start("holdfast.cassandra.require-commitlog-sync = off")) {
      node.append("Order|1", 1);
      DurableSubscription mail =
          DurableSubscription.named("mail")
              .from(FeedOffset.beginning())
              .start(node.store(), CompletableFuture::completedFuture);
      Patience.get(mail.awaitHandled("Order|1", 1, Patience.LIMIT));
    }
  }

  private static Application start(String settings) {
    Config config =
        ConfigFactory.parseString(
            """
            datastax-java-driver.basic.contact-points = ["127.0.0.1:%s"]
            datastax-java-driver.basic.load-balancing-policy.local-datacenter = %s
            %s
            """
                .formatted(cassandra.contactPoint().getPort(), cassandra.datacenter(), settings));
    return Application.start(config, "shop");
  }

  @Test
  void aNodeIsRefusedWithAllReasons() {
    Scene.assertRefused(start(""), REASONS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stream show Order|1",
        "stream export Order|1",
        "subscriptions list",
        "parked list mail",
        "schema diff"
      })
  void aCommandThatReadsNeedsNoFlag(String command) {
    Tool.Result result = tool.run(command.split(" ", -1));
    assertThat(result.code()).as(result.toString()).isEqualTo(ExitCode.FINE);
  }

  @Test
  void aCommandThatWritesNeedsTheFlag() {
    Tool.Result refused = tool.run("subscriptions", "pause", "mail", "--yes");
    assertThat(refused.err()).contains(REASONS).contains(FLAG);
    assertThat(refused.code()).isNotEqualTo(ExitCode.FINE);
    Tool.Result paused = tool.run("subscriptions", "pause", "mail", "--yes", FLAG);
    assertThat(paused.code()).as(paused.toString()).isEqualTo(ExitCode.FINE);
  }

  @Test
  void verifyRunsAndTellsThatNodesAreRefused() throws Exception {
    Tool.Result verified = tool.run("verify", "--json");
    assertThat(verified.json().get("commitLogSync"))
        .extracting(JsonNode::asText)
        .containsExactly("periodic");
    assertThat(verified.json().at("/warnings/0").asText()).contains(REASONS);
    assertThat(verified.code()).isEqualTo(ExitCode.NEGATIVE);
    Tool.Result accepted = tool.run("verify", FLAG);
    assertThat(accepted.out()).contains("nothing found");
    assertThat(accepted.code()).isEqualTo(ExitCode.FINE);
  }
}
