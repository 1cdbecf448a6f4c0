// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.internal.subscription.Delivery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * The deliveries that an instance has read and not handled yet. Those that were read together are
 * handled together, unless the handler has failed at them.
 */
final class EventQueue {
  private final Deque<Delivery> deliveries = new ArrayDeque<>();

  /** How many deliveries at the head of the queue are handled one by one. */
  private int split;

  boolean isEmpty() {
    return deliveries.isEmpty();
  }

  void add(List<Delivery> read) {
    deliveries.addAll(read);
  }

  void clear() {
    deliveries.clear();
    split = 0;
  }

  /**
   * Takes the events that are handled together next: all, or a single event with all its parts. An
   * unreadable or deferred event is always single, and so is one that may have to wait behind a
   * parked event.
   */
  List<Delivery> takeNext(Predicate<Delivery> mayWait) {
    List<Delivery> taken = new ArrayList<>();
    boolean isSplit = split > 0;
    Delivery last;
    do {
      last = deliveries.remove();
      taken.add(last);
    } while (!deliveries.isEmpty()
        && areTogether(
            last,
            deliveries.element(),
            isSplit || mayWait.test(last) || mayWait.test(deliveries.element())));
    split = Math.max(0, split - taken.size());
    return taken;
  }

  /** Takes one event, or one part of it. */
  List<Delivery> takeOne() {
    return List.of(deliveries.remove());
  }

  private static boolean areTogether(Delivery one, Delivery next, boolean isSplit) {
    return next.isPartOf(one)
        || (!isSplit && one instanceof Delivery.Given && next instanceof Delivery.Given);
  }

  /** Puts events back that were taken together. They are handled one by one then. */
  void split(List<Delivery> taken) {
    for (int i = taken.size() - 1; i >= 0; i--) {
      deliveries.addFirst(taken.get(i));
    }
    split = taken.size();
  }
}
