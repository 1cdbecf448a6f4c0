// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.internal.subscription.handler.EventHandling;
import io.holdfast.internal.subscription.reading.Delivery;
import java.util.List;
import java.util.Optional;

/**
 * The events that an instance of a subscription has read from the feed, but has not yet handled or
 * parked. It chooses the next batch for the handler, and isolates a bad event after a batch has
 * failed. Immutable.
 *
 * <p>If the handler fails on a batch of the items 0–9, the bad one is unknown. So {@code
 * singlesUntil} becomes 10, and they are offered one by one. If 0–2 then succeed and 3 fails,
 * {@code from} is 3 and {@code attempts} is 1.
 *
 * <p>An upcaster may split a stored event into several <em>parts</em>, each of which is one item. A
 * batch never separates them.
 *
 * @param read the items, as the feed delivered them
 * @param from the index of the first item that is not done
 * @param singlesUntil the events before this index are offered one by one
 * @param attempts how many failures count against the first event
 * @param parking set if the first event must be parked, that is, stored for a later replay
 */
record Backlog(
    List<Delivery> read,
    int from,
    int singlesUntil,
    int attempts,
    Optional<InstanceInput.MustPark> parking) {
  static final Backlog EMPTY = of(List.of());

  static Backlog of(List<Delivery> read) {
    return new Backlog(read, 0, 0, 0, Optional.empty());
  }

  boolean isEmpty() {
    return from == read.size();
  }

  /** The parts of the next events, or a single part for {@link EventHandling#ONE_BY_ONE}. */
  List<Delivery> next(int maxEvents) {
    return maxEvents == EventHandling.ONE_BY_ONE
        ? List.of(read.get(from))
        : firstEvents(read.subList(from, read.size()), from < singlesUntil ? 1 : maxEvents);
  }

  Backlog after(List<Delivery> passed) {
    return new Backlog(read, from + passed.size(), singlesUntil, 0, Optional.empty());
  }

  /** After a failure of the handler: counts it against a single event, or splits up a batch. */
  Backlog blaming(List<Delivery> events) {
    return isSingle(events)
        ? new Backlog(read, from, Math.max(singlesUntil, from + 1), attempts + 1, parking)
        : new Backlog(read, from, from + events.size(), 0, parking);
  }

  Backlog parking(InstanceInput.MustPark first) {
    return new Backlog(read, from, singlesUntil, attempts, Optional.of(first));
  }

  /** All parts of the first events. */
  static List<Delivery> firstEvents(List<Delivery> parts, int events) {
    if (parts.size() <= events) {
      return parts;
    }
    int end = 0;
    for (int found = 0; end < parts.size() && found < events; end++) {
      found += parts.get(end).last() ? 1 : 0;
    }
    return parts.subList(0, end);
  }

  /** All parts of the events that end before an index. */
  static List<Delivery> eventsBefore(List<Delivery> parts, int index) {
    int end = index;
    while (end > 0 && !parts.get(end - 1).last()) {
      end--;
    }
    return parts.subList(0, end);
  }

  static boolean isSingle(List<Delivery> parts) {
    return firstEvents(parts, 1).size() == parts.size();
  }

  static Delivery last(List<Delivery> parts) {
    return parts.get(parts.size() - 1);
  }

  /** Describes events for a status message. */
  static String describe(List<Delivery> events) {
    return "%sevent %s of stream '%s'"
        .formatted(
            isSingle(events) ? "" : "a batch that begins with ",
            events.get(0).version(),
            events.get(0).streamId());
  }
}
