// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.protocol;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.StreamMetadata;
import java.util.OptionalLong;

/** A change to a stream as a whole. Every change can be retried safely. */
public sealed interface StreamChange {
  /**
   * Deletes all events below a version, as {@link io.holdfast.eventstore.EventStore#truncateStream}
   * does.
   *
   * @param beforeVersion the lowest version to keep, from 1. If it is higher than the stream's
   *     version, all events are deleted
   */
  record Truncate(long beforeVersion) implements StreamChange {}

  /** Deletes all events. If the stream is written again, its versions continue where they were. */
  record Delete() implements StreamChange {}

  /**
   * Like {@link Delete}, but spares the events from a version on, so that a retry deletes no newer
   * ones.
   *
   * @param beforeVersion the lowest version to keep, from 1
   */
  record DeleteBefore(long beforeVersion) implements StreamChange {}

  /** Permanently closes the stream: nothing can be appended any more. The events stay. */
  record Close() implements StreamChange {}

  /**
   * Replaces the stream's metadata.
   *
   * @param atRevision the revision of the metadata to replace. If the stream has another revision,
   *     the change is a conflict. Empty to replace any revision
   */
  record SetMetadata(StreamMetadata metadata, OptionalLong atRevision) implements StreamChange {
    public SetMetadata {
      requireNonNull(metadata, "metadata");
      requireNonNull(atRevision, "atRevision");
    }

    /** Replaces any revision. */
    public SetMetadata(StreamMetadata metadata) {
      this(metadata, OptionalLong.empty());
    }
  }
}
