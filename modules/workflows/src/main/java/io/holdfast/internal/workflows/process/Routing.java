// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.workflows.Input;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Says which streams a manager follows, and which processes their events concern. Immutable. */
public final class Routing {
  /**
   * Follows a manager's name in its subscription's name, and in the entity type of its processes.
   */
  public static final String SUFFIX = ".process";

  private final Definition<?, ?> definition;
  private final List<String> entityTypes;
  private final TypedStreams<Object> processes;
  private final Set<String> knownTypes;

  public Routing(Definition<?, ?> definition, EventStore store) {
    this.definition = definition;
    this.entityTypes = definition.entityTypes();
    this.processes = store.streams(definition.storedName() + SUFFIX, Object.class);
    this.knownTypes = Destination.internalsOf(store).knownTypes().keySet();
  }

  public TypedStreams<Object> processes() {
    return processes;
  }

  public String startType() {
    return definition.storedName() + ".start";
  }

  /**
   * It includes the start marks. So it is wider than that of releases without marks, and this build
   * takes the subscription from their nodes at once.
   */
  public FeedFilter filter() {
    return FeedFilter.all()
        .category(
            Stream.concat(entityTypes.stream(), Stream.of(processes.entityType(), startType()))
                .toArray(String[]::new));
  }

  /** The process whose own stream this is. */
  public Optional<String> ownerOf(String streamId) {
    return FeedFilter.entityTypeOf(streamId).equals(processes.entityType())
        ? Optional.of(processes.entityId(streamId))
        : Optional.empty();
  }

  /**
   * Empty if the event is erased, or is not of one of the manager's entities.
   *
   * @throws ParkEventException if the serializer does not know its type
   */
  public Optional<Input.Event> inputOf(StreamDomainEvent<?> event) {
    Optional<String> entityType = entityTypeOf(event.streamId());
    if (entityType.isEmpty() || event.payload() instanceof ErasedPayload) {
      return Optional.empty();
    }
    boolean serializerListsItsTypes = !knownTypes.isEmpty();
    if (serializerListsItsTypes && !knownTypes.contains(event.type())) {
      throw new ParkEventException(
          "the store's serializer does not know the event type '%s' of stream '%s', so a process might miss it; register a class for it, or drop it with an upcaster"
              .formatted(event.type(), event.streamId()));
    }
    return inputOf(event.streamId(), event.payload());
  }

  public Optional<Input.Event> inputOf(String streamId, Object payload) {
    return entityTypeOf(streamId).map(type -> Input.event(type, entityIdOf(streamId), payload));
  }

  /** The processes that some events concern; empty if that cannot be found out for all of them. */
  public CompletionStage<Optional<Set<String>>> concernedBy(UnhandledEvents events) {
    String streamId = events.streamId();
    Optional<String> entityType = entityTypeOf(streamId);
    Optional<String> onlyProcess =
        ownerOf(streamId)
            .or(() ->
                entityType.filter(definition::usesEntityIds).map(any -> entityIdOf(streamId)));
    if (onlyProcess.isPresent() || entityType.isEmpty()) {
      return completedFuture(onlyProcess.map(Set::of));
    }
    Set<String> ids = new HashSet<>();
    Predicate<ReadStreamResult> collect =
        page -> {
          page.events()
              .forEach(
                  it -> inputOf(it).flatMap(definition.manager()::processIdOf).ifPresent(ids::add));
          return true;
        };
    ReadStreamOptions range = Reads.versions(events.fromVersion(), events.toVersion());
    return Reads.pages(processes.store(), streamId, range, collect)
        .handle((done, failure) -> failure == null ? Optional.of(ids) : Optional.empty());
  }

  /**
   * Both {@code Order|17} and {@code Order-17} have the type {@code Order}. The longest matching
   * type wins.
   *
   * @return empty for a stream such as {@code Order-Line|5}, which the filter for {@code Order}
   *     also selects
   */
  private Optional<String> entityTypeOf(String streamId) {
    char separator = streamId.contains("|") ? '|' : '-';
    return entityTypes.stream()
        .filter(type -> streamId.startsWith(type + separator))
        .max(Comparator.comparingInt(String::length));
  }

  /** {@code 17} for {@code Order|17}, but the whole id for {@code Order-17}. */
  private static String entityIdOf(String streamId) {
    return streamId.substring(streamId.indexOf('|') + 1);
  }
}
