// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessInputIgnored;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A <em>memo</em> is a bookkeeping event whose content is its metadata. It has the empty payload
 * {@link ProcessInputIgnored}. Programs rely on getting no other payloads from a manager than their
 * own and the present cases of {@link WorkflowEvent}.
 */
public final class Memos {
  private Memos() {}

  public static NewEvent<?> of(Map<String, ?> entries) {
    return NewEvent.of(new ProcessInputIgnored()).withMetadata(metadata(entries));
  }

  /** Begins a conversation of its own, because an application's wrapper may demand these ids. */
  public static EventMetadata metadata(Map<String, ?> entries) {
    String id = UUID.randomUUID().toString();
    return new EventMetadata(id, id, /* userId= */ null, new TreeMap<>(entries));
  }

  public static CompletionStage<?> append(EventStore store, String streamId, NewEvent<?> memo) {
    return store.appendBatch(AppendBatchInput.of(streamId, List.of(memo)));
  }

  public static Optional<String> string(StreamDomainEvent<?> memo, String name) {
    return Optional.ofNullable(memo.metadata().entries().get(name)).map(Object::toString);
  }

  public static Optional<Long> number(StreamDomainEvent<?> memo, String name) {
    return string(memo, name).map(Long::valueOf);
  }

  /**
   * Saves a snapshot with schema version 1. Unlike a memo, it can be encrypted for a subject.
   *
   * @param version gets the stream as it is now
   */
  public static CompletionStage<Void> saveSnapshot(
      EventStore store,
      String streamId,
      String name,
      ToLongFunction<StreamInfo> version,
      Object state,
      @Nullable String subject) {
    return store
        .getStreamInfo(streamId, ReadConsistency.OWNER)
        .thenCompose(stream ->
            store.saveSnapshot(
                new StreamSnapshot<>(
                    stream.streamId(),
                    name,
                    /* schemaVersion= */ 1,
                    stream.firstVersion(),
                    version.applyAsLong(stream),
                    state,
                    subject)));
  }

  /** A string as the state of a snapshot, which has no metadata. */
  public static Object asState(String content) {
    return new ProcessCommandQueued("note", content); // The id is stored, so it must stay.
  }

  public static Optional<String> contentOf(StreamSnapshot<?> snapshot) {
    return snapshot.state() instanceof ProcessCommandQueued memo
        ? Optional.of(memo.target())
        : Optional.empty();
  }
}
