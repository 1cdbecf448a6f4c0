// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A few streams on whose states one decision depends. The events of the decision are stored in all
 * of these streams, or in none. The streams may be of different kinds: each comes from the {@link
 * CommandService} of its kind, and its state is folded, remembered and stored as there. Immutable.
 *
 * <pre>{@code
 * accounts
 *     .stream("Account|1")
 *     .and(accounts.stream("Account|2"), Balances::new)
 *     .decide(
 *         balances ->
 *             Map.of(
 *                 "Account|1", account.decide(new Post(-30), balances.from()),
 *                 "Account|2", account.decide(new Post(30), balances.to())));
 * }</pre>
 *
 * @param <S> the type of the states together
 */
public final class SeveralStreams<S> {
  private final CommandService<?, ?, ?> service;
  private final Set<String> ids;
  private final Supplier<Begun<S>> begin;

  /** The streams of a decision in progress, by their ids, and their states together. */
  private record Begun<S>(Map<String, Folding<?, ?>> streams, Supplier<S> state, Shown<S> shown) {}

  /** Shows the states to a decision, as {@link Folding#show} does. */
  private interface Shown<S> {
    Map<String, ? extends List<?>> to(Function<S, Map<String, ? extends List<?>>> decision);
  }

  private SeveralStreams(
      CommandService<?, ?, ?> service, Set<String> ids, Supplier<Begun<S>> begin) {
    this.service = service;
    this.ids = ids;
    this.begin = begin;
  }

  /**
   * @param initial returns the state before the first event
   */
  static <S, E> SeveralStreams<S> of(
      CommandService<?, S, E> service, String streamId, Supplier<DecisionModel<S>> initial) {
    return new SeveralStreams<>(
        service,
        Set.of(streamId),
        () -> {
          Folding<S, E> stream = new Folding<>(service, streamId, initial);
          return new Begun<>(Map.of(streamId, stream), stream::state, stream::show);
        });
  }

  /**
   * These streams together with others. At most {@link AppendToStreams#MAX_STREAMS} streams can
   * take part in a decision.
   *
   * @param join combines the two states. A pure function
   * @throws IllegalArgumentException if a stream is named twice, or if the others have another
   *     {@link EventStore#config}
   */
  public <T, R> SeveralStreams<R> and(SeveralStreams<T> others, BiFunction<S, T, R> join) {
    requireNonNull(join, "join");
    service.requireSameStreams(others.service.store);
    Set<String> all = new LinkedHashSet<>(ids);
    for (String id : others.ids) {
      if (!all.add(id)) {
        throw new IllegalArgumentException(
            "a decision names stream '%s' twice; each stream has one state".formatted(id));
      }
    }
    return new SeveralStreams<>(
        service,
        all,
        () -> {
          Begun<S> these = begin.get();
          Begun<T> those = others.begin.get();
          Map<String, Folding<?, ?>> streams = new LinkedHashMap<>(these.streams());
          streams.putAll(those.streams());
          return new Begun<>(
              streams,
              () -> join.apply(these.state().get(), those.state().get()),
              decision ->
                  these
                      .shown()
                      .to(
                          one ->
                              those.shown().to(other -> decision.apply(join.apply(one, other)))));
        });
  }

  /** Decides on events without metadata; see the other {@code decide}. */
  public CompletionStage<DecidedAll<S>> decide(
      Function<S, Map<String, ? extends List<?>>> decision) {
    return decide(decision, EventMetadata.empty());
  }

  /**
   * Decides on the states of all streams, and appends the events. All streams must still have these
   * states when the events are stored, also those that get no events. If another writer was faster,
   * the decision is made again on the new states, as a {@link CommandService} does. The service of
   * the first stream sets the number of attempts.
   *
   * @param decision returns the new events by stream id; empty if nothing happens. It throws an
   *     exception to refuse. A pure function, which may be called several times
   * @param metadata the metadata of all events
   * @return fails as {@link CommandService#handle(String, Object, EventMetadata)} does, and with an
   *     {@link IllegalArgumentException} if there are events for another stream
   */
  public CompletionStage<DecidedAll<S>> decide(
      Function<S, Map<String, ? extends List<?>>> decision, EventMetadata metadata) {
    requireNonNull(decision, "decision");
    requireNonNull(metadata, "metadata");
    Begun<S> begun;
    try {
      begun = begin.get();
    } catch (Throwable thrown) {
      return CompletableFuture.failedFuture(thrown);
    }
    return new Handling<>(
            service,
            begun.streams(),
            () -> newEvents(begun, begun.shown().to(decision), metadata),
            appended -> decided(begun, appended))
        .start();
  }

  private static Map<String, List<NewEvent<?>>> newEvents(
      Begun<?> begun, Map<String, ? extends List<?>> decided, EventMetadata metadata) {
    Map<String, List<NewEvent<?>>> events = new HashMap<>();
    decided.forEach(
        (id, ofStream) -> {
          Folding<?, ?> stream = begun.streams().get(id);
          if (stream == null) {
            throw new IllegalArgumentException(
                "a decision has events for stream '%s', but depends only on %s; add the stream"
                    .formatted(id, begun.streams().keySet()));
          }
          events.put(id, stream.decidedElsewhere(ofStream, metadata));
        });
    return events;
  }

  private static <S> DecidedAll<S> decided(
      Begun<S> begun, Map<String, AppendBatchResult> appended) {
    Map<String, AppendBatchResult> streams = new HashMap<>();
    begun
        .streams()
        .forEach(
            (id, stream) ->
                streams.put(
                    id,
                    appended.getOrDefault(id, new AppendBatchResult(List.of(), stream.version()))));
    return new DecidedAll<>(begun.state().get(), streams);
  }
}
