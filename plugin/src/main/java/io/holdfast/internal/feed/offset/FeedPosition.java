// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ForeignOffsetException;
import io.holdfast.internal.writerlog.LogRow;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.persistence.query.NoOffset$;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.TimestampOffset;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link FeedOffset}, a reader's place in the feed of all events. It also
 * parses and formats the offset's string. Immutable.
 *
 * <p>An offset has one of three forms:
 *
 * <ul>
 *   <li>Usually it has {@code logPositions}: how far the reader has come in each writer's log.
 *   <li>A merged offset combines those of several readers, one for each range of slices (shares of
 *       the streams).
 *   <li>{@link #NOW}, {@link #STREAMS_FIRST} and a time are unresolved. The feed turns them into
 *       positions when a reader starts.
 * </ul>
 *
 * <p>Positions are said to name an event if they point just after it, inside a log row or a stream.
 * If an upcaster splits that event into <em>parts</em>, the offset can also count the parts that
 * were delivered. The methods for a single log serve the stores in memory.
 */
public final class FeedPosition extends FeedOffset {
  private static final int BETWEEN_EVENTS = 0;
  private static final String NOW_TEXT = "now";
  private static final String SINCE_TEXT = "since:";
  private static final String STREAMS_FIRST_TEXT = "streams-first";

  public static final FeedPosition BEGINNING =
      of(new LogPositions(LogPositions.FIRST_WRITER, NumberRanges.EMPTY, new TreeMap<>(), null));
  public static final FeedPosition NOW = unresolved(null, /* isStreamsFirst= */ false);
  public static final FeedPosition STREAMS_FIRST = unresolved(null, /* isStreamsFirst= */ true);

  private static final Pattern STORE_AND_REST = Pattern.compile("([0-9a-f]{16}):(.*)");
  private static final String PARTS_TEXT = "@p";
  private static final Pattern PARTS = Pattern.compile("(.*)" + PARTS_TEXT + "([1-9][0-9]*)");

  /** The store's id. Offsets that fit any store, and those of earlier releases, have none. */
  private final @Nullable String store;

  private final @Nullable LogPositions logPositions;
  private final @Nullable Instant since;
  private final boolean isStreamsFirst;

  /** How many parts of the named event were delivered; 0 if the offset is between events. */
  private final int usedEventParts;

  /**
   * After a whole row, {@code logPositions} name no event, but {@link #afterPart} needs one. So
   * this names the last event of that row. It is neither compared nor stored.
   */
  private final @Nullable LogPositions lastEvent;

  /** Not {@code null} if ranges of slices are at different places. Nothing else is set then. */
  private final @Nullable SliceOffsets merged;

  private FeedPosition(
      @Nullable String store,
      @Nullable LogPositions logPositions,
      @Nullable Instant since,
      boolean isStreamsFirst,
      int usedEventParts,
      @Nullable LogPositions lastEvent,
      @Nullable SliceOffsets merged) {
    this.usedEventParts = usedEventParts;
    this.lastEvent = lastEvent;
    this.merged = merged;
    this.store = store;
    this.logPositions = logPositions;
    this.since = since;
    this.isStreamsFirst = isStreamsFirst;
  }

  private static FeedPosition unresolved(@Nullable Instant since, boolean isStreamsFirst) {
    return new FeedPosition(null, null, since, isStreamsFirst, BETWEEN_EVENTS, null, null);
  }

  private static FeedPosition inLogs(
      @Nullable String store, @Nullable LogPositions positions, int usedEventParts) {
    return new FeedPosition(store, positions, null, false, usedEventParts, null, null);
  }

  /** Converts an offset of Pekko to one of the feed. */
  public static FeedOffset convert(Offset offset) {
    requireNonNull(offset, "offset");
    return switch (offset) {
      case FeedOffset known -> known;
      case NoOffset$ _ -> BEGINNING;
      case TimestampOffset time -> atTime(time.timestamp());
      default ->
          throw new IllegalArgumentException(
              "offset %s (%s): the feed goes by FeedOffset, NoOffset and TimestampOffset. If a projection has stored this offset with another journal, remove it with ProjectionManagement.clearOffset, and wrap the source provider in SourceProviders.beginningAt, with the offset that 'holdfast import' has printed"
                  .formatted(offset, offset.getClass().getSimpleName()));
    };
  }

  /** Casts an offset. All offsets are feed positions. */
  public static FeedPosition of(FeedOffset offset) {
    return (FeedPosition) offset;
  }

  /** A position that names no store. */
  public static FeedPosition of(LogPositions logPositions) {
    return inLogs(null, logPositions, BETWEEN_EVENTS);
  }

  static FeedPosition of(SliceOffsets merged) {
    return new FeedPosition(null, null, null, false, BETWEEN_EVENTS, null, merged);
  }

  /** The position after a row. For an awaited event, {@code lastEvent} must still await it. */
  public static FeedPosition afterRow(String storeId, LogPositions after, LogPositions lastEvent) {
    return new FeedPosition(storeId, after, null, false, BETWEEN_EVENTS, lastEvent, null);
  }

  /** The offsets of the ranges, if this one was {@linkplain FeedOffset#merge merged} from them. */
  public Optional<SliceOffsets> merged() {
    return Optional.ofNullable(merged);
  }

  private FeedPosition ofStream(String streamId) {
    return merged == null ? this : merged.ofStream(streamId);
  }

  private @Nullable LogPositions positionsAtEvent() {
    return logPositions != null && logPositions.namesEvent() ? logPositions : lastEvent;
  }

  /**
   * The position after one part of the event with which this offset came from the feed.
   *
   * @param streamId of that event
   * @param part from 0
   */
  public FeedPosition afterPart(String streamId, int part) {
    return afterPart(streamId, part, /* isLast= */ false);
  }

  /** The same. With {@code isLast}, the offset keeps the flag of {@link #asLastMatch}. */
  public FeedPosition afterPart(String streamId, int part, boolean isLast) {
    if (merged != null) {
      return merged.with(streamId, merged.ofStream(streamId).afterPart(streamId, part, isLast));
    }
    LogPositions atEvent = positionsAtEvent();
    if (atEvent == null) {
      return this;
    }
    boolean endsRow = isLast && atEvent.isLastMatch();
    // Positions cannot name an awaited entry's event. A reader from here gets all its parts again.
    return inLogs(
        store, atEvent.withLastMatch(endsRow), atEvent.namesEvent() ? part + 1 : BETWEEN_EVENTS);
  }

  /**
   * The same position, flagged to say that the rest of its log row lacks the reader's only tag. It
   * then stays valid after retention has deleted that row.
   */
  public FeedPosition asLastMatch() {
    if (lastEvent != null) {
      LogPositions flagged = lastEvent.withLastMatch(true);
      return new FeedPosition(store, logPositions, null, false, usedEventParts, flagged, null);
    }
    return logPositions == null
        ? this
        : inLogs(store, logPositions.withLastMatch(true), usedEventParts);
  }

  /**
   * The same position without its list of events that are still missing, which a reader would then
   * skip.
   */
  public FeedPosition withoutAwaited() {
    if (merged != null) {
      return merged.map(FeedPosition::withoutAwaited);
    }
    return logPositions == null
        ? this
        : inLogs(store, logPositions.awaiting(List.of()), usedEventParts);
  }

  /** The number of delivered parts, if this is a position within an event of the stream; else 0. */
  public int usedParts(String streamId) {
    return ofStream(streamId).usedEventParts;
  }

  /**
   * How many parts of an event to skip, for a reader that has started at this position.
   *
   * @param after the offset with which the event comes from the feed
   */
  public int usedParts(String streamId, FeedOffset after) {
    FeedPosition begin = ofStream(streamId);
    if (begin.usedEventParts == 0) {
      return 0;
    }
    LogPositions atEvent = of(after).ofStream(streamId).positionsAtEvent();
    boolean isSame = atEvent != null && requireNonNull(begin.logPositions).namesSameEvent(atEvent);
    return isSame ? begin.usedEventParts : 0;
  }

  /** The same position in the feed of one store, whose id has 16 hexadecimal digits. */
  public FeedPosition in(String storeId) {
    return new FeedPosition(
        storeId, logPositions, since, isStreamsFirst, usedEventParts, lastEvent, merged);
  }

  /** Empty if the position fits any store, or is merged. */
  public Optional<String> storeId() {
    return Optional.ofNullable(store);
  }

  /** Returns this position, or throws if it belongs to another store's feed. */
  public FeedPosition checkedFor(String storeId) {
    if (merged != null) {
      merged.ranges().forEach(range -> range.offset().checkedFor(storeId));
    }
    if (store != null && !store.equals(storeId)) {
      throw new ForeignOffsetException(
          this, "belongs to the store %s, and this is the store %s".formatted(store, storeId));
    }
    return this;
  }

  /** See {@link FeedOffset#since(Instant)}. Rounds down to milliseconds, as events have them. */
  public static FeedPosition atTime(Instant time) {
    Instant begin = requireNonNull(time, "time").truncatedTo(ChronoUnit.MILLIS);
    return unresolved(begin, /* isStreamsFirst= */ false);
  }

  public static FeedPosition parse(String text) {
    requireNonNull(text, "text");
    try {
      if (text.equals(NOW_TEXT)) {
        return NOW;
      }
      if (text.equals(STREAMS_FIRST_TEXT)) {
        return STREAMS_FIRST;
      }
      if (text.startsWith(SINCE_TEXT)) {
        return atTime(Instant.parse(text.substring(SINCE_TEXT.length())));
      }
      if (SliceOffsets.isText(text)) {
        return SliceOffsets.parse(text);
      }
      Matcher inStore = STORE_AND_REST.matcher(text);
      return inStore.matches()
          ? parseInLogs(inStore.group(2)).in(inStore.group(1))
          : parseInLogs(text);
    } catch (DateTimeException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException(
          "'%s' is no offset of the feed; it is what FeedOffset.toString gives, 'now', 'streams-first', or 'since:' and a time like 2026-01-31T12:00:00Z"
              .formatted(text.length() > 100 ? text.substring(0, 100) + "…" : text),
          e);
    }
  }

  private static FeedPosition parseInLogs(String text) {
    Matcher parts = PARTS.matcher(text);
    if (!parts.matches()) {
      return of(LogPositionsText.parse(text));
    }
    LogPositions event = LogPositionsText.parse(parts.group(1));
    if (!event.namesEvent()) {
      throw new IllegalArgumentException(text);
    }
    return inLogs(null, event, Integer.parseInt(parts.group(2)));
  }

  /** The offset before the event at a position of a single log. Positions begin at 1. */
  public static FeedPosition inSingleLog(long position) {
    return of(singleLog(position));
  }

  /** The position after the event at a position of a single log, which has one in each row. */
  public static FeedPosition afterEventInSingleLog(String storeId, long position, long version) {
    PositionInRow event = new PositionInRow(LogPositions.FIRST_WRITER, 0, version);
    return afterRow(storeId, singleLog(position + 1), singleLog(position).at(event));
  }

  private static LogPositions singleLog(long position) {
    return LogPositions.of(
        LogPositions.FIRST_WRITER + 1, new TreeMap<>(Map.of(LogPositions.FIRST_WRITER, position)));
  }

  /**
   * The position that {@link #inSingleLog} was given, or 1 at the beginning. Also 1 for {@link
   * #STREAMS_FIRST}, since a single log has all events. Empty for any other offset that has not
   * been resolved.
   *
   * @throws ForeignOffsetException if the offset names several logs
   */
  public OptionalLong positionInSingleLog() {
    if (logPositions != null && logPositions.nextWriter() > LogPositions.FIRST_WRITER + 1) {
      throw new ForeignOffsetException(
          this,
          String.format(
              Locale.ROOT,
              "names %,d writers, but this feed has only 1",
              logPositions.nextWriter() - 1));
    }
    if (isStreamsFirst) {
      return OptionalLong.of(LogRow.FIRST_POSITION);
    } else if (logPositions == null) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(
        logPositions.positions().getOrDefault(LogPositions.FIRST_WRITER, LogRow.FIRST_POSITION));
  }

  public Optional<Instant> time() {
    return Optional.ofNullable(since);
  }

  /** Whether neither this offset nor one of its ranges is unresolved. */
  public boolean isKnown() {
    return merged == null
        ? logPositions != null
        : merged.ranges().stream().allMatch(range -> range.offset().isKnown());
  }

  /**
   * Whether the position is ahead of the logs, so that a reader would miss events.
   *
   * @param writers how many writers there have been
   * @param logEnd the first position without a row in the log of a writer, by the writer's number
   */
  public boolean isBeyond(long writers, LongUnaryOperator logEnd) {
    if (merged != null) {
      return merged.ranges().stream().anyMatch(range -> range.offset().isBeyond(writers, logEnd));
    }
    return logPositions != null
        && (logPositions.nextWriter() - 1 > writers
            || logPositions.positions().entrySet().stream()
                .anyMatch(log -> log.getValue() > logEnd.applyAsLong(log.getKey())));
  }

  public boolean isStreamsFirst() {
    return isStreamsFirst;
  }

  /** Where a reader begins. Empty if the offset has not been resolved, or is a merged one. */
  public Optional<LogPositions> logPositions() {
    return Optional.ofNullable(logPositions)
        // A partly delivered event is read again; usedParts says which parts the reader leaves out.
        .map(positions ->
            usedEventParts == 0
                ? positions
                : positions.beforeEvent().withLastMatch(positions.isLastMatch()));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FeedPosition offset
        && Objects.equals(store, offset.store)
        && Objects.equals(logPositions, offset.logPositions)
        && Objects.equals(since, offset.since)
        && isStreamsFirst == offset.isStreamsFirst
        && usedEventParts == offset.usedEventParts
        && Objects.equals(merged, offset.merged);
  }

  @Override
  public int hashCode() {
    return Objects.hash(store, logPositions, since, isStreamsFirst, usedEventParts, merged);
  }

  @Override
  public String toString() {
    if (merged != null) {
      return merged.toString();
    }
    if (since != null) {
      return SINCE_TEXT + since;
    }
    if (logPositions == null) {
      return isStreamsFirst ? STREAMS_FIRST_TEXT : NOW_TEXT;
    }
    return (store == null ? "" : store + ":")
        + LogPositionsText.format(logPositions)
        + (usedEventParts > 0 ? PARTS_TEXT + usedEventParts : "");
  }
}
