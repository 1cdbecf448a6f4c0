// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.internal.eventstore.Destination;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A few streams on whose states one decision depends. The events of the decision are stored in all
 * of these streams, or in none. The streams may be of different kinds: each comes from the {@link
 * CommandService} of its kind, and its state is folded, cached and stored as that service does.
 * Immutable.
 *
 * <pre>{@code
 * accounts
 *     .stream("17")
 *     .and(accounts.stream("18"), Long::sum)
 *     .command(total -> {
 *       if (total < 30) throw new CommandRefusedException("both accounts have only " + total);
 *       return List.of(accounts.events("17", List.of(new Withdrawn(30))));
 *     })
 *     .commit();
 * }</pre>
 *
 * <p>If each stream has its own command, {@link CommandService#command} is shorter.
 *
 * @param <S> the type of the combined state
 */
public final class SeveralStreams<S> {
  private final Map<String, CommandService<?, ?, ?>> services; // by stream id, in order
  private final Scope.Factory<List<Object>> newScope; // Folds their states for one decision.
  private final Function<List<Object>, S> combine;

  private SeveralStreams(
      Map<String, CommandService<?, ?, ?>> services,
      Scope.Factory<List<Object>> newScope,
      Function<List<Object>, S> combine) {
    this.services = services;
    this.newScope = newScope;
    this.combine = combine;
  }

  @SuppressWarnings("unchecked") // The only state is that of this service.
  static <S> SeveralStreams<S> of(
      String streamId, CommandService<?, S, ?> service, Scope.Factory<S> newScope) {
    return new SeveralStreams<>(
        Map.of(streamId, service),
        (sources, ofGroup) ->
            newScope.open(sources, ofGroup).map(Collections::<Object>singletonList),
        states -> (S) states.get(0));
  }

  List<String> ids() {
    return List.copyOf(services.keySet());
  }

  /**
   * Checks that a stream has this service's types. Only the copies of a service share its queue.
   */
  void requireStream(CommandService<?, ?, ?> service, String streamId) {
    CommandService<?, ?, ?> own = services.get(streamId);
    if (own == null) {
      throw new IllegalArgumentException(
          "stream '%s' is not part of the decision; use one of %s".formatted(streamId, ids()));
    } else if (!own.queue.equals(service.queue)) {
      throw new IllegalArgumentException(
          "stream '%s' takes part through another CommandService; use that service"
              .formatted(streamId));
    }
  }

  String firstId() {
    return services.keySet().iterator().next();
  }

  private CommandService<?, ?, ?> firstService() {
    return services.values().iterator().next();
  }

  /**
   * Checks that the others may have the same store, with its serializer and its keys, or a view of
   * it.
   */
  void requireStoreOf(SeveralStreams<?> others) {
    requireSameStore(others.firstId(), others.firstService());
  }

  private void requireSameStore(String streamId, CommandService<?, ?, ?> service) {
    if (new Destination(firstService().store, firstId())
        .isApartFrom(new Destination(service.store, streamId))) {
      throw new IllegalArgumentException(
          "the command to stream '%s' has another EventStore, but one store serializes all events of a transaction; create the services on the same store"
              .formatted(streamId));
    }
  }

  /**
   * These streams together with others. At most {@link AppendToStreams#MAX_STREAMS} streams can
   * take part in a decision.
   *
   * @param join combines the two states. A pure function
   * @throws IllegalArgumentException if a stream is named twice, or if the others are in another
   *     store
   */
  public <T, R> SeveralStreams<R> and(SeveralStreams<T> others, BiFunction<S, T, R> join) {
    requireNonNull(join, "join");
    firstService().requireSameStreams(others.firstService().store);
    Map<String, CommandService<?, ?, ?>> all = new LinkedHashMap<>(services);
    all.putAll(others.services);
    for (String id : others.services.keySet()) {
      if (services.containsKey(id)) {
        throw new IllegalArgumentException(
            "a decision names stream '%s' twice; each stream has one state".formatted(id));
      }
    }
    return new SeveralStreams<>(
        all,
        (sources, ofGroup) ->
            newScope
                .open(sources, ofGroup)
                .and(others.newScope.open(sources, ofGroup), SeveralStreams::concat),
        states ->
            join.apply(
                combine.apply(states.subList(0, services.size())),
                others.combine.apply(states.subList(services.size(), states.size()))));
  }

  private static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
    return Stream.<T>concat(first.stream(), second.stream()).toList();
  }

  /**
   * A command that is decided on the states of all these streams. {@link Commands#commit} runs it.
   * All streams must still have these states when the events are stored, including those that get
   * no events. The service of the first stream sets the number of attempts.
   *
   * @param decision returns the new {@linkplain CommandService#events events}, in order; empty if
   *     nothing happens. It throws a {@link CommandRefusedException} to refuse. A pure function,
   *     which may be called several times. Events for another stream fail the commit with an {@link
   *     IllegalArgumentException}
   * @throws IllegalArgumentException if the services have different stores
   */
  public Commands command(Function<S, List<StreamEvents>> decision) {
    requireNonNull(decision, "decision");
    services.forEach(this::requireSameStore);
    return deciding(decision.andThen(this::byStream));
  }

  private Map<String, List<?>> byStream(List<StreamEvents> decided) {
    requireNonNull(decided, "the decision returned null; return List.of() for no events");
    Map<String, List<?>> events = new HashMap<>();
    for (StreamEvents part : decided) {
      requireStream(part.service, part.streamId);
      events.merge(part.streamId, part.events, SeveralStreams::<Object>concat);
    }
    return events;
  }

  Commands deciding(Function<S, Map<String, List<?>>> decision) {
    return new Commands(new SeveralStreams<>(services, newScope, combine.andThen(decision)));
  }

  S combine(List<Object> states) {
    return combine.apply(states);
  }

  /**
   * Handles a decision in the queue of the busy stream, or else alone. A command's id becomes a
   * tag.
   */
  <R> CompletionStage<R> start(
      Function<Scope<List<Object>>, Map<String, ? extends List<?>>> decision,
      @Nullable String commandId,
      EventMetadata metadata,
      @Nullable String busyStream,
      Command.Reply<List<Object>, R> reply) {
    try {
      String tag = commandId == null ? null : CommandIds.tag(firstId(), commandId);
      Map<String, Command.Source> sources = new LinkedHashMap<>();
      services.forEach((id, service) -> sources.put(id, Command.Source.of(service)));
      Command<List<Object>> command =
          new Command<>(sources, newScope, decision, tag, metadata, reply);
      if (busyStream == null) {
        Handling.alone(command);
      } else {
        command.source(busyStream).service().queue.submit(busyStream, command);
      }
    } catch (Throwable thrown) {
      reply.fail(thrown);
    }
    return reply.stage();
  }
}
