// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.subscription.SubscriptionRegistry;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscriptionstore.CassandraSubscriptions;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Shows and changes the subscriptions of a store by their names, for the tool and the console. It
 * needs neither the application's code nor its cluster. A change completes when its effect was
 * seen. Thread-safe.
 *
 * <p>Stages fail, unwrapped, with a {@code RejectedException}, an {@code UnavailableException} if
 * nothing was done, or an {@code UnknownOutcomeException}.
 */
public final class SubscriptionOperations {
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

  private final SubscriptionStore store;
  private final SubscriptionSettings settings;
  private final OperatorFeed feed;
  private final Duration timeout;

  private SubscriptionOperations(
      SubscriptionStore store, SubscriptionSettings settings, OperatorFeed feed, Duration timeout) {
    this.store = store;
    this.settings = settings;
    this.feed = feed;
    this.timeout = timeout;
  }

  /** Opens the store whose sections have this path in the system's configuration. */
  public static SubscriptionOperations of(ClassicActorSystemProvider system, String path) {
    StreamReader reader = StreamReader.ofAll(system, path, CompletableFuture::toCompletableFuture);
    return new SubscriptionOperations(
        new CassandraSubscriptions(system, path),
        SubscriptionSettings.of(
            Section.ofStore(system.classicSystem().settings().config(), path)
                .section("subscription")),
        new OperatorFeed(
            system,
            reader::find,
            (filter, from) ->
                reader.readAll(filter, from).map(item -> item.event().event().timestampMillis())),
        DEFAULT_TIMEOUT);
  }

  /** Also for a store in memory. */
  public static SubscriptionOperations of(ActorSystem<?> system, EventStore events) {
    String config = Destination.internalsOf(events).config();
    if (!config.isEmpty()) {
      return of(system, config);
    }
    SubscriptionRegistry registry = SubscriptionRegistry.get(system, events);
    return new SubscriptionOperations(
        registry.store(),
        registry.settings(),
        new OperatorFeed(
            system,
            events::findOffset,
            (filter, from) -> events.readAll(filter, from).map(item -> item.event().timestamp())),
        DEFAULT_TIMEOUT);
  }

  /** Sets how long a change waits for its effect. */
  public SubscriptionOperations withTimeout(Duration time) {
    return new SubscriptionOperations(store, settings, feed, time);
  }

  /** The names of all subscriptions, without the reads of their lags. */
  public CompletionStage<List<String>> names() {
    return translated(
        SubscriptionFailures.ALL_STREAMS,
        /* isChange= */ false,
        store.findAll().thenApply(rows -> List.copyOf(rows.keySet())));
  }

  /** All subscriptions, ordered by name. */
  public CompletionStage<List<Overview>> list() {
    return list(/* countsParked= */ true);
  }

  /**
   * Like {@link #list()}.
   *
   * @param countsParked false leaves the counts null; counting reads all parked events
   */
  public CompletionStage<List<Overview>> list(boolean countsParked) {
    List<Overview> all = new ArrayList<>();
    return translated(
        SubscriptionFailures.ALL_STREAMS,
        /* isChange= */ false,
        store
            .findAll()
            .thenCompose(rows ->
                Stages.oneByOne(
                    rows.entrySet(),
                    row ->
                        new InstanceReports(nodes(row.getKey()), feed, row.getValue(), countsParked)
                            .read()
                            .thenAccept(all::add)))
            .thenApply(done -> all));
  }

  public CompletionStage<Overview> show(String name) {
    return with(
        name,
        /* isChange= */ false,
        row -> new InstanceReports(nodes(name), feed, row, /* countsParked= */ true).read());
  }

  public CompletionStage<List<ParkedEvent>> parked(String name, ParkedChoice which) {
    return with(name, /* isChange= */ false, row -> which.read(new ParkedRows(store, name, row)));
  }

  /** See {@link ParkedRows#first}. */
  public CompletionStage<ParkedRows.Listing> firstParked(String name, int limit) {
    return with(name, /* isChange= */ false, row -> new ParkedRows(store, name, row).first(limit));
  }

  public CompletionStage<ChangeResult> pause(String name) {
    return change(name, OperatorChanges::pause);
  }

  public CompletionStage<ChangeResult> resume(String name) {
    return change(name, OperatorChanges::resume);
  }

  public CompletionStage<ChangeResult> interrupt(String name) {
    return change(name, OperatorChanges::interrupt);
  }

  public CompletionStage<ChangeResult> acceptRollback(String name) {
    return change(name, OperatorChanges::acceptRollback);
  }

  public CompletionStage<ChangeResult> rescale(String name, int instances) {
    return change(name, changes -> changes.rescale(instances));
  }

  public CompletionStage<ChangeResult> reset(String name, FeedOffset to, boolean isForced) {
    return change(name, changes -> changes.reset(to, isForced));
  }

  /**
   * Rebuilds a read model in SQL, and completes when that transaction is committed.
   *
   * @param emptied the tables that the operator has emptied; the transaction fails if one has rows
   */
  public CompletionStage<ChangeResult> rebuild(
      String name, Optional<FeedOffset> from, List<String> emptied) {
    return change(name, changes -> changes.rebuild(from, emptied));
  }

  /**
   * Parks the event that holds an instance up; by default that of the only one that is retrying.
   */
  public CompletionStage<Skipped> skip(String name, OptionalInt instance) {
    return change(name, changes -> changes.skip(instance));
  }

  public CompletionStage<ReplayedEvents> replay(String name, ParkedChoice which) {
    return with(
        name,
        /* isChange= */ true,
        row -> nodes(name).ask(new Request.Replay(which), ReplayedEvents.class));
  }

  /** Discards events of {@link #parked}, and completes with their number. */
  public CompletionStage<Integer> discard(
      String name, List<ParkedEvent> events, DiscardMeaning meaning) {
    return with(
        name,
        /* isChange= */ true,
        row ->
            SubscriptionChanges.discard(
                    new ParkedRows(store, name, row, () -> store.read(name)), events, meaning)
                .thenApply(done -> events.size()));
  }

  private SubscriptionNodes nodes(String name) {
    return new SubscriptionNodes(
        store, settings, Clocks.system(), SubscriptionStore::newOwner, name, timeout);
  }

  private <T> CompletionStage<T> change(
      String name, Function<OperatorChanges, CompletionStage<T>> change) {
    SubscriptionNodes nodes = nodes(name);
    return with(
        name,
        /* isChange= */ true,
        row ->
            nodes
                .running(row)
                .thenCompose(
                    running -> change.apply(new OperatorChanges(nodes, feed, row, running))));
  }

  private <T> CompletionStage<T> with(
      String name, boolean isChange, Function<Subscription, CompletionStage<T>> operation) {
    return translated(
        name,
        isChange,
        store
            .find(name)
            .thenCompose(found -> {
              if (found.isEmpty()) {
                throw new IllegalArgumentException("it does not exist");
              }
              return operation.apply(Retirement.requireInService(found));
            }));
  }

  private static <T> CompletionStage<T> translated(
      String name, boolean isChange, CompletionStage<T> stage) {
    return Stages.translated(stage, failure -> SubscriptionFailures.of(name, failure, isChange));
  }
}
