// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A batch as it is stored.
 *
 * @param entry the log entry that the batch should have
 * @param writer the writer of the batch
 * @param logPosition the writer's next free position in its log when it issued the batch, or {@link
 *     #UNLOGGED}
 * @param transaction the transaction that decides whether the batch is history; {@code null} for
 *     none
 */
public record StoredBatch(
    LogEntry entry, UUID writer, long logPosition, @Nullable UUID transaction) {
  /** Used instead of a position if the writer kept no log. */
  public static final long UNLOGGED = 0;
}
