// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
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
          .contains("waits for instances [0], which are paused", "has not run with onErased");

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
}
