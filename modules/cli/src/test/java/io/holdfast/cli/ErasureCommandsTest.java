// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.ActorEvents;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.feed.FeedOffset;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator erases a subject with the tool, and asks whether all subscriptions have finished. */
@Tag("slow")
@Tag("cli")
class ErasureCommandsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String DECLARATION = ",\"keepsNoPersonalData\":true";

  record Paid() {}

  @Test
  void namesAPausedSubscriptionUntilItHasFinished(@TempDir Path folder) throws Exception {
    Path key =
        Files.writeString(folder.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    List<String> erased = new CopyOnWriteArrayList<>();
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      EventStore store =
          EventStore.builder(node.system())
              .encryption(MasterKey.ofFile(key), (type, payload) -> Optional.empty())
              .start();
      get(
          DurableSubscription.named("mail")
              .keepsNoPersonalData()
              .start(store, CompletableFuture::completedFuture)
              .started());
      DurableSubscription guests =
          DurableSubscription.named("guests")
              .onErased(subject -> completedFuture(erased.add(subject)))
              .start(store, CompletableFuture::completedFuture);
      get(store.subjects().erase("bob"));
      get(guests.awaitCaughtUp(Patience.LIMIT));
      get(guests.pause());
      await()
          .until(
              () -> get(guests.status()).instances().get(0).state() == InstanceStatus.State.PAUSED);
      assertThat(tool.run("subscriptions", "erasure", "ann").err()).contains("holdfast erase");

      tool.run("erase", "ann", "--yes");
      Tool.Result waiting = tool.run("subscriptions", "erasure", "ann");
      assertThat(waiting.code()).isEqualTo(ExitCode.NEGATIVE);
      assertThat(waiting.out())
          .contains("waits for instances [0], which are paused", "keeps no personal data");

      get(guests.resume());
      get(guests.awaitCaughtUp(Patience.LIMIT));
      assertThat(erased).containsExactly("bob", "ann");
      get(DurableSubscription.rename(store, "guests", "visitors"));
      Tool.Result finished = tool.run("subscriptions", "erasure", "ann");
      assertThat(finished.code()).isEqualTo(ExitCode.FINE);
      assertThat(finished.out()).containsPattern("visitors +finished").doesNotContain("guests");
      assertThat(tool.run("verify").out()).contains("nothing found");
    }
  }

  @Test
  void failsForASubscriptionOfThePreviousBuildUntilItHasConfirmedOrDeclared(@TempDir Path folder)
      throws Exception {
    Path key =
        Files.writeString(folder.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      EventStore store =
          EventStore.builder(node.system())
              .serializer(JsonEventSerializer.of(Paid.class, WorkflowEvent.class))
              .encryption(MasterKey.ofFile(key), (type, payload) -> Optional.empty())
              .start();
      Workflows workflows =
          Workflows.builder(store)
              .run(
                  ProcessManager.named("Paying")
                      .from(FeedOffset.beginning())
                      .on("Order", Paid.class, (step, paid) -> step))
              .start();
      get(workflows.subscription("Paying").started());
      get(workflows.stop());
      get(start(DurableSubscription.named("actors"), ActorEvents.of(node.system()).store()).stop());
      for (String name : List.of("counts", "guests")) {
        get(start(DurableSubscription.named(name).keepsNoPersonalData(), store).stop());
      }
      List.of("Paying.process", "counts", "guests")
          .forEach(name -> storeLikeThePreviousBuild(tool, name));
      get(store.subjects().erase("ann"));

      Tool.Result unknown = tool.run("subscriptions", "erasure", "ann");
      assertThat(unknown.code()).as(unknown.out()).isEqualTo(ExitCode.NEGATIVE);
      assertThat(unknown.out())
          .containsPattern("counts +may still have the data")
          .containsPattern("guests +may still have the data")
          .containsPattern("actors +keeps no personal data")
          .containsPattern("Paying.process +keeps no personal data");

      List<String> erased = new CopyOnWriteArrayList<>();
      var guests =
          DurableSubscription.named("guests")
              .onErased(subject -> completedFuture(erased.add(subject)));
      get(start(guests, store).awaitCaughtUp(Patience.LIMIT));
      assertThat(erased).containsExactly("ann");
      assertThat(tool.run("subscriptions", "erasure", "ann").code()).isEqualTo(ExitCode.NEGATIVE);
      start(DurableSubscription.named("counts").keepsNoPersonalData(), store);
      assertThat(tool.run("subscriptions", "erasure", "ann").code()).isEqualTo(ExitCode.FINE);

      storeLikeThePreviousBuild(tool, "counts"); // An old node restarts during the rollout.
      await().until(() -> buildOf(tool, "counts").contains(DECLARATION));
    }
  }

  private static DurableSubscription start(DurableSubscriptionBuilder builder, EventStore store)
      throws Exception {
    return get(builder.start(store, CompletableFuture::completedFuture).started());
  }

  private static String buildOf(Tool tool, String name) {
    String select = "SELECT build FROM %s.subscriptions WHERE name = ?".formatted(tool.keyspace());
    return requireNonNull(
        CASSANDRA.session().execute(select, name).all().getFirst().getString("build"));
  }

  private static void storeLikeThePreviousBuild(Tool tool, String name) {
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s.subscriptions SET build = ? WHERE name = ? IF EXISTS"
                .formatted(tool.keyspace()),
            buildOf(tool, name).replace(DECLARATION, ""),
            name);
  }
}
