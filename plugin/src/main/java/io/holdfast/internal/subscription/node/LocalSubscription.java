// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.metrics.SubscriptionMeters;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.builds.KnownDefinition;
import io.holdfast.internal.subscription.builds.Selection;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscription.handler.EventHandling;
import io.holdfast.internal.subscription.handler.PositionLog;
import io.holdfast.internal.subscription.reading.FeedReader;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.Retirement.RetiredException;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/**
 * The state that the parts of a subscription share on one node: the definition as last read, and
 * the work that calls the handler. Thread-safe.
 *
 * <p>The <em>definition</em> is the subscription's row in Cassandra. Instances and replays enclose
 * their work in {@link #begin} and {@link #end}, so that {@link #close} can stop it and wait.
 */
public final class LocalSubscription {
  private final SubscriptionNode node;
  private final SubscriptionSettings settings;
  private final EventConsumer consumer;
  private final FeedReader feed;
  private final Supplier<SubscriptionMeters> meters;
  private final Build build;
  private final KnownDefinition definition;
  private final ProgressStore progress;
  private final Retries retries;
  private final CompletableFuture<Done> stopped = new CompletableFuture<>();
  private final CompletableFuture<String> retired = new CompletableFuture<>();
  private final Set<Integer> instancesHere = ConcurrentHashMap.newKeySet();
  private final Map<Integer, InstanceControl> controls = new ConcurrentHashMap<>();

  /** For each piece of work, the action that asks it to stop. */
  @GuardedBy("this")
  private final Set<Runnable> running = new LinkedHashSet<>();

  @GuardedBy("this")
  private boolean isClosed;

  public LocalSubscription(
      Function<LocalSubscription, ProgressStore> progressOf,
      SubscriptionNode node,
      EventConsumer consumer,
      FeedReader feed,
      Supplier<SubscriptionMeters> meters,
      Subscription firstRow) {
    this.node = node;
    this.settings =
        consumer
            .checkpointEvents()
            .map(node.settings()::withCheckpointEvents)
            .orElse(node.settings());
    this.consumer = consumer;
    this.feed = feed;
    this.meters = meters;
    this.build =
        Build.of(
            node.service(),
            consumer.filter(),
            Destination.internalsOf(consumer.store()).knownTypes(),
            Destination.internalsOf(consumer.store()).typeChanges(),
            consumer.handling().policy().keepsOrder());
    this.definition = new KnownDefinition(consumer, build, firstRow, this::readOrCloseIfRetired);
    this.retries = new Retries(node);
    this.progress = progressOf.apply(this);
  }

  private CompletionStage<Subscription> readOrCloseIfRetired() {
    return store()
        .read(name())
        .whenComplete((found, failure) -> {
          if (failure != null
              && Stages.unwrap(failure) instanceof RetiredException reason
              && retired.complete(String.valueOf(reason.getMessage()))) {
            close();
          }
        });
  }

  /** Completes with the reason when a read finds the subscription deleted or renamed. */
  public CompletionStage<String> retired() {
    return retired;
  }

  public SubscriptionNode node() {
    return node;
  }

  public SubscriptionSettings settings() {
    return settings;
  }

  public SubscriptionStore store() {
    return node.store();
  }

  public Clocks clocks() {
    return node.clocks();
  }

  public String name() {
    return consumer.name();
  }

  public EventStore events() {
    return consumer.store();
  }

  public EventHandling handling() {
    return consumer.handling();
  }

  public Optional<PositionLog> positionLog() {
    return consumer.positionLog();
  }

  /** A start without a callback for erasures is refused, unless it has nothing to erase. */
  public boolean keepsNoPersonalData() {
    return handling().erasures().isEmpty();
  }

  public boolean refusesSkipping() {
    return consumer.refusesSkipping();
  }

  /**
   * The addresses of the unreachable members whose instances may move to other nodes at once. There
   * is no set if the instances must wait until the cluster has removed their node.
   */
  public Optional<Set<String>> failedOver() {
    return consumer.allowsQuickTakeover() ? node.failedOver().get() : Optional.empty();
  }

  /** The numbers of the instances that run on this node. Each adds and removes its own. */
  public Set<Integer> instancesHere() {
    return instancesHere;
  }

