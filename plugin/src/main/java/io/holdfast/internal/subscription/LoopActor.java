// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import java.time.Duration;
import java.time.Instant;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** An actor whose mailbox and timers are an event loop. */
public abstract class LoopActor extends AbstractBehavior<LoopActor.Message> implements EventLoop {
  /** A message to such an actor. */
  public interface Message {}

  /** An answer may arrive after the actor has stopped, which is no fault. */
  private record Callback(Runnable action)
      implements Message, NoSerializationVerificationNeeded, DeadLetterSuppression {}

  private final ActorRef<Message> self;
  private final TimerScheduler<Message> timers;
  private boolean hasEnded;

  public LoopActor(ActorContext<Message> context, TimerScheduler<Message> timers) {
    super(context);
    this.self = context.getSelf();
    this.timers = timers;
  }

  /** Receives callbacks. Subclasses add the messages that they receive themselves. */
  public final ReceiveBuilder<Message> receiveCallbacks() {
    return newReceiveBuilder().onMessage(Callback.class, callback -> run(callback.action()));
  }

  public final Behavior<Message> run(Runnable action) {
    action.run();
    return hasEnded ? Behaviors.stopped() : this;
  }

  /** Stops the actor after the present action. */
  public final void end() {
    hasEnded = true;
  }

  @Override
  public final void execute(Runnable action) {
    self.tell(new Callback(action));
  }

  @Override
  public final Timer after(Duration pause, Runnable action) {
    Object key = new Object();
    timers.startSingleTimer(key, new Callback(action), pause);
    return () -> timers.cancel(key);
  }

  @Override
  public final Instant now() {
    return Instant.now();
  }
}
