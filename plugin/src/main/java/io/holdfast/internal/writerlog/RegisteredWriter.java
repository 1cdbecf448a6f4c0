// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.time.Instant;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * An entry of the list of all writers. Readers find the logs through this list.
 *
 * @param number 1, 2, 3, … without gaps, in the order in which the writers began
 * @param lastHeartbeat when the writer last reported that it is alive, by its clock; its start time
 *     if it never did
 * @param end set once the writer is retired: the first position of its log that readers do not
 *     need. Only a log that others have ended may have rows from there on
 * @param idleAt the end of the log, if the writer has reported that it is idle there; else 0
 * @param closing whether other nodes can close the log, or have done so
 * @param isTrimmed whether the log has ended, and has no more rows that can be deleted
 */
public record RegisteredWriter(
    long number,
    UUID id,
    Instant lastHeartbeat,
    OptionalLong end,
    long idleAt,
    Closing closing,
    boolean isTrimmed) {
  public static final long FIRST_NUMBER = 1;

  /** An entry as earlier builds make it. */
  public RegisteredWriter(long number, UUID id, Instant lastHeartbeat, OptionalLong end) {
    this(number, id, lastHeartbeat, end, 0, Closing.UNSUPPORTED, false);
  }

  /**
   * Whether the log probably has no row at this position. Only latency may depend on it: the writer
   * may have died between a row and its report.
   */
  public boolean isIdleAt(long position) {
    return idleAt == position;
  }

  /** Whether the log has ended for good. A {@code CLOSED} one still awaits its last sweep. */
  public boolean isFinished() {
    return end.isPresent() && closing != Closing.CLOSED;
  }
}
