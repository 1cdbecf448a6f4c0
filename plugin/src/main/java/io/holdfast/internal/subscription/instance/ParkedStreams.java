// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.Delivery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The parked events of one instance, as its failure policy needs them. Thread-safe.
 *
 * <p>Under an ordered policy, no event goes to the handler while an earlier one of its stream is
 * parked. Only the instance adds events, and anybody may remove them. So it remembers a lower bound
 * for the parked versions of each stream, and reads the rows before it decides on an event at or
 * above that bound.
 *
 * <p>If the first parked event of a stream has never failed, its predecessor was replayed or
 * discarded. The instance then has the stream replayed, and adds nothing to it, so that even a busy
 * stream gets free. The same goes for an event that was deferred for another build, once the builds
 * have changed.
 */
final class ParkedStreams {
  /** The listings become rarer by one look for each this many events. */
  private static final int EVENTS_PER_LOOK = 200;

  /** The looks between two listings under a policy without order. */
  private static final int UNORDERED_LOOKS = 10;

  private static final int UNCOUNTED_LOOKS = 600;

  private final InstanceStore store;
  private final FailurePolicy policy;
  private final Function<List<ParkedEvent>, CompletionStage<?>> replay;
  private final Predicate<ParkedEvent> isDeferred;
  private final Map<String, Long> lowest = new ConcurrentHashMap<>();
  private final AtomicInteger added = new AtomicInteger();
  private final AtomicBoolean isReplaying = new AtomicBoolean();

  /** The size of the last listing, less the events that were added before it began. */
  private volatile int others;

  /** Whether too many events were removed to list the others. Any stream may then have some. */
  private volatile boolean isUncounted;

  private volatile boolean isListed;
  private final AtomicInteger looksLeft = new AtomicInteger();

  ParkedStreams(
      InstanceStore store,
      Function<List<ParkedEvent>, CompletionStage<?>> replay,
      Predicate<ParkedEvent> isDeferred) {
    this.store = store;
    this.policy = store.handling().policy();
    this.replay = replay;
    this.isDeferred = isDeferred;
  }

  FailurePolicy policy() {
    return policy;
  }

  /** The number of parked events. It includes those that were removed since the last listing. */
  int count() {
    return others + added.get();
  }

  boolean hasRoom() {
    return hasRoomUnder(policy);
  }

  /** A rollback is no failure, so it parks under every policy. */
  boolean hasRoomToDefer() {
    return hasRoomUnder(policy.maxParked() == 0 ? FailurePolicy.parkStream() : policy);
  }

  private boolean hasRoomUnder(FailurePolicy bound) {
    return !bound.keepsOrder() || (!isUncounted && count() < bound.maxParked());
  }

  /**
   * Whether the event is replayed without an operator, as soon as it is the first of its stream.
   */
  boolean isDue(ParkedEvent event) {
    return event.attempts() == 0 && !isDeferred.test(event);
  }

  /**
   * Reads the events, as {@code ParkedRows.ofInstance} does. This must precede the first delivery.
   */
  CompletionStage<Optional<List<ParkedEvent>>> list() {
    int before = added.get();
    return store
        .rows()
        .ofInstance(store.instance())
        .thenApply(
            found -> {
              found.ifPresent(
                  events -> {
                    events.forEach(this::remember);
                    others = events.size() - before;
                  });
              isUncounted = found.isEmpty();
              isListed = true;
              return found;
            });
  }

  private void remember(ParkedEvent event) {
    if (policy.keepsOrder()) {
      lowest.merge(event.streamId(), event.version(), Math::min);
    }
  }

  CompletionStage<Void> add(ParkedEvent event) {
    remember(event);
    return store.park(event).thenRun(added::incrementAndGet);
  }

  /** Whether the event needs {@link #ahead}. */
  boolean mayHold(Delivery event) {
    return policy.keepsOrder()
        && (isUncounted
            || event.version() >= lowest.getOrDefault(event.streamId(), Long.MAX_VALUE));
  }

  /**
   * The first parked event of an event's stream, unless it is a later one. Call it for one event at
   * a time.
   */
  CompletionStage<Optional<ParkedEvent>> ahead(Delivery event) {
    String stream = event.streamId();
    long from = lowest.getOrDefault(stream, 1L);
    return store
        .parked(stream, from, from)
        .thenCompose(
            found ->
                found.isEmpty()
                    ? store.parked(stream, from + 1, Long.MAX_VALUE)
                    : completedFuture(found))
        .thenApply(
            found -> {
              lowest.remove(stream, from);
              Optional<ParkedEvent> first = found.stream().findFirst();
              first.ifPresent(this::remember);
              return first.filter(
                  parked ->
                      parked.version() < event.version()
                          || (parked.version() == event.version()
                              && parked.part().orElse(0) <= event.part()));
            });
  }

  /** Has a stream replayed in the background, from its first parked event on. */
  void free(ParkedEvent first) {
    replayUnlessBusy(() -> store.parked(first.streamId(), first.version(), Long.MAX_VALUE));
  }

  private void replayUnlessBusy(Supplier<CompletionStage<List<ParkedEvent>>> events) {
    if (isReplaying.compareAndSet(false, true)) {
      // After a failure, a later look finds the events again.
      events
          .get()
          .thenCompose(found -> replay.apply(found).thenAccept(done -> {}))
          .whenComplete((done, failure) -> isReplaying.set(false));
    }
  }

  /**
   * Notices removed events. Must be called in each poll interval. Reads nothing while no event is
   * parked.
   *
   * @param mayReplay whether a stream may be replayed from this event on
   */
  void look(Predicate<ParkedEvent> mayReplay) {
    if ((isListed && !isUncounted && count() == 0) || looksLeft.getAndDecrement() > 0) {
      return;
    }
    looksLeft.set(Integer.MAX_VALUE);
    list()
        .whenComplete(
            (found, failure) ->
                looksLeft.set(
                    isUncounted
                        ? UNCOUNTED_LOOKS
                        : count() / EVENTS_PER_LOOK + (policy.keepsOrder() ? 0 : UNORDERED_LOOKS)))
        .thenAccept(
            found -> {
              List<ParkedEvent> waiting =
                  found.orElse(List.of()).stream()
                      .filter(event -> policy.keepsOrder() || isDue(event))
                      .collect(Collectors.groupingBy(ParkedEvent::streamId))
                      .values()
                      .stream()
                      .filter(stream -> isDue(stream.get(0)) && mayReplay.test(stream.get(0)))
                      .flatMap(List::stream)
                      .toList();
              if (!waiting.isEmpty()) {
                replayUnlessBusy(() -> completedFuture(waiting));
              }
            });
  }
}
