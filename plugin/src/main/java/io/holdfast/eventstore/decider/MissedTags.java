// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.errors.OnceEach;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if a model misses the events of its own command only because of their tags. A tag is then
 * probably spelled in two ways. It is not an error, because a model may be about another entity,
 * such as a required course.
 */
final class MissedTags {
  private static final Logger LOG = LoggerFactory.getLogger(MissedTags.class);
  private static final OnceEach WARNED = new OnceEach();

  private MissedTags() {}

  static void warn(
      ModelDecider<?, ?, ?> decider, DecisionModel<?> model, List<StreamDomainEvent<?>> stored) {
    String name = decider.getClass().getName();
    model.forEachQuery((query, payloadType) -> {
      if (stored.stream().anyMatch(event -> query.matches(event.type(), event.tags()))) {
        return;
      }
      for (StreamDomainEvent<?> event : stored) {
        if (payloadType.isInstance(event.payload())
            && selectsType(query, event.type())
            && WARNED.isFirst(name + " " + event.type())) {
          LOG.warn(
              "{} has stored an event '{}' with the tags {}, but a model of its command selects events {}. If the next such command must see this event, use the same tags in model() and tags(). This is logged once",
              name,
              event.type(),
              event.tags(),
              query);
        }
      }
    });
  }

  private static boolean selectsType(EventQuery query, String type) {
    return query.items().stream()
        .anyMatch(item -> item.types().isEmpty() || item.types().contains(type));
  }
}
