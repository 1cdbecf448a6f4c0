// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Delegates;
import io.holdfast.internal.eventstore.EntityTypes;
import io.holdfast.internal.eventstore.reading.WholeStreams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The streams of one entity type, such as all orders of a shop. Order {@code 17} is stored in the
 * stream {@code Order|17}.
 *
 * <pre>{@code
 * TypedStreams<OrderEvent> orders = store.streams("Order", OrderEvent.class);
 * orders.append("17", 0, new OrderPlaced("book", 2)); // 0: the stream must be new
 * orders.read("17").thenAccept(order -> show(order.payloads()));
 * }</pre>
 *
 * <p>The methods call those of the {@link EventStore}, so their outcomes and exceptions are the
 * same. For all other operations, {@link #streamId} gives the id of the stream, and {@link #typed}
 * converts the events. Immutable and thread-safe.
 *
 * <p>The id of an entity is rejected if it is empty or contains a {@code |}. This prevents a stream
 * id from being mistaken for an entity id.
 *
 * <p>The appends take single events or a list. If an argument's type is only inferred, as that of
 * {@code <T extends OrderEvent> T fixture()}, the compiler takes it for a list, and the call throws
 * a {@link ClassCastException}. Assign it to a variable of the event type first.
 *
 * @param store the store that has the streams. Its serializer must know the classes of the events
 * @param entityType the prefix of the stream ids, up to the {@code |}
 * @param eventType a type that all events of these streams have
 */
@SuppressWarnings("varargs") // The arrays of events are only read.
public record TypedStreams<E>(EventStore store, String entityType, Class<E> eventType) {
  private static final char SEPARATOR = '|';

  /**
   * @throws IllegalArgumentException if the entity type is empty or contains a {@code |}, or if a
   *     {@link ForwardingEventStore} overrides an append method
   */
  public TypedStreams {
    requireNonNull(store, "store");
    requireNonNull(eventType, "eventType");
    if (isNoPart(requireNonNull(entityType, "entityType"))) {
      throw new IllegalArgumentException(
          "entity type '%s': must have a character, and no '|', which separates it from the entity's id"
              .formatted(entityType));
    }
    EntityTypes.declare(Delegates.checkOverrides(store), entityType);
  }

  private static boolean isNoPart(String text) {
    return text.isEmpty() || text.indexOf(SEPARATOR) >= 0;
  }

  /**
   * The id of an entity's stream: {@code Order|17} for {@code 17}.
   *
   * @throws RejectedException if the entity's id is empty or contains a {@code |}
   */
  public String streamId(String entityId) {
    String streamId = entityType + SEPARATOR + requireNonNull(entityId, "entityId");
    if (isNoPart(entityId)) {
      throw new RejectedException(
          streamId,
          "entity id '%s': must have a character, and no '|'; give only the part after '%s|'"
              .formatted(entityId, entityType));
    }
    return streamId;
  }

  /**
   * The id of the entity that a stream belongs to: {@code 17} for {@code Order|17}.
   *
   * @throws IllegalArgumentException if the stream is not one of these streams
   */
  public String entityId(String streamId) {
    if (!filter().includesStream(requireNonNull(streamId, "streamId"))) {
      throw new IllegalArgumentException(
          "stream '%s' is no stream of type '%s'; their ids begin with '%s|'"
              .formatted(streamId, entityType, entityType));
    }
    return streamId.substring(entityType.length() + 1);
  }

  /** Selects the events of these streams in the feed and for subscriptions. */
  public FeedFilter filter() {
    return FeedFilter.all().entityType(entityType);
  }

  /**
   * The same streams with a timeout for each call, as {@link EventStore#withTimeout} sets it.
   * {@link #read} makes one call per page.
   */
  public TypedStreams<E> withTimeout(Duration timeout) {
    return new TypedStreams<>(store.withTimeout(timeout), entityType, eventType);
  }

  /**
   * Appends events at any version of the stream, as {@link EventStore#appendBatch} does: all of
   * them in one atomic write, or none.
   */
  @SafeVarargs
  public final CompletionStage<AppendBatchResult> append(String entityId, E... events) {
    return appendBatch(entityId, ExpectedVersion.any(), payloads(events));
  }

  /**
   * Appends events if the stream is at the expected version.
   *
   * @param expectedVersion from 0; 0 is the version of a stream that never had an event
   * @return fails with {@link ConcurrencyException} if the stream is at another version; in that
   *     case, nothing is written
   */
  @SafeVarargs
  public final CompletionStage<AppendBatchResult> append(
      String entityId, long expectedVersion, E... events) {
    return appendBatch(entityId, ExpectedVersion.exactly(expectedVersion), payloads(events));
  }

  /**
   * Appends events with their own ids, metadata or tags, or under a condition other than a version.
   *
   * @return fails with {@link ConcurrencyException} if the stream does not meet the condition; in
   *     that case, nothing is written
   */
  @SafeVarargs
  public final CompletionStage<AppendBatchResult> append(
      String entityId, ExpectedVersion expectedVersion, NewEvent<? extends E>... events) {
    return appendBatch(entityId, expectedVersion, Arrays.asList(requireNonNull(events, "events")));
  }

  /** Appends events if the stream meets a condition, such as {@link ExpectedVersion#noStream}. */
  @SafeVarargs
  public final CompletionStage<AppendBatchResult> append(
      String entityId, ExpectedVersion expectedVersion, E first, E... more) {
    return appendBatch(entityId, expectedVersion, joined(NewEvent.of(first), payloads(more)));
  }

  /**
   * Appends events with their own ids, metadata or tags, if the stream is at the expected version.
   */
  @SafeVarargs
  public final CompletionStage<AppendBatchResult> append(
      String entityId,
      long expectedVersion,
      NewEvent<? extends E> first,
      NewEvent<? extends E>... more) {
    return appendBatch(
        entityId, ExpectedVersion.exactly(expectedVersion), joined(first, Arrays.asList(more)));
  }

  /** Appends a list of events at any version of the stream. */
  public CompletionStage<AppendBatchResult> append(String entityId, List<? extends E> events) {
    return appendBatch(entityId, ExpectedVersion.any(), listed(events));
  }

  /** Appends a list of events if the stream is at the expected version. */
  public CompletionStage<AppendBatchResult> append(
      String entityId, long expectedVersion, List<? extends E> events) {
    return appendBatch(entityId, ExpectedVersion.exactly(expectedVersion), listed(events));
  }

  /** Appends a list of events if the stream meets a condition. */
  public CompletionStage<AppendBatchResult> append(
      String entityId, ExpectedVersion expectedVersion, List<? extends E> events) {
    return appendBatch(entityId, expectedVersion, listed(events));
  }

  /**
   * Appends events like {@link #append(String, Object[])}, but completes with an {@link
   * AppendOutcome} instead of failing, as {@link EventStore#tryAppend} does.
   */
  @SafeVarargs
  public final CompletionStage<AppendOutcome> tryAppend(String entityId, E... events) {
    return tryAppendBatch(entityId, ExpectedVersion.any(), payloads(events));
  }

  /**
   * Appends events like {@link #append(String, long, Object[])}, but completes with an {@link
   * AppendOutcome} instead of failing.
   */
  @SafeVarargs
  public final CompletionStage<AppendOutcome> tryAppend(
      String entityId, long expectedVersion, E... events) {
    return tryAppendBatch(entityId, ExpectedVersion.exactly(expectedVersion), payloads(events));
  }

  /**
   * Appends events like {@link #append(String, ExpectedVersion, NewEvent[])}, but completes with an
   * {@link AppendOutcome} instead of failing.
   */
  @SafeVarargs
  public final CompletionStage<AppendOutcome> tryAppend(
      String entityId, ExpectedVersion expectedVersion, NewEvent<? extends E>... events) {
    return tryAppendBatch(
        entityId, expectedVersion, Arrays.asList(requireNonNull(events, "events")));
  }

  /**
   * Like {@link #append(String, ExpectedVersion, Object, Object[])}, but completes with an outcome.
   */
  @SafeVarargs
  public final CompletionStage<AppendOutcome> tryAppend(
      String entityId, ExpectedVersion expectedVersion, E first, E... more) {
    return tryAppendBatch(entityId, expectedVersion, joined(NewEvent.of(first), payloads(more)));
  }

  /** Like {@link #append(String, long, NewEvent, NewEvent[])}, but completes with an outcome. */
  @SafeVarargs
  public final CompletionStage<AppendOutcome> tryAppend(
      String entityId,
      long expectedVersion,
      NewEvent<? extends E> first,
      NewEvent<? extends E>... more) {
    return tryAppendBatch(
        entityId, ExpectedVersion.exactly(expectedVersion), joined(first, Arrays.asList(more)));
  }

  /** Like {@link #append(String, List)}, but completes with an outcome. */
  public CompletionStage<AppendOutcome> tryAppend(String entityId, List<? extends E> events) {
    return tryAppendBatch(entityId, ExpectedVersion.any(), listed(events));
  }

  /** Like {@link #append(String, long, List)}, but completes with an outcome. */
  public CompletionStage<AppendOutcome> tryAppend(
      String entityId, long expectedVersion, List<? extends E> events) {
    return tryAppendBatch(entityId, ExpectedVersion.exactly(expectedVersion), listed(events));
  }

  /** Like {@link #append(String, ExpectedVersion, List)}, but completes with an outcome. */
  public CompletionStage<AppendOutcome> tryAppend(
      String entityId, ExpectedVersion expectedVersion, List<? extends E> events) {
    return tryAppendBatch(entityId, expectedVersion, listed(events));
  }

  private static List<NewEvent<?>> joined(NewEvent<?> first, List<? extends NewEvent<?>> more) {
    List<NewEvent<?>> all = new ArrayList<>(more);
    all.add(0, first);
    return all;
  }

  /** A list whose own class is an event type is one event, as it is for the other overloads. */
  private List<? extends NewEvent<?>> listed(List<? extends E> events) {
    boolean isOneEvent =
        eventType.isInstance(requireNonNull(events, "events"))
            && store.serializer().flatMap(serializer -> serializer.typeOf(events)).isPresent();
    return isOneEvent ? List.of(NewEvent.of(events)) : events.stream().map(NewEvent::of).toList();
  }

  @SafeVarargs
  private static <E> List<NewEvent<E>> payloads(E... events) {
    return Arrays.stream(requireNonNull(events, "events")).map(NewEvent::of).toList();
  }

  private CompletionStage<AppendBatchResult> appendBatch(
      String entityId, ExpectedVersion expectedVersion, List<? extends NewEvent<?>> events) {
    return inStream(
        entityId,
        streamId ->
            store.appendBatch(
                AppendBatchInput.of(streamId, events).withExpectedVersion(expectedVersion)));
  }

  private CompletionStage<AppendOutcome> tryAppendBatch(
      String entityId, ExpectedVersion expectedVersion, List<? extends NewEvent<?>> events) {
    String streamId;
    try {
      streamId = streamId(entityId);
    } catch (RejectedException invalidId) {
      return CompletableFuture.completedFuture(new AppendOutcome.Rejected(invalidId));
    }
    return store.tryAppend(
        AppendBatchInput.of(streamId, events).withExpectedVersion(expectedVersion));
  }

  /**
   * Reads all events of a stream, page by page, and holds them all in memory; {@link
   * EventStore#streamEvents} reads streams of any length. A stream that does not exist has no
   * events.
   *
   * @return fails with {@link UnreadableEventException} if an event does not have the type of these
   *     streams, or is {@linkplain ErasedPayload erased}
   */
  public CompletionStage<TypedEvents<E>> read(String entityId) {
    return read(entityId, _ -> true);
  }

  /** Like {@link #read}, but leaves out the events that are erased and have no redacted form. */
  public CompletionStage<TypedEvents<E>> readWithoutErased(String entityId) {
    return read(entityId, event -> !(event.payload() instanceof ErasedPayload));
  }

  private CompletionStage<TypedEvents<E>> read(
      String entityId, Predicate<StreamDomainEvent<?>> wanted) {
    return inStream(
        entityId,
        streamId ->
            Stages.unwrapped(
                WholeStreams.read(store, streamId).thenApply(whole -> typedEvents(whole, wanted))));
  }

  private TypedEvents<E> typedEvents(
      ReadStreamResult whole, Predicate<StreamDomainEvent<?>> wanted) {
    return new TypedEvents<>(
        whole.events().stream().filter(wanted).map(this::typed).toList(), whole.readTo());
  }

  /** An invalid id fails the stage, as it does in the event store. */
  private <T> CompletionStage<T> inStream(
      String entityId, Function<String, CompletionStage<T>> operation) {
    String streamId;
    try {
      streamId = streamId(entityId);
    } catch (RejectedException invalidId) {
      return CompletableFuture.failedFuture(invalidId);
    }
    return operation.apply(streamId);
  }

  /**
   * An event with the type of these streams, if it was read in another way, for example from the
   * feed.
   *
   * @throws UnreadableEventException if the event has another type, or its payload is {@linkplain
   *     ErasedPayload erased}
   */
  @SuppressWarnings("unchecked") // The payload is checked.
  public StreamDomainEvent<E> typed(StreamDomainEvent<?> event) {
    if (event.payload() instanceof ErasedPayload || !eventType.isInstance(event.payload())) {
      throw new UnreadableEventException(
          event.streamId(),
          event.version(),
          event.type(),
          null,
          new ClassCastException(
              event.payload() instanceof ErasedPayload
                  ? "it was erased and has no redacted form; to do without such events, call readWithoutErased"
                  : "it is a %s, not a %s; register a class for its type with the store's serializer. For persistent actors, name a type that all their events have, and pass the event adapter of their behavior"
                      .formatted(event.payload().getClass().getName(), eventType.getName())));
    }
    return (StreamDomainEvent<E>) event;
  }
}
