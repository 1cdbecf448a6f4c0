// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import scala.Option;

/**
 * A persistent actor without snapshots that deletes events. It recovers, does one operation, and
 * stops. It is a classic actor, because a typed one cannot delete on request.
 */
public final class Diary extends AbstractPersistentActor {
  /** The beginning of the ids of these actors. */
  public static final String PREFIX = "diary-";

  private final Operation operation;
  private final CompletableFuture<Outcome> answer;
  private final List<Event> events = new ArrayList<>();
  private Outcome outcome = new Outcome.Unavailable("the actor has not recovered");

  private Diary(Operation operation, CompletableFuture<Outcome> answer) {
    this.operation = operation;
    this.answer = answer;
  }

  /** Completes when the actor has stopped. */
  static CompletionStage<Outcome> perform(ActorSystem<?> system, Operation operation) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    ((ExtendedActorSystem) system.classicSystem())
        .systemActorOf(
            Props.create(Diary.class, () -> new Diary(operation, answer)),
            PREFIX + UUID.randomUUID())
        .tell(operation, ActorRef.noSender());
    return answer;
  }

  @Override
  public String persistenceId() {
    return operation.stream();
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(String.class, id -> events.add(new Event(lastSequenceNr(), id)))
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(
            Operation.Recover.class,
            recover -> end(Outcome.ok(new Result.Recovered(lastSequenceNr(), 0, events))))
        .match(Operation.Persist.class, this::write)
        .match(Operation.DeleteEvents.class, this::delete)
        .match(DeleteMessagesSuccess.class, deleted -> end(Outcome.ok(new Result.Stored())))
        .match(
            DeleteMessagesFailure.class,
            failed -> end(NotebookHost.outcome(operation, failed.cause())))
        .build();
  }

  private void write(Operation.Persist persist) {
    long after = lastSequenceNr();
    if (persist.after() != after) {
      end(new Outcome.Conflict(after));
      return;
    }
    outcome = new Outcome.Unknown("the actor has stopped while it persisted");
    long last = after + persist.ids().size();
    persistAll(
        persist.ids(),
        id -> {
          if (lastSequenceNr() == last) {
            end(Outcome.ok(new Result.Appended(after + 1, last, false)));
          }
        });
  }

  private void delete(Operation.DeleteEvents delete) {
    outcome = new Outcome.Unknown("the actor has stopped while it deleted");
    deleteMessages(delete.to());
  }

  @Override
  public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
    outcome = NotebookHost.outcome(operation, cause);
  }

  @Override
  public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
    end(NotebookHost.outcome(operation, cause));
  }

  @Override
  public void onRecoveryFailure(Throwable cause, Option<Object> event) {
    outcome = new Outcome.Unavailable(cause.toString());
  }

  private void end(Outcome known) {
    outcome = known;
    getContext().stop(getSelf());
  }

  @Override
  public void postStop() {
    answer.complete(outcome);
  }
}
