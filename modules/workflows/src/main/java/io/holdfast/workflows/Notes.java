// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessInputIgnored;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * The module's own bookkeeping. {@link WorkflowEvent} cannot get further records, because programs
 * may rely on its cases. So a note has the empty payload {@link ProcessInputIgnored}, and its
 * content is metadata. The serializers and nodes of all releases can read that.
 */
final class Notes {
  private Notes() {}

  static NewEvent<?> of(Map<String, ?> entries) {
    return NewEvent.of(new ProcessInputIgnored())
        .withMetadata(new EventMetadata(null, null, null, new TreeMap<>(entries)));
  }

  static CompletionStage<?> append(EventStore store, String streamId, NewEvent<?> note) {
    return store.appendBatch(AppendBatchInput.of(streamId, List.of(note)));
  }

  static Optional<String> string(StreamDomainEvent<?> note, String name) {
    return Optional.ofNullable(note.metadata().entries().get(name)).map(Object::toString);
  }

  static Optional<Long> number(StreamDomainEvent<?> note, String name) {
    return string(note, name).map(Long::valueOf);
  }

  /** A string as the state of a snapshot, which has no metadata. */
  static Object asState(String content) {
    return new ProcessCommandQueued("note", content);
  }

  static Optional<String> contentOf(StreamSnapshot<?> snapshot) {
    return snapshot.state() instanceof ProcessCommandQueued note
        ? Optional.of(note.target())
        : Optional.empty();
  }
}
