// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.feed.FeedOffset;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.ProcessManager;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** A {@link ProcessManager}, with the options and rules that its public methods do not show. */
public interface Definition<S, E> {
  ProcessManager<S, E> manager();

  default String name() {
    return manager().name();
  }

  String storedName();

  /** Empty unless the application has chosen where the manager begins. */
  Optional<FeedOffset> from();

  Optional<Duration> retention();

  Optional<StateSnapshots<S>> snapshots();

  /** The declared classes of its own events, commands and deadlines. */
  List<Class<?>> appendedTypes();

  boolean reactsToRefusals();

  boolean reactsToAnswers();

  /** Names the events that the functions take, in a fixed order. */
  List<String> inputTypes();

  Optional<String> inputTypeOf(Input.Event event);

  /** Whether all events of an entity of this type go to the process with the entity's id. */
  boolean usesEntityIds(String entityType);

  Class<E> eventType();

  Optional<BiFunction<S, String, S>> evolveErased();

  List<Class<?>> commandTypes();

  List<String> entityTypes();

  boolean isMessage(Object payload);

  /** Throws an {@link IllegalArgumentException} unless a function takes this deadline. */
  void requireDeadline(Object message);
}
