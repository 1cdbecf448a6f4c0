// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.errors.OnceEach;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.serialization.EventSerializer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the {@linkplain ClassTypes classes} in queries, conditions and filters, and warns of
 * unknown types.
 */
public final class QueryTypes {
  private static final Logger LOG = LoggerFactory.getLogger(QueryTypes.class);
  private static final OnceEach UNKNOWN_IN_CONDITIONS = new OnceEach();

  private QueryTypes() {}

  /** Leaves the placeholders of unknown classes. */
  public static EventQuery named(EventQuery query, Map<String, Class<?>> classes) {
    return withTypes(query, types -> ClassTypes.named(types, classes));
  }

  public static EventQuery withTypes(EventQuery query, UnaryOperator<Set<String>> convert) {
    List<EventQuery.Item> items = new ArrayList<>(query.items());
    items.replaceAll(item ->
        item.types().isEmpty()
            ? item
            : new EventQuery.Item(convert.apply(item.types()), item.tags()));
    return new EventQuery(items);
  }

  /** Leaves the placeholders of unknown classes to the stream's check of the condition. */
  public static ExpectedVersion named(ExpectedVersion expected, EventSerializer serializer) {
    if (!(expected instanceof ExpectedVersion.NoneMatching condition)) {
      return expected;
    }
    for (EventQuery.Item item : condition.query().items()) {
      for (String type : item.types()) {
        if (isUnknown(type, serializer) && UNKNOWN_IN_CONDITIONS.isFirst(type)) {
          LOG.warn(
              "The condition of an append names the event type '{}', which has neither a class nor an upcaster. If the type was renamed, the condition misses its events; pass the class to EventQuery.types. This is logged once",
              type);
        }
      }
    }
    return ExpectedVersion.noneMatching(
        named(condition.query(), serializer.payloadClasses()), condition.afterVersion());
  }

  public static AppendToStreams named(AppendToStreams input, EventSerializer serializer) {
    Map<String, ExpectedVersion> checks = new HashMap<>(input.checks());
    checks.replaceAll((streamId, expected) -> named(expected, serializer));
    return new AppendToStreams(
        input.batches().stream()
            .map(batch -> batch.withExpectedVersion(named(batch.expectedVersion(), serializer)))
            .toList(),
        checks);
  }

  /** Throws a {@link RejectedException} if a class is unknown. */
  public static FeedFilter named(FeedFilter filter, EventSerializer serializer) {
    Set<String> types = ClassTypes.named(filter.eventTypes(), serializer.payloadClasses());
    Refusals.reject(Refusals.ALL_STREAMS, ClassTypes.check(types));
    return types.isEmpty() ? filter : filter.anyEventType().eventType(types.toArray(String[]::new));
  }

  /**
   * The filter with which a subscription runs. It has only names, so a class that moves does not
   * change it.
   *
   * @param payloadType the class that the handler takes
   * @throws IllegalArgumentException if a class is unknown, or a type that a typed handler could
   *     only fail at. Another handler may take a type without a class as it is stored
   */
  public static FeedFilter ofSubscription(
      String name, FeedFilter filter, EventStore store, Class<?> payloadType) {
    if (filter.eventTypes().isEmpty()) {
      return filter;
    }
    Optional<EventSerializer> serializer = store.serializer();
    Set<String> types =
        ClassTypes.named(
            filter.eventTypes(), serializer.map(EventSerializer::payloadClasses).orElse(Map.of()));
    Optional<String> problem = ClassTypes.check(types);
    if (problem.isPresent()) {
      throw new IllegalArgumentException("subscription '%s': %s".formatted(name, problem.get()));
    }
    for (String type : types) {
      if (serializer.isPresent() && isUnsuitable(type, serializer.get(), payloadType)) {
        if (payloadType != Object.class && isUnknown(type, serializer.get())) {
          throw new IllegalArgumentException(
              "subscription '%s' selects the event type '%s', which has neither a class nor an upcaster, so its handler of %s would get none of these events; pass the class to FeedFilter.eventType, or remove the type from the filter"
                  .formatted(name, type, payloadType.getName()));
        }
        LOG.warn(
            "Subscription '{}' selects the event type '{}', for which the serializer has no class that the handler takes. If the type was renamed, the subscription misses its events; pass the class to FeedFilter.eventType",
            name,
            type);
      }
    }
    return filter.anyEventType().eventType(types.toArray(String[]::new));
  }

  private static boolean isUnsuitable(
      String type, EventSerializer serializer, Class<?> payloadType) {
    return payloadType == Object.class
        ? isUnknown(type, serializer)
        : !serializer.mayReadAs(type, payloadType) && !hasUpcaster(type, serializer);
  }

  /** A serializer without any classes expects unregistered types. */
  private static boolean isUnknown(String type, EventSerializer serializer) {
    Map<String, Class<?>> classes = serializer.payloadClasses();
    return !classes.isEmpty()
        && !classes.containsKey(type)
        && !ClassTypes.isPlaceholder(type)
        && !hasUpcaster(type, serializer);
  }

  public static boolean hasUpcaster(String type, EventSerializer serializer) {
    return serializer.typeChanges().stream().anyMatch(change -> change.type().equals(type));
  }
}
