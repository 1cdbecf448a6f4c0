// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StreamTakenException;
import io.holdfast.internal.attempt.Admission;
import io.holdfast.internal.attempt.Attempt;
import io.holdfast.internal.attempt.AttemptReply;
import io.holdfast.internal.attempt.Stamp;
import io.holdfast.internal.entity.PendingQuestions.Question;
import io.holdfast.internal.entity.StoredEvents.Expired;
import io.holdfast.internal.entity.StoredEvents.KnownId;
import io.holdfast.internal.failover.LocalStreams;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.query.StreamReader;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;

/**
 * The persistent actor of one stream. It orders the stream's appends and checks their expected
 * versions against its own state.
 *
 * <p>The actor gets the version and the stream's properties from the journal, without replaying
 * events. It reads the ids of recent events when an append first needs them. {@link StreamState}
 * makes the decisions. At most one request to the journal is in flight. Commands that arrive in the
 * meantime wait in a bounded queue, and appends share the next write. No answer is based on a
 * version that has not been acknowledged.
 *
 * <p>A part of an append to several streams is a write that ends when its transaction is decided.
 * Until then, appends, changes and linearizable queries wait, and the actor does not stop.
 *
 * <p>Another node may take the stream over without this actor noticing. A linearizable query or a
 * conflict is therefore answered only after a request has succeeded that began after it arrived.
 * This is a write, a recovery or, if neither is needed, a check that this node still owns the
 * stream. Queries with the consistency {@code OWNER} are answered immediately.
 *
 * <p>After a failed request the version is unknown, and only the journal knows it. The next command
 * starts a recovery, and waiting commands wait for it. If the recovery fails, the waiting commands
 * are refused. If the request failed because another owner had taken the stream, as a stand-in
 * does, its commands that had no effect wait for the recovery, too.
 *
 * <p>An event store sends its commands as {@link Attempt}s. Each passes the {@link Admission} when
 * its turn has come.
 */
final class StreamEntity extends AbstractBehavior<Object> {
  /**
   * The objects that all streams of a node share.
   *
   * @param clock sets the timestamps of events. An application may have given it to the store, and
   *     it may stand still
   */
  record Environment(
      StreamEntitySettings settings,
      ActorRef journal,
      StreamReader reader,
      InstantSource clock,
      LocalStreams local) {}

  private static final StreamReply.Unavailable CUT_OFF =
      new StreamReply.Unavailable(
          "another node has taken the stream, because this node cannot reach the side of the cluster that the split brain resolver keeps; use another node");

  private static final Duration CUT_OFF_POLL = Duration.ofMillis(100);

  /** This node may be in contact with the cluster again. */
  private enum LookAgain implements NoSerializationVerificationNeeded {
    INSTANCE
  }

  /** The stream's previous actor on this node has stopped. */
  private enum Alone {
    INSTANCE
  }

  private enum State {
    /** The stream's version is not known, and no command waits for it. */
    UNRECOVERED,
    RECOVERING,
    IDLE,
    /** A write or change is in flight, or a check that this node still owns the stream. */
    WRITING,
    /** The actor reads the ids of recent events, or looks for expired events. */
    READING
  }

  /**
   * Stored events were read.
   *
   * @param next continues with them
   */
  private record StoredRead(int round, Runnable next) {}

  /**
   * Storage was searched for an event that stands in the way of an append.
   *
   * @param failure {@code null} if the search has succeeded
   */
  private record Searched(EventSearch search, @Nullable Throwable failure) {}

  private final Environment environment;
  private final String streamId;
  private final StreamJournal journal;
  private final StoredEvents storedEvents;
  private final Retention retention;
  private final PendingCommands pending;
  private final PendingQuestions questions;
  private final RequestTimer timer;
  private final Admission admission = new Admission();

  private State state = State.UNRECOVERED;

  /** The stream's state after the request in flight has succeeded. */
  private StreamState stream;

  /** The stream's last acknowledged state. */
  private StreamReply.Info acknowledged;

  private @Nullable InFlight inFlight;
  private boolean stopping;

  /** Whether another owner has taken the stream since the last recovery. */
  private boolean isTaken;

