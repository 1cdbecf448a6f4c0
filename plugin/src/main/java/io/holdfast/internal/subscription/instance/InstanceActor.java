// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.HandledMessage;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.LoopActor;
import io.holdfast.internal.subscription.RetryWarnings;
import io.holdfast.internal.subscription.store.SubscriptionStore;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/**
 * The actor of an instance. It is the event loop of the instance. All nodes find it with Pekko's
 * receptionist, to ask which events the instance has handled.
 */
public final class InstanceActor extends LoopActor {
  /** Asks the instance to stop. */
  public enum Stop implements Message, NoSerializationVerificationNeeded {
    STOP
  }

  /** The loop of one instance. Its callbacks do not run when the next instance has replaced it. */
  private final class InstanceLoop implements EventLoop {
    private boolean isReplaced;

    @Override
    public void execute(Runnable action) {
      InstanceActor.this.execute(guarded(action));
    }

    @Override
    public Timer after(Duration pause, Runnable action) {
      return InstanceActor.this.after(pause, guarded(action));
    }

    private Runnable guarded(Runnable action) {
      return () -> {
        if (!isReplaced) {
          action.run();
        }
      };
    }

    @Override
    public Instant now() {
      return InstanceActor.this.now();
    }
  }

  private final LocalSubscription local;
  private final int number;
  private final Runnable stop;
  private final InstanceWatch watch;
  private final Function<List<ParkedEvent>, CompletionStage<?>> replay;
  private SubscriptionInstance instance;

  private InstanceActor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      LocalSubscription local,
      Subscription definition,
      int number,
      Runnable stop,
      Function<List<ParkedEvent>, CompletionStage<?>> replay) {
    super(context, timers);
    this.local = local;
    this.number = number;
    this.stop = stop;
    this.replay = replay;
    this.watch = new InstanceWatch(local, number);
    this.instance = start(definition);
    context
        .getSystem()
        .receptionist()
        .tell(
            Receptionist.register(
                local.registry().instanceKey(local.name(), number), context.getSelf()));
  }

  /** The actor stops at once if the subscription has no such instance, or if the node stops. */
  public static Behavior<Message> create(
      LocalSubscription local, int number, Function<List<ParkedEvent>, CompletionStage<?>> replay) {
    return Behaviors.withTimers(
        timers ->
            Behaviors.setup(
                context -> {
                  ActorRef<Message> self = context.getSelf();
                  Runnable stop = () -> self.tell(Stop.STOP);
                  Subscription definition = local.definition();
                  return number < definition.instances() && local.begin(stop)
                      ? new InstanceActor(context, timers, local, definition, number, stop, replay)
                      : Behaviors.stopped();
                }));
  }

  private SubscriptionInstance start(Subscription definition) {

    EventConsumer consumer = local.consumer(definition);
    InstanceStore store =
        new InstanceStore(
            local.parked(definition), consumer.handling(), number, SubscriptionStore.newOwner());
    InstanceLoop loop = new InstanceLoop();
    ParkedStreams parked =
        new ParkedStreams(
            store, replay, event -> local.selection(local.definition()).hasDeferred(event));
    watchLater(loop, parked);
    return new SubscriptionInstance(
        new InstanceEnvironment(
            consumer.name(),
            number,
            consumer.instances(),
            local.registry().settings(),
            loop,
            store,
            new StreamedFeed(local, consumer, store, parked),
            consumer.handler(number),
            offset -> ahead(consumer.instances(), offset),
            () -> consumer.store().findOffset(FeedOffset.now()),
            new RetryWarnings(),
            parked,
            watch),
        this::end,
        next -> {
          loop.isReplaced = true;
          rescaled(next);
        });
  }

  private CompletionStage<EventsAhead> ahead(int instances, FeedOffset offset) {
    EventConsumer current = local.consumer(local.definition()).among(instances);
    return EventsAhead.read(local.system(), current, number, offset, InstantSource.system())
        .thenCompose(events -> local.confirmed(current.selection(), events));
  }

  private void watchLater(EventLoop loop, ParkedStreams parked) {
    loop.after(
        local.registry().settings().pollInterval(),
        () -> {
          instance
              .processor()
              .ifPresentOrElse(processor -> watch.look(processor, parked), watch::starting);
          watchLater(loop, parked);
        });
  }

  private void rescaled(Subscription definition) {
    local.follow(definition);
    if (number < definition.instances()) {
      instance = start(definition);
    } else {
      end();
    }
  }

  @Override
  public Receive<Message> createReceive() {
    return receiveCallbacks()
        .onMessage(HandledMessage.Question.class, question -> run(() -> answer(question)))
        .onMessage(Stop.class, message -> run(instance::stop))
        .onSignal(PostStop.class, signal -> run(this::close))
        .build();
  }

  private void close() {
    instance.close();
    watch.close();
    local.end(stop);
  }

  private void answer(HandledMessage.Question question) {
    instance.ask(
        question.events(),
        question.waitTime(),
        answer -> question.replyTo().tell(new HandledMessage.Answer(question.number(), answer)));
  }
}
