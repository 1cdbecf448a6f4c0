// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.builds.Selection;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.handler.HandlerException.Blame;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replay of parked events, one after the other. An event goes to the handler if its instance
 * has passed it, it still has rows, no event must precede it, and it awaits no newer build. After a
 * success its rows are removed. An event has a row for each time that it was parked. A row's
 * attempts are 0 if it has not failed, negative while it is retried, and positive once given up.
 */
final class Replay {
  static final ReplayedEvents NONE = new ReplayedEvents(0, 0, 0);

  private static final ReplayedEvents HANDLED = new ReplayedEvents(1, 0, 0);
  private static final ReplayedEvents DELETED = new ReplayedEvents(0, 1, 0);
  private static final ReplayedEvents STAYS = new ReplayedEvents(0, 0, 1);
  private static final Logger LOG = LoggerFactory.getLogger(ParkedEvents.class);
  private static final Comparator<ParkedEvent> IN_STREAM =
      Comparator.comparingLong(ParkedEvent::version)
          .thenComparingInt(event -> event.part().orElse(-1));

  private final LocalSubscription local;
  private final Subscription definition;
  private final ReplayLease lease; // Keeps other replays out. Its check() throws once it ends.
  private final ParkedRows rows;
  private final Selection selection; // Which events this build handles, or leaves to a newer one.
  private final boolean keepsOrder;

  /** Whether this is an instance's own replay under {@code parkStream}, which retries failures. */
  private final boolean isAutomatic;

  /** For each stream, a version below which nothing is parked. It spares reads of tombstones. */
  private final Map<String, Long> emptyBelow = new HashMap<>();

  /** The streams whose further events must stay parked. */
  private final Set<String> blockedStreams = new HashSet<>();

  Replay(LocalSubscription local, Subscription definition, ReplayLease lease, boolean isAutomatic) {
    this.isAutomatic = isAutomatic;
    this.local = local;
    this.definition = definition;
    this.lease = lease;
    this.rows = local.parked(definition);
    this.selection = local.selection(definition);
    this.keepsOrder = local.build().keepsOrder();
  }

  CompletionStage<ReplayedEvents> of(List<ParkedEvent> events) {
    requireMayGoOn(definition);
    Comparator<ParkedEvent> byStream = Comparator.comparing(ParkedEvent::streamId);
    List<ParkedEvent> ordered =
        keepsOrder ? events.stream().sorted(byStream.thenComparing(IN_STREAM)).toList() : events;
    return new PassedEvents(local).among(ordered).thenCompose(this::replayEach);
  }

  private CompletionStage<ReplayedEvents> replayEach(List<ParkedEvent> passed) {
    CompletionStage<ReplayedEvents> all = completedFuture(NONE);
    for (ParkedEvent event : passed) {
      all = all.thenCompose(before -> replayIfParked(event).thenApply(next -> sum(before, next)));
    }
    return all;
  }

  private static ReplayedEvents sum(ReplayedEvents one, ReplayedEvents other) {
    return new ReplayedEvents(
        one.handled() + other.handled(), one.gone() + other.gone(), one.failed() + other.failed());
  }

  /**
   * Stops if the builds or the generation have changed, and retries also at a pause. A node with
   * too narrow a filter would find no event, and remove its row. After a reset, a replay could
   * overtake earlier events.
   */
  private void requireMayGoOn(Subscription now) {
    lease.check();
    if (isAutomatic && now.paused()) {
      throw lease.unavailable("it is paused; the retries go on after resume()");
    }
    boolean rowNamesAnotherBuild = !local.build().countsIn(now);
    if (rowNamesAnotherBuild) {
      Build.Stored stored = local.storedBuild(now).orElseThrow();
      if (!local.build().covers(stored.build())) { // Ours may miss or reorder events.
        throw lease.unavailable(
            "nodes of another build run it, such as %s; replay there, or after the deployment"
                .formatted(stored.node()));
      }
    }
    if (!selection.isSameAs(local.selection(now))) {
      throw lease.unavailable("its builds have changed during the replay; try again");
    }
    if (keepsOrder && !now.generation().equals(definition.generation())) {
      throw lease.unavailable("it was reset or rescaled during the replay; try again");
    }
  }

  private CompletionStage<ReplayedEvents> replayIfParked(ParkedEvent listed) {
    lease.check();
    return rows.rowsOf(listed)
        .thenCompose(
            ownRows -> ownRows.isEmpty() ? completedFuture(NONE) : replayIfNext(listed, ownRows));
  }

  private CompletionStage<ReplayedEvents> replayIfNext(
      ParkedEvent parked, List<ParkedEvent> ownRows) {
    return isNextOfStream(parked)
        .thenCompose(isNext -> isNext ? handleOrDefer(parked, ownRows) : completedFuture(STAYS));
  }

  private CompletionStage<Boolean> isNextOfStream(ParkedEvent event) {
    String stream = event.streamId();
    if (!keepsOrder) {
      return completedFuture(true);
    } else if (blockedStreams.contains(stream)) {
      return completedFuture(false);
    }
    return rows.ofStream(stream, emptyBelow.getOrDefault(stream, 1L), event.version())
        .thenApply(parked -> {
          if (parked.stream().anyMatch(other -> IN_STREAM.compare(other, event) < 0)) {
            blockedStreams.add(stream);
            return false;
          }
          emptyBelow.put(stream, event.version());
          return true;
        });
  }

  private CompletionStage<ReplayedEvents> handleOrDefer(
      ParkedEvent parked, List<ParkedEvent> ownRows) {
    return selection
        .defers(parked.streamId(), parked.version())
        .thenCompose(awaitsBuild -> awaitsBuild ? defer(parked, ownRows) : handle(parked, ownRows));
  }

