// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.LogRow;
import java.util.List;

/**
 * Consecutive rows of a log.
 *
 * @param isLast whether the log had no more rows when these were read. If it is false, there may be
 *     more
 * @param storedTo if the read saw rows after a gap: the position below which, by these rows, all
 *     were stored; otherwise 0. The gap may not be real, since replicas answer at different times.
 *     But a read that begins later finds each of these rows, unless it is deleted or lost
 */
public record LogPage(List<LogRow> rows, boolean isLast, long storedTo) {}
