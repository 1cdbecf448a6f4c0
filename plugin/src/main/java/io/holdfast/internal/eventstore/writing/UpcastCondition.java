// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ExpectedVersion.NoneMatching;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.Reason;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.eventstore.reading.StreamInfos;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.query.StreamReader.Range;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.serialization.EventData;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Checks an append's condition "no event matches this query" when upcasters may change types. The
 * stream's actor knows only stored types, so the caller's node must judge its conflicts. Suppose
 * that the condition is "no Cancelled", and an upcaster turns some stored Changed into Cancelled:
 *
 * <ol>
 *   <li>{@link #toSend} widens the condition to "no Cancelled and no Changed".
 *   <li>The stream reports a conflict with its last such event, a Changed at version 9.
 *   <li>{@link #check} upcasts such events, from 9 down. If one is a Cancelled, the conflict is
 *       real.
 *   <li>Otherwise {@link UpcastAppends} sends the append again, for the events after 9 only.
 * </ol>
 *
 * <p>An instance serves one stream of one append. Call one method after the other.
 */
final class UpcastCondition {
  private static final int PAGE_EVENTS = 1_000;
  private static final int PAGE_BYTES = 1 << 20;

  private final Streams streams;
  private final EventCodec codec;
  private final StreamLimits limits;
  private final String streamId;
  private final NoneMatching condition;
  private final TypeSelection types; // Its stored() is the widened query.

  /** No event up to this version matches. */
  private long checkedTo;

  UpcastCondition(
      Streams streams,
      EventCodec codec,
      StreamLimits limits,
      String streamId,
      NoneMatching condition,
      TypeSelection types) {
    this.streams = streams;
    this.codec = codec;
    this.limits = limits;
    this.streamId = streamId;
    this.condition = condition;
    this.types = types;
    this.checkedTo = condition.afterVersion();
  }

  /** The widened condition. If it has too many types for a message, it asks for tags only. */
  ExpectedVersion toSend() {
    ExpectedVersion wide = ExpectedVersion.noneMatching(types.stored(), checkedTo);
    boolean isWithinLimits = limits.checkExpectedVersion(wide).isEmpty();
    if (isWithinLimits) {
      return wide;
    } else if (limits.checkExpectedVersion(condition).isPresent()) {
      return condition; // It is invalid itself, and will be rejected.
    }
    List<EventQuery.Item> anyType =
        condition.query().items().stream()
            .map(item -> new EventQuery.Item(Set.of(), item.tags()))
            .toList();
    return ExpectedVersion.noneMatching(new EventQuery(anyType), checkedTo);
  }

  /** The stream's conflict, with the caller's condition in place of the widened one. */
  private ConcurrencyException restated(ConcurrencyException conflict) {
    return new ConcurrencyException(
        streamId, condition, conflict.actualVersion(), conflict.reason().orElse(null));
  }

  /**
   * Finds out whether a conflict is real.
   *
   * @return the refusal of the append; empty if it is to be sent again. Fails if events cannot be
   *     read
   */
  CompletionStage<Optional<EventStoreException>> check(ConcurrencyException conflict) {
    if (!(Reason.decode(conflict.reason().orElse(null)) instanceof Reason.Matches match)) {
      return completedFuture(Optional.of(restated(conflict))); // No event has caused it.
    }
    long last = match.version();
    return new StreamInfos(streams)
        .info(streamId, ReadConsistency.OWNER)
        .thenCompose(info -> {
          // The reported event is beyond the known end, so it cannot be read to refute it.
          if (last > info.version()) {
            return completedFuture(Optional.of(restated(conflict)));
          }
          long first = Math.max(checkedTo + 1, KeptEvents.firstVersion(info));
          return search(first, last, /* onlyLast= */ true, conflict.actualVersion())
              .thenApply(refusal -> {
                checkedTo = last; // It matters only if the append is sent again.
                return refusal;
              });
        });
  }

  /** Reads backwards. The reported event mostly matches, so the first read asks only for that. */
  private CompletionStage<Optional<EventStoreException>> search(
      long first, long last, boolean onlyLast, long streamVersion) {
    if (last < first) {
      return completedFuture(Optional.empty());
    }
    long from = onlyLast ? last : first;
    long anyAge = Long.MIN_VALUE;
    var widened = KeptEvents.filter(types.stored());
    Range range = new Range(from, last, /* reverse= */ true, anyAge, widened, SizeBound.NONE);
    return streams
        .stored()
        .readPage(streamId, range, onlyLast ? 1 : PAGE_EVENTS, PAGE_BYTES)
        .thenCompose(page -> {
          long next = page.continueFrom().orElse(from - 1);
          return firstMatch(page.events())
              .thenCompose(match ->
                  match.isPresent()
                      ? completedFuture(Optional.of(conflictAt(match.get(), streamVersion)))
                      : search(first, next, /* onlyLast= */ false, streamVersion));
        });
  }

  /** An erased or unreadable event matches if its upcaster declares a wanted type. */
  private CompletionStage<Optional<VersionedEvent>> firstMatch(List<VersionedEvent> events) {
    return codec
        .toDecode(events) // loads their encryption keys
        .thenApply(decoder ->
            events.stream().filter(event -> types.includes(decoder, streamId, event)).findFirst());
  }

  private EventStoreException conflictAt(VersionedEvent event, long streamVersion) {
    EventData data = event.event().data();
    Reason.Matches reason = new Reason.Matches(event.version(), data.type(), data.id());
    return new ConcurrencyException(streamId, condition, streamVersion, reason.encode());
  }
}
