// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import io.holdfast.internal.cassandra.table.Checksum;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The checksums of a row of {@code events}, which its header holds. There are two, because {@link
 * EventOutlines} reads no payloads.
 *
 * @param names of the stream, the sequence number, and the event's id and type
 * @param content of all other columns but the header
 */
record EventChecksums(int names, int content) {
  /** {@code columns} gives null for a column that is unset. */
  static EventChecksums of(
      ByteBuffer persistenceId,
      long sequenceNr,
      Function<ContentColumn, @Nullable ByteBuffer> columns) {
    return new EventChecksums(
        ofNames(
            persistenceId,
            sequenceNr,
            columns.apply(ContentColumn.EVENT_ID),
            columns.apply(ContentColumn.EVENT_TYPE)),
        new Checksum()
            .add(columns.apply(ContentColumn.CONTENT_TYPE))
            .add(columns.apply(ContentColumn.JSON))
            .add(columns.apply(ContentColumn.PAYLOAD))
            .add(columns.apply(ContentColumn.METADATA))
            .value());
  }

  static int ofNames(
      ByteBuffer persistenceId,
      long sequenceNr,
      @Nullable ByteBuffer eventId,
      @Nullable ByteBuffer eventType) {
    return new Checksum().add(persistenceId).add(sequenceNr).add(eventId).add(eventType).value();
  }

  /** Describes the difference from the checksums of the row as it was found, for people. */
  Optional<String> difference(EventChecksums found) {
    if (names != found.names) {
      return Optional.of("its id, type or key does not match its checksum");
    }
    return content == found.content
        ? Optional.empty()
        : Optional.of("its payload, content type or metadata does not match its checksum");
  }
}
