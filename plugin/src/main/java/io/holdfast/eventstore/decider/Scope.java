// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The streams on which a decision depends, and their combined state {@code S}. A command to one
 * stream uses {@link #of}. A transfer joins the scopes of two accounts with {@link #and}.
 *
 * @param capture records the present point, and returns a supplier of the state there, for use
 *     after the append. If commands 1 and 2 share an append, {@link Group} captures between their
 *     decisions. So the result of 1 has the state with the events of 1, but without those of 2
 * @param present supplies the state for a decision, whose changes to it do not last
 */
record Scope<S>(
    Map<String, Folding<?, ?>> streams, Supplier<Supplier<S>> capture, Supplier<S> present) {
  /** Makes the scope of a command, for one {@link Group}. */
  interface Factory<S> {
    /**
     * Opens the scope.
     *
     * @param sources the command's streams
     * @param ofGroup the streams of the group's earlier commands, which it shares. Its others are
     *     added
     */
    Scope<S> open(Map<String, Command.Source> sources, Map<String, Folding<?, ?>> ofGroup);
  }

  @SuppressWarnings(
      "unchecked") // Commands share a stream only if they have the same decider for it.
  static <S> Factory<S> factory(
      CommandService<?, S, ?> service, String streamId, Supplier<DecisionModel<S>> initial) {
    return (sources, ofGroup) -> {
      EventStore store = requireNonNull(sources.get(streamId)).view().store();
      Folding<?, ?> stream =
          ofGroup.computeIfAbsent(streamId, id -> new Folding<>(service, store, id, initial.get()));
      return of(streamId, (Folding<S, ?>) stream);
    };
  }

  static <S> Scope<S> of(String streamId, Folding<S, ?> stream) {
    return new Scope<>(Map.of(streamId, stream), stream::capture, stream::state);
  }

  /** See {@link Folding#savepoint}. */
  Runnable savepoint() {
    List<Runnable> ofStreams = new ArrayList<>(streams.size());
    streams.values().forEach(stream -> ofStreams.add(stream.savepoint()));
    return () -> ofStreams.forEach(Runnable::run);
  }

  <R> Scope<R> map(Function<S, R> convert) {
    return new Scope<>(
        streams,
        /* capture= */ () -> {
          Supplier<S> state = capture.get();
          return () -> convert.apply(state.get());
        },
        /* present= */ () -> convert.apply(present.get()));
  }

  <T, R> Scope<R> and(Scope<T> others, BiFunction<S, T, R> join) {
    Map<String, Folding<?, ?>> all = new LinkedHashMap<>(streams);
    all.putAll(others.streams);
    return new Scope<>(
        all,
        /* capture= */ () -> {
          Supplier<S> these = capture.get();
          Supplier<T> those = others.capture.get();
          return () -> join.apply(these.get(), those.get());
        },
        /* present= */ () -> join.apply(present.get(), others.present.get()));
  }
}