  /** Whether the last request has checked the ownership on behalf of the next one. */
  private boolean hasLookedAhead;

  private boolean looksAgain;

  /** Whether the last request found the stream taken. Two live owners must not fight for ever. */
  private boolean isTakingBack;

  /** Whether the stream's previous actor on this node still runs. */
  private boolean hasPredecessor;

  /** Distinguishes the request in flight from earlier ones. */
  private int round;

  private StreamEntity(
      ActorContext<Object> context, String streamId, Environment environment, boolean isStandIn) {
    super(context);
    this.environment = environment;
    this.streamId = streamId;
    StreamEntitySettings settings = environment.settings();
    this.journal =
        new StreamJournal(environment.journal(), Adapter.toClassic(context.getSelf()), streamId);
    this.storedEvents = new StoredEvents(streamId, environment);
    this.retention = new Retention();
    this.pending =
        new PendingCommands(
            settings.maxPendingAppends(), settings.maxPendingBytes(), settings.section());
    this.questions = new PendingQuestions(settings.maxPendingAppends(), settings.section());
    this.timer = new RequestTimer(context, settings.journalTimeout());
    this.stream = StreamState.empty(settings);
    this.acknowledged = stream.info();
    if (isStandIn) {
      expectRetries();
    }
    var previous = environment.local().enter(streamId, context.getSelf().narrow());
    if (previous != null) {
      hasPredecessor = true;
      context.watchWith(previous, Alone.INSTANCE);
      previous.tell(StreamCommand.Stop.INSTANCE);
    }
  }

  static Behavior<StreamCommand> create(
      String streamId, Environment environment, boolean isStandIn) {
    return Behaviors.<Object>setup(
            context -> new StreamEntity(context, streamId, environment, isStandIn))
        .narrow();
  }

  @Override
  public Receive<Object> createReceive() {
    // A builder would make some forty objects for each stream, and pass over them for each message.
    return new Receive<>() {
      @Override
      public Behavior<Object> receiveMessage(Object message) {
        return onMessage(message);
      }

      @Override
      public Behavior<Object> receiveSignal(Signal signal) {
        return signal instanceof PostStop ? onPostStop() : Behaviors.unhandled();
      }
    };
  }

  private Behavior<Object> onMessage(Object message) {
    if (message instanceof Attempt attempt) {
      if (!attempt.stamp().earlier().isEmpty()) {
        expectRetries();
      }
      return onWrite(attempt.command(), attempt.stamp());
    } else if (message instanceof OwnerAnswer answer) {
      return onJournal(answer);
    } else if (message instanceof StreamCommand.EndTransaction decision) {
      return onEndTransaction(decision);
    } else if (message instanceof StreamCommand.GetInfo ask) {
      return onQuestion(Question.of(ask));
    } else if (message instanceof StreamCommand.GetVersion ask) {
      return onQuestion(Question.of(ask));
    } else if (message instanceof StreamCommand.Exists ask) {
      return onQuestion(Question.of(ask));
    } else if (message instanceof StreamCommand.Read read) {
      return onQuestion(Question.of(read, storedEvents::read));
    } else if (message instanceof StoredRead read) {
      return onRead(read);
    } else if (message instanceof Searched searched) {
      return onSearched(searched);
    } else if (message instanceof StreamCommand.Stop) {
      return onStop();
    } else if (message instanceof Alone) {
      hasPredecessor = false;
      return proceed();
    } else if (message instanceof LookAgain) {
      looksAgain = false;
      return proceed();
    }
    return message instanceof RequestTimer.Fired ? onTimer() : onWrite(message, null);
  }

  private Behavior<Object> onWrite(Object message, @Nullable Stamp stamp) {
    if (message instanceof StreamCommand.Append append) {
      return onCommand(PendingAppend.of(append, stamp));
    } else if (message instanceof StreamCommand.AppendBatch batch) {
      return onCommand(PendingAppend.of(batch, stamp));
    } else if (message instanceof StreamCommand.Prepare prepare) {
      return onCommand(PendingAppend.of(prepare, stamp, getContext().getSelf().narrow()));
    } else if (message instanceof StreamCommand.Change change) {
      return onCommand(new PendingChange(change, stamp));
    }
    return Behaviors.unhandled();
  }

