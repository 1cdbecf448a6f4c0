// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.nio.ByteBuffer;

/**
 * The copy of a small batch, which saves readers of the log a read of the batch's stream. Copies
 * are a cache: a reader that finds none reads the stream. These rules keep a copy right:
 *
 * <ul>
 *   <li>It is stored only after its batch is acknowledged. So it is of a batch that is history, and
 *       whose rows say where it is.
 *   <li>The first deletion of a stream removes all copies of the stream before it is recorded. A
 *       removal also hides a copy that arrives later.
 *   <li>A stream that has deleted events gets no more copies.
 * </ul>
 *
 * @param entry the batch's entry, with the place of the copy
 * @param bytes the events, opaque to the protocol
 */
public record BatchCopy(LogEntry entry, ByteBuffer bytes) {}
