// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.compat;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A service without a policy moves from the deprecated start to the recommended one, and back. */
@Tag("slow")
@Tag("feed")
@SuppressWarnings("deprecation")
class DeprecatedStartRolloutTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Counted(int value) {}

  private final List<Long> versions = new CopyOnWriteArrayList<>();
  private volatile boolean isFixed;

  private CompletionStage<?> handle(StreamDomainEvent<?> event) {
    if (event.version() == 1 && !isFixed) {
      throw new ParkEventException("not yet");
    }
    return completedFuture(versions.add(event.version()));
  }

  @Test
  void keepsItsPositionAndItsParkedEvents() {
    try (TestCluster cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            2,
            "holdfast.journal.feed = on",
            builder -> builder.serializer(JsonEventSerializer.of(Counted.class)))) {
      TypedStreams<Counted> counters = cluster.store(0).streams("Counter", Counted.class);
      Supplier<DurableSubscription> oldBuild =
          () ->
              DurableSubscription.named("list")
                  .start(cluster.node(0).system(), counters, this::handle);
      get(counters.append("1", new Counted(1)));
      get(counters.append("1", new Counted(2)));
      DurableSubscription old = oldBuild.get();
      get(old.awaitCaughtUp(Patience.LIMIT));
      assertThat(versions).containsExactly(2L);

      DurableSubscription next =
          get(
              DurableSubscription.named("list")
                  .start(cluster.store(1).streams("Counter", Counted.class), this::handle)
                  .started());
      get(old.stop());
      get(counters.append("1", new Counted(3)));
      await()
          .untilAsserted(() ->
              assertThat(get(next.status()).instances().get(0).error().orElse(""))
                  .contains("Counter|1", "replay or discard"));
      assertThat(versions).containsOnly(2L);

      isFixed = true;
      get(next.replayParked());
      get(next.awaitCaughtUp(Patience.LIMIT));
      assertThat(versions).endsWith(2L, 1L, 3L);

      get(next.stop());
      versions.clear();
      DurableSubscription back = oldBuild.get();
      get(counters.append("1", new Counted(4)));
      get(back.awaitCaughtUp(Patience.LIMIT));
      assertThat(versions).containsExactly(4L);
      assertThat(get(back.parked())).isEmpty();
    }
  }
}
