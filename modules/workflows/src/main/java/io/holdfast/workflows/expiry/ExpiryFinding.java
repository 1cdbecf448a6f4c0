// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows.expiry;

import io.holdfast.eventstore.StreamInfo;
import java.util.Set;

/** The result of a {@link StreamExpiry} for one id. */
public sealed interface ExpiryFinding {
  String streamId();

  /** The stream has nothing to delete, or was used before its deletion. */
  record Kept(String streamId) implements ExpiryFinding {}

  /**
   * The stream is idle or has limits, but stays as it is.
   *
   * @param subscriptions those with unhandled or parked events in it, in alphabetical order
   */
  record Spared(String streamId, Set<String> subscriptions) implements ExpiryFinding {}

  /**
   * The id has the idle type, but events of a persistent actor. Only {@link
   * io.holdfast.journal.Cleanup} ends those.
   */
  record OfActor(String streamId) implements ExpiryFinding {}

  /** The stream could not be read or changed. A deletion may have taken effect. */
  record Failed(String streamId, Throwable cause) implements ExpiryFinding {}

  /**
   * The events to delete, with both versions included.
   *
   * @param stream as it was found
   * @param isIdle whether all events go because the stream is idle, and not because of its limits
   */
  record Deletion(StreamInfo stream, long fromVersion, long toVersion, boolean isIdle)
      implements ExpiryFinding {
    @Override
    public String streamId() {
      return stream.streamId();
    }

    public long events() {
      return toVersion - fromVersion + 1;
    }
  }
}
