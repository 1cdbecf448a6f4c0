// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Duration;
import java.time.Instant;

/** The state of a writer, as far as the list of writers shows it. */
public enum WriterState {
  WRITING,
  /** The writer has died, or is cut off. */
  SILENT,
  ENDED;

  /** A running writer sends a heartbeat every 10 s. */
  private static final Duration SILENCE = Duration.ofMinutes(3);

  public static WriterState of(RegisteredWriter writer, Instant now) {
    if (writer.end().isPresent()) {
      return ENDED;
    }
    return writer.lastHeartbeat().isBefore(now.minus(SILENCE)) ? SILENT : WRITING;
  }
}