  /** The present run of each of these instances. Each adds and removes its own. */
  public Map<Integer, InstanceControl> controls() {
    return controls;
  }

  FeedReader feed() {
    return feed;
  }

  public ProgressStore progress() {
    return progress;
  }

  public Retries retries() {
    return retries;
  }

  public Build build() {
    return build;
  }

  /** The first call registers them. */
  public SubscriptionMeters meters() {
    return meters.get();
  }

  /** The result of the latest {@link #read}. It never goes back to an earlier one. */
  public Subscription definition() {
    return definition.latest();
  }

  public CompletionStage<Subscription> read() {
    return definition.read();
  }

  /**
   * The definition after this node's next poll. The polled row may be older than the latest read,
   * so it only signals a change: if it differs, the definition is read again.
   */
  public CompletionStage<Subscription> nextPoll() {
    return node.polls()
        .next(name())
        .thenCompose(polled ->
            polled.equals(Optional.of(definition())) ? completedFuture(definition()) : read());
  }

  /**
   * Whether this node's build may still run. An instance uses nothing that it has read from the
   * feed without this check. So it passes no event that was appended after another build had
   * started, however late it learns of that build.
   *
   * @param used the selection for that read. A newer build that came and went may have changed it
   */
  public CompletionStage<Boolean> confirm(Selection used) {
    return read().thenApply(now -> build.countsIn(now) && used.isSameAs(selection(now)));
  }

  /** Which events this build handles, skips, or parks for a newer build after a rollback. */
  public Selection selection(Subscription row) {
    return definition.selection(row);
  }

  /** Empty if the definition names no build. */
  public Optional<Build.Stored> storedBuild(Subscription row) {
    return definition.storedBuild(row);
  }

  /** The events of one instance. */
  public RangeReads reads(Subscription row, int instance) {
    return new RangeReads(this, selection(row), InstanceSlices.slicesOf(instance, row.instances()));
  }

  /** The last report of an instance. */
  public CompletionStage<Optional<Progress>> report(int instance) {
    return store().progress(name(), instance);
  }

  /** The offset at which an instance has ended for the handover that the definition asks for. */
  public CompletionStage<Optional<FeedOffset>> finalOffset(Subscription old, int instance) {
    return report(instance)
        .thenApply(found ->
            found
                .filter(last -> last.generation().equals(old.generation()))
                .filter(last -> last.state().equals(Progress.HANDED_OVER))
                .map(Progress::offset));
  }

  public ParkedRows parked(Subscription row) {
    return new ParkedRows(store(), name(), row, this::read);
  }

  /**
   * A row for {@link ParkedRows#park}, which sets the right instance in place of the 0. Each
   * parking of an event gets a new id, because a removed row never comes back.
   */
  public ParkedEvent newRow(
      String stream, long version, FeedOffset offset, int attempts, String error) {
    return new ParkedEvent(
        0, stream, version, offset, attempts, error, clocks().wall().instant(), node.ids().get());
  }

  /** Whether the subscription stops here, or the shutdown has begun in any phase. */
  public boolean isNodeStopping() {
    return isClosed() || node.isStopping().getAsBoolean();
  }

  /** Whether no work may begin any more. */
  public synchronized boolean isClosed() {
    return isClosed;
  }

  /**
   * Begins work for which {@link #close} waits, until {@link #end}.
   *
   * @param stop asks the work to stop, and identifies it
   * @return false if it is too late
   */
  public synchronized boolean begin(Runnable stop) {
    return !isClosed && running.add(stop);
  }

  public void end(Runnable stop) {
    boolean isLast;
    synchronized (this) {
      running.remove(stop);
      isLast = isClosed && running.isEmpty();
    }
    if (isLast) {
      stopped.complete(Done.getInstance());
    }
  }

  /** Stops all work, and completes when it has ended. */
  public CompletionStage<Done> close() {
    List<Runnable> all;
    boolean isIdle;
    synchronized (this) {
      all = isClosed ? List.of() : List.copyOf(running);
      isClosed = true;
      isIdle = running.isEmpty();
    }
    all.forEach(Runnable::run);
    return isIdle ? completedFuture(Done.getInstance()) : stopped;
  }
}
