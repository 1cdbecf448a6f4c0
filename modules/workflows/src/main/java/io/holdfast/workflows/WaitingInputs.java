// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import io.holdfast.eventstore.StreamDomainEvent;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores and delivers the events that wait in the queue of their process; see {@link Arrivals}.
 * Thread-safe.
 *
 * <p>Such an event is stored as a command without a target, whose metadata says where the event is.
 * So it is woken, retried, parked and restored as a command is, and no payload is copied. An
 * earlier release fails to send it, and so keeps it parked during a rollback.
 */
record WaitingInputs(Routing routing, ProcessStreams processes) {
  private static final Logger LOG = LoggerFactory.getLogger(Workflows.class);
  private static final String STREAM = "inputStream";
  private static final String VERSION = "inputVersion";
  private static final String ID = "inputId";

  /** The stream of a waiting event. */
  static String streamOf(StoredMessage waiting) {
    return Memos.string(waiting.envelope(), STREAM).orElseThrow();
  }

  /** This is the event's step, so the event is not added twice. */
  CompletionStage<Boolean> add(
      String processId, ProcessStreams.Seen seen, StreamDomainEvent<?> event) {
    return processes.postpone(
        processId,
        seen,
        event,
        ProcessStreams.metadataOfStep(event)
            .with(STREAM, event.streamId())
            .with(VERSION, event.version())
            .with(ID, Offer.idOf(event)));
  }

  /** After a restore, another event may have the version of a lost one, so its id counts, too. */
  CompletionStage<Boolean> deliver(StoredMessage waiting) {
    long version = Memos.number(waiting.envelope(), VERSION).orElseThrow();
    String id = Memos.string(waiting.envelope(), ID).orElseThrow();
    return Reads.all(
            routing.processes().store(), streamOf(waiting), Reads.versions(version, version))
        .thenCompose(
            parts -> {
              Optional<StreamDomainEvent<?>> event =
                  parts.stream().filter(it -> Offer.idOf(it).equals(id)).findAny();
              if (event.isPresent()) {
                return deliver(waiting, event.get());
              }
              LOG.warn(
                  "'{}' never gets event {} of stream '{}', which was deleted while it waited for earlier messages",
                  waiting.envelope().streamId(),
                  version,
                  streamOf(waiting));
              return processes.drop(waiting);
            });
  }

  private CompletionStage<Boolean> deliver(StoredMessage waiting, StreamDomainEvent<?> event) {
    Supplier<CompletionStage<Boolean>> take =
        () ->
            routing
                .inputOf(event)
                .map(input -> processes.resume(waiting, event, input))
                .orElseGet(() -> processes.drop(waiting));
    return event.subject() == null ? take.get() : StageFailures.withheld(take);
  }
}
