// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

/**
 * Information about a stream without its events.
 *
 * @param version the version of the stream's last event, even if that event is deleted; 0 if the
 *     stream never had one
 * @param firstVersion the lowest version that is neither deleted nor beyond {@code maxCount};
 *     {@code version + 1} if there is none
 * @param closed whether the stream is closed, so that nothing can be appended any more
 * @param metadata the limits for keeping the stream's events
 * @param truncatedTo the last version that {@link EventStore#truncateStream} or a limit has cut
 *     off, so that the remaining events are not the whole history. 0 if there is none, or if the
 *     stream was {@linkplain EventStore#deleteStream deleted} since. Events beyond {@code maxAge}
 *     count once they are deleted, and in the result of a read that has passed over them
 */
public record StreamInfo(
    String streamId,
    long version,
    long firstVersion,
    boolean closed,
    StreamMetadata metadata,
    long truncatedTo) {
  public StreamInfo {
    requireNonNull(streamId, "streamId");
    requireNonNull(metadata, "metadata");
  }

  /** Whether the stream has an event. */
  public boolean exists() {
    return firstVersion <= version;
  }
}
