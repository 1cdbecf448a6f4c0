// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.PassedOffsets;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.EventsAhead;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.RangeReads;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One call of {@code awaitPassed}. It lists the events ahead of all instances once, and then works
 * in rounds: it waits briefly for these events, and reads the parked rows. An event leaves the list
 * when it is handled, or when it or an earlier one of its stream has a row.
 */
final class PassCheck {
  private static final int CALLS_PER_ROUND = 1_000;
  private static final Duration FIRST_ROUND = Duration.ofMillis(250);

  private final LocalSubscription local;
  private final HandledCalls calls;
  private final CompletableFuture<List<UnhandledEvents>> result = new CompletableFuture<>();
  private final Map<String, AwaitedEvents> ahead = new ConcurrentHashMap<>();
  private final Map<String, UnhandledEvents> unhandled = new TreeMap<>();

  /** For slices with too many events to list, the last one. A steady lag passes it, too. */
  private final Map<SliceRange, Delivery> targets = new ConcurrentHashMap<>();

  private volatile String obstacle = "the feed or a database is slow to answer";

  private final HandledPlaces known;

  /** By instance, the last event that is listed. */
  private final Map<Integer, Delivery> lastListed = new ConcurrentHashMap<>();

  PassCheck(LocalSubscription local, HandledCalls calls, HandledPlaces known) {
    this.known = known;
    this.local = local;
    this.calls = calls;
  }

  /** The events that have rows now. */
  CompletionStage<List<UnhandledEvents>> list() {
    return local.read().thenCompose(this::readRows);
  }

  CompletionStage<List<UnhandledEvents>> await(Duration timeout) {
    local.clocks().onTimeout(result, timeout, () -> result.completeExceptionally(late(timeout)));
    run(begin());
    return result;
  }

  private NotHandledException late(Duration timeout) {
    String message =
        "subscription '%s' has not passed all events within %s ms: %s"
            .formatted(local.name(), timeout.toMillis(), obstacle);
    return new NotHandledException(
        SubscriptionFailures.ALL_STREAMS, 0, State.UNKNOWN, /* lag= */ null, message);
  }

  private void run(CompletionStage<?> step) {
    step.whenComplete((done, failure) -> {
      if (failure != null) {
        result.completeExceptionally(
            SubscriptionFailures.of(local.name(), Stages.unwrap(failure), /* isChange= */ false));
      }
    });
  }

  private CompletionStage<Void> begin() {
    ahead.clear();
    lastListed.clear();
    unhandled.clear();
    return local
        .read()
        .thenCompose(row ->
            Stages.results(row.instances(), instance -> listAhead(row, instance))
                .thenAccept(listed ->
                    run(listed.contains(false) ? beginLater() : round(row, FIRST_ROUND))));
  }

  private CompletionStage<Void> beginLater() {
    return local
        .clocks()
        .pause(local.settings().pollInterval())
        .thenCompose(over -> result.isDone() ? completedFuture(null) : begin());
  }

  /** False if the list is incomplete. */
  private CompletionStage<Boolean> listAhead(Subscription row, int instance) {
    return local
        .report(instance)
        .thenCompose(reported -> local.progress().read(row, instance, reported))
        .thenCompose(position ->
            position.isEmpty() // The number of instances is changing.
                ? completedFuture(false)
                : listAhead(row, instance, position.get().offset()));
  }

  private CompletionStage<Boolean> listAhead(Subscription row, int instance, FeedOffset offset) {
    RangeReads reads = local.reads(row, instance);
    Delivery target = targets.get(reads.slices());
    if (target != null && PassedOffsets.hasPassed(offset, HandledPlaces.placeOf(local, target))) {
      return completedFuture(true);
    }
    FeedOffset from = known.orStored(local, row, instance, offset);
    return EventsAhead.read(reads, from)
        .thenCompose(found -> {
          if (!found.lag().atLeast()) {
            ahead.putAll(found.events());
            found.last().ifPresent(event -> lastListed.put(instance, event));
            return completedFuture(true);
          }
          known.forget(instance); // That place may be the cause, if it has expired.
          obstacle = "an instance is far behind, or cannot read an event; see its status";
          return target == null ? findTarget(reads, offset) : completedFuture(false);
        });
  }

  private CompletionStage<Boolean> findTarget(RangeReads reads, FeedOffset offset) {
    return reads
        .scan(
            offset,
            event -> {
              targets.put(reads.slices(), event);
              return !result.isDone();
            })
        .thenApply(done -> false);
  }

  private CompletionStage<Void> round(Subscription row, Duration wait) {
    List<AwaitedEvents> some = ahead.values().stream().limit(CALLS_PER_ROUND).toList();
    int before = ahead.size();
    CompletionStage<?> over = local.clocks().pause(wait);
    return Stages.all(some, events -> awaitHandled(events.in(row.generation()), wait))
        .thenCompose(asked -> readRows(row))
        .thenAccept(found -> {
          // After a reset, an instance removes a row before it handles the event again.
          if (!local.definition().generation().equals(row.generation())) {
            run(beginLater());
          } else if (ahead.isEmpty()) {
            if (found.isEmpty()) { // Otherwise, an event may still be ahead, behind a parked one.
              known.add(local, row, lastListed);
            }
            result.complete(found);
          } else if (!result.isDone()) {
            Duration longer = local.settings().pollInterval().plus(FIRST_ROUND);
            run(
                ahead.size() < before
                    ? round(row, FIRST_ROUND)
                    : over.thenCompose(waited -> round(row, longer)));
          }
        });
  }

  private CompletionStage<?> awaitHandled(AwaitedEvents events, Duration wait) {
    return calls
        .await(events, wait)
        .handle((handled, failure) -> {
          if (failure == null) {
            ahead.remove(events.streamId());
          } else {
            obstacle = String.valueOf(Stages.unwrap(failure).getMessage());
          }
          return events;
        });
  }

  /** Reads the subscription's definition again afterwards. */
  private CompletionStage<List<UnhandledEvents>> readRows(Subscription row) {
    return local
        .parked(row)
        .withRetried()
        .thenApply(rows -> {
          rows.forEach(this::remember);
          return List.copyOf(unhandled.values());
        });
  }

  private void remember(ParkedEvent row) {
    String stream = row.streamId();
    Optional<AwaitedEvents> awaited =
        Optional.ofNullable(ahead.get(stream)).filter(it -> it.toVersion() >= row.version());
    long to = awaited.map(AwaitedEvents::toVersion).orElse(row.version());
    unhandled.merge(
        stream,
        new UnhandledEvents(stream, row.version(), to),
        (a, b) ->
            new UnhandledEvents(
                stream,
                Math.min(a.fromVersion(), b.fromVersion()),
                Math.max(a.toVersion(), b.toVersion())));
    awaited.ifPresent(it -> ahead.remove(stream));
    awaited
        .filter(it -> it.fromVersion() < row.version())
        .map(it -> new AwaitedEvents(stream, it.fromVersion(), row.version() - 1, 0))
        .ifPresent(earlier -> ahead.put(stream, earlier));
  }
}
