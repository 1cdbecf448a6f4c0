// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A subscription's own bound on redelivery. */
class OwnBoundTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int EVENTS = 250;

  @Test
  void replacesTheNodesBoundForOneSubscription() {
    String noTimers =
        "holdfast.subscription { checkpoint-interval = 1 h, heartbeat-interval = 1 h }";
    try (TestCluster cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, noTimers)) {
      EventStore store = cluster.store(0);
      await(
          store.appendBatch(
              AppendBatchInput.of("s", Collections.nCopies(EVENTS, NewEvent.of("Noted", "text")))));
      assertThat(eventsAtRisk(store, DurableSubscription.named("large").checkpointEvents(1_000)))
          .isEqualTo(EVENTS);
      assertThat(eventsAtRisk(store, DurableSubscription.named("usual"))).isLessThanOrEqualTo(100);
    }
  }

  private static int eventsAtRisk(EventStore store, DurableSubscriptionBuilder builder) {
    DurableSubscription subscription = builder.start(store, event -> completedFuture(event));
    await(subscription.awaitHandled("s", EVENTS, Patience.LIMIT));
    return await(subscription.status()).instances().get(0).lag().events();
  }

  @Test
  void refusesABoundOutOfRange() {
    for (int events : List.of(0, 100_001)) {
      assertThatThrownBy(() -> DurableSubscription.named("a").checkpointEvents(events))
          .hasMessageContaining("from 1 to 100,000");
    }
  }
}
