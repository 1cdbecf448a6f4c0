// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.eventstore.ModelTypes;
import io.holdfast.internal.eventstore.QueryTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * The events on which a decision depends, and the state that they lead to. Small models are
 * combined into larger ones. Immutable: each event leads to another model.
 *
 * <pre>{@code
 * DecisionModel<Integer> seatsTaken =
 *     DecisionModel.of(
 *         EventQuery.types(StudentSubscribed.class).withTags("course:c1"),
 *         StudentSubscribed.class,
 *         0,
 *         (taken, event) -> taken + 1,
 *         StatePolicy.immutable());
 * }</pre>
 *
 * @param <S> the type of the state. It should be immutable, like that of a {@link StreamDecider}
 */
public abstract class DecisionModel<S> {
  private DecisionModel() {}

  /**
   * A model of the events that match a query.
   *
   * @param payloadType a type that the payloads of all these events have. A command is rejected if
   *     the query names a type of another class, or only types without a class. It is also rejected
   *     if the query names a type without a class, but misses the type of the command's own event
   * @param initialState the state without such events
   * @param evolve the state after an event. It must accept every event that matches, because an
   *     event that is stored can no longer be refused. A pure function
   * @param policy declares that the state is immutable, or how it is copied
   */
  public static <S, P> DecisionModel<S> of(
      EventQuery query,
      Class<P> payloadType,
      S initialState,
      BiFunction<S, P, S> evolve,
      StatePolicy<S> policy) {
    return of(query, payloadType, initialState, evolve, policy, (state, type) -> state);
  }

  /**
   * The same with a function like {@link StreamDecider#evolveErased}, for erased events that match.
   */
  public static <S, P> DecisionModel<S> of(
      EventQuery query,
      Class<P> payloadType,
      S initialState,
      BiFunction<S, P, S> evolve,
      StatePolicy<S> policy,
      BiFunction<S, String, S> evolveErased) {
    requireNonNull(evolveErased, "evolveErased");
    requireNonNull(query, "query");
    requireNonNull(payloadType, "payloadType");
    requireNonNull(initialState, "initialState");
    requireNonNull(evolve, "evolve");
    requireNonNull(policy, "policy");
    return holding(query, payloadType, HeldState.of(initialState, policy), evolve, evolveErased);
  }

  static <S, P> DecisionModel<S> holding(
      EventQuery query,
      Class<P> payloadType,
      HeldState<S> state,
      BiFunction<S, P, S> evolve,
      BiFunction<S, String, S> evolveErased) {
    return new Single<>(query, payloadType, state, evolve, evolveErased, Optional.empty());
  }

  /**
   * This model together with another one. Each of them takes only the events that match its own
   * query.
   *
   * @param join combines the two states. A pure function
   */
  public <T, R> DecisionModel<R> and(DecisionModel<T> other, BiFunction<S, T, R> join) {
    return new Joined<>(this, requireNonNull(other, "other"), requireNonNull(join, "join"));
  }

  /** Selects the events that can change the state. */
  public abstract EventQuery query();

  /** The state after the events so far. */
  public abstract S state();

  /**
   * The model after a further event, which is ignored if it does not match. By default, so is an
   * erased one, which a query for classes matches only in a command service.
   */
  public abstract DecisionModel<S> after(StreamDomainEvent<?> event);

  /** This model with the type names of a store; see {@link ModelTypes}. */
  abstract DecisionModel<S> in(EventStore store, String streamId);

  /** Passes on the query and the payload type of each single model. */
  abstract void forEachQuery(BiConsumer<EventQuery, Class<?>> action);

  /** The refusal of all commands, if the state lacks an erased event that it needs. */
  abstract Optional<CommandRefusedException> refusal();

  /** The model after several events. */
  abstract DecisionModel<S> afterAll(List<StreamDomainEvent<?>> events);

  /** The model after events that are not stored yet, and that all match. */
  abstract DecisionModel<S> afterNew(List<?> payloads);

  private static final class Single<S, P> extends DecisionModel<S> {
    private final EventQuery query;
    private final Class<P> payloadType;
    private final HeldState<S> state;
    private final BiFunction<S, P, S> evolve;
    private final BiFunction<S, String, S> evolveErased;
    private final Optional<CommandRefusedException> refusal;

    Single(
        EventQuery query,
        Class<P> payloadType,
        HeldState<S> state,
        BiFunction<S, P, S> evolve,
        BiFunction<S, String, S> evolveErased,
        Optional<CommandRefusedException> refusal) {
      this.query = query;
      this.payloadType = payloadType;
      this.state = state;
      this.evolve = evolve;
      this.evolveErased = evolveErased;
      this.refusal = refusal;
    }

