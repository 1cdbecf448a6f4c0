// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.serialization.EventData;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of one stream, and the rules that decide on a command: whether an append is
 * stored, is a duplicate, or is refused, and what a deletion or other change does. It depends on no
 * actor, storage or clock, so the real store and the one in memory behave alike. Not thread-safe.
 *
 * <p>Event ids serve as idempotency keys, and {@link RecentIds} has the latest ones. An {@link
 * EventIndex} of types and tags checks conditions of the form "no event matches this query". Each
 * is created when an append first needs it. If memory is not enough for a decision, the result
 * ({@link Compare} or {@link Search}) tells the caller what to read.
 */
public final class StreamState {
  public sealed interface Decision {}

  /** The append is stored: its events follow those of the stream. */
  public record Append() implements Decision {}

  /** The append gets this answer and is not written. */
  public record Refuse(StreamReply.ToAppend reply) implements Decision {}

  /**
   * The append may be a duplicate. The caller must read the stored events, and compare them with
   * {@link Duplicates#answer}.
   *
   * @param fromVersion where to start reading: the first undeleted version that the append's events
   *     would have. Read as many events as the append has, or up to the stream's end
   * @param otherwise the reply if none of its events is stored there
   */
  public record Compare(long fromVersion, StreamReply.ToAppend otherwise) implements Decision {}

  /**
   * The append depends on stored events that the state does not remember. They must be searched,
   * and the append decided again with the result.
   */
  public record Search(ConflictSearch stored) implements Decision {}

  /** The append is a retry, and the stream cannot know whether an earlier attempt has stored it. */
  record Untraceable(String reason) implements Decision {}

  /**
   * The effect of a change on storage.
   *
   * @param deleteTo events up to this version are deleted; 0 for none
   * @param properties the new properties of the stream; empty if they do not change
   */
  public record Effect(
      long deleteTo, Optional<StreamProperties> properties, Truncation truncation) {}

  private static final Append APPEND = new Append();

  private final RecentIds.Window window;
  private final EventIndex.Limits indexLimits;
  private long version;
  private long deletedTo;
  private StreamProperties properties;
  private Truncation truncation;
  private @Nullable RecentIds recentIds;
  private @Nullable EventIndex index;
  private boolean isOfActor;

  StreamState(
      EventStoreSettings settings,
      long version,
      long deletedTo,
      StreamProperties properties,
      Truncation truncation) {
    this.window = settings.recentIds();
    this.indexLimits = settings.eventIndex();
    this.version = version;
    this.deletedTo = deletedTo;
    this.properties = properties;
    this.truncation = truncation;
  }

  public static StreamState empty(EventStoreSettings settings) {
    StreamState state = new StreamState(settings, 0, 0, StreamProperties.NONE, Truncation.NONE);
    state.beginRecentIds();
    return state;
  }

  public long version() {
    return version;
  }

  public long deletedTo() {
    return deletedTo;
  }

  public StreamMetadata metadata() {
    return properties.metadata();
  }

  public StreamReply.Info info() {
    return properties.info(version, deletedTo, truncation);
  }

  /** Whether the id belongs to a persistent actor, so that no event may be appended. */
  boolean isOfActor() {
    return isOfActor;
  }

  void setOfActor() {
    isOfActor = true;
  }

  private boolean exists() {
    return version > deletedTo;
  }

  /** The first version that is neither deleted nor beyond {@code maxCount}. */
  private long firstKept() {
    return KeptEvents.firstVersion(info());
  }

  @Nullable RecentIds recentIds() {
    return recentIds;
  }

  /** Starts to remember the ids of events that are added from now on. */
  void beginRecentIds() {
    recentIds = new RecentIds(window);
  }

  /** Adds the id of a stored event. Call this in the order of versions. */
  void addRecentId(String id, long eventVersion, long timestampMillis) {
    if (recentIds != null) {
      recentIds.add(id, eventVersion, timestampMillis);
    }
  }

  /** Whether the recent ids must be loaded first, because only they can reveal a duplicate. */
  boolean needsRecentIds(ExpectedVersion expected, boolean freshIds) {
    return recentIds == null && !freshIds && !isOfActor && exists() && isAsExpected(expected);
  }

  /** Whether the expected version is met. {@link #decideCondition} checks queries later. */
  private boolean isAsExpected(ExpectedVersion expected) {
    if (expected instanceof ExpectedVersion.Exactly exactly) {
      return exactly.version() == version && hasFirstVersion(exactly.firstVersion());
    } else if (expected instanceof ExpectedVersion.NoStream) {
      return !exists();
    }
    return !(expected instanceof ExpectedVersion.StreamExists) || exists();
  }

