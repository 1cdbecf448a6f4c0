// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.fence.Author;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.serialization.ObjectSerialization;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializationException;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.persistence.query.Offset;
import org.jspecify.annotations.Nullable;

/**
 * One event as it is stored in the table {@code events}. The event store and persistent actors
 * share that table, and {@link Content} has a form for each. Immutable.
 *
 * @param sequenceNr the event's place in the stream, from 1
 * @param timestampMillis when the event was recorded, in milliseconds since 1970
 * @param writerUuid the persistent actor's incarnation; may be empty
 * @param manifest the event adapter's manifest; may be empty
 * @param metadata only for a persistent actor's event
 */
public record EventRow(
    String persistenceId,
    long sequenceNr,
    long timestampMillis,
    String writerUuid,
    String manifest,
    Set<String> tags,
    Content content,
    @Nullable SerializedObject metadata) {
  /** More than the key and the header's numbers take. */
  private static final int FIXED_BYTES = 160;

  public EventRow {
    requireNonNull(persistenceId, "persistenceId");
    requireNonNull(writerUuid, "writerUuid");
    requireNonNull(manifest, "manifest");
    requireNonNull(content, "content");
    tags = Set.copyOf(tags);
  }

  /**
   * The type by which readers of all streams select events: the logical type of an event store's
   * event, or the manifest of any other event.
   */
  public String type() {
    if (content instanceof StreamEvent stream) {
      return stream.data().type();
    }
    return manifest.isEmpty() ? ((ActorEvent) content).event().manifest() : manifest;
  }

  public Author author() {
    return content instanceof StreamEvent ? Author.EVENT_STORE : Author.PERSISTENT_ACTOR;
  }

  /** The approximate size of the event in bytes. */
  public int sizeInBytes() {
    return content instanceof StreamEvent stream
        ? stream.data().sizeInBytes()
        : ((ActorEvent) content).event().bytes().size();
  }

  /** An upper bound for the size of a batch's rows, with which readers reserve memory. */
  public static SizeBound sizesOf(Batch<EventRow> batch) {
    int largest = 0;
    for (EventRow row : batch.rows()) {
      largest = Math.max(largest, row.maxStoredBytes());
    }
    return new SizeBound(batch.firstSequenceNr(), batch.lastSequenceNr(), FIXED_BYTES + largest);
  }

  private int maxStoredBytes() {
    int size = sizeInBytes() + EventHeader.maxSize(writerUuid) + EventHeader.maxSize(manifest);
    for (String tag : tags) {
      size += EventHeader.maxSize(tag);
    }
    if (content instanceof ActorEvent actor) {
      size += EventHeader.maxSize(actor.event().manifest());
    }
    return metadata == null
        ? size
        : size + metadata.bytes().size() + EventHeader.maxSize(metadata.manifest());
  }

  /** The event as an object. Fails with any exception that its serializer throws. */
  public CompletableFuture<Object> payload(ObjectSerialization objects) {
    return content instanceof StreamEvent stream
        ? CompletableFuture.completedFuture(
            new RecordedEvent(stream.data(), timestampMillis, stream.transaction()))
        : objects.deserialize(((ActorEvent) content).event());
  }

  /**
   * Passes on the result of deserializing this event. A failure becomes a {@link
   * SerializationException} that names the event.
   */
  public <T> CompletableFuture<T> named(CompletableFuture<T> read) {
    return named(read, null);
  }

  /** The same for a query, whose reader can skip the event by continuing from an offset. */
  public <T> CompletableFuture<T> named(CompletableFuture<T> read, @Nullable Offset after) {
    return read.exceptionally(failure -> {
      Throwable cause = Stages.unwrap(failure);
      throw new SerializationException(
          "event %s of '%s' (type '%s') cannot be read: %s%s"
              .formatted(
                  sequenceNr,
                  persistenceId,
                  type(),
                  cause,
                  after == null ? "" : ". To skip it, continue from offset " + after),
          cause,
          after);
    });
  }

  /**
   * The content of a row: an event store's event in readable columns, or any other actor's event as
   * a Pekko serializer wrote it.
   */
  public sealed interface Content {}

  /**
   * An event of an event store stream.
   *
   * @param transaction the transaction in which a stored event was written; {@code null} for none.
   *     It has no meaning for an event that is to be written: there, it belongs to the batch
   */
  public record StreamEvent(EventData data, @Nullable UUID transaction) implements Content {
    public StreamEvent(EventData data) {
      this(data, null);
    }
  }

  /** An event of any other persistent actor. */
  public record ActorEvent(SerializedObject event) implements Content {}
}
