// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Recognizes a repeated event after its process has forgotten it. Thread-safe.
 *
 * <p>A step has the id of its input as a command id. But that is gone if the process is deleted or
 * has grown very long, and a discarded event has no step at all. So before an event is first
 * offered, a <em>receipt</em> notes the version of its process. The step, if there is one, follows
 * that version. A receipt does not say that the step exists, so a step that a restore has lost is
 * made again.
 *
 * <p>Each 1,000 versions of an entity share a stream {@code NAME.inputs|HASH}, which bounds a
 * lookup.
 */
final class Receipts {
  private static final int VERSIONS_PER_STREAM = 1_000;
  private static final String PROCESS = "process";
  private static final String AFTER = "afterVersion";
  private static final String SETTLED = "settled";
  private static final String FROM = "fromVersion";
  private static final String TO = "toVersion";

  private final EventStore store;
  private final TypedStreams<Object> processes;
  private final String prefix;

  Receipts(String name, TypedStreams<Object> processes) {
    this.store = processes.store();
    this.processes = processes;
    this.prefix = name + ".inputs|";
  }

  static String idOf(StreamDomainEvent<?> event) {
    return ProcessDecider.idOf(event.streamId(), event.version(), event.id());
  }

  private String streamOf(StreamDomainEvent<?> event) {
    return streamOf(event.streamId(), event.version() / VERSIONS_PER_STREAM);
  }

  private String streamOf(String streamId, long part) {
    return prefix + ProcessDecider.idOf(streamId, part);
  }

  private CompletionStage<List<StreamDomainEvent<?>>> notesOf(StreamDomainEvent<?> event) {
    EventQuery ofEvent = EventQuery.tags(idOf(event)).or(EventQuery.tags(SETTLED));
    return Reads.all(store, streamOf(event), ReadStreamOptions.all().matching(ofEvent));
  }

  /**
   * Whether the event may still be offered to a process. If so, it has a receipt afterwards. A
   * corrected build may give a parked event to another process, so there may be several.
   */
  CompletionStage<Boolean> admit(StreamDomainEvent<?> event, String processId, long version) {
    Predicate<StreamDomainEvent<?>> isForIt =
        note -> Notes.string(note, PROCESS).equals(Optional.of(processId));
    return notesOf(event)
        .thenCompose(
            notes ->
                Loop.allPass(notes, note -> isStillOpen(event, note))
                    .thenCompose(
                        isOpen ->
                            !isOpen || notes.stream().anyMatch(isForIt)
                                ? completedFuture(isOpen)
                                : note(event, Map.of(PROCESS, processId, AFTER, version))));
  }

  /** False if the step is found, or may have been deleted. It usually follows at once. */
  private CompletionStage<Boolean> isStillOpen(
      StreamDomainEvent<?> event, StreamDomainEvent<?> note) {
    if (note.tags().contains(SETTLED)) {
      return completedFuture(!settles(note, event));
    }
    long from = Notes.number(note, AFTER).orElseThrow() + 1;
    EventQuery step = EventQuery.tags("holdfast-command:" + ProcessStreams.commandId(idOf(event)));
    AtomicBoolean isOpen = new AtomicBoolean();
    return Reads.pages(
            store,
            processes.streamId(Notes.string(note, PROCESS).orElseThrow()),
            ReadStreamOptions.all().fromVersion(from).matching(step).limit(1),
            page -> {
              isOpen.set(page.events().isEmpty() && page.stream().firstVersion() <= from);
              return isOpen.get();
            })
        .thenApply(done -> isOpen.get());
  }

  /** Notes that some events are handled or discarded, and must never take effect again. */
  CompletionStage<Boolean> settle(String streamId, long from, long to) {
    NewEvent<?> note = Notes.of(Map.of(FROM, from, TO, to)).withTags(SETTLED);
    return Loop.allPass(
        LongStream.rangeClosed(from / VERSIONS_PER_STREAM, to / VERSIONS_PER_STREAM)
            .boxed()
            .toList(),
        part -> Notes.append(store, streamOf(streamId, part), note).thenApply(stored -> true));
  }

  CompletionStage<Boolean> isSettled(StreamDomainEvent<?> event) {
    return notesOf(event).thenApply(notes -> notes.stream().anyMatch(it -> settles(it, event)));
  }

  /** After a restore, a later event may have a version that the note names. */
  private static boolean settles(StreamDomainEvent<?> note, StreamDomainEvent<?> event) {
    return Notes.number(note, FROM).orElse(0L) <= event.version()
        && event.version() <= Notes.number(note, TO).orElse(0L)
        && event.timestamp() <= note.timestamp();
  }

  private CompletionStage<Boolean> note(StreamDomainEvent<?> event, Map<String, ?> entries) {
    return Notes.append(store, streamOf(event), Notes.of(entries).withTags(idOf(event)))
        .thenApply(stored -> true);
  }
}
