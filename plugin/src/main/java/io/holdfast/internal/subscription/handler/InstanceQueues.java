// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A queue of calls for each instance; the first one has the turn. The queues belong to the node,
 * because a call may outlast the run of the instance that has made it. Thread-safe.
 */
final class InstanceQueues<C> {
  @GuardedBy("this")
  private final Map<Integer, List<C>> queues = new HashMap<>();

  /** Returns whether the call has the turn at once. */
  synchronized boolean add(int instance, C call) {
    List<C> queue = queues.computeIfAbsent(instance, added -> new ArrayList<>());
    queue.add(call);
    return queue.size() == 1;
  }

  /** Returns the call that gets the turn by this. Can be repeated. */
  synchronized Optional<C> remove(int instance, C call) {
    List<C> queue = queues.getOrDefault(instance, List.of());
    int place = queue.indexOf(call);
    if (place >= 0) {
      queue.remove(place);
    }
    return place == 0 && !queue.isEmpty() ? Optional.of(queue.get(0)) : Optional.empty();
  }

  synchronized boolean hasAny(int instance, Predicate<C> test) {
    return queues.getOrDefault(instance, List.of()).stream().anyMatch(test);
  }
}
