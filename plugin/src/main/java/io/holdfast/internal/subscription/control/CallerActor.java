// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.HandledMessage;
import io.holdfast.internal.subscription.LoopActor;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.node.LocalSubscription;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * The actor of this node's {@link WaitingCalls}. Pekko's receptionist tells it on which nodes the
 * instances run.
 */
final class CallerActor extends LoopActor implements WaitingCalls.Sender {
  /** The subscription has another number of instances. */
  record Rescaled(int instances) implements Message, NoSerializationVerificationNeeded {}

  private record Found(Receptionist.Listing listing) implements Message {}

  /** Where an instance runs. While it moves, there may be no actor, or two. */
  private static final class Location {
    final ServiceKey<Message> key;
    Set<ActorRef<Message>> actors = Set.of();

    Location(ServiceKey<Message> key) {
      this.key = key;
    }
  }

  private final String name;
  private final SubscriptionRegistry registry;
  private final WaitingCalls calls;
  private final ActorRef<Receptionist.Listing> listings;

  /** The instances that were ever asked, by number. */
  private final Map<Integer, Location> locations = new HashMap<>();

  private CallerActor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      LocalSubscription local,
      SubscriptionRegistry registry) {
    super(context, timers);
    this.name = local.name();
    this.registry = registry;
    this.calls = new WaitingCalls(name, local.definition().instances(), this, this);
    this.listings = context.messageAdapter(Receptionist.Listing.class, Found::new);
  }

  static Behavior<Message> create(LocalSubscription local, SubscriptionRegistry registry) {
    return Behaviors.withTimers(
        timers -> Behaviors.setup(context -> new CallerActor(context, timers, local, registry)));
  }

  @Override
  public Receive<Message> createReceive() {
    return receiveCallbacks()
        .onMessage(WaitingCalls.Call.class, call -> run(() -> calls.add(call)))
        .onMessage(Rescaled.class, rescaled -> run(() -> calls.rescaled(rescaled.instances())))
        .onMessage(
            HandledMessage.Answer.class,
            answer -> run(() -> calls.answered(answer.number(), answer.answer())))
        .onMessage(Found.class, found -> run(() -> found(found.listing())))
        .build();
  }

  @Override
  public void ask(int instance, long number, AwaitedEvents events, Duration waitTime) {
    Location location = locations.get(instance);
    if (location == null) {
      location = new Location(registry.instanceKey(name, instance));
      locations.put(instance, location);
      getContext().getSystem().receptionist().tell(Receptionist.subscribe(location.key, listings));
    }
    HandledMessage.Question question =
        new HandledMessage.Question(number, events, waitTime, getContext().getSelf());
    location.actors.forEach(actor -> actor.tell(question));
  }

  private void found(Receptionist.Listing listing) {
    locations.forEach((instance, location) -> {
      if (listing.isForKey(location.key)) {
        location.actors = listing.getServiceInstances(location.key);
        calls.moved(instance);
      }
    });
  }
}
