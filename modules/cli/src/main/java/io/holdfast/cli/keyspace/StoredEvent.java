// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.holdfast.internal.cassandra.events.BatchRows;
import io.holdfast.internal.cassandra.events.ContentColumn;
import io.holdfast.internal.cassandra.events.EventHeader;
import io.holdfast.internal.cassandra.events.EventRows;
import io.holdfast.internal.cassandra.events.HeaderColumns;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.StoredBatch;
import io.holdfast.serialization.SerializedPayload;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@code events} without its content, whether it is complete or not.
 *
 * <p>The tool uses it to inspect rows that a normal read would refuse. A row's <em>header</em>
 * names its batch, its writer and its columns. An <em>epoch</em> is one writer's ownership of the
 * stream, and the write timestamp of its rows.
 *
 * @param epoch the epoch in which the row was written; 0 for a row without a header
 * @param batchFirstSequenceNr the first sequence number of the row's batch; the row's own one if it
 *     has no header
 * @param batchLastSequenceNr the last sequence number of the row's batch; the row's own one if it
 *     is not known
 * @param writer null for a row without a readable header
 * @param logPosition the writer's next free log position when it issued the batch; 0 if the writer
 *     kept no log
 * @param missing the columns that the row was written with and now lacks
 * @param change describes the sign that the row was altered after its write; null without one
 * @param subject the subject with whose key the payload is encrypted; null for none
 * @param isFiller whether the row takes a sequence number that has no event
 * @param transaction the one that the batch is a part of; null for none
 * @param isReadable whether a read of the row gives an event
 */
public record StoredEvent(
    String persistenceId,
    long partitionNr,
    long sequenceNr,
    long epoch,
    long batchFirstSequenceNr,
    long batchLastSequenceNr,
    @Nullable UUID writer,
    long logPosition,
    Set<String> missing,
    @Nullable String change,
    @Nullable String subject,
    boolean isFiller,
    @Nullable UUID transaction,
    boolean isReadable) {
  public static StoredEvent of(Row row) {
    if (!HeaderColumns.isIn(row)) {
      return withoutHeader(row, /* epoch= */ 0, Set.of("header"), /* change= */ null);
    }
    EventHeader header;
    try {
      header = HeaderColumns.read(row);
    } catch (IllegalStateException changed) {
      return withoutHeader(row, BatchRows.epoch(row), Set.of(), changed.getMessage());
    }
    long sequenceNr = EventRows.sequenceNr(row);
    Set<ContentColumn> missing = EventRows.missing(row, header);
    String change = missing.isEmpty() ? signOfChange(row, header).orElse(null) : null;
    boolean hasPayload = ContentColumn.PAYLOAD.isIn(row) || ContentColumn.JSON.isIn(row);
    return new StoredEvent(
        persistenceId(row),
        row.getLong("partition_nr"),
        sequenceNr,
        BatchRows.epoch(row),
        header.batchFirstSequenceNr(),
        Math.max(sequenceNr, header.batchLastSequenceNr()),
        header.writer(),
        header.logPosition(),
        missing.stream().map(ContentColumn::toString).collect(Collectors.toUnmodifiableSet()),
        change,
        subject(row),
        /* isFiller= */ missing.isEmpty() && !hasPayload,
        header.transaction(),
        /* isReadable= */ missing.isEmpty()
            && hasPayload
            && (change == null || header.checksums() == null));
  }

  private static StoredEvent withoutHeader(
      Row row, long epoch, Set<String> missing, @Nullable String change) {
    long sequenceNr = EventRows.sequenceNr(row);
    return new StoredEvent(
        persistenceId(row),
        row.getLong("partition_nr"),
        sequenceNr,
        epoch,
        /* batchFirstSequenceNr= */ sequenceNr,
        /* batchLastSequenceNr= */ sequenceNr,
        /* writer= */ null,
        /* logPosition= */ 0,
        missing,
        change,
        /* subject= */ null,
        /* isFiller= */ false,
        /* transaction= */ null,
        /* isReadable= */ false);
  }

  private static String persistenceId(Row row) {
    return Objects.requireNonNull(row.getString("persistence_id"));
  }

  /** A row with checksums is judged by them alone: a restored column may have a new write time. */
  private static Optional<String> signOfChange(Row row, EventHeader header) {
    return header.checksums() == null
        ? RowsWithoutChecksums.signOfChange(row, header)
        : EventRows.change(persistenceId(row), row, header);
  }

  /** The content type names the subject's key, so the payload's bytes are not needed. */
  private static @Nullable String subject(Row row) {
    String contentType = ContentColumn.CONTENT_TYPE.text(row);
    return contentType == null
        ? null
        : SubjectPayloads.subjectOf(
            new SerializedPayload(contentType, ByteString.emptyByteString()));
  }

  /** The row's batch without its types and tags. The row must have a readable header. */
  public StoredBatch batch() {
    var entry =
        new LogEntry(
            persistenceId, batchFirstSequenceNr, batchLastSequenceNr, epoch, Set.of(), Set.of());
    return new StoredBatch(entry, Objects.requireNonNull(writer), logPosition, transaction);
  }

  /** Whether the row has everything that it was written with. */
  public boolean isComplete() {
    return missing.isEmpty();
  }

  /**
   * Looks for signs of a change in a row of {@code events} that has no checksums. Reads do not use
   * this, since it proves nothing: an application's own serializer may have written text that is no
   * JSON.
   */
  private static final class RowsWithoutChecksums {
    private static final JsonFactory JSON = StoredJson.factory();

    private RowsWithoutChecksums() {}

    /**
     * Describes the first sign of corruption.
     *
     * @param row as the scans of {@code EventsTable} select it
     */
    static Optional<String> signOfChange(Row row, EventHeader header) {
      long epoch = BatchRows.epoch(row);
      for (ContentColumn column : ContentColumn.values()) {
        if (!column.isIn(row)) {
          continue;
        }
        if (row.getLong("writetime(" + column + ")") != epoch) {
          return Optional.of("its " + column + " was written at another time than its header");
        }
        if (header.columns() != EventHeader.UNKNOWN && !column.isAmong(header.columns())) {
          return Optional.of("it was written without " + column);
        }
        if ((column == ContentColumn.JSON || column == ContentColumn.METADATA)
            && !isJson(String.valueOf(column.text(row)))) {
          return Optional.of("its " + column + " is no JSON");
        }
      }
      return Optional.empty();
    }

    private static boolean isJson(String text) {
      try (JsonParser parser = JSON.createParser(text)) {
        parser.enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS.mappedFeature());
        return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
      } catch (StreamConstraintsException tooDeep) {
        return true; // The parser's limit is no sign of a change.
      } catch (IOException e) {
        return false;
      }
    }
  }
}
