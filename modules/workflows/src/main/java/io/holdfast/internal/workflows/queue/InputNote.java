// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.progress.Offer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Says which event waits in a process's queue. It is the metadata of an envelope without a target,
 * and of the memo before that; see {@link WaitingInputs}.
 *
 * @param inputId see {@link Offer}
 * @param parts into how many events the upcasters turned the stored one when it began to wait
 * @param isPersonal whether it has a subject, so that its copy may have a redacted form
 */
record InputNote(String streamId, long version, String inputId, long parts, boolean isPersonal) {
  private static final String STREAM = "inputStream";
  private static final String VERSION = "inputVersion";
  private static final String ID = "inputId";
  private static final String PARTS = "inputParts";
  private static final String PERSONAL = "inputPersonal";

  static InputNote about(StreamDomainEvent<?> event, long parts) {
    return new InputNote(
        event.streamId(), event.version(), Offer.idOf(event), parts, event.subject() != null);
  }

  static InputNote of(StoredMessage waiting) {
    return in(waiting.envelope()).orElseThrow();
  }

  static Optional<InputNote> in(StreamDomainEvent<?> stored) {
    return Memos.string(stored, ID)
        .map(id ->
            new InputNote(
                Memos.string(stored, STREAM).orElseThrow(),
                Memos.number(stored, VERSION).orElseThrow(),
                id,
                Math.max(1, Memos.number(stored, PARTS).orElse(0L)),
                Memos.string(stored, PERSONAL).isPresent()));
  }

  EventMetadata addTo(EventMetadata metadata) {
    EventMetadata noted =
        metadata.with(STREAM, streamId).with(VERSION, version).with(ID, inputId).with(PARTS, parts);
    return isPersonal ? noted.with(PERSONAL, true) : noted;
  }

  static EventMetadata removeFrom(EventMetadata noted) {
    Map<String, @Nullable Object> entries = new LinkedHashMap<>(noted.entries());
    entries.keySet().removeAll(Set.of(STREAM, VERSION, ID, PARTS, PERSONAL));
    return new EventMetadata(noted.causationId(), noted.correlationId(), noted.userId(), entries);
  }
}
