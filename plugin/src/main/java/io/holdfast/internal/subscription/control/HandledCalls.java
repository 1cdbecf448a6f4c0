// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.handler.DeferredEvents;
import io.holdfast.internal.subscription.handler.EventConsumer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@code awaitHandled} on this node: checks the events, and limits the number of calls.
 * The {@link CallerActor} then waits until they are handled. Thread-safe.
 */
final class HandledCalls {
  private static final int MAX_CALLS = 10_000;
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  /** The actor times its calls out. A call that never reaches it fails this much later. */
  static final Duration GRACE = Duration.ofSeconds(1);

  private final Clocks clocks;
  private final CompletableFuture<?> ended;
  private final EventConsumer consumer;

  /** The filter for appended events, with the types that upcasters may turn into wanted ones. */
  private final FeedFilter storedFilter;

  private final CompletionStage<Consumer<WaitingCalls.Call>> actor;

  /** The generation that this node's last reset began. Calls carry it, so no older one answers. */
  private volatile @Nullable UUID generation;

  /** For each call that waits, an action that fails it because the subscription has stopped. */
  private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();

  /**
   * @param actor takes the calls; completes when the subscription is started
   * @param ended completes when the subscription has stopped on this node
   */
  HandledCalls(
      EventConsumer consumer,
      CompletionStage<Consumer<WaitingCalls.Call>> actor,
      Clocks clocks,
      CompletableFuture<?> ended) {
    this.clocks = clocks;
    this.ended = ended;
    this.consumer = consumer;
    FeedFilter filter = consumer.filter();
    this.storedFilter =
        TypeSelection.of(Destination.internalsOf(consumer.store()).typeChanges(), filter)
            .stored(filter);
    this.actor = actor;
    var _ = ended.thenRun(() -> waiting.forEach(Runnable::run));
  }

  /** This node has reset the subscription. Later calls wait until events are handled again. */
  void reset(UUID latestGeneration) {
    generation = latestGeneration;
  }

  /** Waits for those events of an append that match the filter. */
  CompletionStage<Void> await(List<? extends StreamDomainEvent<?>> appended, Duration timeout) {
    check(timeout);
    Optional<AwaitedEvents> events = AwaitedEvents.of(appended, storedFilter);
    return events.isEmpty()
        ? completedFuture(null)
        : awaitStored(events.get().in(generation), timeout, consumer.deferredEvents());
  }

  /** Waits until the subscription has passed stored events, even if its handler defers them. */
  CompletionStage<Void> await(AwaitedEvents events, Duration timeout) {
    return awaitStored(events, timeout, Optional.empty());
  }

  /** The events are known to be stored, so their stream's version need not be read. */
  private CompletionStage<Void> awaitStored(
      AwaitedEvents events, Duration timeout, Optional<DeferredEvents> deferred) {
    return submit(
        events, timeout, /* isWanted= */ true, deferred, () -> completedFuture(events.toVersion()));
  }

  /** Waits for an event, after a check that it is stored. */
  CompletionStage<Void> await(String streamId, long version, Duration timeout) {
    check(timeout);
    if (version < 1) {
      throw new IllegalArgumentException(
          "version %s of stream '%s': must be at least 1".formatted(version, streamId));
    }
    var event = new AwaitedEvents(streamId, version, version, /* recordedAtMillis= */ 0);
    boolean isWanted = consumer.filter().includesStream(streamId);
    return submit(
        event.in(generation),
        timeout,
        isWanted,
        consumer.deferredEvents().filter(any -> isWanted),
        () -> streamVersion(streamId, version));
  }

  /** Only a linearizable read can tell that an event is not stored. */
  private CompletionStage<Long> streamVersion(String streamId, long expected) {
    EventStore store = consumer.store();
    return store
        .getStreamVersion(streamId, ReadConsistency.OWNER)
        .thenCompose(seen ->
            seen >= expected
                ? completedFuture(seen)
                : store.getStreamVersion(streamId, ReadConsistency.LINEARIZABLE));
  }

