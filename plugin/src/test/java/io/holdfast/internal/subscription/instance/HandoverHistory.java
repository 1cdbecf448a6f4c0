// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.EventConsumer;
import io.holdfast.internal.subscription.EventHandling;
import io.holdfast.internal.subscription.InstanceHandler;
import io.holdfast.internal.subscription.ManualLoop;
import io.holdfast.internal.subscription.MemorySubscriptions;
import io.holdfast.internal.subscription.RetryWarnings;
import io.holdfast.internal.subscription.SubscriptionSettings;
import io.holdfast.internal.subscription.instance.HandoverSearchTest.Bug;
import io.holdfast.internal.subscription.store.ParkedRows;
import io.holdfast.internal.subscription.store.SubscriptionStore;
import io.holdfast.internal.subscription.store.SubscriptionStore.Progress;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/** One history of {@link HandoverSearchTest}, with real instances. */
final class HandoverHistory implements TransactionalFeedHandler {
  private static final String NAME = "test";
  private static final SubscriptionSettings SETTINGS =
      new SubscriptionSettings(
          5,
          Duration.ofSeconds(1),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          1_000,
          Duration.ofMillis(100),
          Duration.ofSeconds(1),
          "");

  private final Random random;
  private final Bug bug;
  private final boolean inTransactions;

  /** Without faults, not even a handler without transactions gets an event twice. */
  private final boolean hasFaults;

  private final SubscriptionStore stored =
      new MemorySubscriptions(
          proxy(EventStore.class, (self, method, values) -> completedFuture(values[0])));
  private final SubscriptionStore remote =
      proxy(SubscriptionStore.class, (self, method, values) -> later(() -> invoke(method, values)));

  private final List<StreamDomainEvent<?>> log = new ArrayList<>();
  private final Map<String, Long> versions = new HashMap<>();
  private final Map<String, Long> handled = new HashMap<>();
  private final Map<Integer, String> offsets = new HashMap<>();
  private final List<String> wrong = new ArrayList<>();
  private final List<Runnable> inFlight = new ArrayList<>();

  /** Requests that take far longer than others. */
  private final List<Runnable> stalled = new ArrayList<>();

  private final List<Node> nodes = new ArrayList<>();
  private boolean isSettling;

