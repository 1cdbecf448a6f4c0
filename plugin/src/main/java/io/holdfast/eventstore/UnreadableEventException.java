// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import io.holdfast.feed.FeedOffset;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A stored event cannot be deserialized: it does not fit the class of its type, a newer version of
 * the program wrote it, or its encryption key was deleted. Folds and typed reads also fail with it
 * at an {@linkplain ErasedPayload erased} event. The same read will fail again until the serializer
 * can read the event. To skip the event, begin reading after it.
 */
public final class UnreadableEventException extends RejectedException {
  private static final long serialVersionUID = 1L;

  private final long version;
  private final String type;
  private final transient @Nullable FeedOffset offset;
  private final @Nullable Instant recordedAt;

  public UnreadableEventException(
      String streamId, long version, String type, @Nullable FeedOffset offset, Throwable cause) {
    this(streamId, version, type, /* recordedAt= */ null, offset, cause);
  }

  public UnreadableEventException(
      String streamId,
      long version,
      String type,
      @Nullable Instant recordedAt,
      @Nullable FeedOffset offset,
      Throwable cause) {
    super(
        streamId,
        "event %s of stream '%s' (type '%s') cannot be read: %s%s"
            .formatted(
                version,
                streamId,
                type,
                cause.getMessage(),
                offset == null ? "" : ". To skip it, continue from offset " + offset),
        cause);
    this.version = version;
    this.type = type;
    this.offset = offset;
    this.recordedAt = recordedAt;
  }

  /** The event's version in its stream. */
  public long version() {
    return version;
  }

  /** The logical type name that the event is stored with. */
  public String type() {
    return type;
  }

  /** When the event was stored, if that is known. */
  public Optional<Instant> recordedAt() {
    return Optional.ofNullable(recordedAt);
  }

  /**
   * The position after the event in the feed, from which a reader can continue; empty if the event
   * was read from its stream.
   */
  public Optional<FeedOffset> offset() {
    return Optional.ofNullable(offset);
  }
}
