// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.Stamp;
import io.holdfast.internal.attempt.Unanswered;
import io.holdfast.internal.serialization.ContentChecks;
import io.holdfast.serialization.EventData;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * An append that waits for its turn.
 *
 * @param freshIds whether none of its ids can be stored yet: they were generated for a call, and
 *     this is its first attempt
 * @param nameBytes the size of the events' types and tags
 * @param searched what a search in storage has found out about the expected version
 * @param part the transaction to which the append belongs; {@code null} for an append of its own
 * @param stamp lets the stream shut out a late attempt; {@code null} if the sender gave none
 */
record PendingAppend(
    List<EventData> events,
    ExpectedVersion expectedVersion,
    boolean freshIds,
    ActorRef<StreamReply.ToAppend> replyTo,
    int bytes,
    long nameBytes,
    ConflictSearch.Result searched,
    @Nullable TransactionPart part,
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
      StreamCommand.Prepare prepare, @Nullable Stamp stamp, TransactionPart part) {
    return of(
        prepare.events(),
        prepare.expectedVersion(),
        prepare.idsDrawnAt(),
        prepare.replyTo().narrow(),
        part,
        stamp);
  }

  private static PendingAppend of(
      List<EventData> events,
      ExpectedVersion expectedVersion,
      OptionalLong idsDrawnAt,
      ActorRef<StreamReply.ToAppend> replyTo,
      @Nullable TransactionPart part,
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
        part,
        stamp);
  }

  PendingAppend withSearched(ConflictSearch.Result result) {
    return new PendingAppend(
        events, expectedVersion, freshIds, replyTo, bytes, nameBytes, result, part, stamp);
  }

  static boolean createsStream(List<EventData> events, ExpectedVersion expectedVersion) {
    return !events.isEmpty()
        && (expectedVersion instanceof ExpectedVersion.NoStream
            || expectedVersion.equals(ExpectedVersion.exactly(0)));
  }

  /** Whether the stream is only asked if it could append the events. */
  boolean isTrial() {
    return part != null && part.transaction() == null;
  }

  /** Whether the stream must wait for a decision when it has written the events. */
  boolean isInTransaction() {
    return part != null && part.transaction() != null;
  }

  /** The earlier attempts of the same call that may have stored the events. */
  Unanswered earlier() {
    return stamp == null ? Unanswered.NONE : stamp.earlier();
  }

  @Override
  public Optional<String> problem(StreamLimits limits) {
    return stamp == null
        ? checkMessage(limits, events, expectedVersion)
        : limits.checkExpectedVersion(expectedVersion).or(() -> limits.checkEvents(events));
  }

  /** Checks an append that an actor has sent as a message, with bytes from anywhere. */
  static Optional<String> checkMessage(
      StreamLimits limits, List<EventData> events, ExpectedVersion expectedVersion) {
    return limits
        .checkExpectedVersion(expectedVersion)
        .or(() -> limits.checkNamesAndSizes(events))
        .or(
            () ->
                events.stream().flatMap(event -> ContentChecks.ofRaw(event).stream()).findFirst());
  }

  @Override
  public void refuse(StreamReply.ToWrite reply) {
    replyTo.tell(reply);
  }
}
