// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Distinguishes an append that was stored already from one that reuses the ids of other events. Two
 * events are the same if their ids, types, content types and the meaning of their payloads are the
 * same. Metadata is not compared: it may say how an event came about, and a retry may say it
 * differently.
 */
public final class Duplicates {

  private Duplicates() {}

  /**
   * Answers an append whose events may be among the stored ones. The stream may have kept only the
   * last events of the append. They are enough to show that it was stored; the answer then contains
   * the other events as they were sent this time.
   *
   * @param stored the kept events at the versions that the append's events would have; the versions
   *     are consecutive, and there are fewer if the stream ends earlier
   * @param version the stream's version
   * @param otherwise the answer if none of the append's events is stored there
   */
  public static StreamReply.ToAppend answer(
      List<EventData> events,
      List<StreamReply.EventAt> stored,
      ExpectedVersion expected,
      long version,
      StreamReply.ToAppend otherwise) {
    int gone = countGone(events, stored, expected);
    int same = 0;
    StreamReply.ToAppend difference = null;
    for (int i = 0; i < events.size(); i++) {
      EventData event = events.get(i);
      for (int j = 0; j < stored.size(); j++) {
        EventData other = stored.get(j).event().data();
        if (!other.id().equals(event.id())) {
          continue;
        }
        long at = stored.get(j).version();
        if (!isSame(event, other)) {
          return conflict(expected, version, new Reason.Differs(event.id(), at).encode());
        }
        if (i == gone + j) {
          same++;
        } else if (difference == null) {
          difference = standsAt(event.id(), at, expected, version);
        }
      }
    }
    // If one of the events has another version, the missing events were not those of this append.
    boolean isWhole = gone == 0 || difference == null;
    if (same > 0 && gone + same == events.size() && isWhole) {
      return new StreamReply.AlreadyAppended(withGone(events.subList(0, gone), stored, same));
    } else if (same > 0) {
      return conflict(
          expected,
          version,
          "%s of the %s events stand in the stream already, from version %s on"
              .formatted(same, events.size(), stored.get(0).version()));
    }
    return difference == null ? otherwise : difference;
  }

  /**
   * The number of the append's events that stood before the first kept event, if the append was
   * stored.
   */
  private static int countGone(
      List<EventData> events, List<StreamReply.EventAt> stored, ExpectedVersion expected) {
    if (stored.isEmpty()) {
      return 0;
    }
    long firstStored = stored.get(0).version();
    if (expected instanceof ExpectedVersion.Exactly exactly) {
      return Math.toIntExact(firstStored - exactly.version() - 1);
    }
    String id = stored.get(0).event().data().id();
    for (int i = 0; i < events.size() && i < firstStored; i++) {
      if (events.get(i).id().equals(id)) {
        return i;
      }
    }
    return 0;
  }

  private static List<StreamReply.EventAt> withGone(
      List<EventData> gone, List<StreamReply.EventAt> stored, int kept) {
    RecordedEvent firstStored = stored.get(0).event();
    long version = stored.get(0).version() - gone.size();
    List<StreamReply.EventAt> all = new ArrayList<>();
    for (EventData event : gone) {
      // All events of an append have the same timestamp and transaction.
      all.add(
          new StreamReply.EventAt(
              version++,
              new RecordedEvent(
                  event, firstStored.timestampMillis(), firstStored.transactionId())));
    }
    all.addAll(stored.subList(0, kept));
    return all;
  }

  private static boolean isSame(EventData one, EventData other) {
    return one.type().equals(other.type()) && one.payload().means(other.payload());
  }

  /** Refuses an append with the id of an event that has another version. */
  static StreamReply.ToAppend standsAt(String id, long at, ExpectedVersion expected, long version) {
    return conflict(
        expected,
        version,
        "event id '%s' stands at version %s already, which is not where this append would put it"
            .formatted(id, at));
  }

  private static StreamReply.Conflict conflict(
      ExpectedVersion expected, long version, String reason) {
    return new StreamReply.Conflict(expected, version, reason);
  }
}
