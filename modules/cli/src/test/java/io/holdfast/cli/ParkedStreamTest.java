// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator frees a subscription with the tool alone. */
@Tag("slow")
@Tag("cli")
class ParkedStreamTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @Test
  void interruptsAHandlerAndDropsTheEventThatHoldsAStream() throws Exception {
    Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    List<Long> handled = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> called = new CompletableFuture<>();
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      node.append("Trip|1", 3);
      DurableSubscription trips =
          DurableSubscription.named("Trips.process")
              .onFailure(FailurePolicy.parkStream())
              .start(
                  node.store(),
                  event -> {
                    if (called.complete(null)) {
                      return new CompletableFuture<Void>();
                    } else if (event.event().version() == 1) {
                      throw new ParkEventException("invalid");
                    }
                    return completedFuture(handled.add(event.event().version()));
                  });
      get(called);

      assertThat(tool.run("subscriptions", "interrupt", "Trips.process", "--yes").code())
          .isEqualTo(ExitCode.FINE);
      await().until(() -> get(trips.parked()).size() == 3);
      assertThat(tool.run("parked", "list", "Trips.process").out())
          .contains("waits behind event 1");

      assertThat(tool.answering("no\n", "parked", "drop", "Trips.process", "--all").err())
          .as("the name is that of a manager's subscription")
          .contains("will run onRefused", "--never-mind");
      tool.run(
          "parked", "drop", "Trips.process", "--stream=Trip|1", "--event=1", "--never-mind", "-y");
      assertThat(get(SubscriptionProbes.of(trips).discardMeaningOf("Trip|1", 1)))
          .contains(DiscardMeaning.NEVER_MIND);
      await().until(() -> get(trips.parked()).isEmpty());
      assertThat(handled).containsExactly(2L, 3L);

      assertThat(tool.run("subscriptions", "accept-rollback", "Trips.process", "--yes").err())
          .contains("no rollback to accept");
    }
  }
}
