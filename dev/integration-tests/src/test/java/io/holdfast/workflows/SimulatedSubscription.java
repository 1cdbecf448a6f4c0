// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.handler.PositionLog;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.workflows.SimulatedStore.Bug;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A manager's subscription as positions in a list of events. It lags, parks, and is reset. */
final class SimulatedSubscription implements Host {
  private record Waiter(int position, CompletableFuture<List<UnhandledEvents>> result) {}

  private final List<StreamDomainEvent<?>> feed;
  private final Random random;
  private final Bug bug;
  private final List<Waiter> waiters = new ArrayList<>();
  private int passed;

  /** The positions of the parked events. */
  final NavigableSet<Integer> parked = new TreeSet<>();

  int checkpoint;
  int resets;

  /** Begins at the end of the feed. */
  SimulatedSubscription(List<StreamDomainEvent<?>> feed, Random random, Bug bug) {
    this.feed = feed;
    this.random = random;
    this.bug = bug;
    this.checkpoint = this.passed = feed.size();
  }

  void save(PositionLog log) {
    if (bug != Bug.FORGETS_POSITIONS) {
      await(
          log.save(
              new PositionLog.Position(
                  FeedFilter.all().sliceRange(), offsetOf(checkpoint).toString(), parkedEvents())));
    }
  }

  /** As after a crash, the last position in the log may be old. */
  void reset(PositionLog log) {
    resets++;
    checkpoint = passed = 0;
    var restart =
        new PositionLog.Restart(
            FeedFilter.all().sliceRange(),
            offsetOf(bug == Bug.SKIPS_LOST_DEADLINES ? feed.size() : 0),
            /* isFromStart= */ true,
            bookmark -> completedFuture(Optional.of(FeedOffset.parse(bookmark))));
    await(log.resume(restart)).ifPresent(this::resume);
  }

  private void resume(PositionLog.Resumption resumption) {
    checkpoint = passed = positionOf(resumption.offset());
    parked.tailSet(passed).clear();
    for (UnhandledEvents events : resumption.replays()) {
      for (int i = 0; i < passed && bug != Bug.SKIPS_LOST_STEPS; i++) {
        StreamDomainEvent<?> event = feed.get(i);
        if (event.streamId().equals(events.streamId())
            && event.version() >= events.fromVersion()
            && event.version() <= events.toVersion()) {
          parked.add(i);
        }
      }
    }
  }

  private int positionOf(FeedOffset offset) {
    return IntStream.rangeClosed(0, feed.size())
        .filter(i -> offsetOf(i).equals(offset))
        .findFirst()
        .orElseThrow();
  }

  void pass(int position) {
    passed = Math.max(passed, position);
    checkpoint = random.nextInt(3) == 0 ? position : checkpoint;
  }

  boolean isBehindParked(int position) {
    String stream = feed.get(position).streamId();
    return parked.headSet(position).stream().anyMatch(i -> feed.get(i).streamId().equals(stream));
  }

  /** Returns whether any wait has ended. */
  boolean answerWaiters() {
    List<UnhandledEvents> answer = bug == Bug.OVERTAKES_PARKED_EVENTS ? List.of() : parkedEvents();
    waiters.stream()
        .filter(waiter -> waiter.position() <= passed || bug == Bug.OVERTAKES_THE_LAG)
        .forEach(waiter -> waiter.result().complete(answer));
    return waiters.removeIf(waiter -> waiter.result().isDone());
  }

  private List<UnhandledEvents> parkedEvents() {
    return parked.stream()
        .map(feed::get)
        .map(event -> new UnhandledEvents(event.streamId(), event.version(), event.version()))
        .toList();
  }

  private static FeedOffset offsetOf(int position) {
    return FeedOffset.since(Instant.ofEpochMilli(position));
  }

  @Override
  public boolean isStopped() {
    return false;
  }

  @Override
  public CompletionStage<FeedOffset> scan(FeedFilter filter, FeedOffset from, Visitor visitor) {
    for (int i = positionOf(from); i < feed.size(); i++) {
      StreamDomainEvent<?> event = feed.get(i);
      if (filter.includesStream(event.streamId())
          && !visitor.visit(event.streamId(), event.version(), Optional.of(event))) {
        return completedFuture(offsetOf(i + 1));
      }
    }
    return completedFuture(offsetOf(feed.size()));
  }

  @Override
  public CompletionStage<List<UnhandledEvents>> unhandled() {
    return completedFuture(parkedEvents());
  }

  @Override
  public CompletionStage<List<UnhandledEvents>> awaitPassed() {
    Waiter waiter = new Waiter(feed.size(), new CompletableFuture<>());
    waiters.add(waiter);
    return waiter.result();
  }

  @Override
  public CompletionStage<Optional<DiscardMeaning>> discardMeaningOf(String streamId, long version) {
    return completedFuture(Optional.empty());
  }

  @Override
  public CompletionStage<Boolean> isHandled(String streamId, long version) {
    return completedFuture(
        IntStream.range(0, passed)
            .filter(position -> !parked.contains(position))
            .mapToObj(feed::get)
            .anyMatch(event -> event.streamId().equals(streamId) && event.version() == version));
  }

  @Override
  public boolean firesDeadlines() {
    return true;
  }

  @Override
  public <T> CompletionStage<T> throughOutages(
      Supplier<? extends CompletionStage<? extends T>> call) {
    return StageFailures.caught(call);
  }

  @Override
  public CompletableFuture<?> sendingTime() {
    return random.nextInt(3) == 0 ? completedFuture(true) : new CompletableFuture<>();
  }

  @Override
  public CompletableFuture<?> answeringTime() {
    return sendingTime();
  }

  @Override
  public CompletableFuture<?> workingTime(int events) {
    return completedFuture(true);
  }

  @Override
  public Executor executor() {
    return Runnable::run;
  }
}
