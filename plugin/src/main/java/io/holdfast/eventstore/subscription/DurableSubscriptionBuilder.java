// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.EntityTypes;
import io.holdfast.internal.eventstore.codec.QueryTypes;
import io.holdfast.internal.serialization.Utf8Strings;
import io.holdfast.internal.subscription.control.SubscriptionControl;
import io.holdfast.internal.subscription.handler.ErasingHandler;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.handler.EventHandling;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/** Configures and starts a {@link DurableSubscription}. Not thread-safe. */
public final class DurableSubscriptionBuilder {
  private static final int MAX_NAME_LENGTH = 200;
  private static final int MAX_BATCH = 10_000;
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  private final String name;
  private FeedFilter filter = FeedFilter.all();
  private FeedOffset from = FeedOffset.beginning();
  private int instances = 1;
  private FailurePolicy policy = FailurePolicy.retryForever();
  private Optional<Duration> handlerTimeout = Optional.empty();
  private Optional<ErasureHandling.Callback> onErased = Optional.empty();
  private Optional<Integer> checkpointEvents = Optional.empty();
  private boolean allowsQuickTakeover;
  private boolean erasesInTransactions;
  private boolean skipsEarlierErasures;
  private boolean keepsNoPersonalData;

  DurableSubscriptionBuilder(String name) {
    requireNonNull(name, "name");
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "subscription name '%s' of %s characters: must have from 1 to %s"
              .formatted(
                  name.substring(0, Math.min(name.length(), 50)), name.length(), MAX_NAME_LENGTH));
    }
    this.name = Utf8Strings.checked("subscription name", name);
  }

  /**
   * Selects the events to handle. The default is all events. If a subscription is started again
   * with another filter, the new filter applies from the subscription's position onwards. Earlier
   * events that the old filter left out are not handled: if they matter, call {@link
   * DurableSubscription#reset}. A return to an earlier filter counts as a {@linkplain
   * DurableSubscription#acceptRollback rollback}.
   */
  public DurableSubscriptionBuilder filter(FeedFilter filter) {
    this.filter = requireNonNull(filter, "filter");
    return this;
  }

  /**
   * Sets where the subscription begins when it is started for the first time on any node. The
   * default is the beginning. Later starts continue at the stored position.
   */
  public DurableSubscriptionBuilder from(FeedOffset from) {
    this.from = requireNonNull(from, "from");
    return this;
  }

  /**
   * Sets how many instances share the work, each with its own range of slices. The default is one.
   * After the first start, only {@link DurableSubscription#rescale} changes the number.
   *
   * @param instances a divisor of 1,024; about two per node
   */
  public DurableSubscriptionBuilder instances(int instances) {
    this.instances = checkedInstances(name, instances);
    return this;
  }

  /**
   * Sets what happens to an event on which the handler keeps failing. The default is {@link
   * FailurePolicy#retryForever}, which keeps the order and recovers from any outage.
   */
  public DurableSubscriptionBuilder onFailure(FailurePolicy policy) {
    this.policy = requireNonNull(policy, "policy");
    return this;
  }

  /** The policy given to {@link #onFailure}, or else {@link FailurePolicy#retryForever}. */
  public FailurePolicy failurePolicy() {
    return policy;
  }

  /**
   * Moves the instances of an unreachable node to other nodes within seconds, as soon as its
   * streams fail over. Otherwise they wait until the cluster has removed that node.
   *
   * <p><b>The node may only have paused. The handler may then run on two nodes at once, and get
   * events again after later ones of the same stream.</b> So use this only if such a repeat does no
   * harm. A handler with transactions needs no such call: its offset lets only one node commit, so
   * it always moves quickly.
   *
   * <p>It has no effect with {@code holdfast.event-store.failover = off}.
   */
  public DurableSubscriptionBuilder allowQuickTakeover() {
    allowsQuickTakeover = true;
    return this;
  }

  /**
   * Limits the time for each call of the handler, until its stage has completed. By default there
   * is no limit. A call that takes longer counts as failed, and its thread is interrupted. Work
   * that continues regardless may take effect after later calls. However, the next call of a {@link
   * TransactionalFeedHandler} waits until the method has returned.
   *
   * @param timeout up to a day
   */
  public DurableSubscriptionBuilder handlerTimeout(Duration timeout) {
    if (requireNonNull(timeout, "timeout").compareTo(Duration.ZERO) <= 0
        || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "subscription '%s' with a handler timeout of %s: must be positive, and at most %s"
              .formatted(name, timeout, MAX_TIMEOUT));
    }
    this.handlerTimeout = Optional.of(timeout);
    return this;
  }

  /**
   * Sets how many events an instance may be ahead of its stored offset, in place of {@code
   * holdfast.subscription.checkpoint-events} (100). After a crash, that many events, plus one
   * batch, may be handled again. An instance passes at most as many per conditional write, so raise
   * the bound for batches and rebuilds. Nodes may differ, and each start may choose another value.
   * It has no effect on a handler with transactions, which stores its own offsets.
   *
   * @param events 1–100,000
   */
  public DurableSubscriptionBuilder checkpointEvents(int events) {
    if (events < 1 || events > SubscriptionSettings.MAX_CHECKPOINT_EVENTS) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "subscription '%s' with checkpointEvents of %,d: must be from 1 to %,d",
              name,
              events,
              SubscriptionSettings.MAX_CHECKPOINT_EVENTS));
    }
    this.checkpointEvents = Optional.of(events);
    return this;
  }

  /**
   * Sets the callback for erasures, for a handler without transactions. It runs at least once after
   * the last call in which the handler gets an event of the subject in plaintext. It waits while
   * the subscription is paused. The first start, a reset and a rescale run it for all earlier
   * erasures; see {@link #skipEarlierErasures}.
   *
   * <p>Starting the subscription throws an {@link IllegalStateException} if the store has no
   * encryption.
   */
  public DurableSubscriptionBuilder onErased(ErasureHandler callback) {
    requireNonNull(callback, "callback");
    onErased = Optional.of((subject, offset) -> callback.onErased(subject));
    erasesInTransactions = false;
    return this;
  }

  /**
   * Like {@link #onErased}, for {@link #startInTransactions(EventStore, int,
   * TransactionalFeedHandler)}. No transaction with an event of the subject in plaintext commits
   * after the last callback. A restore of the handler's database repeats the callbacks that it has
   * undone. A rescale does not repeat those that all instances have finished.
   */
  public DurableSubscriptionBuilder onErasedInTransaction(ErasureHandler.Transactional callback) {
    requireNonNull(callback, "callback");
    onErased = Optional.of((subject, offset) -> callback.onErased(subject, offset.orElseThrow()));
    erasesInTransactions = true;
    return this;
  }

  /**
   * Declares that the handler has no personal data before the subscription's very first start. That
   * start then skips the erasures that have already completed. Do not set this if the handler takes
   * over existing data, or if you add the callback to a subscription that has run without it.
   */
  public DurableSubscriptionBuilder skipEarlierErasures() {
    skipsEarlierErasures = true;
    return this;
  }

  /**
   * Declares that an erasure leaves the handler nothing to remove. On a store with encryption, a
   * subscription starts only with this declaration or with a {@linkplain #onErased callback}. The
   * handler still gets decrypted events, and a callback still runs.
   */
  public DurableSubscriptionBuilder keepsNoPersonalData() {
    keepsNoPersonalData = true;
    return this;
  }

  private void requireFittingCallback(boolean hasTransactions) {
    if (erasesInTransactions != hasTransactions) {
      throw new IllegalStateException(
          "subscription '%s': use onErasedInTransaction with startInTransactions, and onErased with any other start"
              .formatted(name));
    }
  }

  private IllegalStateException missesErasures(EventHandling handling) {
    String remedy =
        switch (handling.transactional().orElse(null)) {
          case null ->
              "Call onErased(…) on its builder, or keepsNoPersonalData() if it keeps none. A Spring bean implements ErasureHandler, or returns true from keepsNoPersonalData(). A Kafka publisher can call announceErasures()";
          case LedgerStore _ ->
              "Define it with JdbcReadModel.builder, and call onErased(…), or keepsNoPersonalData() if it keeps none";
          default ->
              "Call onErasedInTransaction(…) on its builder, or keepsNoPersonalData() if it keeps none";
        };
    return new IllegalStateException(
        "subscription '%s' gets decrypted events, and would keep their personal data after an erasure. %s"
            .formatted(name, remedy));
  }

  static int checkedInstances(String name, int instances) {
    if (instances < 1 || FeedFilter.NUMBER_OF_SLICES % instances != 0) {
      throw new IllegalArgumentException(
          "subscription '%s' with %s instances: must be positive and a divisor of %s, the number of slices"
              .formatted(name, instances, FeedFilter.NUMBER_OF_SLICES));
    }
    return instances;
  }

  /**
   * Starts the subscription on this node. Each instance runs on one of the nodes that have started
   * it. In a rollout, these nodes may differ in filter or event types. The latest start then
   * decides which of them run instances. It yields to running nodes that cover it with a wider
   * filter or more types. This method does not wait for Cassandra or the cluster, and tries again
   * while they are not available. {@link DurableSubscription#started} completes when the start has
   * succeeded or was refused.
   *
   * @param store the store whose events are handled, and whose keyspace stores the subscription. If
   *     the store is in memory, the subscription is, too. It runs in the store's actor system, and
   *     ends with it. The events of persistent actors come only from {@link
   *     io.holdfast.eventstore.ActorEvents}
   * @throws IllegalStateException if the subscription is already started on this actor system, or
   *     if the store has encryption and neither {@link #onErased} nor {@link #keepsNoPersonalData}
   *     is set
   * @throws IllegalArgumentException if a setting is out of range, if the serializer does not know
   *     a class of the filter, or if a wrapper of the store breaks the rules of {@link
   *     io.holdfast.eventstore.ForwardingEventStore}
   */
  public DurableSubscription start(EventStore store, FeedEventHandler handler) {
    requireNonNull(handler, "handler");
    return launch(store, EventHandling.oneByOne(handler));
  }

  /**
   * Starts the subscription for one entity type. The handler gets the events of these streams that
   * match the filter, with their type. It does not get {@linkplain ErasedPayload erased} ones, or
   * those of other classes that the serializer knows. Otherwise it behaves like the other {@code
   * start}.
   *
   * @param handler completes with any value when the event is handled. If the stage fails, or if
   *     the handler throws an exception, the event is retried; see {@link FeedEventHandler}. An
   *     event of a type that the serializer does not know counts as such a failure
   * @throws IllegalArgumentException also if the filter names such a type
   */
  public <E> DurableSubscription start(
      TypedStreams<E> streams, Function<StreamDomainEvent<E>, CompletionStage<?>> handler) {
    requireNonNull(handler, "handler");
    filter(filter.entityType(streams.entityType()));
    FeedEventHandler unlessErased =
        event ->
            event.event().payload() instanceof ErasedPayload
                ? CompletableFuture.completedFuture(event)
                : handler.apply(streams.typed(event.event()));
    return launch(streams.store(), EventHandling.oneByOne(unlessErased).of(streams.eventType()));
  }

  /**
   * Starts the subscription like {@link #start(EventStore, FeedEventHandler)}, with a handler that
   * gets several events at a time. A batch has the events that have arrived while the handler was
   * busy, up to the maximum; the handler never waits for a batch to fill.
   *
   * @param maxEvents the maximum number of events per batch, 1–10,000. If an {@link
   *     io.holdfast.serialization.Upcaster} turns one stored event into several, they are in the
   *     same batch and count as one. If events are large, a batch has fewer: their stored payloads
   *     total at most 8 MiB, unless a single event is larger
   */
  public DurableSubscription startInBatches(
      EventStore store, int maxEvents, FeedBatchHandler handler) {
    requireNonNull(handler, "handler");
    return launch(store, EventHandling.inBatches(checked(maxEvents), handler));
  }

  /**
   * Starts the subscription like {@link #startInBatches(EventStore, int, FeedBatchHandler)}, with a
   * handler that stores the offset together with the effects of the events, so that each event
   * takes effect exactly once. The replay of a parked event changes the offset, too.
   *
   * @param maxEvents the maximum number of events per transaction, 1–10,000
   */
  public DurableSubscription startInTransactions(
      EventStore store, int maxEvents, TransactionalFeedHandler handler) {
    requireNonNull(handler, "handler");
    return launch(store, EventHandling.inTransactions(checked(maxEvents), handler));
  }

  private int checked(int maxEvents) {
    if (maxEvents < 1 || maxEvents > MAX_BATCH) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "subscription '%s' with batches of %,d events: must be from 1 to %,d",
              name,
              maxEvents,
              MAX_BATCH));
    }
    return maxEvents;
  }

  private DurableSubscription launch(EventStore store, EventHandling handling) {
    ActorSystem<?> system = Destination.systemOf(store);
    boolean hasTransactions = handling.transactional().isPresent();
    onErased.ifPresent(any -> requireFittingCallback(hasTransactions));
    Optional<ErasureHandling> erasures =
        ErasingHandler.callbacks(handling.handler(), onErased)
            .map(callback -> ErasureHandling.of(store, callback, skipsEarlierErasures));
    if (erasures.isEmpty() && !keepsNoPersonalData && ErasureHandling.decrypts(store)) {
      throw missesErasures(handling);
    }
    HandlerCalls calls = new HandlerCalls(HandlerCalls.threads(), Clocks.system(), handlerTimeout);
    EventHandling configured = handling.withErasures(erasures).with(policy, calls);
    EntityTypes.check(name, filter, store);
    FeedFilter named = QueryTypes.ofSubscription(name, filter, store, handling.payloadType());
    EventConsumer consumer =
        new EventConsumer(
            name,
            instances,
            named,
            configured,
            store,
            allowsQuickTakeover || hasTransactions,
            checkpointEvents);
    return new ProbedSubscription(SubscriptionControl.start(system, consumer, from));
  }
}