  /** Leaves an event to a newer build. If it is still retried, a new row ends the retries. */
  private CompletionStage<ReplayedEvents> defer(ParkedEvent parked, List<ParkedEvent> ownRows) {
    return ParkedRows.isRetried(parked)
        ? replaceRows(parked, ownRows, /* attempts= */ 0, selection.reason())
        : completedFuture(STAYS);
  }

  /** An event that has never failed must pass the filter: maybe only another build selects it. */
  private CompletionStage<List<FeedEvent>> read(ParkedEvent parked) {
    return parked.attempts() == 0
        ? selection.selected(parked.streamId(), parked.version(), parked.offset())
        : selection.stored(parked.streamId(), parked.version(), parked.offset());
  }

  /** Reads again if the subject is erased: a node without instances may still cache the key. */
  private CompletionStage<List<FeedEvent>> readUnerased(ParkedEvent parked) {
    CompletionStage<List<FeedEvent>> first = read(parked);
    var erasures = local.handling().erasures();
    if (erasures.isEmpty()) {
      return first;
    }
    return first
        .thenCompose(erasures.get()::areStale)
        .thenCompose(isStale -> isStale ? read(parked) : first);
  }

  private CompletionStage<ReplayedEvents> handle(ParkedEvent parked, List<ParkedEvent> ownRows) {
    return isAutomatic
        ? local.retries().run(parked.instance(), () -> readAndCall(parked, ownRows))
        : readAndCall(parked, ownRows);
  }

  private CompletionStage<ReplayedEvents> readAndCall(
      ParkedEvent parked, List<ParkedEvent> ownRows) {
    return readUnerased(parked)
        .thenCombine(
            local.read(), // the subscription's row
            (allParts, latestDefinition) -> {
              requireMayGoOn(latestDefinition);
              return allParts.stream()
                  .filter(part -> new Delivery.Given(part).isParkedAs(parked))
                  .toList();
            })
        .thenCompose(parkedParts -> callHandler(parked, ownRows, parkedParts))
        .exceptionallyCompose(failure ->
            Stages.unwrap(failure) instanceof RejectedException unreadable
                ? keepParked(parked, ownRows, Blame.EVENT, unreadable)
                : failedFuture(failure));
  }

  private CompletionStage<ReplayedEvents> callHandler(
      ParkedEvent parked, List<ParkedEvent> ownRows, List<FeedEvent> parts) {
    ProgressStore store = local.progress();
    List<FeedEvent> wanted = selection.forHandler(parts);
    return (isAutomatic ? store.retry(parked, wanted) : store.replay(parked, wanted))
        .thenCompose(commit ->
            commit instanceof ProgressStore.Commit.Refused refused
                ? keepParked(parked, ownRows, refused.blame(), refused.cause())
                : remove(ownRows).thenApply(done -> parts.isEmpty() ? DELETED : HANDLED));
  }

  /**
   * Records a failure. An event that gets retries keeps them until its attempts are used up; an
   * outage uses none. With 10 attempts, the first failure stores a row with -1, and failures 2–9
   * are counted in memory. The tenth gives up: its row, with 10, stays until an operator acts.
   */
  private CompletionStage<ReplayedEvents> keepParked(
      ParkedEvent parked, List<ParkedEvent> ownRows, Blame blame, Throwable failure) {
    ParkedEvent retryRow = ownRows.stream().filter(ParkedRows::isRetried).findFirst().orElse(null);
    boolean usesAttempt = blame != Blame.OUTAGE && !local.isNodeStopping();
    int earlierAttempts = retryRow == null ? 0 : local.retries().attempts(retryRow);
    int attempts = earlierAttempts + (usesAttempt ? 1 : 0);
    boolean wasGivenUp = ownRows.stream().allMatch(row -> row.attempts() > 0);
    boolean getsRetries = !wasGivenUp && (isAutomatic || retryRow != null);
    boolean hasAttemptsLeft = blame == Blame.EVENT && attempts < local.settings().maxAttempts();
    boolean isRetriedAgain = getsRetries && (!usesAttempt || hasAttemptsLeft);
    String error = FailureText.of(failure);
    if (isAutomatic) {
      local.meters().failed();
    }
    if (isRetriedAgain && retryRow != null) {
      local.retries().failed(retryRow, attempts, error); // Only in memory.
      return completedFuture(STAYS);
    }
    LOG.warn(
        "Subscription '{}' failed again at event {} of stream '{}', which {}",
        local.name(),
        parked.version(),
        parked.streamId(),
        isRetriedAgain ? "is retried" : "stays parked",
        failure);
    return wasGivenUp || !usesAttempt
        ? completedFuture(STAYS)
        : replaceRows(parked, ownRows, isRetriedAgain ? -attempts : attempts, error);
  }

  private CompletionStage<ReplayedEvents> replaceRows(
      ParkedEvent parked, List<ParkedEvent> ownRows, int attempts, String error) {
    ParkedEvent newRow =
        new ParkedEvent(
            parked.instance(),
            parked.streamId(),
            parked.version(),
            parked.offset(),
            attempts,
            error,
            parked.parkedAt(),
            local.node().ids().get());
    return rows.park(newRow).thenCompose(done -> remove(ownRows)).thenApply(done -> STAYS);
  }

  private CompletionStage<Void> remove(List<ParkedEvent> ownRows) {
    return rows.removeRows(ownRows).thenRun(() -> ownRows.forEach(local.retries()::forget));
  }
}
