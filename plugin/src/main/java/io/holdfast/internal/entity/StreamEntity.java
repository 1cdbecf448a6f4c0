// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static io.holdfast.internal.errors.Invariant.ONE_OWNER;
import static io.holdfast.internal.errors.Invariant.TRUE_ANSWERS;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.attempt.Admission;
import io.holdfast.internal.attempt.Attempt;
import io.holdfast.internal.attempt.AttemptReply;
import io.holdfast.internal.attempt.InheritedTerms;
import io.holdfast.internal.attempt.Stamp;
import io.holdfast.internal.entity.PendingQueries.Query;
import io.holdfast.internal.entity.StoredEvents.Expired;
import io.holdfast.internal.entity.StoredEvents.KnownId;
import io.holdfast.internal.entity.StreamPhase.AwaitingPredecessor;
import io.holdfast.internal.entity.StreamPhase.Busy;
import io.holdfast.internal.entity.StreamPhase.Claiming;
import io.holdfast.internal.entity.StreamPhase.CutOff;
import io.holdfast.internal.entity.StreamPhase.Observing;
import io.holdfast.internal.entity.StreamPhase.Owning;
import io.holdfast.internal.entity.StreamPhase.Reading;
import io.holdfast.internal.entity.StreamPhase.ReadingState;
import io.holdfast.internal.entity.StreamPhase.Unloaded;
import io.holdfast.internal.entity.StreamPhase.Writing;
import io.holdfast.internal.errors.StreamTakenException;
import io.holdfast.internal.failover.LocalStreams;
import io.holdfast.internal.fitness.Contact;
import io.holdfast.internal.journal.OwnerAnswer;
import io.holdfast.internal.query.StreamReader;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.jspecify.annotations.Nullable;

/**
 * The actor of one stream. It serializes all writes to the stream, checks their expected versions,
 * and answers queries for the current version. {@link StreamState} has the rules for single
 * commands, and {@link StreamPhase} lists the actor's states.
 *
 * <p><b>Loading.</b> The actor replays no events. It gets the version and the stream's properties
 * from the journal, and reads the ids of recent events only when an append needs them to detect
 * duplicates. Queries alone leave the stream with the node that owns it. The first command
 * <em>claims</em> it, which makes this node the owner.
 *
 * <p><b>Writing.</b> At most one request to the journal is in flight. Commands that arrive
 * meanwhile wait in a bounded queue, and waiting appends share the next write. Before a command is
 * executed, {@link Admission} checks that it is not a delayed attempt that a retry has replaced. No
 * reply is based on a write that has not been acknowledged.
 *
 * <p><b>Transactions.</b> A write in a transaction lasts until the commit or abort. Meanwhile
 * appends, changes and linearizable queries wait, and the actor does not stop.
 *
 * <p><b>Takeovers.</b> Another node may take the stream over without this actor noticing. So a
 * linearizable query or a conflict is answered only after a journal request has succeeded that
 * began after it arrived: a write, a recovery, or else a plain check of the ownership. Queries with
 * the consistency {@code OWNER} are answered immediately.
 *
 * <p><b>Failures.</b> After a failed request, only the journal knows the version. The next command
 * starts a recovery. If that fails, the waiting commands are refused. If the request failed because
 * of a takeover, those of its commands that had no effect are queued again.
 */
final class StreamEntity extends AbstractBehavior<Object> {
  /**
   * The objects that all streams of a node share.
   *
   * @param clock sets the timestamps of events. An application may have given it to the store, and
   *     it may stand still
   * @param local knows the node's running actors, and whether a partition has cut the node off
   * @param terms the <em>terms</em> that stopped actors have left for their successors
   * @param turns limits the requests of all streams to the journal
   * @param mayHost completes if this node may serve streams
   * @param contact tells whether Cassandra answers this node
   */
  record Environment(
      EventStoreSettings settings,
      ActorRef journal,
      StreamReader reader,
      InstantSource clock,
      LocalStreams local,
      InheritedTerms terms,
      CallQueue turns,
      Supplier<CompletionStage<Void>> mayHost,
      Contact contact) {}