  static void check(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "timeout %s: must be positive, and at most %s".formatted(timeout, MAX_TIMEOUT));
    }
  }

  /**
   * Passes a call to the actor, if the stream's version shows that its events are stored.
   *
   * @param isWanted false if the filter excludes the stream; the events then need only be stored
   */
  private CompletionStage<Void> submit(
      AwaitedEvents events,
      Duration timeout,
      boolean isWanted,
      Optional<DeferredEvents> deferred,
      Supplier<CompletionStage<Long>> streamVersion) {
    if (isWanted && waiting.size() >= MAX_CALLS) {
      String details =
          String.format(
              Locale.ROOT,
              "%,d calls wait on this node already, the maximum; try again later",
              MAX_CALLS);
      return CompletableFuture.failedFuture(failure(Reason.TOO_MANY_CALLS, events, details, null));
    }
    CompletableFuture<Void> result = new CompletableFuture<>();
    String stopped = "it is stopped on this node, or the actor system has ended";
    Runnable failAsStopped =
        () -> result.completeExceptionally(failure(Reason.UNAVAILABLE, events, stopped, null));
    waiting.add(failAsStopped);
    if (ended.isDone()) {
      failAsStopped.run();
    }
    CompletableFuture<Void> passed =
        deferred.map(it -> untilPassed(it, events, timeout, result)).orElse(result);
    passOnIfStored(new WaitingCalls.Call(events, timeout, passed), isWanted, streamVersion.get());
    clocks.onTimeout(
        result,
        timeout.plus(GRACE),
        () ->
            result.completeExceptionally(
                passed.isDone()
                    ? stillDeferred(
                        events, timeout, "the handler may have deferred it, and gave no answer")
                    : noActor(events, timeout)));
    return afterLeaving(result, failAsStopped);
  }

  /**
   * Returns a future for the subscription's part of a wait. The handler gets the rest of the time.
   */
  private CompletableFuture<Void> untilPassed(
      DeferredEvents deferred,
      AwaitedEvents events,
      Duration timeout,
      CompletableFuture<Void> result) {
    Clocks.Moment began = clocks.now();
    CompletableFuture<Void> passed = new CompletableFuture<>();
    var _ =
        passed
            .thenCompose(done ->
                deferred.await(
                    events.streamId(),
                    events.fromVersion(),
                    events.toVersion(),
                    clocks.remaining(timeout, began)))
            .whenComplete((cause, failure) -> {
              if (failure != null) {
                Throwable thrown = Stages.unwrap(failure);
                result.completeExceptionally(
                    thrown instanceof NotHandledException ? thrown : unavailable(events, thrown));
              } else if (cause.isPresent()) {
                result.completeExceptionally(stillDeferred(events, timeout, cause.get()));
              } else {
                result.complete(null);
              }
            });
    return passed;
  }

  private NotHandledException stillDeferred(AwaitedEvents events, Duration timeout, String cause) {
    return WaitingCalls.timedOut(consumer.name(), events, timeout, State.RUNNING, null, cause);
  }

  /** The caller learns the result only when its call no longer counts against the limit. */
  private CompletionStage<Void> afterLeaving(CompletionStage<Void> result, Runnable failAsStopped) {
    CompletableFuture<Void> afterRemoval = new CompletableFuture<>();
    var _ =
        result.whenComplete((done, failure) -> {
          waiting.remove(failAsStopped);
          Stages.complete(afterRemoval, null, failure);
        });
    return afterRemoval;
  }

  private void passOnIfStored(
      WaitingCalls.Call call, boolean isWanted, CompletionStage<Long> streamVersion) {
    Consumer<WaitingCalls.Call> completeAtOnce = unwanted -> unwanted.result().complete(null);
    CompletionStage<Consumer<WaitingCalls.Call>> next =
        isWanted ? actor : completedFuture(completeAtOnce);
    AwaitedEvents events = call.events();
    streamVersion
        .thenAcceptBoth(
            next,
            (version, receiver) -> {
              if (version >= events.toVersion()) {
                receiver.accept(call);
              } else {
                call.result().completeExceptionally(notStored(events, version));
              }
            })
        .exceptionally(failure -> {
          call.result().completeExceptionally(unavailable(events, Stages.unwrap(failure)));
          return null;
        });
  }

  private NotHandledException notStored(AwaitedEvents events, long streamVersion) {
    String details =
        "the stream is at version %s; pass the version that an append or a command has returned"
            .formatted(streamVersion);
    boolean lacksEntityType = FeedFilter.entityTypeOf(events.streamId()).isEmpty();
    if (streamVersion == 0 && lacksEntityType) {
      Set<String> types = storedFilter.conditions().getOrDefault("entityType", Set.of("Type"));
      details =
          "the stream never had an event; if this is the id of an entity, pass the whole stream id, such as '%s|%s', or the result of the append or command"
              .formatted(types.iterator().next(), events.streamId());
    }
    return failure(Reason.NOT_STORED, events, details, null);
  }

  private NotHandledException unavailable(AwaitedEvents events, Throwable cause) {
    return failure(Reason.UNAVAILABLE, events, String.valueOf(cause.getMessage()), cause);
  }

  private NotHandledException failure(
      Reason reason, AwaitedEvents events, String details, @Nullable Throwable cause) {
    return new NotHandledException(
        reason,
        events.streamId(),
        events.toVersion(),
        "cannot wait until subscription '%s' has handled event %s of stream '%s': %s"
            .formatted(consumer.name(), events.toVersion(), events.streamId(), details),
        cause);
  }

  private NotHandledException noActor(AwaitedEvents events, Duration timeout) {
    String details = "the subscription is not started yet, or Cassandra does not answer";
    return WaitingCalls.timedOut(consumer.name(), events, timeout, State.UNKNOWN, null, details);
  }
}
