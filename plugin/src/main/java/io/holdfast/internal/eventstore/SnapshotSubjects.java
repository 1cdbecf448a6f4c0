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
 * version, and by either its state object or its {@link Destination}.
 */
public final class SnapshotSubjects {
  /** Not a valid id. An encrypting store saves no snapshot with this subject. */
  static final String UNKNOWN = "";

  private static final Set<Call> SAVES = ConcurrentHashMap.newKeySet();
  private static final Set<Call> READS = ConcurrentHashMap.newKeySet();

  private SnapshotSubjects() {}

  private static final class Call {
    final Destination destination;
    final boolean isHidden;
    final long version;
    final Queue<StreamSnapshot<?>> originals = new ConcurrentLinkedQueue<>();

    Call(EventStore store, String streamId, long version) {
      this.destination = new Destination(store, streamId);
      this.isHidden = destination.isHidden(); // Searches now, and not within another call.
      this.version = version;
    }

    <T> CompletionStage<T> run(Set<Call> inFlight, Supplier<CompletionStage<T>> request) {
      inFlight.add(this);
      return completedFuture(request)
          .thenCompose(Supplier::get)
          .whenComplete((result, failure) -> inFlight.remove(this));
    }

    @SuppressWarnings("ReferenceEquality")
    boolean matches(StreamSnapshot<?> atService, StreamSnapshot<?> atStore) {
      return atService.version() == atStore.version()
          && (atService.state() == atStore.state() || destination.hasId(atStore.streamId()));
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
      subject = sole(source.subjectsOf(event));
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
    if (store instanceof StreamEventStore) {
      return store.saveSnapshot(snapshot);
    }
    Call call = new Call(store, snapshot.streamId(), snapshot.version());
    // A hidden store could not be asked for the subjects of the events.
    call.originals.add(call.isHidden ? orWith(snapshot, Stream.of(UNKNOWN)) : snapshot);
    return call.run(SAVES, () -> store.saveSnapshot(snapshot));
  }

  /**
   * The snapshot that an encrypting store must save in place of the one that has arrived.
   *
   * @throws RejectedException if a service could not determine its subject
   */
  static StreamSnapshot<?> onSave(StreamSnapshot<?> arrived) {
    Stream<String> subjects =
        SAVES.stream()
            .flatMap(call -> call.originals.stream().filter(sent -> call.matches(sent, arrived)))
            .flatMap(sent -> Stream.ofNullable(sent.subject()));
    StreamSnapshot<?> snapshot = orWith(arrived, subjects);
    if (UNKNOWN.equals(snapshot.subject())) {
      throw new RejectedException(
          arrived.streamId(),
          "the snapshot '%s' of stream '%s' was not taken: its subject is empty or unknown; a wrapper of the store must pass subjects and config() on, and the function for subjects must accept every event"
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
    Call call = new Call(store, streamId, stream.version());
    return call.run(READS, () -> store.readSnapshot(stream, name, schemaVersion))
        .thenApply(found -> found.<StreamSnapshot<?>>map(arrived -> asStored(call, arrived)));
  }

  private static StreamSnapshot<?> asStored(Call read, StreamSnapshot<?> arrived) {
    return orWith(
        arrived,
        read.originals.stream()
            .filter(stored -> read.matches(arrived, stored))
            .flatMap(stored -> Stream.ofNullable(stored.subject())));
  }

  /** Shows a snapshot that a store has read to the calls that may have asked for it. */
  static void onRead(StreamInfo stream, StreamSnapshot<?> stored) {
    if (stored.subject() != null) {
      READS.stream()
          .filter(
              call -> call.version == stream.version() || call.destination.hasId(stream.streamId()))
          .forEach(call -> call.originals.add(stored));
    }
  }

  private static StreamSnapshot<?> orWith(StreamSnapshot<?> snapshot, Stream<String> subjects) {
    if (snapshot.subject() != null) {
      return snapshot;
    }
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