  private static final StreamReply.Unavailable CUT_OFF =
      new StreamReply.Unavailable(
          "another node has taken the stream, because this node cannot reach the side of the cluster that the split brain resolver keeps; use another node");

  private static final Duration CUT_OFF_POLL = Duration.ofMillis(100);

  /** A timer message: check whether this node is in contact with the cluster again. */
  private enum CheckContact implements NoSerializationVerificationNeeded {
    INSTANCE
  }

  /** The stream's previous actor on this node has stopped. */
  private enum PreviousStopped {
    INSTANCE
  }

  /** Stored events were read, and {@code next} continues with them. */
  private record StoredRead(Reading reading, Supplier<StreamPhase> next) {}

  private record SearchEnded(ConflictSearch search, @Nullable Throwable failure) {}

  private final Environment environment;
  private final String streamId;

  /**
   * {@code null} for a stand-in, which serves the stream outside Cluster Sharding in a failover.
   */
  private final org.apache.pekko.actor.typed.@Nullable ActorRef<ClusterSharding.ShardCommand> shard;

  private final StreamJournal journal;
  private final StoredEvents storedEvents;
  private final Retention retention = new Retention();
  private final PendingCommands pending;
  private final PendingQueries queries;
  private final RequestTimer timer;
  private final Admission admission = new Admission();

  private @Nullable AdvisoryLock lock;

  private StreamPhase phase = new Unloaded(/* isTaken= */ false);

  /** The stream's state after the request in flight has succeeded. */
  private StreamState stream;

  /** The state that the journal has last confirmed. Queries are answered from it. */
  private StreamReply.Info acknowledged;

  /** Whether the actor stops once it has no more work. This may begin in any phase. */
  private boolean stopping;

  private StreamEntity(
      ActorContext<Object> context,
      String streamId,
      Environment environment,
      org.apache.pekko.actor.typed.@Nullable ActorRef<ClusterSharding.ShardCommand> shard) {
    super(context);
    this.environment = environment;
    this.streamId = streamId;
    this.shard = shard;
    EventStoreSettings settings = environment.settings();
    this.journal = new StreamJournal(environment, Adapter.toClassic(context.getSelf()), streamId);
    this.storedEvents = new StoredEvents(streamId, environment);
    this.pending =
        new PendingCommands(
            settings.maxPendingAppends(), settings.maxPendingBytes(), settings.section());
    this.queries = new PendingQueries(settings.maxPendingAppends(), settings.section());
    this.timer = new RequestTimer(context, settings.journalTimeout());
    this.stream = StreamState.empty(settings);
    this.acknowledged = stream.info();
    if (shard == null) { // A failover retries the requests that were in flight.
      keepEventsForRetries();
    }
    var previous = environment.local().enter(streamId, context.getSelf().narrow());
    if (previous != null) {
      // Both actors write under the same identity, so storage cannot tell them apart. Wait.
      phase = new AwaitingPredecessor();
      context.watchWith(previous, PreviousStopped.INSTANCE);
      previous.tell(StreamCommand.Stop.INSTANCE);
    }
  }

  static Behavior<StreamCommand> create(
      String streamId,
      Environment environment,
      org.apache.pekko.actor.typed.@Nullable ActorRef<ClusterSharding.ShardCommand> shard) {
    return Behaviors.<Object>setup(
            context -> new StreamEntity(context, streamId, environment, shard))
        .narrow();
  }

