// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event whose payload is stored as JSON.
 *
 * @param payload any object that Jackson can write
 * @param userId who caused the event, if that is to be stored
 */
public record StreamEvent(String type, Object payload, @Nullable String userId) {
  /** A payload whose JSON has the size of the persistent actors' events. */
  public record Written(String text) {}

  private static final StreamEvent WRITTEN =
      new StreamEvent(
          Written.class.getSimpleName(),
          new Written("x".repeat(EventWriter.EVENT_BYTES - "{\"text\":\"\"}".length())),
          null);

  /** This number of events with a {@link Written} payload. */
  public static List<StreamEvent> written(int events) {
    return Collections.nCopies(events, WRITTEN);
  }
}
