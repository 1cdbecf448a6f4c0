// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The streams of a decision in progress, by their ids, and their combined state.
 *
 * @param mark is called right after a command's decision. The supplier that it returns is called
 *     after the append, and gives the state for that command's result, without later commands
 */
record Scope<S>(Map<String, Folding<?, ?>> streams, Supplier<Supplier<S>> mark, Shown<S> shown) {
  /** Shows the states to a decision, as {@link Folding#show} does. */
  interface Shown<S> {
    Map<String, ? extends List<?>> to(Function<S, Map<String, ? extends List<?>>> decision);
  }

  static <S> Scope<S> of(String streamId, Folding<S, ?> stream) {
    return new Scope<>(Map.of(streamId, stream), stream::mark, stream::show);
  }

  <R> Scope<R> map(Function<S, R> convert) {
    return new Scope<>(
        streams,
        () -> {
          Supplier<S> state = mark.get();
          return () -> convert.apply(state.get());
        },
        decision -> shown.to(convert.andThen(decision)));
  }

  <T, R> Scope<R> and(Scope<T> others, BiFunction<S, T, R> join) {
    Map<String, Folding<?, ?>> all = new LinkedHashMap<>(streams);
    all.putAll(others.streams);
    return new Scope<>(
        all,
        () -> {
          Supplier<S> these = mark.get();
          Supplier<T> those = others.mark.get();
          return () -> join.apply(these.get(), those.get());
        },
        decision ->
            shown.to(one -> others.shown.to(other -> decision.apply(join.apply(one, other)))));
  }
}