  private void expectRetries() {
    retention.postpone(environment.settings().appendTryTimeout());
  }

  private Behavior<Object> onCommand(PendingCommands.Pending command) {
    StreamLimits limits = environment.settings().limits();
    Optional<String> problem = limits.checkStreamId(streamId).or(() -> command.problem(limits));
    if (problem.isPresent()) {
      command.refuse(new StreamReply.Rejected(problem.get()));
      return this;
    }
    Optional<String> full = pending.offer(command);
    if (full.isPresent()) {
      command.refuse(new StreamReply.Overloaded(full.get()));
      return this;
    }
    return proceed();
  }

  /** The decision does not wait for its turn: the write that is in flight waits for it. */
  private Behavior<Object> onEndTransaction(StreamCommand.EndTransaction decision) {
    if (inFlight instanceof AppendGroup group && group.decide(decision)) {
      timer.start();
    } else {
      decision
          .replyTo()
          .tell(
              new StreamReply.Unavailable(
                  "the stream does not wait for transaction %s any more"
                      .formatted(decision.transaction())));
    }
    return this;
  }

  private Behavior<Object> onQuestion(Question question) {
    boolean known = state != State.UNRECOVERED && state != State.RECOVERING;
    if (known && question.consistency() == ReadConsistency.OWNER) {
      question.answer().accept(acknowledged);
    } else {
      questions.add(question);
    }
    return proceed();
  }

  /** Starts the next piece of work, if the state allows it. */
  private Behavior<Object> proceed() {
    if (hasPredecessor) {
      return this;
    }
    if (state == State.UNRECOVERED && isWaiting()) {
      recover();
    } else if (state == State.IDLE) {
      Instant now = environment.clock().instant();
      if (!stopping && retention.isDue(acknowledged, now) && !(isWaiting() && retention.yields())) {
        retain(now);
      }
      while (state == State.IDLE && isWaiting()) {
        next();
      }
    }
    return stopping && isAtRest() && !pending.isDeferring() ? Behaviors.stopped() : this;
  }

  private boolean isWaiting() {
    return !pending.isEmpty() || !questions.isEmpty();
  }

  /** Whether no request is in flight. */
  private boolean isAtRest() {
    return state == State.IDLE || state == State.UNRECOVERED;
  }

  private void next() {
    PendingCommands.Pending first = pending.peek();
    if (first instanceof PendingChange change && change.needsConfirmedTicket() && !hasLookedAhead) {
      lookAhead();
      return;
    }
    Admission.Verdict verdict = first == null ? Admission.Verdict.DECIDE : admit(first);
    if (verdict == Admission.Verdict.RETURN) {
      hasLookedAhead = false;
      requireNonNull(pending.poll())
          .answer(new AttemptReply.Returned(admission.ticket(acknowledged)));
    } else if (verdict == Admission.Verdict.CREATE_STREAM) {
      send(ChangeInFlight.creation(stream));
    } else if (first != null && !hasLookedAhead && environment.local().isCutOff()) {
      // A stand-in may have the stream. A write would find that out too late for a definite answer.
      lookAhead();
    } else if (first instanceof PendingChange change) {
      pending.poll();
      send(ChangeInFlight.of(change, stream));
    } else {
      append();
    }
  }

  private void lookAhead() {
    send(group(append -> false));
    hasLookedAhead = true;
  }

  private Admission.Verdict admit(PendingCommands.Pending command) {
    Stamp stamp = command.stamp();
    return stamp == null ? Admission.Verdict.DECIDE : admission.admit(stamp, acknowledged);
  }

  /** Notes that a request to the journal begins. */
  private void begin(State next) {
    state = next;
    hasLookedAhead = false;
    questions.ask();
    startTimer();
  }

  private void startTimer() {
    round++;
    timer.start();
  }

