// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import io.holdfast.benchmarks.week.WeekEntry.Kind;
import io.holdfast.benchmarks.week.WeekLoad.Sent;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.jspecify.annotations.Nullable;

/**
 * The persistent actors of one process of {@code ./benchmark week}. They are neither sharded nor
 * supervised, so each failure of the journal stops one. Its next call starts it again.
 */
final class WeekActors {
  static final String TYPE = "Actor";

  /** The number of actors that keep running. */
  static final int RESIDENT = 20;

  /**
   * A command that stores an event or a state.
   *
   * @param isLast whether the actor then stops
   */
  record Write(String event, boolean isLast, CompletableFuture<Boolean> stored) {}

  private final Map<String, ActorRef<Write>> hosts = new ConcurrentHashMap<>();
  private final Deque<String> idle = new ConcurrentLinkedDeque<>();
  private final ActorSystem<?> system;
  private final WeekLoad load;
  private final String node;
  private final Kind stop;

  /**
   * @param stop the kind with which a failed actor is recorded
   */
  WeekActors(ActorSystem<?> system, WeekLoad load, String node, Kind stop) {
    this.system = system;
    this.load = load;
    this.node = node;
    this.stop = stop;
  }

  private static String id(String node, int number) {
    return "%s|%s-%s".formatted(TYPE, node, number);
  }

  void inherit(String from) {
    for (int i = 0; i < RESIDENT; i++) {
      idle.addFirst(id(from, i));
    }
  }

  Sent persist(int call) {
    Write write = send(id(node, call % RESIDENT), Events::new, false);
    return new Sent(write.stored(), write.event());
  }

  Sent writeState(int call) {
    return new Sent(send("State|%s-%s".formatted(node, call % 10), State::new, false).stored());
  }

  /** Starts an actor, which persists an event and stops. Two starts of three recover events. */
  Sent start(int call) {
    String used = call % 3 == 0 ? null : idle.poll();
    String id = used == null ? id(node, RESIDENT + call) : used;
    Write write = send(id, Events::new, true);
    return new Sent(write.stored().whenComplete((done, failure) -> idle.add(id)), write.event());
  }

  private Write send(String id, Function<String, Behavior<Write>> actor, boolean isLast) {
    Write write = new Write(load.event(id), isLast, new CompletableFuture<>());
    hosts
        .computeIfAbsent(
            id,
            same ->
                system.systemActorOf(
                    Behaviors.<Write>setup(context -> new Host(context, id, actor)),
                    UUID.randomUUID().toString(),
                    Props.empty()))
        .tell(write);
    return write;
  }

  /** The parent of one actor. It fails the actor's calls if the actor fails. */
  private final class Host extends AbstractBehavior<Write> {
    private final List<Write> unanswered = new ArrayList<>();
    private final String id;
    private final Function<String, Behavior<Write>> actor;
    private @Nullable ActorRef<Write> running;

    Host(ActorContext<Write> context, String id, Function<String, Behavior<Write>> actor) {
      super(context);
      this.id = id;
      this.actor = actor;
    }

    @Override
    public Receive<Write> createReceive() {
      return newReceiveBuilder()
          .onMessage(Write.class, this::pass)
          .onSignal(ChildFailed.class, failed -> onFailed(failed.cause()))
          .onSignal(Terminated.class, stopped -> onStopped())
          .build();
    }

    private Behavior<Write> pass(Write write) {
      if (running == null) {
        running = getContext().spawnAnonymous(actor.apply(id));
        getContext().watch(running);
      }
      unanswered.removeIf(earlier -> earlier.stored().isDone());
      unanswered.add(write);
      running.tell(write);
      return this;
    }

    private Behavior<Write> onFailed(Throwable cause) {
      load.write(stop, System.currentTimeMillis(), id + ": " + WeekLoad.describe(cause), List.of());
      unanswered.forEach(write -> write.stored().completeExceptionally(cause));
      running = null;
      return this;
    }

    /** The actor has stopped after its last write. A later write has not reached it. */
    private Behavior<Write> onStopped() {
      running = null;
      List<Write> later = unanswered.stream().filter(write -> !write.stored().isDone()).toList();
      unanswered.clear();
      later.forEach(write -> getContext().getSelf().tell(write));
      return this;
    }
  }

  private static final class Events extends EventSourcedBehavior<Write, String, String> {
    Events(String id) {
      super(PersistenceId.ofUniqueId(id));
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<Write, String, String> commandHandler() {
      return (state, write) -> {
        var effect = Effect().persist(write.event()).thenRun(() -> write.stored().complete(true));
        return write.isLast() ? effect.thenStop() : effect;
      };
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return (state, event) -> event;
    }
  }

  private static final class State extends DurableStateBehavior<Write, String> {
    State(String id) {
      super(PersistenceId.ofUniqueId(id));
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public org.apache.pekko.persistence.typed.state.javadsl.CommandHandler<Write, String>
        commandHandler() {
      return (state, write) ->
          Effect().persist(write.event()).thenRun(() -> write.stored().complete(true));
    }
  }
}
