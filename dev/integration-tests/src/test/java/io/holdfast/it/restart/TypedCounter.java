// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.restart;

import io.holdfast.it.restart.Witness.Point;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.DeleteEventsCompleted;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.SnapshotCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.apache.pekko.persistence.typed.javadsl.SnapshotCountRetentionCriteria;

/** A {@link Counter} as an {@code EventSourcedBehavior}. It keeps its address when it restarts. */
final class TypedCounter extends EventSourcedBehavior<Object, Long, Tally> {
  private final ActorContext<Object> context;
  private final Counter counter;
  private final long acknowledgedAtStart;
  private boolean isRecovered;

  private TypedCounter(ActorContext<Object> context, Counter counter) {
    super(PersistenceId.ofUniqueId(counter.id()), backoff(counter));
    this.context = context;
    this.counter = counter;
    this.acknowledgedAtStart = counter.witness().acknowledged();
  }

  static ActorRef start(ActorSystem system, Counter counter) {
    Behavior<Object> crashing =
        Behaviors.intercept(
            Crashes::new, Behaviors.setup(context -> new TypedCounter(context, counter)));
    SupervisorStrategy restart =
        counter.backoff().isZero() ? SupervisorStrategy.restart() : backoff(counter);
    return Adapter.toClassic(
        Adapter.spawnAnonymous(system, Behaviors.supervise(crashing).onFailure(restart)));
  }

  /** After a failed recovery or write, Pekko restarts only with a backoff. */
  private static BackoffSupervisorStrategy backoff(Counter counter) {
    var backoff = counter.backoff().plusNanos(1);
    return SupervisorStrategy.restartWithBackoff(backoff, backoff, 0);
  }

  private static final class Crashes extends BehaviorInterceptor<Object, Object> {
    Crashes() {
      super(Object.class);
    }

    @Override
    public Behavior<Object> aroundReceive(
        TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
      if (message == Counter.Crash.NOW) {
        throw new Witness.Planned();
      }
      return target.apply(context, message);
    }
  }

  private void pass(Point point) {
    counter.witness().pass(point, Adapter.toClassic(context.getSelf()));
  }

  @Override
  public Tally emptyState() {
    return Tally.EMPTY;
  }

  @Override
  public CommandHandler<Object, Long, Tally> commandHandler() {
    return (tally, command) -> {
      Counter.Add add = (Counter.Add) command;
      pass(Point.COMMAND);
      return Effect()
          .persist(tally.nextEvents(add.events()))
          .thenRun((Tally next) -> {
            counter.witness().onStored(next.count());
            pass(Point.EVENTS_STORED);
            add.stored().complete(null);
          });
    };
  }

  @Override
  public EventHandler<Tally, Long> eventHandler() {
    return (tally, event) -> {
      if (!isRecovered) {
        pass(Point.EVENT_REPLAYED);
      }
      return tally.with(event);
    };
  }

  @Override
  public SignalHandler<Tally> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(SnapshotCompleted.class, (tally, done) -> pass(Point.SNAPSHOT_STORED))
        .onSignal(DeleteEventsCompleted.class, (tally, done) -> pass(Point.EVENTS_DELETED))
        .build();
  }

  private void onRecovered(Tally tally) {
    isRecovered = true;
    counter.witness().onRecovered(tally, lastSequenceNumber(context), acknowledgedAtStart);
    pass(Point.RECOVERED);
  }

  @Override
  public SnapshotAdapter<Tally> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(Tally tally) {
        pass(Point.SNAPSHOT_TAKEN);
        return tally.snapshot();
      }

      @Override
      public Tally fromJournal(Object snapshot) {
        pass(Point.SNAPSHOT_OFFERED);
        return Tally.ofSnapshot(snapshot);
      }
    };
  }

  @Override
  public String snapshotPluginId() {
    return counter.snapshots().pluginId();
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    SnapshotCountRetentionCriteria every =
        RetentionCriteria.snapshotEvery(Counter.SNAPSHOT_EVERY, 1);
    return switch (counter.snapshots()) {
      case NO_STORE, NEVER -> RetentionCriteria.disabled();
      case KEEPING_EVENTS -> every;
      case DELETING_EVENTS -> every.withDeleteEventsOnSnapshot();
    };
  }
}