  /** A node that is cut off takes no stream back, because the other side would lose it again. */
  private void recover() {
    if (!isTaken || !environment.local().isCutOff()) {
      begin(State.RECOVERING);
      journal.recover(pending.peek() instanceof PendingAppend append && append.createsStream());
    } else if (environment.local().staysCutOff()) {
      refuseWaiting(CUT_OFF);
    } else if (!looksAgain) {
      looksAgain = true;
      getContext().scheduleOnce(CUT_OFF_POLL, getContext().getSelf(), LookAgain.INSTANCE);
    }
  }

  private AppendGroup group(Predicate<PendingAppend> admits) {
    return AppendGroup.take(
        pending,
        stream,
        environment.clock().millis(),
        admits,
        storedEvents::compare,
        environment.settings());
  }

  private void append() {
    AppendGroup group = group(append -> admit(append) == Admission.Verdict.DECIDE);
    if (!group.isEmpty() || pending.isEmpty()) {
      send(group);
    } else if (group.search().isPresent()) {
      search(group.search().get());
    } else if (group.needsRecentIds()) {
      read(storedEvents.readRecent(stream.deletedTo(), stream.version()), this::onRecentIds);
    }
  }

  /**
   * Searches storage for an event that stands in the way of the first append. This may take long,
   * so the other commands do not wait. Further appends that need a search wait for this one,
   * because what it sees may be enough for them.
   */
  private void search(EventSearch search) {
    boolean isFirst = !pending.isDeferring();
    pending.defer();
    if (isFirst) {
      getContext()
          .pipeToSelf(
              storedEvents.search(search), (done, failure) -> new Searched(search, failure));
    }
  }

  private Behavior<Object> onSearched(Searched searched) {
    pending.resume();
    PendingAppend append = (PendingAppend) requireNonNull(pending.poll());
    if (searched.failure() == null) {
      stream.addSearched(searched.search());
      pending.addFirst(append.withSearched(searched.search().result()));
    } else {
      append.refuse(
          StoredEvents.refusal(
              "whether an event stands in the way could not be read", searched.failure()));
    }
    return proceed();
  }

  private void send(InFlight next) {
    inFlight = next;
    begin(State.WRITING);
    next.send(journal);
  }

  /** Continues with stored events when they have been read, unless the actor gave up waiting. */
  private <T> void read(
      CompletionStage<T> events, BiConsumer<@Nullable T, @Nullable Throwable> next) {
    state = State.READING;
    startTimer();
    int reading = round;
    getContext()
        .pipeToSelf(
            events, (read, failure) -> new StoredRead(reading, () -> next.accept(read, failure)));
  }

  private Behavior<Object> onRead(StoredRead read) {
    if (state != State.READING || read.round() != round) {
      return this;
    }
    state = State.IDLE;
    read.next().run();
    return proceed();
  }

  private void onRecentIds(@Nullable List<KnownId> events, @Nullable Throwable failure) {
    if (failure != null) {
      refuseWaiting(StoredEvents.refusal("the ids of recent events could not be read", failure));
      return;
    }
    stream.beginRecentIds();
    for (KnownId known : requireNonNull(events)) {
      stream.addRecentId(known.id(), known.version(), known.timestampMillis());
    }
  }

  /** Deletes events that the stream's metadata no longer keeps. */
  private void retain(Instant now) {
    retention.look(now);
    long deleteTo = Retention.deletableTo(acknowledged);
    if (acknowledged.metadata().maxAge().isEmpty()) {
      send(ChangeInFlight.deletion(deleteTo, stream));
    } else {
      read(
          storedEvents.expired(acknowledged),
          (expired, failure) -> retain(deleteTo, expired == null ? Expired.NONE : expired));
    }
  }

  private void retain(long countedTo, Expired expired) {
    long deleteTo = Math.max(countedTo, expired.to());
    if (deleteTo > acknowledged.deletedTo()) {
      if (expired.more()) {
        retention.goOn();
      }
      send(ChangeInFlight.deletion(deleteTo, stream));
    }
  }

