// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.HandledMessage;
import io.holdfast.internal.subscription.LoopActor;
import io.holdfast.internal.subscription.node.LocalSubscription;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * The actor of an instance. It is the event loop of the {@link RunningInstance}. All nodes find it
 * with Pekko's receptionist, to ask which events the instance has handled.
 */
public final class InstanceActor extends LoopActor {
  public enum Stop implements Message, NoSerializationVerificationNeeded {
    STOP
  }

  private final RunningInstance instance;

  private InstanceActor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      LocalSubscription local,
      int number,
      Function<List<ParkedEvent>, CompletionStage<?>> replay) {
    super(context, timers);
    this.instance = new RunningInstance(local, this, number, replay, this::end);
  }

  public static Behavior<Message> create(
      LocalSubscription local,
      int number,
      ServiceKey<Message> key,
      Function<List<ParkedEvent>, CompletionStage<?>> replay) {
    return Behaviors.withTimers(timers ->
        Behaviors.setup(context -> {
          context.getSystem().receptionist().tell(Receptionist.register(key, context.getSelf()));
          return new InstanceActor(context, timers, local, number, replay);
        }));
  }

  @Override
  public Receive<Message> createReceive() {
    return receiveCallbacks()
        .onMessage(HandledMessage.Question.class, question -> run(() -> answer(question)))
        .onMessage(Stop.class, message -> run(instance::stop))
        .onSignal(PostStop.class, signal -> run(instance::close))
        .build();
  }

  private void answer(HandledMessage.Question question) {
    instance.ask(
        question.events(),
        question.waitTime(),
        answer -> question.replyTo().tell(new HandledMessage.Answer(question.number(), answer)));
  }
}
