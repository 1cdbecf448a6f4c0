// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.time.Instant;

/**
 * Where a log begins for new readers. The rows before that are deleted, or may be at any time.
 *
 * @param position the position of the log's first row
 * @param loggedAt when the row before it was made, by its writer's clock; {@link Instant#MIN} if
 *     there was none
 */
public record LogBegin(long position, Instant loggedAt) {
  /** The beginning of a log that still has its first row. */
  public static final LogBegin FIRST = new LogBegin(LogRow.FIRST_POSITION, Instant.MIN);
}