  @Override
  public Receive<Object> createReceive() {
    // A ReceiveBuilder would allocate some forty objects per stream, and scan them per message.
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
    return switch (message) {
      case Attempt attempt -> {
        if (!attempt.stamp().earlier().isEmpty()) { // It follows attempts that got no reply.
          keepEventsForRetries();
        }
        yield onCommand(attempt.command(), attempt);
      }
      case OwnerAnswer answer ->
          journal.isEndedBy(answer) ? enter(afterAnswer(answer)) : this; // Ignores stale answers.
      case StreamCommand.EndTransaction decision -> onEndTransaction(decision);
      case SizedQuery query -> onQuery(Query.of(query, storedEvents::sizes));
      case StreamCommand.GetInfo ask -> onQuery(Query.of(ask));
      case StreamCommand.GetVersion ask -> onQuery(Query.of(ask));
      case StreamCommand.Exists ask -> onQuery(Query.of(ask));
      case StreamCommand.Read read -> onQuery(Query.of(read, storedEvents::read));
      case AdvisoryLock.Request request -> {
        lock().request(request);
        yield this;
      }
      case AdvisoryLock.Expired lease -> {
        lock().expire(lease);
        yield this;
      }
      case StoredRead read -> onRead(read);
      case SearchEnded searched -> onSearchEnded(searched);
      case StreamCommand.Stop _ -> {
        stopping = true; // Accepted commands are still written. The shard delivers no new ones.
        // Without Cassandra, stop at once: each command would delay the shard's move by
        // its timeout.
        yield phase instanceof Busy && environment.contact().isLost()
            ? Behaviors.stopped()
            : proceed();
      }
      case PreviousStopped _ -> enter(new Unloaded(/* isTaken= */ false));
      case CheckContact _ -> enter(new Unloaded(/* isTaken= */ true));
      case RequestTimer.Fired _ -> onTimer();
      default -> onCommand(message, null);
    };
  }

  private Behavior<Object> onCommand(Object message, @Nullable Attempt attempt) {
    Stamp stamp = attempt == null ? null : attempt.stamp();
    return switch (message) {
      case StreamCommand.Append append -> enqueue(PendingAppend.of(append, stamp));
      case StreamCommand.AppendBatch batch -> enqueue(PendingAppend.of(batch, stamp));
      case StreamCommand.Prepare prepare -> {
        var reservedTo = attempt == null ? null : attempt.reservedTo();
        Participant participant =
            new Participant(prepare, getContext().getSelf().narrow(), reservedTo);
        yield enqueue(PendingAppend.of(prepare, stamp, participant));
      }
      case StreamCommand.Change change -> enqueue(new PendingChange(change, stamp));
      default -> Behaviors.unhandled();
    };
  }

  private AdvisoryLock lock() {
    if (lock == null) {
      lock =
          new AdvisoryLock(
              () -> acknowledged,
              lease -> {
                var _ =
                    getContext().scheduleOnce(AdvisoryLock.LEASE, getContext().getSelf(), lease);
              });
    }
    return lock;
  }

  /** Postpones retention, because a retry must be able to find the events of earlier attempts. */
  private void keepEventsForRetries() {
    retention.postpone(environment.settings().appendTryTimeout());
  }

