// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.eventstore.NewEvent;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An event of a log, or text in the place of one. */
public sealed interface LogEntry {
  Place place();

  /** The size of its text. */
  long bytes();

  /**
   * An event that can be appended.
   *
   * @param again parses the event again. It holds only the text, which needs much less memory
   */
  record Event(
      Place place,
      long bytes,
      String streamId,
      NewEvent<JsonNode> event,
      Supplier<NewEvent<JsonNode>> again)
      implements LogEntry {}

  /**
   * Text that cannot be imported.
   *
   * @param streamId {@code null} if the text may belong to any stream
   */
  record Broken(Place place, long bytes, String reason, @Nullable String streamId)
      implements LogEntry {}
}
