// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.protocol.StreamsFailedOver;
import io.holdfast.internal.subscription.LoopActor;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.instance.InstanceActor;
import io.holdfast.internal.subscription.node.LocalSubscription;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * The actor of a node's {@link Hosting}. The instances are its children. A child is at first only a
 * name, which shows other nodes that its number is reserved. {@code BEGIN} makes it an instance.
 *
 * <p>Each node of a build registers a <em>beacon</em> actor with Pekko's receptionist. When the
 * list of beacons changes, or streams fail over, the instances are placed anew.
 */
final class InstanceKeeper extends LoopActor implements Hosting.Instances {
  private enum Begin implements Message, NoSerializationVerificationNeeded {
    BEGIN
  }

  private record Beacons(Receptionist.Listing listing) implements Message {}

  private enum FailedOver implements Message, NoSerializationVerificationNeeded {
    INSTANCE
  }

  private final LocalSubscription local;
  private final SubscriptionRegistry registry;
  private final ClusterMembers members;
  private final ActorRef<Message> callerActor;
  private final Map<Integer, ActorRef<Message>> children = new HashMap<>();
  private final Hosting hosting;

  private InstanceKeeper(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      LocalSubscription local,
      SubscriptionRegistry registry,
      ClusterMembers members,
      BuildElection election,
      ActorRef<Message> callerActor) {
    super(context, timers);
    this.local = local;
    this.registry = registry;
    this.members = members;
    this.callerActor = callerActor;
    this.hosting = new Hosting(local, /* loop= */ this, members, election, /* instances= */ this);
    ActorRef<Receptionist.Listing> adapter =
        context.messageAdapter(Receptionist.Listing.class, Beacons::new);
    context.getSystem().receptionist().tell(Receptionist.subscribe(keyOf(local, members), adapter));
    ActorRef<StreamsFailedOver> onFailover =
        context.messageAdapter(StreamsFailedOver.class, event -> FailedOver.INSTANCE);
    context
        .getSystem()
        .eventStream()
        .tell(new EventStream.Subscribe<>(StreamsFailedOver.class, onFailover));
  }

  /** The key under which the nodes of a build find each other. */
  static ServiceKey<Message> keyOf(LocalSubscription local, ClusterMembers members) {
    return ServiceKey.create(Message.class, members.beaconName(local.build()));
  }

  /** Starts the actors of this node, and returns the one for calls of {@code awaitHandled}. */
  static ActorRef<Message> start(
      SubscriptionActors actors,
      LocalSubscription local,
      SubscriptionRegistry registry,
      ClusterMembers members,
      BuildElection election) {
    ActorRef<Message> callerActor =
        actors.start(CallerActor.create(local, registry), members.callerName());
    actors.start(
        Behaviors.<Message>withTimers(timers ->
            Behaviors.setup(context ->
                new InstanceKeeper(
                    context, timers, local, registry, members, election, callerActor))),
        members.keeperName());
    return callerActor;
  }

  @Override
  public void reserve(int number) {
    ServiceKey<Message> key = registry.instanceKey(local.name(), number);
    Behavior<Message> reserved =
        Behaviors.receive(Message.class)
            .onMessageEquals(
                Begin.BEGIN,
                () -> InstanceActor.create(local, number, key, new ParkedEvents(local)::replayDue))
            .onMessageEquals(InstanceActor.Stop.STOP, Behaviors::stopped)
            .build();
    ActorRef<Message> child = getContext().spawn(reserved, Integer.toString(number));
    children.put(number, child);
    getContext().watch(child);
  }

  @Override
  public void begin(int number) {
    requireNonNull(children.get(number)).tell(Begin.BEGIN);
  }

  @Override
  public void stop(int number) {
    requireNonNull(children.get(number)).tell(InstanceActor.Stop.STOP);
  }

  @Override
  public void counted(int instances) {
    callerActor.tell(new CallerActor.Rescaled(instances));
  }

  private void beaconsChanged(Receptionist.Listing listing) {
    members.offeredBy(
        listing.getAllServiceInstances(keyOf(local, members)).stream()
            .map(beacon -> beacon.path().address().toString())
            .collect(Collectors.toSet()));
    hosting.place();
  }

  private void ended(int number) {
    children.remove(number);
    hosting.ended(number);
  }

  @Override
  public Receive<Message> createReceive() {
    return receiveCallbacks()
        .onMessage(Beacons.class, beacons -> run(() -> beaconsChanged(beacons.listing())))
        .onMessageEquals(FailedOver.INSTANCE, () -> run(hosting::place))
        .onSignal(
            Terminated.class,
            child -> run(() -> ended(Integer.parseInt(child.getRef().path().name()))))
        .build();
  }
}