    @Override
    Optional<CommandRefusedException> refusal() {
      return refusal;
    }

    @Override
    public EventQuery query() {
      return query;
    }

    @Override
    DecisionModel<S> in(EventStore store, String streamId) {
      return query.equals(EventQuery.all())
          ? this
          : new Single<>(
              new ModelTypes(store, streamId, payloadType).checked(query),
              payloadType,
              state,
              evolve,
              evolveErased,
              refusal);
    }

    @Override
    void forEachQuery(BiConsumer<EventQuery, Class<?>> action) {
      action.accept(query, payloadType);
    }

    @Override
    public S state() {
      return state.export();
    }

    @Override
    public DecisionModel<S> after(StreamDomainEvent<?> event) {
      // There is no store to name the query's classes, but the event shows the name of its own.
      EventQuery named = QueryTypes.named(query, Map.of(event.type(), event.payload().getClass()));
      if (named.items().stream().noneMatch(item -> selects(item, event))) {
        return this;
      }
      return afterMatches(named, List.of(event));
    }

    /** A class that is left without a name is not the event's, so it matches nothing. */
    private static boolean selects(EventQuery.Item item, StreamDomainEvent<?> event) {
      return (item.types().isEmpty() || item.types().contains(event.type()))
          && event.tags().containsAll(item.tags());
    }

    @Override
    Single<S, P> afterAll(List<StreamDomainEvent<?>> events) {
      return afterMatches(query, events);
    }

    private Single<S, P> afterMatches(EventQuery named, List<StreamDomainEvent<?>> events) {
      List<CommandRefusedException> refusals = new ArrayList<>(refusal.stream().toList());
      List<UnaryOperator<S>> steps = new ArrayList<>(events.size());
      for (StreamDomainEvent<?> event : events) {
        if (named.matches(event.type(), event.tags())) {
          steps.add(step(event, refusals));
        }
      }
      if (steps.isEmpty()) {
        return this;
      }
      // The steps run only now, on a copy if the policy asks for one. A refused one adds to the
      // refusals.
      HeldState<S> next = state.after(steps, (before, step) -> step.apply(before));
      Optional<CommandRefusedException> firstRefusal = refusals.stream().findFirst();
      return new Single<>(query, payloadType, next, evolve, evolveErased, firstRefusal);
    }

    /** The event's effect. A refusal by {@code evolveErased} is recorded, and the fold goes on. */
    private UnaryOperator<S> step(
        StreamDomainEvent<?> event, List<CommandRefusedException> refusals) {
      if (!(event.payload() instanceof ErasedPayload)) {
        P payload = event.payloadAs(payloadType);
        return before -> evolve.apply(before, payload);
      }
      return before -> {
        try {
          return evolveErased.apply(before, event.type());
        } catch (CommandRefusedException refused) {
          refusals.add(refused);
          return before;
        }
      };
    }

    @Override
    DecisionModel<S> afterNew(List<?> payloads) {
      return payloads.isEmpty()
          ? this
          : with(state.afterNew(payloads.stream().map(payloadType::cast).toList(), evolve));
    }

    private Single<S, P> with(HeldState<S> next) {
      return new Single<>(query, payloadType, next, evolve, evolveErased, refusal);
    }
  }

  private static final class Joined<S, T, R> extends DecisionModel<R> {
    private final DecisionModel<S> one;
    private final DecisionModel<T> other;
    private final BiFunction<S, T, R> join;

    Joined(DecisionModel<S> one, DecisionModel<T> other, BiFunction<S, T, R> join) {
      this.one = one;
      this.other = other;
      this.join = join;
    }

    @Override
    Optional<CommandRefusedException> refusal() {
      return one.refusal().or(other::refusal);
    }

    @Override
    public EventQuery query() {
      return one.query().or(other.query());
    }

    @Override
    DecisionModel<R> in(EventStore store, String streamId) {
      return new Joined<>(one.in(store, streamId), other.in(store, streamId), join);
    }

    @Override
    void forEachQuery(BiConsumer<EventQuery, Class<?>> action) {
      one.forEachQuery(action);
      other.forEachQuery(action);
    }

    @Override
    public R state() {
      return join.apply(one.state(), other.state());
    }

    @Override
    public DecisionModel<R> after(StreamDomainEvent<?> event) {
      return new Joined<>(one.after(event), other.after(event), join);
    }

    @Override
    DecisionModel<R> afterAll(List<StreamDomainEvent<?>> events) {
      return new Joined<>(one.afterAll(events), other.afterAll(events), join);
    }

    @Override
    DecisionModel<R> afterNew(List<?> payloads) {
      return new Joined<>(one.afterNew(payloads), other.afterNew(payloads), join);
    }
  }
}
