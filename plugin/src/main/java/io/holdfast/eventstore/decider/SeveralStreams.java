// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.eventstore.Destination;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A few streams on whose states one decision depends. The events of the decision are stored in all
 * of these streams, or in none. The streams may be of different kinds: each comes from the {@link
 * CommandService} of its kind, and its state is folded, cached and stored as that service does.
 * Immutable.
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
 * <p>If each stream has its own command, {@link Commands} is shorter, and needs no stream ids.
 *
 * @param <S> the type of the combined state
 */
public final class SeveralStreams<S> {
  private final Map<String, CommandService<?, ?, ?>> services; // by stream id, in order
  private final Scope.Factory<S> newScope; // A scope folds the states for one decision.

  SeveralStreams(Map<String, CommandService<?, ?, ?>> services, Scope.Factory<S> newScope) {
    this.services = services;
    this.newScope = newScope;
  }

  private String firstId() {
    return services.keySet().iterator().next();
  }

  private CommandService<?, ?, ?> firstService() {
    return services.values().iterator().next();
  }

  /** Whether these may be the same store, with its serializer and its keys, or views of it. */
  boolean hasStoreOf(SeveralStreams<?> others) {
    return !destination().isApartFrom(others.destination());
  }

  private Destination destination() {
    return new Destination(firstService().store, firstId());
  }

  <R> SeveralStreams<R> map(Function<S, R> convert) {
    return new SeveralStreams<>(
        services, (sources, ofGroup) -> newScope.open(sources, ofGroup).map(convert));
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
            newScope.open(sources, ofGroup).and(others.newScope.open(sources, ofGroup), join));
  }

  /** Decides on events without metadata; see the other {@code decide}. */
  public CompletionStage<DecidedAll<S>> decide(
      Function<S, Map<String, ? extends List<?>>> decision) {
    return decide(decision, EventMetadata.empty());
  }

  /**
   * Decides on the states of all streams, and appends the events. All streams must still have these
   * states when the events are stored, including those that get no events. If another writer got
   * there first, the decision is made again on the new states, as a {@link CommandService} does.
   * The service of the first stream sets the number of attempts.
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
    return start(
        decision,
        /* commandId= */ null,
        metadata,
        /* busyStream= */ null,
        Command.Reply.throwing(DecidedAll::new));
  }

  /**
   * Handles a decision in the queue of the busy stream, or else alone. A command's id becomes a
   * tag.
   */
  <R> CompletionStage<R> start(
      Function<S, Map<String, ? extends List<?>>> decision,
      @Nullable String commandId,
      EventMetadata metadata,
      @Nullable String busyStream,
      Command.Reply<S, R> reply) {
    try {
      String tag = commandId == null ? null : CommandIds.tag(firstId(), commandId);
      Map<String, Command.Source> sources = new LinkedHashMap<>();
      services.forEach((id, service) -> sources.put(id, Command.Source.of(service)));
      Command<S> command = new Command<>(sources, newScope, decision, tag, metadata, reply);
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
