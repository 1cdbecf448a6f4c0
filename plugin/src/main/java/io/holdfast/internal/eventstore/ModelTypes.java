// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.codec.QueryTypes;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.TypeChange;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Makes sure that the types in a decision model's query select events that the model can get. */
public record ModelTypes(EventStore store, String streamId, Class<?> eventClass) {
  /**
   * The query with the present names of its classes and former types.
   *
   * @throws RejectedException if one of its types has another class, or none has a class at all
   */
  public EventQuery checked(EventQuery query) {
    EventQuery named = QueryTypes.withTypes(query, this::checkedTypes);
    List<EventQuery.Item> items = named.items();
    if (items.stream()
        .allMatch(item -> !item.types().isEmpty() && withoutClass(item).equals(item.types()))) {
      throw unreadable(items.get(0).types().iterator().next(), store.serializer().orElseThrow());
    }
    return named;
  }

  /** A checked query that also has the stored types that upcasters turn into its own. */
  public EventQuery withFormerTypes(EventQuery checked) {
    return store
        .serializer()
        .map(serializer -> new TypeSelection(serializer.typeChanges(), checked).stored())
        .orElse(checked);
  }

  /**
   * A type without a class does no harm beside its successor. But it may be the only name by which
   * the model looks for the events of its own command, so that a rule would never see them.
   *
   * @param own the checked query of this model
   * @param whole that of all models of the command
   * @throws RejectedException if an event would be selected only under such a name
   */
  public void requireSeen(List<NewEvent<?>> decided, EventQuery own, EventQuery whole) {
    for (EventQuery.Item item : own.items()) {
      for (String former : withoutClass(item)) {
        EventSerializer serializer = store.serializer().orElseThrow();
        for (NewEvent<?> event : decided) {
          if (eventClass.isInstance(event.payload())
              && event.tags().containsAll(item.tags())
              && serializer
                  .typeOf(event.payload())
                  .filter(type -> !whole.matches(type, item.tags()))
                  .isPresent()) {
            throw unreadable(former, serializer);
          }
        }
      }
    }
  }

  private Set<String> withoutClass(EventQuery.Item item) {
    Set<String> types = new TreeSet<>(item.types());
    EventSerializer serializer = types.isEmpty() ? null : store.serializer().orElse(null);
    types.removeIf(type -> serializer == null || !isUnreadable(type, serializer));
    return types;
  }

  private boolean isUnreadable(String type, EventSerializer serializer) {
    return !serializer.mayReadAs(type, eventClass)
        && !QueryTypes.hasUpcaster(type, serializer)
        && !mayBeConverted(serializer);
  }

  private Set<String> checkedTypes(Set<String> given) {
    EventSerializer serializer = store.serializer().orElse(null);
    Set<String> types =
        serializer == null ? given : ClassTypes.named(given, serializer.payloadClasses());
    Refusals.reject(streamId, ClassTypes.check(types));
    if (serializer == null) {
      return types;
    }
    Set<String> all = new HashSet<>(types);
    for (String type : types) {
      if (serializer.payloadClasses().containsKey(type)) {
        if (isUnreadable(type, serializer)) {
          throw unreadable(type, serializer);
        }
      } else if (QueryTypes.hasUpcaster(type, serializer)) {
        all.addAll(missingSuccessors(type, types, serializer));
      }
    }
    return all;
  }

  /**
   * A model sees events after upcasting, so a former name alone would match none. Unless the query
   * has one of its successors, it gets those that have the model's class.
   */
  private Set<String> missingSuccessors(
      String former, Set<String> queried, EventSerializer serializer) {
    List<TypeChange> changes = serializer.typeChanges();
    Set<String> successors = fittingTypes(serializer);
    successors.removeIf(type -> !TypeSelection.sources(changes, Set.of(type)).contains(former));
    return Collections.disjoint(successors, queried) ? successors : Set.of();
  }

  private Set<String> fittingTypes(EventSerializer serializer) {
    Set<String> types = new TreeSet<>(serializer.payloadClasses().keySet());
    types.removeIf(type -> !serializer.mayReadAs(type, eventClass));
    return types;
  }

  /** A wrapper may turn payloads into classes that the serializer does not know. */
  private boolean mayBeConverted(EventSerializer serializer) {
    return !(store instanceof StreamEventStore) && fittingTypes(serializer).isEmpty();
  }

  private RejectedException unreadable(String type, EventSerializer serializer) {
    return new RejectedException(
        streamId,
        "a decision model for stream '%s' queries the event type '%s', but the types of its class %s are %s; query by class, as in EventQuery.types(%s.class). If stored events have a former name, register the class under it, or add an upcaster"
            .formatted(
                streamId,
                type,
                eventClass.getName(),
                fittingTypes(serializer),
                eventClass.getSimpleName()));
  }
}