  private Behavior<Object> enqueue(PendingCommands.Pending command) {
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

  /** A commit or abort bypasses the queue, because the write in flight is waiting for it. */
  private Behavior<Object> onEndTransaction(StreamCommand.EndTransaction decision) {
    if (phase instanceof Writing writing
        && writing.request() instanceof AppendGroup group
        && group.decide(decision)) {
      timer.start();
    } else {
      String reason =
          "the stream does not wait for transaction %s any more".formatted(decision.transaction());
      decision.replyTo().tell(new StreamReply.Unavailable(reason));
    }
    return this;
  }

  private Behavior<Object> onQuery(Query query) {
    if (phase.knowsStream() && query.consistency() == ReadConsistency.OWNER) {
      query.answer().accept(acknowledged);
    } else {
      queries.add(query);
    }
    return proceed();
  }

  private Behavior<Object> proceed() {
    return enter(phase);
  }

  /** Enters a phase, and then processes waiting work until the actor must wait for something. */
  private Behavior<Object> enter(StreamPhase reached) {
    phase = reached;
    if ((phase instanceof Owning || phase instanceof Observing) && isRetentionDue()) {
      phase = startRetention();
    }
    while (hasWork() && !awaitsAnswer() && !(phase instanceof CutOff)) {
      phase = next();
    }
    boolean isSearching = pending.isDeferring();
    return stopping && !awaitsAnswer() && !isSearching ? Behaviors.stopped() : this;
  }

  /** Whether a request is in flight, or the stream's previous actor has yet to stop. */
  private boolean awaitsAnswer() {
    return phase instanceof Busy || phase instanceof AwaitingPredecessor;
  }

  private boolean hasWork() {
    return !pending.isEmpty() || !queries.isEmpty();
  }

  /** Whether to delete old events now. A long search for them alternates with waiting commands. */
  private boolean isRetentionDue() {
    return !stopping
        && retention.isDue(acknowledged, environment.clock().instant())
        && !(hasWork() && retention.takeTurnForCommands());
  }

  /** Starts the next piece of work of an idle actor. */
  private StreamPhase next() {
    if (phase instanceof Owning owning) {
      return serve(owning.hasJustConfirmed());
    }
    // Another owner has taken the stream, and this node is on the losing side of a partition.
    boolean isLostToOtherSide = phase.isTaken() && environment.local().isCutOff();
    if (!isLostToOtherSide) {
      return pending.isEmpty() ? readState() : claim();
    } else if (environment.local().staysCutOff()) {
      // Do not take the stream back: that would disturb the side that survives the partition.
      refuseWaiting(CUT_OFF);
      return phase;
    }
    getContext().scheduleOnce(CUT_OFF_POLL, getContext().getSelf(), CheckContact.INSTANCE);
    return new CutOff(); // The node may only be waking from a pause, so commands wait.
  }

  /**
   * Takes the next step of an idle actor that owns its stream. The first case that applies wins:
   *
   * <ol>
   *   <li>The first command is a change whose ticket needs a confirmed version: check the
   *       ownership.
   *   <li>It is an attempt without a valid ticket: return it to its sender, with a new ticket.
   *   <li>It is a retry, and nothing of the stream is stored: create the stream. Until then, actors
   *       on other nodes could still accept the earlier attempt.
   *   <li>A command waits, and this node is cut off from the cluster: check the ownership.
   *   <li>The first command is a change: send it alone.
   *   <li>Otherwise appends or queries wait: see {@link #sendGroupOrRead}.
   * </ol>
   *
   * @param hasJustConfirmed skips the two ownership checks, because one has just succeeded
   */
  private StreamPhase serve(boolean hasJustConfirmed) {
    assert stream.info().equals(acknowledged)
        : TRUE_ANSWERS.violated("commands are decided on the acknowledged state", streamId);
    PendingCommands.Pending first = pending.peek();
    if (first instanceof PendingChange change
        && change.needsConfirmedTicket()
        && !hasJustConfirmed) {
      return checkOwnership(); // A change has no id, so its retry relies on a confirmed version.
    }
    Admission.Verdict verdict = first == null ? Admission.Verdict.DECIDE : admit(first);
    if (verdict == Admission.Verdict.RETURN) { // Its ticket is missing or outdated.
      requireNonNull(pending.poll())
          .answer(new AttemptReply.Returned(admission.ticket(acknowledged)));
      return new Owning(/* hasJustConfirmed= */ false);
    } else if (verdict == Admission.Verdict.CREATE_STREAM) { // Only an owner may execute a retry.
      return send(ChangeInFlight.creation(stream));
    } else if (first != null && !hasJustConfirmed && environment.local().isCutOff()) {
      // Another node may have taken the stream. A write would then end with an unknown outcome.
      return checkOwnership();
    } else if (first instanceof PendingChange change) {
      pending.poll();
      return send(ChangeInFlight.of(change, stream));
    }
    return sendGroupOrRead();
  }

  /** Checks that this node still owns the stream, by sending a write without events. */
  private Writing checkOwnership() {
    return new Writing(send(takeGroup(append -> false)).request(), /* isOwnershipCheck= */ true);
  }

  private Admission.Verdict admit(PendingCommands.Pending command) {
    Stamp stamp = command.stamp();
    return stamp == null ? Admission.Verdict.DECIDE : admission.admit(stamp, acknowledged);
  }

  private Previews beginRequest() {
    assert !(phase instanceof Busy)
        : TRUE_ANSWERS.violated("one request is in flight at a time", streamId);
    timer.start();
    return queries.ask(); // Its success will answer the queries that wait now.
  }

  private ReadingState readState() {
    journal.readState(beginRequest());
    return new ReadingState(phase.knowsStream(), phase.isTaken());
  }

  private Claiming claim() {
    beginRequest();
    journal.recover(pending.bytes());
    return new Claiming(phase.knowsStream(), phase.isTaken());
  }

  private AppendGroup takeGroup(Predicate<PendingAppend> admits) {
    long nowMillis = environment.clock().millis();
    return AppendGroup.take(
        pending, stream, nowMillis, admits, storedEvents::compare, environment.settings());
  }

  /**
   * Sends the next group of appends, or an empty group if only queries wait. If the first append
   * depends on stored events, starts reading those instead.
   */
  private StreamPhase sendGroupOrRead() {
    AppendGroup group = takeGroup(append -> admit(append) == Admission.Verdict.DECIDE);
    if (!group.isEmpty() || pending.isEmpty()) {
      return send(group);
    } else if (group.search().isPresent()) {
      search(group.search().get());
    } else if (group.needsRecentIds()) {
      return read(storedEvents.readRecent(stream.deletedTo(), stream.version()), this::onRecentIds);
    }
    return phase; // Still idle, so enter() continues with the next command.
  }

  /**
   * Searches storage for an event that violates the first append's condition. This may take long,
   * so other commands overtake the append. Further appends that need a search wait for this one,
   * whose result may be enough for them.
   */
  private void search(ConflictSearch search) {
    boolean isFirst = !pending.isDeferring();
    pending.defer(); // resume() puts the append back at the head of the queue.
    if (isFirst) {
      getContext()
          .pipeToSelf(
              storedEvents.search(search), (done, failure) -> new SearchEnded(search, failure));
    }
  }

  private Behavior<Object> onSearchEnded(SearchEnded searched) {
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

  private Writing send(InFlight request) {
    ONE_OWNER.require(phase instanceof Owning, "only an idle owner writes", streamId);
    Previews previews = beginRequest();
    request.send(journal);
    if (request instanceof AppendGroup group && group.events().isEmpty()) {
      // The state will not change, so waiting readers may start to read their events now.
      previews.showAcknowledged(acknowledged, storedEvents.sizes());
    }
    return new Writing(request, /* isOwnershipCheck= */ false);
  }

  /**
   * Waits for a read of stored events, and then runs {@code next}, unless the wait has timed out.
   */
  private <T> Reading read(
      CompletionStage<T> events, BiFunction<@Nullable T, @Nullable Throwable, StreamPhase> next) {
    timer.start();
    Reading reading = new Reading(events, phase);
    getContext()
        .pipeToSelf(
            events, (read, failure) -> new StoredRead(reading, () -> next.apply(read, failure)));
    return reading;
  }

  private Behavior<Object> onRead(StoredRead read) {
    if (!phase.equals(read.reading())) {
      return this;
    }
    phase = read.reading().before();
    return enter(read.next().get());
  }

  private StreamPhase onRecentIds(@Nullable List<KnownId> events, @Nullable Throwable failure) {
    if (failure != null) {
      refuseWaiting(StoredEvents.refusal("the ids of recent events could not be read", failure));
      return phase;
    }
    stream.beginRecentIds();
    for (KnownId known : requireNonNull(events)) {
      stream.addRecentId(known.id(), known.version(), known.timestampMillis());
    }
    return phase;
  }

  /** Starts to delete the events beyond the stream's {@code maxCount} or {@code maxAge}. */
  private StreamPhase startRetention() {
    retention.searchBegins(environment.clock().instant());
    return acknowledged.metadata().maxAge().isEmpty()
        ? deleteUnkept(Expired.NONE)
        : read(
            storedEvents.expired(acknowledged),
            (expired, failure) -> deleteUnkept(expired == null ? Expired.NONE : expired));
  }

  /**
   * Deletes the events beyond {@code maxCount}, and the expired ones that a search has found. Only
   * an owner may delete, so any other actor claims the stream first, and then searches again.
   */
  private StreamPhase deleteUnkept(Expired expired) {
    long deleteTo = Math.max(Retention.deletableTo(acknowledged), expired.to());
    if (deleteTo <= acknowledged.deletedTo()) {
      return phase;
    } else if (expired.more() && hasWork() && retention.yieldsToCommands()) {
      return phase;
    }
    if (expired.more() || phase instanceof Observing) {
      retention.searchAgain(); // For the next page, or to delete after the claim.
    }
    return phase instanceof Observing ? claim() : send(ChangeInFlight.deletion(deleteTo, stream));
  }

  /**
   * The phase after the journal's answer. Unless it is a failure, the answer either ends a write or
   * brings the stream's state. The state comes in three forms: {@code State} if this node owns the
   * stream, {@code OfActor} if it does but the id belongs to a persistent actor, and {@code Seen}
   * if it does not own the stream.
   */
  private StreamPhase afterAnswer(OwnerAnswer answer) {
    if (answer instanceof OwnerAnswer.Failed failed) {
      return afterFailure(failed.cause(), StreamJournal.hasNoEffect(failed.cause()));
    } else if (phase instanceof Writing writing) {
      if (answer instanceof OwnerAnswer.Rejected rejected) {
        writing.request().fail(new StreamReply.Rejected(StreamJournal.reason(rejected.cause())));
        return new Unloaded(/* isTaken= */ false);
      } else if (answer instanceof OwnerAnswer.Appended appended) {
        storedEvents.setSizes(storedEvents.sizes().then(appended.sizes()));
      }
      return afterWrite(writing);
    } else if (answer instanceof OwnerAnswer.OfActor foreign) {
      StreamPhase loaded = afterLoading(foreign.state(), new Owning(/* hasJustConfirmed= */ false));
      stream.setOfActor();
      return loaded;
    }
    return answer instanceof OwnerAnswer.Seen seen
        ? afterLoading(seen.state(), new Observing())
        : afterLoading((OwnerAnswer.State) answer, new Owning(/* hasJustConfirmed= */ false));
  }

  private StreamPhase afterWrite(Writing writing) {
    InFlight request = writing.request();
    assert stream.version() >= acknowledged.version()
            && stream.deletedTo() >= acknowledged.deletedTo()
        : TRUE_ANSWERS.violated("a write takes no answer back", streamId);
    request.succeed();
    updateAdmission(request);
    pending.resetRequeueLimit(); // No other node has taken the stream.
    acknowledge();
    // A deletion may have freed the id of a persistent actor, which only the journal can tell.
    return stream.isOfActor() && request instanceof ChangeInFlight
        ? new Unloaded(/* isTaken= */ false)
        : new Owning(writing.isOwnershipCheck());
  }

  private void updateAdmission(InFlight request) {
    if (stream.version() > 0
        || (request instanceof ChangeInFlight change && change.storesProperties())) {
      admission.created();
    }
    boolean beginsToDelete =
        request instanceof ChangeInFlight
            && Admission.deletes(stream.info())
            && !Admission.deletes(acknowledged);
    if (beginsToDelete) { // Callers need new tickets, which they keep only briefly.
      admission.beginTerm(/* isStreamBlank= */ false);
    }
  }

  private StreamPhase afterLoading(OwnerAnswer.State found, StreamPhase loaded) {
    StreamProperties properties;
    try {
      properties = StreamProperties.of(found.properties());
    } catch (IllegalArgumentException unreadable) {
      return afterFailure(unreadable, /* nothingStored= */ false);
    }
    stream =
        new StreamState(
            environment.settings(),
            found.highestSequenceNr(),
            found.deletedTo(),
            properties,
            found.truncation());
    storedEvents.setSizes(found.sizes());
    boolean isBlank = found.highestSequenceNr() == 0 && found.properties() == null;
    // An owner continues the term of its evicted predecessor, so issued tickets stay valid.
    InheritedTerms.Term ofPrevious = environment.terms().take(streamId);
    admission.recovered(isBlank, found.epoch(), loaded instanceof Owning ? ofPrevious : null);
    if (isBlank && pending.isEmpty() && shard != null) {
      // Clients can query any number of absent streams, so their actors must not pile up.
      shard.tell(new ClusterSharding.Passivate<>(getContext().getSelf()));
    }
    acknowledge();
    return loaded;
  }

  private void acknowledge() {
    acknowledged = stream.info();
    queries.answer(acknowledged);
  }

  /** Forgets the stream's state, which only the journal knows now. */
  private StreamPhase afterFailure(Throwable cause, boolean nothingStored) {
    journal.abandon();
    if (phase instanceof Writing writing) {
      return afterFailedWrite(writing.request(), cause, nothingStored);
    }
    String what =
        phase instanceof Reading
            ? "the stream's events could not be read: "
            : "the stream could not be recovered: ";
    StreamReply.ToAny refusal = StoredEvents.refusalFor(what + StreamJournal.reason(cause), cause);
    if (phase instanceof Claiming) {
      // Cassandra may be refusing only writes, so waiting queries still get their own read.
      pending.drain(command -> command.refuse(refusal));
      if (phase.knowsStream()) { // Retention may have started this claim.
        retention.deletionFailed(environment.clock().instant());
      }
    } else {
      refuseWaiting(refusal);
    }
    return new Unloaded(phase.isTaken());
  }

  private StreamPhase afterFailedWrite(InFlight request, Throwable cause, boolean nothingStored) {
    if (request instanceof ChangeInFlight change && change.isOfRetention()) {
      retention.deletionFailed(environment.clock().instant());
    }
    String reason = StreamJournal.reason(cause);
    StreamReply.ToWrite reply =
        nothingStored ? StoredEvents.refusalFor(reason, cause) : new StreamReply.Unknown(reason);
    boolean isTaken = Stages.unwrap(cause) instanceof StreamTakenException;
    if (isTaken) {
      // Queue the commands again, for after the recovery. Two live nodes could take the stream from
      // each other for ever, so requeue() limits this.
      List<PendingCommands.Pending> withoutEffect = request.withdraw(reply, nothingStored);
      pending.requeue(withoutEffect, nothingStored ? reply : InFlight.NOT_CONFIRMED);
    } else {
      request.fail(reply);
      pending.resetRequeueLimit();
    }
    if (isTaken || !nothingStored) {
      keepEventsForRetries();
    }
    phase = new Unloaded(isTaken);
    // After an aborted transaction, the writer must claim the stream again, and no command may come
    // to trigger that. Reading the state does it, unless another node has. Otherwise all these
    // claims would pile up until the node shuts down.
    boolean isAborted = nothingStored && request instanceof AppendGroup group && group.isPrepared();
    return isAborted && !hasWork() ? readState() : phase;
  }

  private void refuseWaiting(StreamReply.ToAny refusal) {
    pending.drain(command -> command.refuse(refusal));
    queries.refuse(refusal);
  }

  private Behavior<Object> onTimer() {
    if (!timer.isOver(phase instanceof Busy)) {
      return this;
    }
    String reason =
        "the journal gave no answer within %s s"
            .formatted(environment.settings().journalTimeout().toSeconds());
    return enter(afterFailure(new IllegalStateException(reason), /* nothingStored= */ false));
  }

  private Behavior<Object> onPostStop() {
    timer.cancel();
    journal.abandon();
    if (phase instanceof Owning) {
      admission.open().ifPresent(term -> environment.terms().put(streamId, term));
    }
    environment.local().leave(streamId, getContext().getSelf().narrow());
    if (phase instanceof Writing writing) {
      String reason = "the node stopped while the stream was written";
      writing.request().fail(new StreamReply.Unknown(reason));
    }
    if (lock != null) {
      lock.close();
    }
    pending.resume();
    refuseWaiting(new StreamReply.Unavailable("the node stopped before this was its turn"));
    return this;
  }
}
