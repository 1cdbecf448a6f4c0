// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.AttemptReply;
import io.holdfast.serialization.RecordedEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Appends to one stream that share one write (group commit). Each append is checked against the
 * version that the appends before it produce, and gets its own reply, but only after the write has
 * ended. For example, two appends expect version 4. The first joins the write as event 5. The
 * second gets a conflict if that write succeeds; otherwise it is told to try again.
 *
 * <p>An append in a transaction gets a write of its own, which lasts until the commit or abort. A
 * transaction's dry run ({@code isTrial()}) writes nothing, so it may join any group.
 *
 * <p>The stream's actor calls {@link #take} and {@link #send}. It then reports the outcome with
 * {@link #succeed} or {@link #fail}, or with {@link #withdraw} if another node has taken the
 * stream.
 */
final class AppendGroup implements InFlight {
  /** Answers a possible duplicate: reads stored events, and compares them with the append's. */
  @FunctionalInterface
  interface Comparison {
    void start(PendingAppend append, StreamState.Compare compare, long version);
  }

  private static final StreamState.Refuse STALE =
      new StreamState.Refuse(
          new StreamReply.Unavailable(
              "the transaction waited too long for this stream; try again"));

  /** The answer to an append if the write succeeds, and the stream's version after that append. */
  private record Answer(PendingAppend append, StreamState.Decision decision, long version) {
    /** Whether the write contains events of this append. */
    boolean isInTheWrite() {
      return decision instanceof StreamState.Append
          && !append.events().isEmpty()
          && !append.isTrial();
    }

    /**
     * Whether the append can safely be executed again after the write has failed. That requires
     * that it stored nothing. In a transaction, it also must not have voted "prepared" or received
     * the decision yet.
     */
    boolean canBeRequeued(boolean nothingStored) {
      Participant own = append.participant();
      if (own != null && append.isInTransaction()) {
        return nothingStored && !own.hasBegun();
      }
      return nothingStored || !isInTheWrite();
    }

    /** A plain append without events in the failed write is only told to try again. */
    void fail(StreamReply.ToWrite reply) {
      deliver(isInTheWrite() || append.isInTransaction() ? reply : InFlight.NOT_CONFIRMED);
    }

    void deliver(StreamReply.ToAppend reply) {
      if (append.participant() == null) {
        append.replyTo().tell(reply);
      } else {
        append.participant().end(reply);
      }
    }
  }

  private final long baseVersion;
  private final long timestampMillis;

  /** In a transaction, limits the wait in the queue, and again the wait for the decision. */
  private final Duration transactionTimeout;

  private final Comparison comparison;
  private final List<RecordedEvent> events = new ArrayList<>();
  private final List<Answer> answers = new ArrayList<>();
  private long bytes;
  private long nameBytes; // Of the types and tags, which have a limit of their own.
  private @Nullable ConflictSearch search;
  private boolean needsRecentIds;

  /** The stream's role in a transaction; {@code null} for a plain write. */
  private @Nullable Participant participant;

  private AppendGroup(
      long baseVersion, long timestampMillis, Duration transactionTimeout, Comparison comparison) {
    this.baseVersion = baseVersion;
    this.timestampMillis = timestampMillis;
    this.transactionTimeout = transactionTimeout;
    this.comparison = comparison;
  }

  /**
   * Takes appends from the queue until the next one does not fit into the write or cannot be
   * decided. Takes nothing if the first command is not an append, or if it needs recent ids or
   * older events that the state does not know.
   *
   * @param state is updated with each append that is taken
   * @param timestampMillis the time of the events, by the store's clock
   * @param admits whether an append may be decided now
   */
  static AppendGroup take(
      PendingCommands pending,
      StreamState state,
      long timestampMillis,
      Predicate<PendingAppend> admits,
      Comparison comparison,
      EventStoreSettings settings) {
    AppendGroup group =
        new AppendGroup(state.version(), timestampMillis, settings.appendTryTimeout(), comparison);
    while (pending.peek() instanceof PendingAppend next && group.hasRoom(next, settings)) {
      if (!admits.test(next) || !group.decideAndAdd(next, state)) {
        break;
      }
      pending.poll();
    }
    return group;
  }

  private boolean hasRoom(PendingAppend append, EventStoreSettings settings) {
    if (participant != null || (append.isInTransaction() && !isEmpty())) {
      return false;
    }
    return events.isEmpty()
        || (events.size() + append.events().size() <= settings.limits().maxBatchEvents()
            && bytes + append.bytes() <= settings.maxWriteBytes()
            && StreamLimits.canShareWrite(nameBytes + append.nameBytes()));
  }

  /** Returns false if the append cannot be decided before storage is read. */
  private boolean decideAndAdd(PendingAppend append, StreamState state) {
    boolean freshIds = append.freshIds();
    EarlierAttempts earlier =
        new EarlierAttempts(state, append.events(), append.expectedVersion(), append.earlier());
    if (earlier.needsRecentIds() || state.needsRecentIds(append.expectedVersion(), freshIds)) {
      needsRecentIds = true;
      return false;
    }
    StreamState.Decision decision = decisionOf(append, earlier, state);
    if (decision instanceof StreamState.Search needed) {
      search = needed.stored();
      return false;
    }
    if (decision instanceof StreamState.Append && !append.isTrial()) {
      addToWrite(append, state);
    }
    answers.add(new Answer(append, decision, state.version()));
    return true;
  }

  /** A retry first checks whether an earlier attempt has stored its events. */
  private StreamState.Decision decisionOf(
      PendingAppend append, EarlierAttempts earlier, StreamState state) {
    if (append.participant() != null
        && append.participant().isStale(transactionTimeout, System.nanoTime())) {
      return STALE;
    } else if (state.isOfActor() && !append.events().isEmpty()) {
      return new StreamState.Refuse(
          new StreamReply.Rejected(
              "this id belongs to a persistent actor, which could not recover after an append of the event store; give the stream another id"));
    }
    Optional<StreamState.Decision> byEarlierAttempts = earlier.find();
    ConflictSearch.Result found = append.searched(); // Set if an earlier group asked for a search.
    return byEarlierAttempts.orElseGet(
        () -> state.decide(append.events(), append.expectedVersion(), append.freshIds(), found));
  }

  private void addToWrite(PendingAppend append, StreamState state) {
    participant = append.participant();
    state.append(append.events(), append.freshIds(), timestampMillis);
    append.events().forEach(event -> events.add(new RecordedEvent(event, timestampMillis)));
    bytes += append.bytes();
    nameBytes += append.nameBytes();
  }

  boolean isEmpty() {
    return answers.isEmpty();
  }

  /** The search in storage that the next append needs. This group must be written before it. */
  Optional<ConflictSearch> search() {
    return Optional.ofNullable(search);
  }

  /** Whether the next append waits until the ids of the latest events are loaded. */
  boolean needsRecentIds() {
    return needsRecentIds;
  }

  long baseVersion() {
    return baseVersion;
  }

  /** The events to write. If there are none, the write only confirms the version. */
  List<RecordedEvent> events() {
    return events;
  }

  /** Whether this write is in a transaction, and has voted "prepared" or received the decision. */
  boolean isPrepared() {
    return participant != null && participant.hasBegun();
  }

  /** Passes on a transaction's commit or abort. False if this write is not in that transaction. */
  boolean decide(StreamCommand.EndTransaction decision) {
    return participant != null && participant.decide(decision);
  }

  @Override
  public void send(StreamJournal journal) {
    if (participant != null) {
      participant.reserved();
      journal.takePart(baseVersion, events, participant, transactionTimeout);
    } else if (events.isEmpty()) {
      journal.confirm();
    } else {
      journal.write(baseVersion, events);
    }
  }

  @Override
  public void succeed() {
    for (Answer answer : answers) {
      PendingAppend append = answer.append();
      if (answer.decision() instanceof StreamState.Compare compare) {
        comparison.start(append, compare, answer.version());
      } else if (answer.decision() instanceof StreamState.Refuse refuse) {
        answer.deliver(refuse.reply());
      } else if (answer.decision() instanceof StreamState.Untraceable untraceable) {
        // The stream cannot tell whether an earlier attempt of this retry was stored.
        append.answer(new AttemptReply.Untraceable(untraceable.reason()));
      } else if (append.participant() != null && append.isTrial()) {
        append.participant().fits(); // Replies that the append would succeed.
      } else {
        answer.deliver(new StreamReply.Appended(answer.version(), timestampMillis));
      }
    }
  }

  @Override
  public void fail(StreamReply.ToWrite reply) {
    answers.forEach(answer -> answer.fail(reply));
  }

  /** After a takeover, returns the appends that can be executed again, and fails the others. */
  @Override
  public List<PendingCommands.Pending> withdraw(StreamReply.ToWrite reply, boolean nothingStored) {
    List<PendingCommands.Pending> withdrawn = new ArrayList<>();
    for (Answer answer : answers) {
      if (!answer.canBeRequeued(nothingStored)) {
        answer.fail(reply);
      } else if (participant != null && participant.overlapsLaterParticipants()) {
        // Its transaction may hold later streams, so waiting for this one again could deadlock.
        answer.append().answer(new AttemptReply.Displaced());
      } else {
        withdrawn.add(answer.append().withSearched(ConflictSearch.Result.NONE));
      }
    }
    return withdrawn;
  }
}
