// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.workflows.WorkflowEvent;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Checks that processes and unique keys share. */
public final class Requirements {
  private static final int MAX_NAME_LENGTH = 100;

  private Requirements() {}

  /** A name that begins the ids of streams. */
  public static String name(String what, String name) {
    if (requireNonNull(name, "name").isEmpty()
        || name.length() > MAX_NAME_LENGTH
        || name.contains("|")) {
      throw new IllegalArgumentException(
          "%s is '%s', but must have 1–%s characters, and no '|'; choose another one"
              .formatted(what, name, MAX_NAME_LENGTH));
    }
    return name;
  }

  /** A serializer that names no types at all cannot be checked; its first append is rejected. */
  public static void knowsWorkflowEvents(EventStore store) {
    Set<String> known = Destination.internalsOf(store).knownTypes().keySet();
    for (Class<?> type : WorkflowEvent.class.getPermittedSubclasses()) {
      if (!known.isEmpty() && !known.contains(type.getSimpleName())) {
        throw new IllegalArgumentException(
            "the store's serializer does not know the event type '%s'; register %s with it, beside your own events"
                .formatted(type.getSimpleName(), WorkflowEvent.class.getName()));
      }
    }
  }

  /** A serializer that names no classes at all cannot be checked. */
  public static void knowsClasses(EventStore store, String manager, List<Class<?>> declared) {
    Collection<Class<?>> known =
        store.serializer().map(it -> it.payloadClasses().values()).orElse(List.of());
    for (Class<?> type : declared.stream().flatMap(Requirements::casesOf).toList()) {
      if (!known.isEmpty()
          && known.stream()
              .noneMatch(it -> type.isAssignableFrom(it) || it.isAssignableFrom(type))) {
        throw new IllegalArgumentException(
            "process manager '%s' may store a %s, which the store's serializer does not know; register this class with it, or declare only the classes that the manager uses"
                .formatted(manager, type.getName()));
      }
    }
  }

  private static Stream<Class<?>> casesOf(Class<?> type) {
    return type.isSealed() && !type.isEnum() && Modifier.isAbstract(type.getModifiers())
        ? Stream.of(type.getPermittedSubclasses()).flatMap(Requirements::casesOf)
        : Stream.of(type);
  }
}
