// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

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
 * @param mark captures the state for a command's result, in two calls. If commands 1 and 2 share an
 *     append, {@link Group} calls it between their decisions. After the append, it calls the
 *     returned supplier, which gives the state with the events of 1, but without those of 2
 * @param shown runs a decision on the present state, and returns its new events by stream id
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
