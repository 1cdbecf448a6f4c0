// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import io.holdfast.chaos.history.Event;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.serialization.RecordedEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.cassandra.javadsl.CassandraProjection;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;

/**
 * Consumers that keep their places in Cassandra, and whose instances run on any node of the
 * cluster: two durable subscriptions, and a Pekko projection.
 */
public final class DurableConsumers {
  /** The subscription's name, as a consumer of a history. It is given the events of streams. */
  public static final String SUBSCRIPTION = "subscription-1";

  /** The projection's, which is given the events of actors as well. */
  public static final String PROJECTION = "projection-1";

  private static final int INSTANCES = 4;

  /** How many events they handle at a time. */
  private static final int MOST_EVENTS = 200;

  /** The projection collects events for that long: it stores its offset with each group. */
  private static final Duration GROUP_TIME = Duration.ofSeconds(1);

  private DurableConsumers() {}

  /** Runs their instances here, too. Returns the subscription. */
  static DurableSubscription start(ActorSystem<?> system, EventStore store, Deliveries deliveries) {
    startProjection(system, deliveries);
    FailingSubscription.start(system, store, deliveries);
    return DurableSubscription.named(SUBSCRIPTION)
        .instances(INSTANCES)
        .onFailure(FailurePolicy.parkEvent())
        .allowQuickTakeover()
        .startInBatches(
            store,
            MOST_EVENTS,
            events ->
                deliveries.deliver(
                    SUBSCRIPTION, events.stream().map(DurableConsumers::item).toList(), ""));
  }

  /** An event as a delivery has it. */
  static Reply.Item item(FeedEvent event) {
    return new Reply.Item(event.event().streamId(), StoreOperations.seen(event.event()));
  }

  static Reply.Item item(EventEnvelope<Object> envelope) {
    String id =
        envelope.event() instanceof RecordedEvent recorded
            ? recorded.data().id()
            : (String) envelope.event();
    return new Reply.Item(envelope.persistenceId(), new Event(envelope.sequenceNr(), id));
  }

  private static void startProjection(ActorSystem<?> system, Deliveries deliveries) {
    List<Pair<Integer, Integer>> ranges =
        EventSourcedProvider.sliceRanges(system, HoldfastReadJournal.IDENTIFIER, INSTANCES);
    ShardedDaemonProcess.get(system)
        .init(
            ProjectionBehavior.Command.class,
            PROJECTION,
            INSTANCES,
            instance ->
                ProjectionBehavior.create(
                    CassandraProjection.groupedWithin(
                            ProjectionId.of(PROJECTION, Integer.toString(instance)),
                            new RebuildingSource(
                                EventSourcedProvider.<Object>eventsBySlices(
                                    system,
                                    HoldfastReadJournal.IDENTIFIER,
                                    "",
                                    ranges.get(instance).first(),
                                    ranges.get(instance).second()),
                                () -> deliveries.expired(PROJECTION)),
                            () -> new Projected(deliveries))
                        .withGroup(MOST_EVENTS, GROUP_TIME)),
            ProjectionBehavior.stopMessage());
  }

  private static final class Projected extends Handler<List<EventEnvelope<Object>>> {
    private final Deliveries deliveries;

    Projected(Deliveries deliveries) {
      this.deliveries = deliveries;
    }

    @Override
    public CompletionStage<Done> process(List<EventEnvelope<Object>> envelopes) {
      return deliveries.deliver(
          PROJECTION, envelopes.stream().map(DurableConsumers::item).toList(), "");
    }
  }
}
