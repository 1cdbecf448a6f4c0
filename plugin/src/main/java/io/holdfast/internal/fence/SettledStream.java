// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.writerlog.StoredBatch;
import org.jspecify.annotations.Nullable;

/**
 * The settled part of a stream: the events after {@code deletedTo} up to {@code sequenceNr}.
 *
 * @param deletedTo events up to here are deleted; 0 for none
 * @param sequenceNr the highest sequence number that is settled; 0 for none
 * @param complete whether this includes everything that was acknowledged before the read began. If
 *     not, the stream is being claimed and its last batch is in doubt: read again later
 * @param properties the data that the stream's actor keeps with the stream; {@code null} for
 *     nothing
 * @param inDoubt the last batch, if it is whole and in doubt; {@code null} otherwise
 */
public record SettledStream(
    long deletedTo,
    long sequenceNr,
    boolean complete,
    @Nullable String properties,
    @Nullable StoredBatch inDoubt) {
  static final SettledStream NOTHING = new SettledStream(0, 0, true, null, null);
}
