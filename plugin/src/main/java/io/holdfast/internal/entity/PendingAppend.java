// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.Stamp;
import io.holdfast.internal.attempt.UnansweredAttempts;
import io.holdfast.internal.serialization.ContentChecks;
import io.holdfast.serialization.EventData;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * An append in the queue of a stream's actor. Three messages can append: {@code Append}, {@code
 * AppendBatch}, and a transaction's {@code Prepare}. This record is their common form.
 *
 * @param freshIds whether the event ids cannot be stored yet, because they were generated for this
 *     call and this is its first attempt
 * @param bytes the size of the events
 * @param nameBytes the size of the events' types and tags
 * @param searched the result of a search in storage for events that violate the append's condition
 * @param participant the stream's role in a transaction; {@code null} for a plain append
 * @param stamp lets the stream recognize a delayed attempt that a retry has replaced; {@code null}
 *     if the sender gave none
 */
record PendingAppend(
    List<EventData> events,
    ExpectedVersion expectedVersion,
    boolean freshIds,
    ActorRef<StreamReply.ToAppend> replyTo,
    int bytes,
    long nameBytes,
    ConflictSearch.Result searched,
    @Nullable Participant participant,
    @Nullable Stamp stamp)
    implements PendingCommands.Pending {

  static PendingAppend of(StreamCommand.Append append, @Nullable Stamp stamp) {
    return of(
        List.of(append.event()),
        append.expectedVersion(),
        append.idsDrawnAt(),
        append.replyTo(),
        null,
        stamp);
  }

  static PendingAppend of(StreamCommand.AppendBatch batch, @Nullable Stamp stamp) {
    return of(
        batch.events(), batch.expectedVersion(), batch.idsDrawnAt(), batch.replyTo(), null, stamp);
  }

  static PendingAppend of(
      StreamCommand.Prepare prepare, @Nullable Stamp stamp, Participant participant) {
    return of(
        prepare.events(),
        prepare.expectedVersion(),
        prepare.idsDrawnAt(),
        prepare.replyTo().narrow(),
        participant,
        stamp);
  }

  private static PendingAppend of(
      List<EventData> events,
      ExpectedVersion expectedVersion,
      OptionalLong idsDrawnAt,
      ActorRef<StreamReply.ToAppend> replyTo,
      @Nullable Participant participant,
      @Nullable Stamp stamp) {
    int bytes = 0;
    for (EventData event : events) {
      bytes += event.sizeInBytes();
    }
    return new PendingAppend(
        events,
        expectedVersion,
        // Without a stamp, a retry may have overtaken the append.
        idsDrawnAt.isPresent() && stamp != null,
        replyTo,
        bytes,
        StreamLimits.nameBytes(events),
        ConflictSearch.Result.NONE,
        participant,
        stamp);
  }

  PendingAppend withSearched(ConflictSearch.Result result) {
    return new PendingAppend(
        events, expectedVersion, freshIds, replyTo, bytes, nameBytes, result, participant, stamp);
  }

  static boolean createsStream(List<EventData> events, ExpectedVersion expectedVersion) {
    return !events.isEmpty()
        && (expectedVersion instanceof ExpectedVersion.NoStream
            || expectedVersion.equals(ExpectedVersion.exactly(0)));
  }

  /** Whether this is a transaction's dry run, which only asks whether the append would succeed. */
  boolean isTrial() {
    return participant != null && participant.transaction() == null;
  }

  /** Whether the stream must wait for a commit or abort after it has written the events. */
  boolean isInTransaction() {
    return participant != null && participant.transaction() != null;
  }

  /** The earlier attempts of the same call that may have stored the events. */
  UnansweredAttempts earlier() {
    return stamp == null ? UnansweredAttempts.NONE : stamp.earlier();
  }

  @Override
  public Optional<String> problem(StreamLimits limits) {
    return stamp == null
        ? checkMessage(limits, events, expectedVersion)
        : limits.checkExpectedVersion(expectedVersion).or(() -> limits.checkEvents(events));
  }

  /** Validates an append that an application's actor has sent directly, including its raw bytes. */
  static Optional<String> checkMessage(
      StreamLimits limits, List<EventData> events, ExpectedVersion expectedVersion) {
    return limits
        .checkExpectedVersion(expectedVersion)
        .or(() -> limits.checkNamesAndSizes(events))
        .or(() ->
            events.stream().flatMap(event -> ContentChecks.ofRaw(event).stream()).findFirst());
  }

  @Override
  public void refuse(StreamReply.ToWrite reply) {
    replyTo.tell(reply);
  }
}
