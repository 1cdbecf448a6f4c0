// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import java.util.List;

/**
 * Converts an event from an old schema version to a newer one whenever the event is read. The
 * stored event does not change. An upcaster is registered for one type and schema version, with
 * {@link JsonEventSerializer.Builder#upcaster(String, int, java.util.Set, Upcaster)}.
 *
 * <pre>{@code
 * builder
 *     // one to one: a new field
 *     .upcaster("OrderPlaced", 1, Set.of(),
 *         event -> List.of(event.next(event.object().put("currency", "EUR"))))
 *     // dropped
 *     .drop("OrderViewed", 1);
 * }</pre>
 *
 * <p>Must be thread-safe and have no side effects.
 */
@FunctionalInterface
public interface Upcaster {
  /**
   * Converts an event to one event, to several in order, or to none. Each result is passed on to
   * the upcaster of its own type and schema version, if there is one.
   */
  List<JsonEvent> upcast(JsonEvent event);
}
