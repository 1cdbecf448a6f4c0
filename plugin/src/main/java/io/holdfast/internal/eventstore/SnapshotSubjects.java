// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps a command service's snapshots encrypted, and its cached states erasable, behind a wrapper
 * that copies events or snapshots without their subject. Thread-safe.
 *
 * <p>An event gets its subject again from the store's function. A snapshot's subject bypasses the
 * wrapper, in both directions: the sender leaves the original with the call in flight, where the
 * receiver finds it. A wrapper may change threads, ids and states, so a copy is recognized by its
 * version, and by either its state object or its stream's id. If a wrapper has changed both, all
 * snapshots in flight with that version and name count, because a surplus subject leaks nothing.
 */
public final class SnapshotSubjects {
  /** Not a valid id. An encrypting store saves no snapshot with this subject. */
  static final String UNKNOWN = "";

  private static final Set<Call> SAVES = ConcurrentHashMap.newKeySet();
  private static final Set<Call> READS = ConcurrentHashMap.newKeySet();

  private SnapshotSubjects() {}

  private static final class Call {
    final String streamId;
    final long version;
    final Queue<StreamSnapshot<?>> originals = new ConcurrentLinkedQueue<>();

    Call(String streamId, long version) {
      this.streamId = streamId;
      this.version = version;
    }

    <T> CompletionStage<T> run(Set<Call> inFlight, Supplier<CompletionStage<T>> request) {
      inFlight.add(this);
      return completedFuture(request)
          .thenCompose(Supplier::get)
          .whenComplete((result, failure) -> inFlight.remove(this));
    }
  }

  /** The events with the subjects that a wrapper may have dropped. */
  public static List<StreamDomainEvent<?>> restore(
      Destination source, List<StreamDomainEvent<?>> events) {
    return source.isWrapped()
        ? events.stream().<StreamDomainEvent<?>>map(event -> restored(source, event)).toList()
        : events;
  }

  private static StreamDomainEvent<?> restored(Destination source, StreamDomainEvent<?> event) {
    if (event.subject() != null || event.payload() instanceof ErasedPayload) {
      return event;
    }
    Optional<String> subject;
    try {
      subject = source.subjectOf(event);
    } catch (RuntimeException e) { // The event is stored, so its command must not fail.
      subject = Optional.of(UNKNOWN);
    }
    if (subject.isEmpty()) {
      return event;
    }
    return new StreamDomainEvent<>(
        event.id(),
        event.streamId(),
        event.type(),
        event.version(),
        event.timestamp(),
        event.payload(),
        event.metadata(),
        event.tags(),
        event.transactionId(),
        subject.get());
  }

  /** Calls {@link EventStore#saveSnapshot}. */
  public static CompletionStage<Void> save(EventStore store, StreamSnapshot<?> snapshot) {
    Call call = new Call(snapshot.streamId(), snapshot.version());
    call.originals.add(snapshot);
    return call.run(SAVES, () -> store.saveSnapshot(snapshot));
  }

  /**
   * The snapshot that an encrypting store must save in place of the one that has arrived.
   *
   * @throws RejectedException if a service could not determine its subject
   */
  static StreamSnapshot<?> onSave(StreamSnapshot<?> arrived) {
    StreamSnapshot<?> snapshot =
        withSubjectOf(arrived, SAVES.stream().flatMap(call -> call.originals.stream()));
    if (UNKNOWN.equals(snapshot.subject())) {
      throw new RejectedException(
          arrived.streamId(),
          "the snapshot '%s' of stream '%s' was not taken: its subject is empty or unknown; a wrapper of the store must pass subjects on, and the function for subjects must accept every event"
              .formatted(arrived.name(), arrived.streamId()));
    }
    return snapshot;
  }

  /** Calls {@link EventStore#readSnapshot} for the stream that the service knows by this id. */
  public static CompletionStage<Optional<StreamSnapshot<?>>> read(
      EventStore store, String streamId, StreamInfo stream, String name, int schemaVersion) {
    if (store instanceof StreamEventStore) {
      return store.readSnapshot(stream, name, schemaVersion);
    }
    Call call = new Call(streamId, stream.version());
    return call.run(READS, () -> store.readSnapshot(stream, name, schemaVersion))
        .thenApply(found ->
            found.<StreamSnapshot<?>>map(
                arrived -> withSubjectOf(arrived, call.originals.stream())));
  }

  /** Shows a snapshot that a store has read to the calls that may have asked for it. */
  static void onRead(StreamInfo stream, StreamSnapshot<?> stored) {
    READS.stream()
        .filter(call -> call.version == stream.version() || call.streamId.equals(stream.streamId()))
        .forEach(call -> call.originals.add(stored));
  }

  @SuppressWarnings("ReferenceEquality")
  private static StreamSnapshot<?> withSubjectOf(
      StreamSnapshot<?> snapshot, Stream<StreamSnapshot<?>> originals) {
    if (snapshot.subject() != null) {
      return snapshot;
    }
    var alike = originals.filter(one -> one.version() == snapshot.version()).toList();
    var same =
        alike.stream()
            .filter(one ->
                one.state() == snapshot.state() || one.streamId().equals(snapshot.streamId()))
            .toList();
    Stream<String> subjects =
        (same.isEmpty()
                ? alike.stream().filter(one -> one.name().equals(snapshot.name()))
                : same.stream())
            .flatMap(one -> Stream.ofNullable(one.subject()));
    return new StreamSnapshot<>(
        snapshot.streamId(),
        snapshot.name(),
        snapshot.schemaVersion(),
        snapshot.firstVersion(),
        snapshot.version(),
        snapshot.state(),
        sole(subjects).orElse(null));
  }

  private static Optional<String> sole(Stream<String> subjects) {
    return subjects.reduce((one, other) -> one.equals(other) ? one : UNKNOWN);
  }
}
