// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.internal.eventstore.HeldSubjects;
import java.util.List;
import java.util.Set;

/**
 * A state, and the events of a stream that it includes. The first version and the version identify
 * these events: a version never belongs to two events, and every deletion raises the first version.
 *
 * <p>For example, a cached state has the events 1–8. If the stream now has 1–10, {@link Folding}
 * adds two events. If it has 4–10, the state includes deleted events, and is folded anew.
 *
 * @param model holds the application's state, and applies events to it
 * @param firstVersion the stream's first version when the state was begun; or {@link #UNREAD}
 * @param isTruncated whether the stream was truncated when the state was begun
 * @param version the version of the last event that the state takes into account; 0 for none
 * @param limits the stream's {@code maxAge} and {@code maxCount}. With either, events drop out
 *     without a deletion, so the state is only used for one append
 * @param subjects those whose encrypted data the state includes; at most two, which is enough for
 *     {@link #hasSeveralSubjects}
 * @param held all these subjects, whose erasure ends the state
 * @param commandIds the ids of the commands that stored the recent events, to recognize retries
 */
record FoldedState<S>(
    DecisionModel<S> model,
    long firstVersion,
    boolean isTruncated,
    long version,
    StreamMetadata limits,
    Set<String> subjects,
    HeldSubjects held,
    CommandIds commandIds) {
  /** Nothing is known about the stream yet. */
  private static final long UNREAD = 0;

  private static final int SEVERAL = 2;

  /** A state without encrypted data, of a stream without limits. */
  FoldedState(DecisionModel<S> model, long firstVersion, long version) {
    this(model, firstVersion, /* isTruncated= */ false, version, StreamMetadata.none(), Set.of());
  }

  /** A state that is begun now, at this version. */
  FoldedState(
      DecisionModel<S> model,
      long firstVersion,
      boolean isTruncated,
      long version,
      StreamMetadata limits,
      Set<String> subjects) {
    this(
        model,
        firstVersion,
        isTruncated,
        version,
        limits,
        subjects,
        HeldSubjects.none().replacedBy(subjects),
        new CommandIds(/* from= */ version + 1, List.of()));
  }

  static <S> FoldedState<S> unread(DecisionModel<S> initial) {
    return new FoldedState<>(initial, UNREAD, 0);
  }

  /** The state before the first event of the stream. */
  static <S> FoldedState<S> begin(DecisionModel<S> initial, StreamInfo stream) {
    return new FoldedState<>(
        initial, stream.firstVersion(), stream.truncatedTo() > 0, 0, stream.metadata(), Set.of());
  }

  /**
   * Whether a read may continue this state, because none of its events was deleted. A stream with
   * limits may drop an old event at each append. There it is enough that no event is missing
   * between the state and the next page; the append's expected version checks the rest.
   */
  boolean isPartOf(StreamInfo stream) {
    boolean hasNoGap =
        stream.firstVersion() <= version + 1 && (isTruncated || stream.truncatedTo() <= version);
    boolean hasSameBeginning =
        firstVersion == stream.firstVersion() && isTruncated == (stream.truncatedTo() > 0);
    boolean beginningFits = isExpiring() ? hasNoGap : hasSameBeginning;
    return limits.equals(stream.metadata()) && beginningFits && version <= stream.version();
  }

  /** Whether the stream has limits, so that events may drop out of it without a deletion. */
  boolean isExpiring() {
    return !limits.equals(StreamMetadata.none());
  }

  /** Whether two states of a stream include the same events. */
  boolean hasSameEvents(FoldedState<S> other) {
    return version == other.version && (firstVersion == other.firstVersion || !pinsFirstVersion());
  }

  /** Whether the state may be used for other commands, and for another attempt. */
  boolean isReusable() {
    return firstVersion > UNREAD && !isExpiring();
  }

  /** Whether the state has data of more than one subject, so that no single key can protect it. */
  boolean hasSeveralSubjects() {
    return subjects.size() >= SEVERAL;
  }

  /** The number of events that a reusable state includes. */
  long events() {
    return version - firstVersion + 1;
  }

  /** Whether this reusable state of a stream includes events that another one lacks. */
  boolean isNewerThan(FoldedState<S> other) {
    return firstVersion > other.firstVersion
        || (firstVersion == other.firstVersion && version > other.version);
  }

  /** The state after further events, which were read or appended up to {@code lastVersion}. */
  FoldedState<S> after(List<StreamDomainEvent<?>> events, long lastVersion) {
    return evolvedTo(model.afterAll(events), events, lastVersion);
  }

  /** The same with a model that includes these events already. */
  FoldedState<S> evolvedTo(
      DecisionModel<S> next, List<StreamDomainEvent<?>> events, long lastVersion) {
    return new FoldedState<>(
        next,
        firstVersion,
        isTruncated,
        lastVersion,
        limits,
        subjects,
        held,
        commandIds.after(events));
  }

  /** Records that the state has the personal data of these events. */
  FoldedState<S> holding(List<StreamDomainEvent<?>> events) {
    Set<String> known = subjects;
    for (StreamDomainEvent<?> event : events) {
      String subject = event.subject();
      if (subject != null && !(event.payload() instanceof ErasedPayload) && !event.isRedacted()) {
        held.ids().add(subject);
        known = withSubject(known, subject);
      }
    }
    return new FoldedState<>(
        model, firstVersion, isTruncated, version, limits, known, held, commandIds);
  }

  FoldedState<S> with(HeldSubjects confirmed) {
    return new FoldedState<>(
        model, firstVersion, isTruncated, version, limits, subjects, confirmed, commandIds);
  }

  FoldedState<S> with(CommandIds ids) {
    return new FoldedState<>(
        model, firstVersion, isTruncated, version, limits, subjects, held, ids);
  }

  private static Set<String> withSubject(Set<String> known, String subject) {
    if (known.size() >= SEVERAL || known.contains(subject)) {
      return known;
    }
    return known.isEmpty() ? Set.of(subject) : Set.of(known.iterator().next(), subject);
  }

  /** The expectation that the stream has the events of this state, and no others. */
  ExpectedVersion unchanged() {
    ExpectedVersion.Exactly sameVersion = ExpectedVersion.exactly(version);
    return pinsFirstVersion() ? sameVersion.withFirstVersion(firstVersion) : sameVersion;
  }

  /**
   * Whether this state holds only while the stream keeps its first version. Not with a {@code
   * maxAge}: there the first version may rise at any time, although nobody has changed the stream.
   */
  private boolean pinsFirstVersion() {
    return firstVersion > UNREAD && limits.maxAge().isEmpty();
  }
}
