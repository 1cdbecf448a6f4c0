// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A line of a log does not contain an event that can be appended. The message explains why. */
final class BrokenLineException extends Exception {
  private static final long serialVersionUID = 1L;

  private final @Nullable String streamId;

  BrokenLineException(String message) {
    this(message, null);
  }

  /**
   * @param streamId the stream that the line names; {@code null} if it names none
   */
  BrokenLineException(String message, @Nullable String streamId) {
    super(message);
    this.streamId = streamId;
  }

  /** The stream that the line names; empty if the event may belong to any stream. */
  Optional<String> streamId() {
    return Optional.ofNullable(streamId);
  }
}