  private Behavior<Object> onJournal(OwnerAnswer answer) {
    if (!journal.isEndedBy(answer) || state == State.READING) {
      return this;
    } else if (answer instanceof OwnerAnswer.Failed failed) {
      return onFailed(failed.cause(), StreamJournal.hasNoEffect(failed.cause()));
    } else if (answer instanceof OwnerAnswer.Rejected rejected && inFlight != null) {
      inFlight.fail(new StreamReply.Rejected(StreamJournal.reason(rejected.cause())));
      return forget();
    }
    if (inFlight != null) {
      inFlight.succeed();
      if (stream.version() > 0
          || (inFlight instanceof ChangeInFlight change && change.storesProperties())) {
        admission.created();
      }
      if (inFlight instanceof ChangeInFlight
          && Admission.deletes(stream.info())
          && !Admission.deletes(acknowledged)) {
        admission.beginTerm(false); // Callers need brief tickets from now on.
      }
      isTakingBack = false;
      inFlight = null;
    } else if (answer instanceof OwnerAnswer.State found) {
      StreamProperties properties;
      try {
        properties = StreamProperties.of(found.properties());
      } catch (IllegalArgumentException unreadable) {
        return onFailed(unreadable, false);
      }
      stream =
          new StreamState(
              environment.settings(), found.highestSequenceNr(), found.deletedTo(), properties);
      admission.beginTerm(found.highestSequenceNr() == 0 && found.properties() == null);
      isTaken = false;
    }
    acknowledged = stream.info();
    questions.answer(acknowledged);
    state = State.IDLE;
    return proceed();
  }

  private Behavior<Object> onFailed(Throwable cause, boolean nothingStored) {
    String reason = StreamJournal.reason(cause);
    if (state == State.RECOVERING) {
      refuseWaiting(StoredEvents.refusalFor("the stream could not be recovered: " + reason, cause));
    }
    if (inFlight instanceof ChangeInFlight change && change.isOfRetention()) {
      retention.fail(environment.clock().instant());
    }
    if (inFlight != null) {
      StreamReply.ToWrite reply =
          nothingStored ? StoredEvents.refusalFor(reason, cause) : new StreamReply.Unknown(reason);
      isTaken = Stages.unwrap(cause) instanceof StreamTakenException;
      if (isTaken) {
        decideAnew(
            inFlight.withdraw(reply, nothingStored),
            nothingStored ? reply : InFlight.NOT_CONFIRMED);
      } else {
        inFlight.fail(reply);
      }
      isTakingBack = isTaken && !isTakingBack;
      if (isTaken || !nothingStored) {
        expectRetries();
      }
    }
    return forget();
  }

  /** An attempt ends when its sender stops waiting. Any other command gets one more chance. */
  private void decideAnew(List<PendingCommands.Pending> withdrawn, StreamReply.ToWrite refusal) {
    Deque<PendingCommands.Pending> kept = new ArrayDeque<>();
    for (PendingCommands.Pending command : withdrawn) {
      if (isTakingBack && command.stamp() == null) {
        command.refuse(refusal);
      } else {
        kept.push(command);
      }
    }
    kept.forEach(pending::addFirst);
  }

  /** Forgets the stream's state, which only the journal knows now. */
  private Behavior<Object> forget() {
    journal.abandon();
    inFlight = null;
    state = State.UNRECOVERED;
    return proceed();
  }

  private void refuseWaiting(StreamReply.ToAny refusal) {
    pending.drain(command -> command.refuse(refusal));
    questions.refuse(refusal);
  }

  private Behavior<Object> onTimer() {
    if (!timer.isOver(!isAtRest())) {
      return this;
    }
    String reason =
        "the journal gave no answer within %s s"
            .formatted(environment.settings().journalTimeout().toSeconds());
    if (state == State.READING) {
      refuseWaiting(
          new StreamReply.Unavailable("the stream's events could not be read: " + reason));
    }
    return onFailed(new IllegalStateException(reason), false);
  }

  /** Commands that were accepted are still written. The shard delivers no more of them. */
  private Behavior<Object> onStop() {
    stopping = true;
    return proceed();
  }

  private Behavior<Object> onPostStop() {
    timer.cancel();
    environment.local().leave(streamId, getContext().getSelf().narrow());
    if (inFlight != null) {
      inFlight.fail(new StreamReply.Unknown("the node stopped while the stream was written"));
    }
    pending.resume();
    refuseWaiting(new StreamReply.Unavailable("the node stopped before this was its turn"));
    return this;
  }
}
