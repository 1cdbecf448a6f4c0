// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import io.holdfast.eventstore.IdGenerator;
import io.holdfast.eventstore.NewEvent;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Where a store draws the ids of events that come without: they are those of the history, which has
 * to know them before. Thread-safe.
 */
public final class DrawnIds implements IdGenerator {
  private final ThreadLocal<Queue<String>> next = ThreadLocal.withInitial(ArrayDeque::new);

  /** Whether an event with that id is given to the store without it. */
  public static boolean isDrawn(String id) {
    return id.contains("-drawn-");
  }

  /** Gives an event its id, unless the store draws it. */
  static <T> NewEvent<T> withId(NewEvent<T> event, String id) {
    return isDrawn(id) ? event : event.withId(id);
  }

  /** Lets those of the ids be drawn while a call runs that the store draws, in their order. */
  <T> T during(List<String> ids, Supplier<T> call) {
    next.get().addAll(ids.stream().filter(DrawnIds::isDrawn).toList());
    T result = call.get();
    if (!next.get().isEmpty()) {
      throw new IllegalStateException("the store has drawn ids later, or none: " + next.get());
    }
    return result;
  }

  /** The events of commands get random ids: the history knows them by their payloads. */
  @Override
  public String nextId() {
    String id = next.get().poll();
    return id == null ? UUID.randomUUID().toString() : id;
  }
}
