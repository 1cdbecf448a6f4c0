// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StreamTakenException;
import io.holdfast.internal.entity.PendingQuestions.Question;
import io.holdfast.internal.entity.StoredEvents.Expired;
import io.holdfast.internal.entity.StoredEvents.KnownId;
import io.holdfast.internal.failover.LocalStreams;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.query.StreamReader;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.ActorRef;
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
 */
final class StreamEntity extends AbstractBehavior<Object> {
  /**
   * The objects that all streams of a node share.
   *
   * @param clock sets the timestamps of events. An application may have given it to the store, and
   *     it may stand still
   * @param machineClock tells how long an append has been in flight
   */
  record Environment(
      StreamEntitySettings settings,
      ActorRef journal,
      StreamReader reader,
      InstantSource clock,
      InstantSource machineClock,
      LocalStreams local) {}

  private static final StreamReply.Unknown ABANDONED =
      new StreamReply.Unknown("the caller may have abandoned this attempt during a failover");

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

  private State state = State.UNRECOVERED;

  /** The stream's state after the request in flight has succeeded. */
  private StreamState stream;

  /** The stream's last acknowledged state. */
  private StreamReply.Info acknowledged;

  private @Nullable InFlight inFlight;
  private boolean stopping;
  private long recoveredNanos;

  /** Whether the last request found the stream taken. Two live owners must not fight for ever. */
  private boolean isTakingBack;

  /** Whether the stream's previous actor on this node still runs. */
  private boolean hasPredecessor;

  /** Distinguishes the request in flight from earlier ones. */
  private int round;

  private StreamEntity(ActorContext<Object> context, String streamId, Environment environment) {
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
    var previous = environment.local().enter(streamId, context.getSelf().narrow());
    if (previous != null) {
      hasPredecessor = true;
      context.watchWith(previous, Alone.INSTANCE);
      previous.tell(StreamCommand.Stop.INSTANCE);
    }
  }

  static Behavior<StreamCommand> create(String streamId, Environment environment) {
    return Behaviors.<Object>setup(context -> new StreamEntity(context, streamId, environment))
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
    if (message instanceof StreamCommand.Append append) {
      return onCommand(PendingAppend.of(append));
    } else if (message instanceof OwnerAnswer answer) {
      return onJournal(answer);
    } else if (message instanceof StreamCommand.AppendBatch batch) {
      return onCommand(PendingAppend.of(batch));
    } else if (message instanceof StreamCommand.Prepare prepare) {
      return onCommand(PendingAppend.of(prepare, getContext().getSelf().narrow()));
    } else if (message instanceof StreamCommand.EndTransaction decision) {
      return onEndTransaction(decision);
    } else if (message instanceof StreamCommand.Change change) {
      return onCommand(new PendingChange(change));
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
    }
    return message instanceof RequestTimer.Fired ? onTimer() : Behaviors.unhandled();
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
    if (isAtRest() && environment.local().hasAbandoned()) {
      pending.refuseIf(command -> environment.local().isAbandoned(command.replyTo()), ABANDONED);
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
    if (pending.peek() instanceof PendingChange change) {
      pending.poll();
      send(ChangeInFlight.of(change, stream));
    } else {
      append();
    }
  }

  /** Notes that a request to the journal begins. */
  private void begin(State next) {
    state = next;
    questions.ask();
    startTimer();
  }

  private void startTimer() {
    round++;
    timer.start();
  }

  private void recover() {
    begin(State.RECOVERING);
    journal.recover(pending.peek() instanceof PendingAppend append && append.createsStream());
  }

  private void append() {
    AppendGroup group =
        AppendGroup.take(
            pending,
            stream,
            environment.clock().millis(),
            environment.machineClock(),
            environment.local().freshFor(recoveredNanos),
            storedEvents::compare,
            environment.settings());
    if (!group.isEmpty() || pending.isEmpty()) {
      send(group);
    } else if (group.search().isPresent()) {
      search(group.search().get());
    } else {
      // The first append needs the recent ids.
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
      recoveredNanos = System.nanoTime();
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
      if (Stages.unwrap(cause) instanceof StreamTakenException && !isTakingBack) {
        isTakingBack = true;
        List<PendingCommands.Pending> withdrawn = inFlight.withdraw(reply, nothingStored);
        for (int i = withdrawn.size() - 1; i >= 0; i--) {
          pending.addFirst(withdrawn.get(i));
        }
      } else {
        isTakingBack = false;
        inFlight.fail(reply);
      }
    }
    return forget();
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
