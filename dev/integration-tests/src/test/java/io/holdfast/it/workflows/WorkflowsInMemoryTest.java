// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("feed")
class WorkflowsInMemoryTest extends WorkflowsContract {
  @Override
  TestCluster.Node start(UnaryOperator<EventStoreBuilder> builder) {
    ActorSystem<Void> own =
        ActorSystem.create(
            Behaviors.empty(), "test", TestConfig.PATIENT.withFallback(ConfigFactory.load()));
    return new TestCluster.Node(own, builder.apply(InMemoryEventStore.builder(own)).start());
  }

  /** In memory, one clock gives the times of the events and of the feed, as on a real node. */
  @Test
  void aResetKeepsOutAnEarlierEventOfANodeWhoseClockIsAhead() {
    Instant now = clock.instant();
    clock.advance(Duration.ofHours(1));
    ring("1", "before the start");
    clock.set(now);
    Workflows workflows = run(visits().from(FeedOffset.now()));
    get(workflows.subscription(name).started());
    ring("1", "after the start");

    assertThat(visitorsAfterReset(workflows)).containsExactly("after the start");
  }

  /** The handler appends as many events as it gets, so its backlog never becomes short. */
  @Test
  @Tag("slow")
  void aSubscriptionWithASteadyBacklogPassesTheEarlierEvents() {
    EventStore own =
        InMemoryEventStore.builder(system).serializer(JsonEventSerializer.of(Wake.class)).start();
    IntFunction<CompletionStage<?>> append =
        count ->
            own.appendBatch(
                AppendBatchInput.of("Busy|1", Collections.nCopies(count, NewEvent.of(new Wake()))));
    IntStream.range(0, 110).forEach(i -> get(append.apply(100)));
    AtomicInteger handled = new AtomicInteger();
    DurableSubscription subscription =
        DurableSubscription.named(name)
            .startInBatches(
                own,
                100,
                events ->
                    append.apply(events.size()).thenRun(() -> handled.addAndGet(events.size())));
    try {
      assertThat(get(SubscriptionProbes.of(subscription).awaitPassed(Patience.LIMIT))).isEmpty();
      assertThat(handled).hasValueGreaterThanOrEqualTo(11_000);
    } finally {
      get(subscription.stop());
    }
  }
}
