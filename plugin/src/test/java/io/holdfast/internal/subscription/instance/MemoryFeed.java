// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.StoreInternals;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscription.reading.FeedReader;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A feed of one stream. The version of an event is its place in the feed, from 1. */
public final class MemoryFeed implements FeedReader {
  private final List<Delivery> events = new ArrayList<>();
  private final Set<Delivery> deleted = new HashSet<>();
  private final int maxBatch;
  private @Nullable Reading reading;
  private int openings;
  private int looks;
  private CompletableFuture<Void> look = CompletableFuture.completedFuture(null);

  /** A feed that delivers one event at a time. */
  MemoryFeed() {
    this(1);
  }

  MemoryFeed(int maxBatch) {
    this.maxBatch = maxBatch;
  }

  int maxBatch() {
    return maxBatch;
  }

  /** The offset after the event with that version. */
  static FeedOffset after(long version) {
    return FeedPosition.inSingleLog(version + 1);
  }

  void append(int count) {
    for (int i = 0; i < count; i++) {
      add(event(events.size() + 1));
    }
  }

  public static Delivery event(long version) {
    return new Delivery.Given(
        new FeedEvent(
            new StreamDomainEvent<>(
                "id-" + version, "s", "Counted", version, 0, version, EventMetadata.empty()),
            after(version),
            true));
  }

  void appendUnreadable() {
    long version = events.size() + 1L;
    UnreadableEventException failure =
        new UnreadableEventException(
            "s", version, "Counted", after(version), new IllegalStateException("no key"));
    add(new Delivery.Unreadable(failure, after(version)));
  }

  /** The event is not delivered any more. */
  void delete(long version) {
    deleted.add(events.get((int) version - 1));
  }

  int size() {
    return events.size();
  }

  private static int positionOf(FeedOffset offset) {
    return (int) ((FeedPosition) offset).positionInSingleLog().orElseThrow() - 1;
  }

  @Override
  public CompletionStage<Void> scan(
      FeedFilter filter,
      FeedOffset from,
      Function<List<Delivery>, CompletionStage<Boolean>> reader) {
    looks++;
    List<Delivery> ahead =
        events.stream().skip(positionOf(from)).filter(event -> !deleted.contains(event)).toList();
    return look.thenCompose(
        permitted -> Stages.oneByOne(ahead, event -> reader.apply(List.of(event))));
  }

  /** The methods of the event store that an instance calls. */
  EventStore store() {
    return (EventStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {EventStore.class, StoreInternals.class},
            (self, method, values) ->
                switch (method.getName()) {
                  case "knownTypes" -> Map.of();
                  case "typeChanges" -> List.of();
                  case "findOffset" -> CompletableFuture.completedFuture(after(events.size()));
                  case "readStream" ->
                      CompletableFuture.failedFuture(
                          events.get((int) ((ReadStreamOptions) values[1]).fromVersion() - 1)
                                  instanceof Delivery.Unreadable event
                              ? event.failure()
                              : new IllegalStateException("no quorum"));
                  default -> InvocationHandler.invokeDefault(self, method, values);
                });
  }

  /** Delays the answers of {@link #scan} until the future completes. */
  CompletableFuture<Void> delayLook() {
    look = new CompletableFuture<>();
    return look;
  }

  /** How often the events ahead were read. */
  int looks() {
    return looks;
  }

  private void add(Delivery delivery) {
    events.add(delivery);
    if (reading != null) {
      reading.deliver();
    }
  }

  /** Ends the present reading. */
  void fail() {
    Reading failed = reading;
    reading = null;
    if (failed != null) {
      failed.follower.ended(Optional.of(new IllegalStateException("the feed is cut")));
    }
  }

  /** Says that the present reading is held up, and tries again after a second. */
  void waits(String cause) {
    requireNonNull(reading).follower.waits(cause, Duration.ofSeconds(1));
  }

  /** How often the feed was opened. */
  int openings() {
    return openings;
  }

  boolean isOpen() {
    return reading != null;
  }

  @Override
  public Runnable follow(
      FeedFilter filter, FeedOffset from, int maxEvents, EventSelector sieve, Follower follower) {
    if (reading != null) {
      throw new AssertionError("the feed is open already");
    }
    openings++;
    Reading opened = new Reading(positionOf(from), follower);
    reading = opened;
    opened.deliver();
    return () -> {
      if (reading == opened) {
        reading = null;
      }
    };
  }

  private final class Reading {
    private final Follower follower;
    private int next;
    private boolean isBusy;

    Reading(int next, Follower follower) {
      this.next = next;
      this.follower = follower;
    }

    void deliver() {
      if (reading != this || isBusy) {
        return;
      }
      List<Delivery> batch = nextBatch();
      if (!batch.isEmpty()) {
        isBusy = true;
        follower
            .deliver(batch)
            .thenRun(() -> {
              isBusy = false;

              deliver();
            });
      }
    }

    private List<Delivery> nextBatch() {
      List<Delivery> batch = new ArrayList<>();
      while (next < events.size() && batch.size() < maxBatch) {
        Delivery event = events.get(next++);
        if (!deleted.contains(event)) {
          batch.add(event);
        }
      }
      return batch;
    }
  }
}
