// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.serialization.ContentChecks;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.Utf8Strings;
import io.holdfast.internal.settings.BatchSettings;
import io.holdfast.serialization.EventData;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Validates ids, events, queries and snapshots against the configured limits. The caller's node
 * checks names and sizes before it sends events. The stream checks everything, because any actor
 * can send it events directly. Each check returns a problem with the value, the limit and the
 * remedy, or nothing.
 *
 * @param section the path of the section that sets the limits
 * @param maxIdLength the maximum length of stream ids, event ids and types, in characters
 * @param maxEventBytes the maximum size of an event, as {@link EventData#sizeInBytes()} counts
 * @param maxBatchEventsSetting for error messages, the setting that limits the events of a batch
 * @param sizeRemedy for error messages, the setting that raises the two sizes
 */
public record StreamLimits(
    String section,
    int maxIdLength,
    int maxEventBytes,
    int maxBatchBytes,
    int maxBatchEvents,
    String maxBatchEventsSetting,
    String sizeRemedy) {
  /**
   * The maximum size of the distinct tags of one batch. It is half of what a batch may take in the
   * writer log; the rest is for the stream id and the types.
   */
  private static final int MAX_TAG_BYTES = BatchSettings.MAX_LOGGED_BYTES / 2;

  /**
   * The maximum size of the query of an expected version, which has to fit into a message beside
   * the events. It also limits how many types and tags a stream looks up to decide an append.
   */
  private static final int MAX_QUERY_BYTES = 8 << 10;

  private static final int MAX_SNAPSHOT_BYTES = 1 << 20;

  /** Storage derives a snapshot's write timestamp from its version, which limits the version. */
  private static final long MAX_SNAPSHOT_VERSION = 100_000_000_000L;

  /** The bytes that an item of a query takes in a message, besides its types and tags. */
  private static final int ITEM_OVERHEAD = 20;

  /** Checks the number of a transaction's streams, and that none is named twice. */
  public static Optional<String> checkStreams(List<String> streamIds) {
    if (streamIds.isEmpty() || streamIds.size() > AppendToStreams.MAX_STREAMS) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "an append to %,d streams; it must name 1 to %d",
              streamIds.size(),
              AppendToStreams.MAX_STREAMS));
    }
    Set<String> different = new HashSet<>();
    for (String streamId : streamIds) {
      if (!different.add(streamId)) {
        return Optional.of(
            "an append to several streams names stream '%s' twice; name it once, with all its events and one expected version"
                .formatted(streamId));
      }
    }
    return Optional.empty();
  }

  public Optional<String> checkStreamId(String streamId) {
    return checkName("stream id", streamId);
  }

  public Optional<String> checkSubject(String subject) {
    return checkName("subject", subject).or(() -> StoredKey.problem(subject));
  }

  public Optional<String> checkExpectedVersion(ExpectedVersion expectedVersion) {
    if (expectedVersion instanceof ExpectedVersion.NoneMatching condition) {
      return checkCondition(condition);
    }
    return expectedVersion instanceof ExpectedVersion.Exactly exactly && exactly.version() < 0
        ? Optional.of(
            "expected version %s is negative; it is 0 for a new stream, and ExpectedVersion.any() for any version"
                .formatted(exactly.version()))
        : Optional.empty();
  }

  private static Optional<String> checkCondition(ExpectedVersion.NoneMatching condition) {
    if (condition.afterVersion() < 0) {
      return Optional.of(
          "afterVersion %s is negative; it is 0 if no event of the stream may match"
              .formatted(condition.afterVersion()));
    }
    long bytes = 0;
    for (EventQuery.Item item : condition.query().items()) {
      Optional<String> unnamedClass = ClassTypes.check(item.types());
      if (unnamedClass.isPresent()) {
        return unnamedClass;
      }
      bytes += ITEM_OVERHEAD + Utf8Strings.sizeOf(item.types()) + Utf8Strings.sizeOf(item.tags());
    }
    return bytes > MAX_QUERY_BYTES
        ? Optional.of(
            String.format(
                Locale.ROOT,
                "the query of an expected version has %,d bytes, above the limit of %,d; use fewer or shorter types and tags",
                bytes,
                MAX_QUERY_BYTES))
        : Optional.empty();
  }

  public Optional<String> checkChange(StreamChange change, ExpectedVersion expectedVersion) {
    if (expectedVersion instanceof ExpectedVersion.NoneMatching) {
      return Optional.of(
          "a stream is expected %s, which only an append can do".formatted(expectedVersion));
    }
    long before =
        switch (change) {
          case StreamChange.Truncate truncate -> truncate.beforeVersion();
          case StreamChange.DeleteBefore delete -> delete.beforeVersion();
          default -> 1;
        };
    return before < 1
        ? Optional.of("beforeVersion %s is below 1; versions begin at 1".formatted(before))
        : Optional.empty();
  }

  /** Checks serialized events in full, also whether they could be read again. */
  public Optional<String> checkEvents(List<EventData> events) {
    Optional<String> problem = checkNamesAndSizes(events);
    for (int i = 0; problem.isEmpty() && i < events.size(); i++) {
      problem = ContentChecks.ofSerialized(events.get(i));
    }
    return problem;
  }

  /** The part of {@link #checkEvents} that neither decodes payloads nor parses metadata. */
  public Optional<String> checkNamesAndSizes(List<EventData> events) {
    if (events.size() > maxBatchEvents) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "a batch of %,d events is above the limit of %,d (%s); append it in parts",
              events.size(),
              maxBatchEvents,
              maxBatchEventsSetting));
    }
    long batchBytes = 0;
    Set<String> ids = new HashSet<>();
    for (EventData event : events) {
      Optional<String> problem =
          checkName("event type", event.type())
              .or(() -> checkName("event id", event.id()))
              .or(() -> checkText("content type", event.payload().contentType()))
              .or(() -> checkTags(event.tags()));
      if (problem.isPresent()) {
        return problem;
      }
      if (events.size() > 1 && !ids.add(event.id())) {
        return Optional.of(
            "event id '%s' stands in the batch twice; an id names one event".formatted(event.id()));
      }
      int bytes = event.sizeInBytes();
      if (bytes > maxEventBytes) {
        return Optional.of(
            String.format(
                Locale.ROOT,
                "event '%s' of type '%s' has %,d bytes, above the limit of %,d; make it smaller, or raise %s",
                event.id(),
                event.type(),
                bytes,
                maxEventBytes,
                sizeRemedy));
      }
      batchBytes += bytes;
    }
    return batchBytes > maxBatchBytes
        ? Optional.of(
            String.format(
                Locale.ROOT,
                "a batch of %,d events has %,d bytes, above the limit of %,d; append it in parts, or raise %s",
                events.size(),
                batchBytes,
                maxBatchBytes,
                sizeRemedy))
        : checkTagBytes(events);
  }

  private Optional<String> checkTags(Set<String> tags) {
    for (String tag : tags) {
      Optional<String> problem = checkName("tag", tag);
      if (problem.isPresent()) {
        return problem;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> checkTagBytes(List<EventData> events) {
    if (canShareWrite(nameBytes(events))) {
      return Optional.empty(); // Even with types and repeats, they are within the limit.
    }
    Set<String> different = new HashSet<>();
    events.forEach(event -> different.addAll(event.tags()));
    long bytes = Utf8Strings.sizeOf(different);
    return bytes <= MAX_TAG_BYTES
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "a batch of %,d events has %,d bytes of different tags, above the limit of %,d; use fewer or shorter tags, or append it in parts",
                events.size(),
                bytes,
                MAX_TAG_BYTES));
  }

  /** The size of the types and tags of the events, each counted as often as it occurs. */
  static long nameBytes(List<EventData> events) {
    long bytes = 0;
    for (EventData event : events) {
      bytes += Utf8Strings.sizeOf(List.of(event.type())) + Utf8Strings.sizeOf(event.tags());
    }
    return bytes;
  }

  /** Whether appends with types and tags of this size certainly fit into one write. */
  static boolean canShareWrite(long nameBytes) {
    return nameBytes <= MAX_TAG_BYTES;
  }

  /** The size of a snapshot is limited because it is stored as one value. */
  public Optional<String> checkSnapshot(SerializedSnapshot snapshot) {
    int bytes = snapshot.state().bytes().size();
    return checkName("snapshot name", snapshot.key().name())
        .or(() -> checkName("type of a snapshot's state", snapshot.type()))
        .or(() -> checkVersions(snapshot.key().firstVersion(), snapshot.version()))
        .or(() ->
            bytes > MAX_SNAPSHOT_BYTES
                ? Optional.of(
                    String.format(
                        Locale.ROOT,
                        "the snapshot '%s' has %,d bytes, above the limit of %,d; keep less in the state",
                        snapshot.key().name(),
                        bytes,
                        MAX_SNAPSHOT_BYTES))
                : Optional.empty());
  }

  private static Optional<String> checkVersions(long first, long last) {
    return first >= 1 && first <= last && last <= MAX_SNAPSHOT_VERSION
        ? Optional.empty()
        : Optional.of(
            "a snapshot of the events %s to %s: must be a range within 1 to %s"
                .formatted(first, last, MAX_SNAPSHOT_VERSION));
  }

  public Optional<String> checkRange(long fromVersion, OptionalLong limit) {
    if (fromVersion < 1) {
      return Optional.of("fromVersion %s is below 1; versions begin at 1".formatted(fromVersion));
    }
    return limit.isPresent() && limit.getAsLong() < 1
        ? Optional.of("limit %s is below 1".formatted(limit.getAsLong()))
        : Optional.empty();
  }

  private Optional<String> checkName(String what, String name) {
    if (name.isEmpty()) {
      return Optional.of("%s is empty".formatted(what));
    }
    Optional<String> problem = checkText(what, name);
    if (problem.isPresent()) {
      return problem;
    }
    return name.length() > maxIdLength
        ? Optional.of(
            String.format(
                Locale.ROOT,
                "%s '%s…' has %,d characters, above the limit of %,d (%s.max-id-length)",
                what,
                name.substring(0, Math.min(40, maxIdLength)),
                name.length(),
                maxIdLength,
                section))
        : Optional.empty();
  }

  private static Optional<String> checkText(String what, String text) {
    return Utf8Strings.isEncodable(text)
        ? Optional.empty()
        : Optional.of(Utf8Strings.notUnicode(what, text));
  }
}
