// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.metrics.SubscriptionMeters;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.ManualLoop;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.handler.EventHandling;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.SubscriptionNode;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscription.progress.ProgressStores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/** An instance whose storage, feed, handler and clock belong to the test. */
final class TestInstance {
  static final SubscriptionSettings SETTINGS =
      new SubscriptionSettings(
          5,
          Duration.ofSeconds(1),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          3,
          Duration.ofMillis(100),
          Duration.ofSeconds(10),
          "");

  /** How long a question waits. */
  static final Duration WAIT_TIME = Duration.ofSeconds(5);

  private final ManualLoop loop = new ManualLoop();
  private final List<List<Long>> batches = new ArrayList<>();
  private final List<Long> handled = new ArrayList<>();
  private final List<String> stuck = new ArrayList<>();
  private final Map<Long, Throwable> failures = new HashMap<>();
  private final InstanceRunner instance;
  private boolean isHeld;
  private @Nullable CompletableFuture<Done> call;

  TestInstance(MemoryStore store, MemoryFeed feed) {
    instance = create(store, feed, EventHandling.inBatches(feed.maxBatch(), this::handle));
    loop.run();
  }

  /** An instance with another handler. The methods that concern the handler have no effect. */
  TestInstance(MemoryStore store, MemoryFeed feed, TransactionalFeedHandler handler) {
    instance = create(store, feed, EventHandling.inTransactions(feed.maxBatch(), handler));
    loop.run();
  }

  private InstanceRunner create(MemoryStore store, MemoryFeed feed, EventHandling handling) {
    SubscriptionNode node =
        new SubscriptionNode(
            "test",
            "node",
            /* failedOver= */ Optional::empty,
            SETTINGS,
            store.proxy(),
            loop.clocks(),
            UUID::randomUUID,
            () -> false,
            loop::hasEnded,
            (problem, text) -> {
              if (problem == Problem.SUBSCRIPTION_STUCK) {
                stuck.add(text);
              }
            });
    return new InstanceRunner(
        new LocalSubscription(
            ProgressStores::of,
            node,
            new EventConsumer("test", 1, FeedFilter.all(), handling, feed.store()),
            feed,
            () -> new SubscriptionMeters("store", "test"),
            store.definition()),
        loop,
        0,
        events -> new CompletableFuture<Void>(),
        isReplaced -> end());
  }

  private CompletionStage<Done> handle(List<FeedEvent> events) {
    List<Long> versions = events.stream().map(event -> event.event().version()).toList();
    if (call != null && !call.isDone()) {
      throw new AssertionError("a second call of the handler, for events " + versions);
    }
    batches.add(versions);
    CompletableFuture<Done> result = new CompletableFuture<>();
    call = result;
    if (!isHeld) {
      complete(versions, result);
    }
    return result;
  }

  private void complete(List<Long> versions, CompletableFuture<Done> result) {
    for (Long version : versions) {
      if (failures.containsKey(version)) {
        result.completeExceptionally(failures.get(version));
        return;
      }
    }
    handled.addAll(versions);
    result.complete(Done.getInstance());
  }

  /** The versions that the handler was called with. */
  List<Long> calls() {
    return batches.stream().flatMap(List::stream).toList();
  }

  /** The versions of each call. */
  List<List<Long>> batches() {
    return batches;
  }

  /** The versions at which the handler succeeded. */
  List<Long> handled() {
    return handled;
  }

  /** The reports that the instance makes no progress. */
  List<String> stuck() {
    return stuck;
  }

  /** Lets the handler fail at an event. */
  void refuse(long version) {
    refuse(version, new IllegalArgumentException("refused " + version));
  }

  void refuse(long version, Throwable failure) {
    failures.put(version, failure);
  }

  /** Lets calls of the handler wait for {@link #release}. */
  void holdCalls() {
    isHeld = true;
  }

  /** Completes the call that waits. Later calls complete immediately. */
  void release() {
    isHeld = false;
    if (call != null && !call.isDone()) {
      complete(batches.get(batches.size() - 1), call);
    }
    loop.run();
  }

  /** Asks whether events are handled. The answers are added to the list. */
  List<HandledAnswer> ask(long fromVersion, long toVersion) {
    return ask(new AwaitedEvents("s", fromVersion, toVersion, 0));
  }

  List<HandledAnswer> ask(AwaitedEvents events) {
    List<HandledAnswer> answers = new ArrayList<>();
    instance.ask(events, WAIT_TIME, answers::add);
    loop.run();
    return answers;
  }

  List<HandledAnswer> ask(long version) {
    return ask(version, version);
  }

  void pass(Duration time) {
    loop.pass(time);
  }

  /** Runs everything that is ready now. */
  void run() {
    loop.run();
  }

  /** Ends the instance without notice, like a crash, or like its actor when it has stopped. */
  void end() {
    loop.end();
    instance.close();
  }

  void stop() {
    instance.stop();
    loop.run();
  }

  boolean hasEnded() {
    return loop.hasEnded();
  }
}
