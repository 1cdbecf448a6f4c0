// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The nodes that run a subscription, as somebody outside of their cluster sees them: by their
 * reports, and by their answers to requests. Thread-safe.
 *
 * @param timeout how long to wait for an answer, or for the effect of a change
 */
public record SubscriptionNodes(
    SubscriptionStore store,
    SubscriptionSettings settings,
    Clocks clocks,
    Supplier<UUID> ids,
    String name,
    Duration timeout) {
  /** A question that a node may never answer gets this time, beside three polls. */
  private static final Duration QUESTION_TIME = Duration.ofSeconds(2);

  /** The meaning of a running instance's report for a change. */
  enum Evidence {
    FOLLOWED,
    NOT_YET,
    /** The report would be the same with and without the change, so the node must be asked. */
    NONE
  }

  /** Lets one node carry out a request; see {@link StoredRequest}. */
  public <T> CompletionStage<T> ask(Request request, Class<T> resultType) {
    return new RequestSender(store, clocks, ids, name, request).send(resultType, timeout);
  }

  /** Asks a question that changes nothing. Empty if there is no answer soon. */
  <T> CompletionStage<Optional<T>> askBriefly(Request question, Class<T> resultType) {
    return new RequestSender(store, clocks, ids, name, question)
        .send(resultType, settings.pollInterval().multipliedBy(3).plus(QUESTION_TIME))
        .handle((answer, failure) -> Optional.ofNullable(answer));
  }

  State stateOf(Progress report) {
    return ReportedState.of(report, settings, clocks);
  }

  boolean isRunning(Progress report) {
    State state = stateOf(report);
    return state != State.STOPPED && state != State.UNKNOWN;
  }

  CompletionStage<List<Optional<Progress>>> reports(Subscription definition) {
    return Stages.results(definition.instances(), instance -> store.progress(name, instance));
  }

  /** The reports of the instances that run, by their numbers. */
  CompletionStage<SortedMap<Integer, Progress>> running(Subscription definition) {
    return reports(definition)
        .thenApply(all -> {
          SortedMap<Integer, Progress> running = new TreeMap<>();
          IntStream.range(0, all.size())
              .forEach(number ->
                  all.get(number)
                      .filter(this::isRunning)
                      .ifPresent(report -> running.put(number, report)));
          return running;
        });
  }

  /**
   * Waits until all instances that run have followed a stored change.
   *
   * @param change a participle, such as "paused"
   */
  CompletionStage<ChangeResult> awaitFollowed(
      Subscription definition, String change, BiFunction<Integer, Progress, Evidence> evidence) {
    Set<Integer> followed = ConcurrentHashMap.newKeySet();
    return afterChange(
            () ->
                running(definition)
                    .thenCompose(running ->
                        addFollowers(running, evidence, followed).thenApply(done -> running)),
            running -> followed.containsAll(running.keySet()))
        .thenApply(running -> {
          running.forEach((number, report) -> {
            if (!followed.contains(number)) {
              throw unconfirmed(number, report);
            }
          });
          return followed.size() == definition.instances()
              ? seen(change)
              : stored(
                  change,
                  "%s of its %s instances are not running"
                      .formatted(definition.instances() - followed.size(), definition.instances()));
        });
  }

  private CompletionStage<Void> addFollowers(
      Map<Integer, Progress> running,
      BiFunction<Integer, Progress, Evidence> evidence,
      Set<Integer> followed) {
    List<Integer> unclear = new ArrayList<>();
    running.forEach((number, report) -> {
      Evidence found = evidence.apply(number, report);
      if (found == Evidence.FOLLOWED) {
        followed.add(number);
      } else if (found == Evidence.NONE && !followed.contains(number)) {
        unclear.add(number);
      }
    });
    return unclear.isEmpty()
        ? completedFuture(null)
        : askBriefly(new Request.Acknowledge(unclear), Integer[].class)
            .thenAccept(answer -> answer.map(Arrays::asList).ifPresent(followed::addAll));
  }

  /** Polls until the timeout. The change is stored, so no failure may say that nothing was done. */
  <T> CompletionStage<T> afterChange(Supplier<CompletionStage<T>> read, Predicate<T> isWanted) {
    return Stages.translated(
        new Polling(clocks, StoredRequest.PAUSES, timeout, Runnable::run)
            .until(clocks.now(), read, isWanted),
        failure -> unconfirmed("its effect cannot be read: " + failure.getMessage()));
  }

  ChangeResult seen(String change) {
    return new ChangeResult(true, "Subscription '%s' is %s.".formatted(name, change));
  }

  ChangeResult stored(String change, String reason) {
    return new ChangeResult(
        false,
        "The change is stored, but %s. Subscription '%s' will be %s when it runs."
            .formatted(reason, name, change));
  }

  private UnknownOutcomeException unconfirmed(int instance, Progress report) {
    return unconfirmed(
        "instance %s has not confirmed it within %s s. It is %s%s. If its handler hangs, interrupt it. A node that does not take requests may follow a change without confirming it; upgrade it (docs/operations/upgrading.md)"
            .formatted(
                instance,
                timeout.toSeconds(),
                report.state().toLowerCase(Locale.ROOT),
                report.error() == null ? "" : ": " + report.error()));
  }

  UnknownOutcomeException unconfirmed(String reason) {
    return new UnknownOutcomeException(
        SubscriptionFailures.ALL_STREAMS,
        "subscription '%s': the change is stored, but %s".formatted(name, reason));
  }
}
