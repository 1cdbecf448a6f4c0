// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The record of one batch of events in a writer log. It does not contain the events. It tells
 * readers of the feed where to find them, and has their types and tags, so that readers can filter
 * first. An entry can also stand for a {@linkplain #ofState write of a durable state}, which has no
 * events.
 *
 * @param epoch the writer's period of ownership of the stream, in which it wrote the batch
 * @param copy where a {@linkplain BatchCopy copy} of the batch is stored for faster reading; {@code
 *     null} if it has none. The copy may not be there yet, or may be lost or removed
 */
public record LogEntry(
    String persistenceId,
    long firstSequenceNr,
    long lastSequenceNr,
    long epoch,
    Set<String> eventTypes,
    Set<String> tags,
    @Nullable CopyPlace copy) {
  /** Two sequence numbers, the epoch, and the length prefixes of the stored fields. */
  private static final int FIXED_BYTES = 3 * Long.BYTES + 9 * Integer.BYTES;

  public LogEntry {
    eventTypes = Set.copyOf(eventTypes);
    tags = Set.copyOf(tags);
  }

  public LogEntry(
      String persistenceId,
      long firstSequenceNr,
      long lastSequenceNr,
      long epoch,
      Set<String> eventTypes,
      Set<String> tags) {
    this(persistenceId, firstSequenceNr, lastSequenceNr, epoch, eventTypes, tags, null);
  }

  public LogEntry copiedAt(CopyPlace place) {
    return new LogEntry(
        persistenceId, firstSequenceNr, lastSequenceNr, epoch, eventTypes, tags, place);
  }

  /**
   * The entry for a write of a durable state. It is logged before the write is made.
   *
   * @param revision the revision that the write would store; kept as {@code firstSequenceNr}
   * @param writeNumber identifies the write; kept as {@code epoch}, but negative, unlike an epoch
   * @param tags the state's tag; empty for a deletion, which does not change the tag
   */
  public static LogEntry ofState(
      String persistenceId, long revision, long writeNumber, Set<String> tags) {
    return new LogEntry(
        persistenceId, revision, /* lastSequenceNr= */ 0, writeNumber, Set.of(), tags);
  }

  /**
   * Whether the entry may have been stored before its event, as happens only with single events.
   */
  public boolean mayBeEarly() {
    return firstSequenceNr == lastSequenceNr;
  }

  /** Whether this is an entry {@link #ofState}. */
  public boolean isState() {
    return lastSequenceNr == 0;
  }

  /**
   * The approximate number of bytes that the entry takes in a row of the log. The real number is up
   * to three times as high if the strings are not ASCII.
   */
  public int sizeInBytes() {
    int size = FIXED_BYTES + persistenceId.length();
    for (String type : eventTypes) {
      size += Integer.BYTES + type.length();
    }
    for (String tag : tags) {
      size += Integer.BYTES + tag.length();
    }
    return size;
  }

  /** Whether both entries are for the same batch. */
  public boolean isSame(LogEntry other) {
    return persistenceId.equals(other.persistenceId)
        && firstSequenceNr == other.firstSequenceNr
        && epoch == other.epoch;
  }
}
