// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.internal.pekko.PluginActors;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.LoopActor;
import io.holdfast.internal.subscription.instance.InstanceActor;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.jspecify.annotations.Nullable;

/**
 * The actor on each node that runs the node's share of a subscription's instances, as its children.
 * The instances are spread over the members that have the stored build.
 *
 * <p>Nodes may disagree for a moment. So a new child begins only when all reachable members have
 * answered that they have none with its number. This avoids repeated events; the owner in the
 * instance's row keeps the offset safe without it.
 */
final class InstanceKeeper extends LoopActor {
  /** The end of the name of an actor that each node with the subscription has, in all releases. */
  static final String CALLS = ":calls";

  private enum Begin implements Message, NoSerializationVerificationNeeded {
    BEGIN
  }

  private record Found(Receptionist.Listing listing) implements Message {}

  private record Changed(ClusterDomainEvent event) implements Message {}

  private final LocalSubscription local;
  private final Members members;
  private final LostNodes lost;
  private final Succession succession;
  private final ActorRef<Message> caller;
  private final ServiceKey<Message> key;
  private final Map<Integer, ActorRef<Message>> children = new HashMap<>();

  /**
   * The instances that have begun lately. One that another cluster has taken is not taken back at
   * once.
   */
  private final Set<Integer> begun = new HashSet<>();

  /** The addresses of the nodes with this build. */
  private Set<String> peers = Set.of();

  private Subscription definition;

  private InstanceKeeper(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      LocalSubscription local,
      Members members,
      Succession succession,
      ActorRef<Message> caller) {
    super(context, timers);
    this.local = local;
    this.members = members;
    this.lost = new LostNodes(this, members.downRemovalMargin());
    this.succession = succession;
    this.caller = caller;
    this.key = keyOf(local);
    this.definition = local.definition();
    context
        .getSystem()
        .receptionist()
        .tell(
            Receptionist.subscribe(
                key, context.messageAdapter(Receptionist.Listing.class, Found::new)));
    members.subscribe(context.messageAdapter(ClusterDomainEvent.class, Changed::new));
    caller.tell(new CallerActor.Rescaled(definition.instances()));
    keepAlive();
    pollLater();
  }

  /** The key under which the nodes of a build find each other. */
  static ServiceKey<Message> keyOf(LocalSubscription local) {
    return ServiceKey.create(Message.class, Succession.markerOf(local, local.build()));
  }

  /** Starts the actors of this node, and returns the one for calls of {@code awaitHandled}. */
  static ActorRef<Message> start(LocalSubscription local, Members members, Succession succession) {
    ActorSystem<?> system = local.system();
    ActorRef<Message> caller =
        system.systemActorOf(CallerActor.create(local), local.processName() + CALLS, Props.empty());
    system.systemActorOf(
        Behaviors.<Message>withTimers(
            timers ->
                Behaviors.setup(
                    context ->
                        new InstanceKeeper(context, timers, local, members, succession, caller))),
        Members.actorName(local, "instances"),
        Props.empty());
    return caller;
  }

  private void keepAlive() {
    begun.clear();
    after(members.keepAlive().orElse(local.registry().settings().pollInterval()), this::keepAlive);
  }

  private void pollLater() {
    if (!local.isClosed()) {
      whenComplete(
          local
              .nextPoll()
              .thenCompose(
                  polled -> polled.isPresent() ? completedFuture(polled.get()) : local.read()),
          (read, failure) -> polled(read));
    }
  }

  private void polled(@Nullable Subscription read) {
    if (read == null) {
      succession.missedPoll();
      pollLater();
      return;
    }
    if (read.instances() != definition.instances()) {
      begun.clear();
      caller.tell(new CallerActor.Rescaled(read.instances()));
    }
    if (!Objects.equals(read.interruption(), definition.interruption())) {
      after(
          local.registry().settings().pollInterval(),
          local.handling().calls().interruption("an operator has interrupted the handler"));
    }
    definition = read;
    local.follow(read);
    local.meters().unattended(succession.unattended());
    place();
    whenComplete(
        completedStage(read).thenCompose(succession::follow), (isStored, failure) -> pollLater());
  }

  private void found(Receptionist.Listing listing) {
    peers =
        listing.getAllServiceInstances(key).stream()
            .map(marker -> marker.path().address().toString())
            .collect(Collectors.toSet());
    place();
  }

  private void place() {
    Set<Integer> share = share();
    begun.retainAll(share);
    children.forEach(
        (number, child) -> {
          if (!share.contains(number)) {
            child.tell(InstanceActor.Stop.STOP);
          }
        });
    for (int number : share) {
      if (!children.containsKey(number) && !begun.contains(number)) {
        spawn(number);
      }
    }
  }

  private Set<Integer> share() {
    if (local.isClosed()
        || !members.isHost()
        || !members.isUp()
        || !local.build().countsIn(definition)) {
      return Set.of();
    }
    String self = members.self();
    List<String> nodes =
        Placement.of(
            local.name(),
            definition.instances(),
            Stream.concat(
                    Stream.concat(Stream.of(self), members.othersUp().filter(peers::contains)),
                    lost.addresses())
                .collect(Collectors.toSet()));
    return IntStream.range(0, nodes.size())
        .filter(number -> nodes.get(number).equals(self))
        .boxed()
        .collect(Collectors.toSet());
  }

  private void spawn(int number) {
    ActorRef<Message> child =
        getContext()
            .spawn(
                Behaviors.receive(Message.class)
                    .onMessageEquals(
                        Begin.BEGIN,
                        () ->
                            InstanceActor.create(
                                local, number, events -> new ParkedEvents(local).replay(events)))
                    .onMessageEquals(InstanceActor.Stop.STOP, Behaviors::stopped)
                    .build(),
                Integer.toString(number));
    children.put(number, child);
    getContext().watch(child);
    // Nodes of earlier releases run instances as a Sharded Daemon Process.
    List<String> paths =
        List.of(
            getContext().getSelf().path().name() + "/" + number,
            PluginActors.pathOfDaemon(local.processName(), number));
    whenComplete(
        members.anyReachableHas(paths),
        (isTaken, failure) -> {
          if (Boolean.FALSE.equals(isTaken)) {
            begun.add(number);
            child.tell(Begin.BEGIN);
          } else {
            child.tell(InstanceActor.Stop.STOP);
          }
        });
  }

  @Override
  public Receive<Message> createReceive() {
    return receiveCallbacks()
        .onMessage(Found.class, found -> run(() -> found(found.listing())))
        .onMessage(Changed.class, changed -> run(() -> lost.follow(changed.event(), peers)))
        .onSignal(
            Terminated.class,
            ended -> run(() -> children.remove(Integer.valueOf(ended.getRef().path().name()))))
        .build();
  }
}