  private boolean hasFirstVersion(OptionalLong expected) {
    return expected.isEmpty() || expected.getAsLong() == firstKept();
  }

  /** The refusal of an append or a change whose expectation is not met. */
  private StreamReply.Conflict versionConflict(ExpectedVersion expected) {
    boolean isVersionMet =
        expected instanceof ExpectedVersion.Exactly exactly && exactly.version() == version;
    return new StreamReply.Conflict(
        expected, version, isVersionMet ? "its first version is %s".formatted(firstKept()) : null);
  }

  /**
   * Decides an append at the stream's current version.
   *
   * @param freshIds whether its ids were just generated. They are then checked for duplicates only
   *     where that costs nothing
   * @param searched the result of an earlier {@link Search} for this append
   */
  public Decision decide(
      List<EventData> events,
      ExpectedVersion expected,
      boolean freshIds,
      ConflictSearch.Result searched) {
    boolean mayBeStored = !events.isEmpty() && exists();
    if (!isAsExpected(expected)) {
      // This may be a retry: it expects version 4, but its first attempt has stored event 5.
      Refuse refuse = new Refuse(refusal(events, expected));
      return mayBeStored && !freshIds ? compareIfKept(events.size(), expected, refuse) : refuse;
    }
    Optional<Decision> duplicate = mayBeStored ? findDuplicate(events, expected) : Optional.empty();
    if (duplicate.isPresent()) {
      return duplicate.get();
    }
    if (isClosedFor(events)) {
      return new Refuse(new StreamReply.Closed());
    }
    return expected instanceof ExpectedVersion.NoneMatching condition
        ? decideCondition(condition, searched)
        : APPEND;
  }

  /** A closed stream still accepts an empty append, which only asks for the version. */
  private boolean isClosedFor(List<EventData> events) {
    return properties.closed() && !events.isEmpty();
  }

  /** The answer to an append that is not stored, and whose expectation is not met. */
  StreamReply.ToAppend refusal(List<EventData> events, ExpectedVersion expected) {
    return isClosedFor(events) ? new StreamReply.Closed() : versionConflict(expected);
  }

  /** Looks for a matching event: in an earlier search, then in the index, and last in storage. */
  private Decision decideCondition(
      ExpectedVersion.NoneMatching condition, ConflictSearch.Result searched) {
    if (condition.afterVersion() > version) {
      String reason = "the stream has no event %s".formatted(condition.afterVersion());
      return refuseCondition(condition, reason);
    }
    long ignoredTo = Math.max(condition.afterVersion(), firstKept() - 1);
    if (searched.last() != null && searched.last().version() > ignoredTo) {
      return refuseCondition(condition, searched.last());
    }
    return decideByIndex(condition, /* checkedTo= */ Math.max(ignoredTo, searched.to()));
  }

  /** Looks for a match above {@code checkedTo}. */
  private Decision decideByIndex(ExpectedVersion.NoneMatching condition, long checkedTo) {
    if (index == null) {
      index = new EventIndex(indexLimits, version);
    }
    EventIndex known = index;
    known.askedAbove(checkedTo); // Old versions make the index keep more history.
    long lastCandidate = known.lastPossible(condition.query()); // No later event matches.
    Optional<EventIndex.Entry> match = known.find(condition.query(), checkedTo, lastCandidate);
    if (match.isPresent()) {
      return refuseCondition(condition, match.get());
    }
    // The index has only the events above eventsAbove(). Storage must supply earlier candidates.
    long unknownTo = Math.min(lastCandidate, known.eventsAbove());
    return unknownTo > checkedTo
        ? new Search(
            new ConflictSearch(
                condition.query(), checkedTo, unknownTo, version, indexLimits.names()))
        : APPEND;
  }

  private Decision refuseCondition(ExpectedVersion.NoneMatching condition, EventIndex.Entry match) {
    return refuseCondition(
        condition, new Reason.Matches(match.version(), match.type(), match.id()).encode());
  }

  private Decision refuseCondition(ExpectedVersion.NoneMatching condition, String reason) {
    return new Refuse(new StreamReply.Conflict(condition, version, reason));
  }

  /** Remembers the types and tags that a search has seen. */
  public void addSearched(ConflictSearch search) {
    if (index != null) {
      index.addOlder(search);
    }
  }

