// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.operations.SubscriptionNodes.Evidence;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Makes a change to a subscription, and waits for the evidence that its nodes have followed.
 *
 * @param before the definition before the change
 * @param running the reports of the instances that were running then
 */
record OperatorChanges(
    SubscriptionNodes nodes,
    OperatorFeed feed,
    Subscription before,
    SortedMap<Integer, Progress> running) {
  private SubscriptionChanges changes() {
    return new SubscriptionChanges(nodes.store(), nodes.clocks(), nodes.name());
  }

  /** Whether a node of this release or a later one has stored the build. */
  private boolean hasCurrentNode() {
    return Build.Stored.in(before).map(Build.Stored::storesOffsets).isPresent();
  }

  CompletionStage<ChangeResult> pause() {
    return changes()
        .setPaused(true)
        .thenCompose(now ->
            nodes.awaitFollowed(now, "paused", (number, report) -> shows(report, State.PAUSED)));
  }

  /** A resume accepts the restore of a SQL database only if a node has seen that restore before. */
  CompletionStage<ChangeResult> resume() {
    CompletionStage<?> prepared =
        SubscriptionChanges.isReadModel(before) && hasCurrentNode() && !running.isEmpty()
            ? nodes.askBriefly(new Request.PrepareResume(), Object.class)
            : completedFuture(null);
    return prepared
        .thenCompose(done -> changes().setPaused(false))
        .thenCompose(now -> nodes.awaitFollowed(now, "resumed", this::showsResume));
  }

  private Evidence showsResume(int instance, Progress report) {
    Progress earlier = running.get(instance);
    boolean hasLeftPause =
        earlier != null
            && earlier.state().equals(State.PAUSED.name())
            && !report.state().equals(earlier.state());
    return hasLeftPause ? Evidence.FOLLOWED : shows(report, State.RUNNING);
  }

  /** An instance that cannot read its offset is retrying, whether it is paused or not. */
  private Evidence shows(Progress report, State wanted) {
    State state = nodes.stateOf(report);
    return state == wanted
        ? Evidence.FOLLOWED
        : state == State.RETRYING ? Evidence.NONE : Evidence.NOT_YET;
  }

  CompletionStage<ChangeResult> interrupt() {
    if (!hasCurrentNode()) {
      String text =
          "The interrupt of subscription '%s' is stored. A node that does not take requests follows it without confirming it; check with holdfast subscriptions list, and upgrade that node (docs/operations/upgrading.md)."
              .formatted(nodes.name());
      return changes().interrupt().thenApply(done -> new ChangeResult(false, text));
    }
    return changes()
        .interrupt()
        .thenCompose(
            done -> nodes.awaitFollowed(before, "interrupted", (number, report) -> Evidence.NONE))
        .thenApply(outcome ->
            outcome.isSeen()
                ? outcome
                : new ChangeResult(
                    false,
                    "Not all instances of subscription '%s' are running. Those that run are interrupted."
                        .formatted(nodes.name())));
  }

  /** The effect shows in the parked events: none waits for the newer build any more. */
  CompletionStage<ChangeResult> acceptRollback() {
    CompletionStage<Void> accepted = changes().acceptRollback();
    if (before.paused() || running.size() < before.instances()) {
      return accepted.thenApply(
          done -> nodes.stored("rolled back", "some instances are paused or not running"));
    }
    ParkedRows rows = new ParkedRows(nodes.store(), nodes.name(), before);
    return accepted
        .thenCompose(done ->
            nodes.afterChange(
                () -> rows.all().thenApply(OperatorChanges::waitingStreams),
                streams -> streams == 0))
        .thenApply(streams -> {
          if (streams > 0) {
            throw nodes.unconfirmed(
                "%s streams still have events that are parked for the newer build. See holdfast parked list"
                    .formatted(streams));
          }
          return nodes.seen("rolled back");
        });
  }

  /** Counts the streams whose first parked event has not failed. */
  private static long waitingStreams(List<ParkedEvent> parked) {
    Map<String, Integer> attemptsOfFirst = new HashMap<>();
    parked.forEach(event -> attemptsOfFirst.putIfAbsent(event.streamId(), event.attempts()));
    return Collections.frequency(attemptsOfFirst.values(), 0);
  }

  CompletionStage<ChangeResult> rescale(int instances) {
    return changes()
        .requestInstances(before, instances)
        .thenCompose(done ->
            running.isEmpty()
                ? completedFuture(nodes.stored("rescaled", "no instance is running"))
                : changes()
                    .awaitInstances(before, instances, nodes.timeout(), () -> false)
                    .thenApply(over -> nodes.seen("rescaled")));
  }

  CompletionStage<ChangeResult> reset(FeedOffset to, boolean isForced) {
    CompletionStage<Boolean> movesOnlyBeginning =
        SubscriptionChanges.handlerStoresOffsets(before)
            ? hasNoPlaceInFeed()
            : completedFuture(false);
    return movesOnlyBeginning.thenCompose(only ->
        only
            ? changes().moveBeginning(before, to, isForced).thenApply(now -> beginningMoved())
            : changes().reset(before, to, isForced).thenCompose(this::awaitReset));
  }

  /**
   * After a restore of the keyspace, each subscription needs a new beginning, also if its handler
   * stores the offsets. It then has an offset that the feed refuses, or it is stopped and has read
   * nothing.
   */
  private CompletionStage<Boolean> hasNoPlaceInFeed() {
    return nodes
        .reports(before)
        .thenCompose(reports -> {
          List<FeedOffset> offsets =
              IntStream.range(0, reports.size())
                  .mapToObj(i -> before.offsetOf(i, reports.get(i)))
                  .toList();
          boolean isUnused =
              running.isEmpty()
                  && IntStream.range(0, offsets.size())
                      .allMatch(i -> offsets.get(i).equals(before.beginningOf(i)));
          return Stages.results(offsets, feed::isForeign)
              .thenApply(foreign -> isUnused || foreign.contains(true));
        });
  }

  private ChangeResult beginningMoved() {
    return new ChangeResult(
        false,
        "Subscription '%s' has a new beginning, but the offsets that its handler stores are unchanged. %s"
            .formatted(
                nodes.name(),
                SubscriptionChanges.isReadModel(before)
                    ? "Run holdfast subscriptions rebuild when its nodes are running."
                    : "Delete them together with the handler's data."));
  }

  private CompletionStage<ChangeResult> awaitReset(Subscription now) {
    return nodes
        .awaitFollowed(
            now,
            "reset",
            (number, report) ->
                report.generation().equals(now.generation()) ? Evidence.FOLLOWED : Evidence.NOT_YET)
        .thenApply(outcome ->
            hasCurrentNode()
                ? outcome
                : new ChangeResult(
                    false,
                    outcome.text()
                        + " That has no effect if its handler stores its own offsets, which its nodes' release does not record."));
  }

  CompletionStage<ChangeResult> rebuild(Optional<FeedOffset> from, List<String> emptied) {
    SubscriptionChanges.checkRebuild(before);
    Request request = new Request.Rebuild(from.map(FeedOffset::toString).orElse(null), emptied);
    return nodes
        .ask(request, Object.class)
        .thenApply(committed ->
            new ChangeResult(
                true,
                "Read model '%s' begins again%s. Its tables are incomplete until it has caught up."
                    .formatted(nodes.name(), before.paused() ? " when you resume it" : "")));
  }

  CompletionStage<Skipped> skip(OptionalInt chosen) {
    if (before.paused()) {
      throw new IllegalArgumentException("it is paused, so no event holds it up. Resume it first");
    }
    int instance = chosen.orElseGet(this::onlyFailingInstance);
    if (instance < 0 || instance >= before.instances()) {
      throw new IllegalArgumentException(
          "it has no instance %s, only 0 to %s".formatted(instance, before.instances() - 1));
    }
    return nodes.ask(new Request.Skip(instance), Skipped.class);
  }

  private int onlyFailingInstance() {
    List<Integer> failing =
        running.entrySet().stream()
            .filter(one -> nodes.stateOf(one.getValue()) == State.RETRYING)
            .map(Map.Entry::getKey)
            .toList();
    if (failing.size() != 1) {
      throw new IllegalArgumentException(
          failing.isEmpty()
              ? "no running instance is retrying an event, so there is nothing to skip"
              : "the instances %s are retrying. Choose one with --instance".formatted(failing));
    }
    return failing.get(0);
  }
}
