// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The schema version among nodes of this build. */
@Tag("cli")
class SchemaVersionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final String keyspace = CASSANDRA.newKeyspaceName();

  private void setVersion(int version) {
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s.settings SET value = '%s' WHERE name = 'schema-version' IF EXISTS"
                .formatted(keyspace, version));
  }

  @Test
  @Tag("slow")
  void subscriptionsWaitForTheVersion() throws Exception {
    try (Application first = Application.start(CASSANDRA.config(), keyspace)) {
      get(
          first
              .store()
              .appendBatch(AppendBatchInput.of("Order|1", List.of(NewEvent.of("Pair", Map.of())))));
    }
    setVersion(7);
    try (Application node = Application.start(CASSANDRA.config(), keyspace)) {
      EventStore store =
          EventStore.builder(node.system()).serializer(NodeProgram.splitting()).start();
      CompletableFuture<Boolean> second = new CompletableFuture<>();
      DurableSubscription all =
          DurableSubscription.named("all")
              .onFailure(FailurePolicy.parkEvent())
              .start(
                  store,
                  item ->
                      item.last()
                          ? second
                          : failedFuture(new IllegalStateException("the first part")));
      ParkedEvent parked = await().until(() -> get(all.parked()), found -> !found.isEmpty()).get(0);
      assertThat(parked.part()).hasValue(0);
      await().until(() -> second.getNumberOfDependents() > 0);
      for (String table : List.of("parked_events", "subscription_instances")) {
        assertThat(
                CASSANDRA
                    .session()
                    .execute("SELECT feed_offset FROM %s.%s".formatted(keyspace, table))
                    .all())
            .singleElement()
            .extracting(row -> row.getString(0))
            .asString()
            .doesNotContain("@p");
      }
      second.complete(true);

      for (CompletionStage<Void> early : List.of(all.rescale(2), all.reset(parked.offset()))) {
        assertThatThrownBy(() -> get(early))
            .hasCauseInstanceOf(UnavailableException.class)
            .hasMessageContainingAll("has schema version 7", "holdfast schema migrate");
      }

      new Tool(CASSANDRA.contactPoint(), keyspace).run("schema", "migrate", "--yes");
      get(all.rescale(2));
      assertThat(get(all.status()).instances()).hasSize(2);
    }
  }

  @Test
  @Tag("slow")
  void aRunningWriterOfAnEarlierVersionKeepsTheVersion() throws Exception {
    Tool tool = new Tool(CASSANDRA.contactPoint(), keyspace);
    String[] migrate = {"schema", "migrate", "--yes", "--require-latest"};
    try (Application node = Application.start(CASSANDRA.config(), keyspace)) {
      node.append("Order|1", 1);
      setVersion(9);
      CASSANDRA
          .session()
          .execute(
              "UPDATE %s.writers SET schema_version = 9 WHERE bucket = 0 AND number = 1 IF EXISTS"
                  .formatted(keyspace));
      Tool.Result held = tool.run(migrate);
      assertThat(held.code()).as(held.toString()).isNotEqualTo(ExitCode.FINE);
      assertThat(held.err()).contains("writer 1 at " + node.system().address());
    }
    Tool.Result raised = tool.run(migrate);
    assertThat(raised.code()).as(raised.toString()).isEqualTo(ExitCode.FINE);
  }

  @Test
  @Tag("exhaustive")
  void aRefusedNodeLosesTheShardsThatItGotAlone(@TempDir Path folder) throws Exception {
    try (Application first = Application.start(CASSANDRA.config(), keyspace)) {
      get(first.store().ready());
    }
    setVersion(Schema.VERSION + 1);
    try (Deployment nodes = new Deployment(CASSANDRA.contactPoint(), folder)) {
      Node refused = nodes.startCurrent("holdfast.cassandra.keyspace = " + keyspace);
      assertThat(refused.ask("append Order|0 Placed")).contains("schema version");

      Node admitted = nodes.startCurrent().run("ready");
      await().until(() -> refused.ask("shards"), "0"::equals);
      for (int i = 0; i < 10; i++) {
        admitted.run("append Order|" + i + " Placed");
      }
    }
  }
}
