// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the retry of a stored append from a different append that reuses its event ids. The ids
 * serve as idempotency keys: a retry gets "already appended", and any other reuse gets a conflict.
 *
 * <p>The caller passes the stored events at the versions that the append's events would have. The
 * append is a retry if each event is in its place, with the same id, type, content type and an
 * equivalent payload. Metadata is not compared, because a retry may have another trace id or time.
 *
 * <p>The stream may have been truncated in the middle of the append. The remaining events are then
 * proof enough, because an append is stored atomically. For example, an append of a, b, c expected
 * version 4, and the events up to 5 are deleted. It is a retry if events 6 and 7 are b and c.
 */
public final class Duplicates {
  /**
   * A stored event that has the id of a sent one.
   *
   * @param isInPlace whether it has the version that the append would have given it
   */
  private record Match(EventData sent, StreamReply.EventAt stored, boolean isInPlace) {
    boolean hasSameContent() {
      EventData other = stored.event().data();
      return sent.type().equals(other.type()) && sent.payload().means(other.payload());
    }
  }

  private Duplicates() {}

  /**
   * Answers an append whose events may be among the stored ones.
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
    int deleted = countDeleted(events, stored, expected);
    List<Match> matches = matchIds(events, stored, deleted);
    for (Match match : matches) {
      if (!match.hasSameContent()) {
        Reason differs = new Reason.Differs(match.sent().id(), match.stored().version());
        return new StreamReply.Conflict(expected, version, differs.encode());
      }
    }
    int inPlace = (int) matches.stream().filter(Match::isInPlace).count();
    if (matches.isEmpty()) {
      return otherwise;
    } else if (inPlace == 0) {
      Match first = matches.get(0);
      return idConflictAt(first.sent().id(), first.stored().version(), expected, version);
    }
    // If an id also occurs at another version, the deleted events may be those of another append.
    boolean ownsDeleted = deleted == 0 || inPlace == matches.size();
    if (deleted + inPlace == events.size() && ownsDeleted) {
      return new StreamReply.AlreadyAppended(
          withDeleted(events.subList(0, deleted), stored, inPlace));
    }
    return new StreamReply.Conflict(
        expected,
        version,
        Reason.KnownIds.someEvents(inPlace, events.size(), stored.get(0).version()).encode());
  }

  private static List<Match> matchIds(
      List<EventData> sent, List<StreamReply.EventAt> stored, int deleted) {
    List<Match> matches = new ArrayList<>();
    for (int i = 0; i < sent.size(); i++) {
      for (int j = 0; j < stored.size(); j++) {
        if (stored.get(j).event().data().id().equals(sent.get(i).id())) {
          matches.add(new Match(sent.get(i), stored.get(j), i == deleted + j));
        }
      }
    }
    return matches;
  }

  /** How many of the append's events have been deleted, assuming that it was stored. */
  private static int countDeleted(
      List<EventData> events, List<StreamReply.EventAt> stored, ExpectedVersion expected) {
    if (stored.isEmpty()) {
      return 0;
    }
    long firstStored = stored.get(0).version();
    if (expected instanceof ExpectedVersion.Exactly exactly) {
      return Math.toIntExact(firstStored - exactly.version() - 1);
    }
    // Without an exact version, locate the first stored id in the append. At most firstStored - 1
    // events can precede it.
    String id = stored.get(0).event().data().id();
    for (int i = 0; i < events.size() && i < firstStored; i++) {
      if (events.get(i).id().equals(id)) {
        return i;
      }
    }
    return 0;
  }

  /** All events of the append, for the reply. Deleted ones are taken from the retry itself. */
  private static List<StreamReply.EventAt> withDeleted(
      List<EventData> deleted, List<StreamReply.EventAt> stored, int kept) {
    RecordedEvent firstStored = stored.get(0).event();
    long version = stored.get(0).version() - deleted.size();
    List<StreamReply.EventAt> all = new ArrayList<>();
    for (EventData event : deleted) {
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

  /** Refuses an append with the id of an event that has another version. */
  static StreamReply.ToAppend idConflictAt(
      String id, long at, ExpectedVersion expected, long version) {
    return new StreamReply.Conflict(expected, version, Reason.KnownIds.elsewhere(id, at).encode());
  }
}
