// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The stored state of one instance. The test can delay single operations, or let them fail. */
final class MemoryStore {
  enum Operation {
    TAKE,
    READ,
    CHECKPOINT,
    PARK
  }

  private final Map<Operation, Queue<CompletableFuture<Void>>> delayed =
      new EnumMap<>(Operation.class);
  private final Map<Operation, CompletableFuture<Void>> late = new EnumMap<>(Operation.class);
  private final Set<Operation> lost = EnumSet.noneOf(Operation.class);
  private final List<Progress> written = new ArrayList<>();
  private final List<ParkedEvent> parked = new ArrayList<>();
  private Subscription subscription =
      new Subscription(1, UUID.randomUUID(), FeedPosition.BEGINNING, false, 0, 0);
  private @Nullable Object owner;
  private int beats;
  private int readsOfReports;

  /** Delays the next such operation until the future completes. A failure has no effect. */
  CompletableFuture<Void> delay(Operation operation) {
    CompletableFuture<Void> permission = new CompletableFuture<>();
    delayed.computeIfAbsent(operation, any -> new ArrayDeque<>()).add(permission);
    return permission;
  }

  /** The next such operation takes effect, and answers when the future completes. */
  CompletableFuture<Void> delayAnswer(Operation operation) {
    CompletableFuture<Void> permission = new CompletableFuture<>();
    late.put(operation, permission);
    return permission;
  }

  void fail(Operation operation, int times) {
    for (int i = 0; i < times; i++) {
      delay(operation).completeExceptionally(new IllegalStateException("no quorum"));
    }
  }

  /** The next such operation takes effect, and fails. */
  void loseAnswer(Operation operation) {
    lost.add(operation);
  }

  void setPaused(boolean paused) {
    subscription =
        new Subscription(1, subscription.generation(), subscription.beginning(), paused, 0, 0);
  }

  void reset() {
    subscription =
        new Subscription(1, UUID.randomUUID(), FeedPosition.BEGINNING, subscription.paused(), 0, 0);
  }

  /** Asks for another number of instances; 0 withdraws it. */
  void setNextInstances(int next) {
    subscription =
        new Subscription(1, subscription.generation(), subscription.beginning(), false, 0, next);
  }

  /** How often a report was read. That always fails. */
  int readsOfReports() {
    return readsOfReports;
  }

  UUID generation() {
    return subscription.generation();
  }

  List<ParkedEvent> parked() {
    return parked;
  }

  private List<ParkedEvent> parked(long fromVersion, long toVersion) {
    return parked.stream()
        .filter(event -> event.version() >= fromVersion && event.version() <= toVersion)
        .toList();
  }

  /** All progress that was stored, the last at the end. */
  List<Progress> written() {
    return written;
  }

  Progress last() {
    return written.get(written.size() - 1);
  }

  /** Where the next owner begins. */
  FeedOffset offset() {
    return written.isEmpty() || !last().generation().equals(subscription.generation())
        ? subscription.beginning()
        : last().offset();
  }

  private <T> CompletionStage<T> answer(Operation operation, Supplier<T> effect) {
    if (lost.remove(operation)) {
      var _ = effect.get();
      return CompletableFuture.failedFuture(new TimeoutException("no answer"));
    }
    CompletableFuture<Void> answered = late.remove(operation);
    if (answered != null) {
      T result = effect.get();
      return answered.thenApply(permitted -> result);
    }
    Queue<CompletableFuture<Void>> permissions = delayed.get(operation);
    return permissions == null || permissions.isEmpty()
        ? CompletableFuture.completedFuture(effect.get())
        : permissions.remove().thenApply(permitted -> effect.get());
  }

  Subscription definition() {
    return subscription;
  }

  /** How often a pulse has beaten. */
  int beats() {
    return beats;
  }

  SubscriptionStore proxy() {
    return (SubscriptionStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {SubscriptionStore.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "take" -> answer(Operation.TAKE, () -> take(arguments[2]));
                  case "read" -> answer(Operation.READ, () -> subscription);
                  case "checkpoint" ->
                      answer(
                          Operation.CHECKPOINT,
                          () -> arguments[2].equals(owner) && written.add((Progress) arguments[3]));
                  case "park" -> answer(Operation.PARK, () -> park((ParkedEvent) arguments[1]));
                  case "parked" ->
                      CompletableFuture.completedFuture(
                          arguments.length == 2
                              ? List.copyOf(parked)
                              : parked((long) arguments[3], (long) arguments[4]));
                  case "removeParked" ->
                      CompletableFuture.completedFuture(parked.remove(arguments[1]));
                  case "readEach" ->
                      CompletableFuture.completedFuture(Map.of("test", subscription));
                  case "isOwner" -> CompletableFuture.completedFuture(arguments[2].equals(owner));
                  case "progress" ->
                      CompletableFuture.failedFuture(
                          new TimeoutException("read " + ++readsOfReports));
                  case "beat" -> CompletableFuture.completedFuture(++beats);
                  default -> throw new AssertionError("there is one instance: " + method);
                });
  }

  private Optional<Progress> take(Object next) {
    owner = next;
    return written.isEmpty() ? Optional.empty() : Optional.of(last());
  }

  private @Nullable Void park(ParkedEvent event) {
    parked.removeIf(other ->
        other.version() == event.version() && other.generation().equals(event.generation()));
    parked.add(event);
    return null;
  }
}