  /** Asks for a comparison if the expected version tells where undeleted duplicates would be. */
  private Decision compareIfKept(int count, ExpectedVersion expected, Refuse otherwise) {
    if (expected instanceof ExpectedVersion.Exactly exactly) {
      long from = Math.max(firstKept(), exactly.version() + 1);
      boolean isAnyKept = exactly.version() + count >= firstKept() && from <= version;
      return isAnyKept ? new Compare(from, otherwise.reply()) : otherwise;
    }
    return expected instanceof ExpectedVersion.NoStream && firstKept() <= version
        ? new Compare(firstKept(), otherwise.reply())
        : otherwise;
  }

  /** Decides an append that reuses the id of a recent event; empty if it reuses none. */
  private Optional<Decision> findDuplicate(List<EventData> events, ExpectedVersion expected) {
    for (int i = 0; i < events.size(); i++) {
      String id = events.get(i).id();
      OptionalLong stored = recentIds == null ? OptionalLong.empty() : recentIds.versionOf(id);
      if (stored.isPresent() && stored.getAsLong() >= firstKept()) {
        return Optional.of(decideDuplicate(id, i, stored.getAsLong(), expected));
      }
    }
    return Optional.empty();
  }

  private Decision decideDuplicate(
      String id, int indexInAppend, long storedAt, ExpectedVersion expected) {
    StreamReply.ToAppend refusal =
        properties.closed()
            ? new StreamReply.Closed()
            : Duplicates.idConflictAt(id, storedAt, expected, version);
    long first = storedAt - indexInAppend; // where an earlier attempt would have begun
    // With an exact version that is still met, the append cannot have been stored before.
    boolean mayBeRetry = first >= 1 && !(expected instanceof ExpectedVersion.Exactly);
    return mayBeRetry ? new Compare(Math.max(first, firstKept()), refusal) : new Refuse(refusal);
  }

  /** Applies an append that {@link #decide} has allowed, with the same {@code freshIds}. */
  public void append(List<EventData> events, boolean freshIds, long timestampMillis) {
    if (!exists() && !freshIds && recentIds == null) {
      // This is the first append that needs recent ids. The stream has no other events whose ids
      // would have to be read.
      beginRecentIds();
    }
    for (EventData event : events) {
      version++;
      addRecentId(event.id(), version, timestampMillis);
      if (index != null) {
        index.add(event);
      }
    }
  }

  /** The refusal of a change whose expectations are not met; empty if the change is made. */
  public Optional<StreamReply.ToChange> refuseChange(
      StreamChange change, ExpectedVersion expected) {
    if (!isAsExpected(expected)) {
      return Optional.of(versionConflict(expected));
    }
    if (change instanceof StreamChange.SetMetadata set
        && set.atRevision().isPresent()
        && set.atRevision().getAsLong() != properties.metadataRevision()) {
      return Optional.of(
          new StreamReply.Conflict(
              expected,
              version,
              "the stream's metadata is at revision %s, not %s"
                  .formatted(properties.metadataRevision(), set.atRevision().getAsLong())));
    }
    return Optional.empty();
  }

  public Effect effectOf(StreamChange change) {
    Cuts cuts = new Cuts(info(), truncation);
    return switch (change) {
      case StreamChange.Truncate(long before) ->
          cutTo(Math.min(before - 1, version), cuts::truncated);
      case StreamChange.DeleteBefore(long before) ->
          cutTo(Math.min(before - 1, version), cuts::deleted);
      case StreamChange.Delete _ -> cutTo(version, cuts::deleted);
      case StreamChange.SetMetadata set -> {
        // Events that the old metadata did not keep must not reappear with the new metadata.
        long to = firstKept() - 1;
        StreamProperties next = properties.with(set.metadata());
        yield new Effect(
            to, Optional.of(next), cuts.limited(to, set.metadata(), next.metadataRevision()));
      }
      case StreamChange.Close _ ->
          new Effect(deletedTo, Optional.of(properties.close()), truncation);
    };
  }

  /** Deletes the events that {@code maxCount} or {@code maxAge} no longer keeps. */
  public Effect effectOfExpiry(long to) {
    return cutTo(to, new Cuts(info(), truncation)::expired);
  }

  private static Effect cutTo(long to, LongFunction<Truncation> kind) {
    return new Effect(to, /* properties= */ Optional.empty(), kind.apply(to));
  }

  /** Applies an effect that has been stored. */
  public void change(Effect effect) {
    deletedTo = Math.max(deletedTo, effect.deleteTo());
    properties = effect.properties().orElse(properties);
    truncation = effect.truncation();
    if (recentIds != null) {
      recentIds.forgetTo(deletedTo);
    }
  }
}
