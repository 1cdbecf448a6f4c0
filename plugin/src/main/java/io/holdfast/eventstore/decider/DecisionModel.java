// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.eventstore.ModelTypes;
import io.holdfast.internal.eventstore.codec.QueryTypes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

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
   * A model of the events that match a query. It has no state if one of them is erased and has no
   * redacted form, or if the stream is {@linkplain #acceptingTruncation truncated}.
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
    return of(
        query,
        payloadType,
        initialState,
        evolve,
        policy,
        (_, _) -> {
          throw NotAcceptedException.erased(
              "pass (state, type) -> state as the last argument of DecisionModel.of");
        });
  }

  /**
   * The same with a function like {@link StreamDecider#evolveErased}, for erased events that match.
   * With {@code (state, type) -> state}, they are left out.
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
    LongFunction<HeldState<S>> afterDeletion =
        _ -> {
          throw NotAcceptedException.truncated(
              "call acceptingTruncation() on the decision model, as a decider overrides stateAfterDeletion");
        };
    return holding(
        query,
        HeldState.of(initialState, policy),
        new Evolution<>(payloadType, evolve, evolveErased, afterDeletion));
  }

  static <S, P> DecisionModel<S> holding(
      EventQuery query, HeldState<S> state, Evolution<S, P> evolution) {
    return new Single<>(query, /* erasedQuery= */ query, state, evolution, Optional.empty());
  }

  /**
   * This model, and all that it combines, for a stream that a {@linkplain
   * StreamDecider#stateAfterDeletion truncation or a limit} has cut. It folds the remaining events
   * into its initial state. Call it only if these restate all that a decision needs.
   */
  public abstract DecisionModel<S> acceptingTruncation();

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

  /**
   * The state after the events so far.
   *
   * @throws io.holdfast.eventstore.UnreadableEventException if one of them is erased, and the model
   *     does not accept that
   */
  public abstract S state();

  /**
   * The model after a further event, which is ignored if it does not match. An erased event does
   * not show its class, so here it matches any class in the query.
   */
  public abstract DecisionModel<S> after(StreamDomainEvent<?> event);

  /** This model with the type names of a store; see {@link ModelTypes}. */
  abstract DecisionModel<S> in(EventStore store, String streamId);

  /** Passes on the query and the payload type of each single model. */
  abstract void forEachQuery(BiConsumer<EventQuery, Class<?>> action);

  /** Why there is no state: it would lack an erased or truncated event. */
  abstract Optional<RuntimeException> refusal();

  /** This initial model before the first remaining event of a stream. */
  abstract DecisionModel<S> before(StreamInfo stream);

  /** The model after several events. */
  abstract DecisionModel<S> afterAll(List<StreamDomainEvent<?>> events);

  /** The model after events that are not stored yet, and that all match. */
  abstract DecisionModel<S> afterNew(List<?> payloads);

  private static final class Single<S, P> extends DecisionModel<S> {
    private final EventQuery query;

    /** No upcaster can run on an erased event, so this also has the former types of the query's. */
    private final EventQuery erasedQuery;

    private final HeldState<S> state;
    private final Evolution<S, P> evolution;
    private final Optional<RuntimeException> refusal;

    Single(
        EventQuery query,
        EventQuery erasedQuery,
        HeldState<S> state,
        Evolution<S, P> evolution,
        Optional<RuntimeException> refusal) {
      this.query = query;
      this.erasedQuery = erasedQuery;
      this.state = state;
      this.evolution = evolution;
      this.refusal = refusal;
    }

    @Override
    Optional<RuntimeException> refusal() {
      return refusal;
    }

    @Override
    public EventQuery query() {
      return query;
    }

    @Override
    public DecisionModel<S> acceptingTruncation() {
      return new Single<>(query, erasedQuery, state, evolution.afterDeletionAt(state), refusal);
    }

    @Override
    DecisionModel<S> in(EventStore store, String streamId) {
      if (query.equals(EventQuery.all())) {
        return this;
      }
      ModelTypes types = new ModelTypes(store, streamId, evolution.payloadType());
      EventQuery checked = types.checked(query);
      return new Single<>(checked, types.withFormerTypes(checked), state, evolution, refusal);
    }

    @Override
    DecisionModel<S> before(StreamInfo stream) {
      long firstVersion = Math.max(stream.firstVersion(), stream.truncatedTo() + 1);
      try {
        return firstVersion > 1 ? with(evolution.afterDeletion().apply(firstVersion)) : this;
      } catch (NotAcceptedException byDefault) {
        return stream.truncatedTo() == 0
            ? this // A deleted stream begins anew.
            : refusing(
                new RejectedException(
                    stream.streamId(),
                    "stream '%s' has lost its events up to version %s to a truncation, maxCount or maxAge, so its state is unknown; %s"
                        .formatted(
                            stream.streamId(), stream.truncatedTo(), byDefault.getMessage())));
      }
    }

    @Override
    void forEachQuery(BiConsumer<EventQuery, Class<?>> action) {
      action.accept(query, evolution.payloadType());
    }

    @Override
    public S state() {
      if (refusal.isPresent()) {
        throw refusal.get();
      }
      return state.export();
    }

    @Override
    public DecisionModel<S> after(StreamDomainEvent<?> event) {
      // There is no store to name the query's classes, but the event shows the name of its own.
      EventQuery named = QueryTypes.named(query, Map.of(event.type(), event.payload().getClass()));
      return named.items().stream().anyMatch(item -> selects(item, event))
          ? afterMatches(List.of(event))
          : this;
    }

    /** A class that is left without a name is not the event's, unless that is erased. */
    private static boolean selects(EventQuery.Item item, StreamDomainEvent<?> event) {
      boolean mayHaveClass =
          event.payload() instanceof ErasedPayload
              && item.types().stream().anyMatch(ClassTypes::isPlaceholder);
      return (item.types().isEmpty() || item.types().contains(event.type()) || mayHaveClass)
          && event.tags().containsAll(item.tags());
    }

    @Override
    DecisionModel<S> afterAll(List<StreamDomainEvent<?>> events) {
      return afterMatches(events.stream().filter(this::matches).toList());
    }

    private boolean matches(StreamDomainEvent<?> event) {
      return (event.payload() instanceof ErasedPayload ? erasedQuery : query)
          .matches(event.type(), event.tags());
    }

    /** After a refusal, {@code evolve} gets no more events: it need not accept a wrong state. */
    private DecisionModel<S> afterMatches(List<StreamDomainEvent<?>> events) {
      if (events.isEmpty() || refusal.isPresent()) {
        return this;
      }
      try {
        return with(state.after(events, evolution::after));
      } catch (Evolution.Refusal refused) {
        return refusing(refused.reason);
      }
    }

    @Override
    DecisionModel<S> afterNew(List<?> payloads) {
      List<P> events = payloads.stream().map(evolution.payloadType()::cast).toList();
      return events.isEmpty() ? this : with(state.afterNew(events, evolution.evolve()));
    }

    private DecisionModel<S> with(HeldState<S> next) {
      return new Single<>(query, erasedQuery, next, evolution, refusal);
    }

    private DecisionModel<S> refusing(RuntimeException reason) {
      return new Single<>(query, erasedQuery, state, evolution, Optional.of(reason));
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
    Optional<RuntimeException> refusal() {
      return one.refusal().or(other::refusal);
    }

    @Override
    public DecisionModel<R> acceptingTruncation() {
      return new Joined<>(one.acceptingTruncation(), other.acceptingTruncation(), join);
    }

    @Override
    DecisionModel<R> before(StreamInfo stream) {
      return new Joined<>(one.before(stream), other.before(stream), join);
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
      return events.isEmpty()
          ? this
          : new Joined<>(one.afterAll(events), other.afterAll(events), join);
    }

    @Override
    DecisionModel<R> afterNew(List<?> payloads) {
      return new Joined<>(one.afterNew(payloads), other.afterNew(payloads), join);
    }
  }
}