  HandoverHistory(long seed, Bug bug) {
    this.random = new Random(seed * 7_919);
    this.bug = bug;
    this.inTransactions = seed % 3 == 0;
    this.hasFaults = seed % 3 != 1;
    stored.register(NAME, 2, FeedOffset.beginning());
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private Object invoke(Method method, Object[] values) {
    try {
      Object result =
          ((CompletionStage<?>) method.invoke(stored, values)).toCompletableFuture().join();
      return bug == Bug.NO_WAITING && method.getName().equals("progress")
          ? ((Optional<?>) result)
              .map(Progress.class::cast)
              .map(
                  any ->
                      new Progress(
                          any.generation(), any.offset(), Progress.HANDED_OVER, 0, null, any.at()))
          : result;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private boolean isFault() {
    return hasFaults && !isSettling && random.nextInt(25) == 0;
  }

  /** A request, whose effect and answer come in later steps. */
  private <T> CompletionStage<T> later(Supplier<T> effect) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    send(
        () -> {
          try {
            mayFail();
            T result = effect.get();
            mayFail();
            send(() -> answer.complete(result));
          } catch (IllegalStateException e) {
            answer.completeExceptionally(e);
          }
        });
    return answer;
  }

  private void send(Runnable message) {
    (isFault() ? stalled : inFlight).add(message);
  }

  private void mayFail() {
    if (isFault()) {
      throw new IllegalStateException("no answer");
    }
  }

  private Subscription definition() {
    return stored.read(NAME).toCompletableFuture().join();
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      step();
    }
    isSettling = true;
    inFlight.addAll(stalled);
    for (int i = 0;
        i < 100 * steps && (definition().isRescaling() || !handled.equals(versions));
        i++) {
      work();
    }
    assertThat(wrong).isEmpty();
    assertThat(handled).as("the last version of each stream").isEqualTo(versions);
    assertThat(definition().isRescaling()).isFalse();
  }

  private void step() {
    int choice = random.nextInt(200);
    if (choice < 8) {
      String stream = "s" + random.nextInt(12);
      long version = versions.merge(stream, 1L, Long::sum);
      log.add(
          new StreamDomainEvent<>("id", stream, "Counted", version, 0, 0, EventMetadata.empty()));
    } else if (choice < 10 && !definition().isRescaling()) {
      stored.requestInstances(NAME, 1 << random.nextInt(3));
    } else if (choice == 10 && hasFaults && !nodes.isEmpty()) {
      Node node = nodes.get(random.nextInt(nodes.size()));
      switch (random.nextInt(3)) {
        case 0 -> node.loop.end();
        case 1 -> node.isGivenUp = true;
        default -> node.instance.stop();
      }
    } else if (choice < 14 && !stalled.isEmpty()) {
      inFlight.add(stalled.remove(random.nextInt(stalled.size())));
    } else {
      work();
    }
  }

  private void work() {
    nodes.removeIf(node -> node.loop.hasEnded());
    int number = random.nextInt(definition().instances());
    if (nodes.stream().noneMatch(node -> node.number == number && !node.isGivenUp)) {
      nodes.add(new Node(number, definition()));
    }
    Node node = nodes.get(random.nextInt(nodes.size()));
    if (!inFlight.isEmpty() && random.nextInt(4) > 0) {
      inFlight.remove(random.nextInt(inFlight.size())).run();
    } else if (random.nextBoolean()) {
      node.deliver.run();
    } else if (node.frozenIn != null) {
      node.mayWake();
    } else {
      node.loop.pass(Duration.ofMillis(random.nextInt(1_500)));
    }
    List.copyOf(nodes).forEach(each -> each.loop.run());
  }

  @Override
  public CompletionStage<Optional<String>> offset(int instance) {
    return later(() -> Optional.ofNullable(offsets.get(instance)));
  }

  @Override
  public CompletionStage<?> handle(FeedBatch batch) {
    return later(
        () -> {
          batch.offset().ifPresent(this::replace);
          batch.events().forEach(event -> apply(event.event()));
          return batch;
        });
  }

  private void replace(OffsetChange change) {
    if (!change.before().equals(Optional.ofNullable(offsets.get(change.instance())))) {
      throw new IllegalStateException("another offset is stored");
    }
    offsets.put(change.instance(), change.after());
  }

  private void apply(StreamDomainEvent<?> event) {
    long next = handled.getOrDefault(event.streamId(), 0L) + 1;
    if (event.version() > next || (event.version() < next && (inTransactions || !hasFaults))) {
      wrong.add(
          "stream %s has got %s in place of %s".formatted(event.streamId(), event.version(), next));
    }
    handled.merge(event.streamId(), event.version(), Math::max);
  }

  private static long position(FeedOffset offset) {
    return FeedPosition.of(offset).positionInSingleLog().orElseThrow();
  }

  /** An instance with its feed. */
  private final class Node implements InstanceFeed {
    final ManualLoop loop = new ManualLoop();
    final int number;
    final EventConsumer consumer;
    final SubscriptionInstance instance;
    Runnable deliver = () -> {};

    /** The cluster takes it for dead, and starts another one. */
    boolean isGivenUp;

    /**
     * The generation in which the node froze, just before it asked for its offset; null if it runs.
     */
    @Nullable UUID frozenIn;

    final CompletableFuture<Void> woken = new CompletableFuture<>();

    @SuppressWarnings("NullAway") // The store is not used.
    Node(int number, Subscription definition) {
      EventHandling handling =
          inTransactions
              ? EventHandling.inTransactions(1, HandoverHistory.this)
              : EventHandling.inBatches(
                  1,
                  events -> HandoverHistory.this.handle(new FeedBatch(events, Optional.empty())));
      this.number = number;
      this.consumer =
          new EventConsumer(NAME, definition.instances(), FeedFilter.all(), handling, null);
      InstanceStore owned =
          new InstanceStore(
              new ParkedRows(remote, NAME, definition), handling, number, UUID.randomUUID());
      this.instance =
          new SubscriptionInstance(
              new InstanceEnvironment(
                  NAME,
                  number,
                  consumer.instances(),
                  SETTINGS,
                  loop,
                  owned,
                  this,
                  planted(consumer.handler(number)),
                  offset -> new CompletableFuture<>(),
                  CompletableFuture::new,
                  new RetryWarnings(),
                  TestHost.withoutReplays(owned),
                  new TestHost(loop, SETTINGS.pollInterval(), problem -> {})),
              loop::end,
              next -> loop.end());
    }

    void mayWake() {
      if (isSettling || !definition().generation().equals(frozenIn)) {
        frozenIn = null;
        woken.complete(null);
      }
    }

    private CompletionStage<Void> mayFreeze() {
      if (isSettling || isGivenUp || random.nextInt(4) > 0) {
        return completedFuture(null);
      }
      isGivenUp = true;
      frozenIn = definition().generation();
      return woken;
    }

    private InstanceHandler planted(InstanceHandler real) {
      return proxy(
          InstanceHandler.class,
          (self, method, values) -> {
            String name = method.getName();
            if (bug == Bug.NO_SEAL && name.equals("seal")) {
              return real.offset();
            } else if (name.equals("offset")) {
              return mayFreeze()
                  .thenCompose(
                      awake -> {
                        if (bug == Bug.NO_NUMBER) {
                          offsets.computeIfPresent(
                              number, (key, text) -> text.replaceFirst("^[1-9]/", ""));
                        }
                        return real.offset();
                      });
            } else if (bug == Bug.NO_DIVIDING && name.equals("assign")) {
              values[2] = InstanceSlices.within((FeedOffset) values[2], new SliceRange(0, 0));
            }
            return method.invoke(real, values);
          });
    }

    @Override
    public Runnable open(
        FeedOffset from,
        Function<List<Delivery>, CompletionStage<Done>> onDelivery,
        Consumer<Throwable> onEnd) {
      AtomicInteger next = new AtomicInteger();
      AtomicBoolean isBusy = new AtomicBoolean();
      deliver =
          () -> {
            while (!isBusy.get() && next.get() < log.size()) {
              StreamDomainEvent<?> event = log.get(next.getAndIncrement());
              FeedPosition after = FeedPosition.inSingleLog(next.get() + 1L);
              int slice = FeedFilter.sliceOf(event.streamId());
              if (consumer.instanceOf(event.streamId()) == number
                  && position(InstanceSlices.within(from, new SliceRange(slice, slice)))
                      < position(after)) {
                FeedOffset offset =
                    FeedPosition.of(from)
                        .merged()
                        .map(
                            all ->
                                all.map(place -> position(place) > position(after) ? place : after))
                        .orElse(after);
                isBusy.set(true);
                onDelivery
                    .apply(List.of(new Delivery.Given(new FeedEvent(event, offset, true))))
                    .thenRun(() -> isBusy.set(false));
              }
            }
          };
      return () -> deliver = () -> {};
    }
  }
}
