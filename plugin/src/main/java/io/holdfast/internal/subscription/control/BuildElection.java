// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.builds.Build.Stored;
import io.holdfast.internal.subscription.builds.BuildHistory;
import io.holdfast.internal.subscription.control.HostingRule.Decision;
import io.holdfast.internal.subscription.control.HostingRule.Evidence;
import io.holdfast.internal.subscription.control.HostingRule.Life;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out what the {@link HostingRule} decides about the stored {@link Build}: the version of
 * the application that may handle events. Each write gives it a new <em>token</em>. Thread-safe.
 *
 * <p>A build must not be replaced as gone just when one of its nodes starts. So a starting node
 * first makes its build visible to the members, and then changes the stored token. A replacing node
 * reads the token, asks all members, and writes only if the token is unchanged. So it overlooks no
 * member whose start has completed. Nodes outside of the cluster cannot be asked: they count as
 * gone after an orderly stop, or after three heartbeat intervals without a write.
 */
public final class BuildElection {
  /** Another build's token and the report of its instance 0, and since when both are unchanged. */
  private record SignOfLife(UUID token, Optional<Progress> report, Moment since) {}

  private static final Logger LOG = LoggerFactory.getLogger(BuildElection.class);

  private final LocalSubscription local;
  private final Members members;
  private final Clocks clocks;
  private final Duration heartbeat;
  private final Duration reportTimeout;

  /** The subscription's row at the first read of {@link #start}. */
  private volatile @Nullable Subscription rowAtStart;

  private volatile Moment lastWriteAt;

  @GuardedBy("this")
  private @Nullable SignOfLife lastSign;

  /** For {@link #unattended}: when another build last reported; null while this one may run. */
  @GuardedBy("this")
  private @Nullable Moment otherReportedAt;

  public BuildElection(LocalSubscription local, Members members) {
    this.local = local;
    this.members = members;
    this.clocks = local.clocks();
    this.heartbeat = local.settings().heartbeatInterval();
    this.reportTimeout = heartbeat.multipliedBy(3);
    this.lastWriteAt = clocks.now();
  }

  HostingRule rule() {
    boolean namesService = !local.settings().service().isEmpty();
    return new HostingRule(
        local.build(), namesService, local.keepsNoPersonalData(), members.view());
  }

  /**
   * Completes when this node's build is stored, or one that outranks it. A {@link
   * RejectedException} is final; after any other failure, the caller may retry.
   */
  public CompletionStage<Void> start() {
    return local
        .read()
        .thenCompose(this::tryStart)
        .thenCompose(isDone -> isDone ? completedFuture(null) : start());
  }

  private CompletionStage<Boolean> tryStart(Subscription row) {
    Subscription first = Objects.requireNonNullElse(rowAtStart, row);
    rowAtStart = first;
    // If another node of this build has changed the token since, this start need not do so.
    boolean hasNewToken = !Objects.equals(row.build(), first.build());
    return decide(
        row, known -> rule().atStart(local.storedBuild(row), hasNewToken, known), Evidence.NONE);
  }

  /** Must be called after each poll of the row. Returns false if the row has changed since. */
  CompletionStage<Boolean> follow(Subscription row) {
    if (local.build().countsIn(row)) { // The row names this build, or none.
      synchronized (this) {
        otherReportedAt = null;
      }
    }
    boolean isHeartbeatDue = clocks.remaining(heartbeat, lastWriteAt).isZero();
    Optional<Stored> stored = local.storedBuild(row);
    return stored.isEmpty() || local.isNodeStopping()
        ? completedFuture(true)
        : decide(row, known -> rule().atPoll(stored.get(), isHeartbeatDue, known), Evidence.NONE);
  }

  /** Records the stop of a build's last node. First hide this node's build from the members. */
  public CompletionStage<Boolean> leave() {
    return local.read().thenCompose(this::recordStop);
  }

  private CompletionStage<Boolean> recordStop(Subscription row) {
    Optional<Stored> stored = local.storedBuild(row);
    return stored.isEmpty()
        ? completedFuture(true)
        : decide(row, known -> rule().atStop(stored.get(), known), Evidence.NONE);
  }

  /** Gets the facts that a rule asks for, and then obeys it. False if the row has changed. */
  private CompletionStage<Boolean> decide(
      Subscription row, Function<Evidence, Decision> rule, Evidence evidence) {
    Decision decision = rule.apply(evidence);
    return switch (decision) {
      case HostingRule.FindOut missing ->
          findOut(missing.fact(), local.storedBuild(row).orElseThrow(), evidence)
              .thenCompose(more -> decide(row, rule, more));
      case HostingRule.Store store -> storeOwnBuild(row, store.phase());
      case HostingRule.GiveWay _ ->
          // The start is complete. Poll at once, in case the other build has no nodes any more.
          follow(row).handle((done, failure) -> true);
      case HostingRule.Postpone postponed ->
          failedFuture(new IllegalStateException(postponed.reason()));
      case HostingRule.Refuse _ -> failedFuture(refusal(local.storedBuild(row).orElseThrow()));
      case HostingRule.Keep _ -> completedFuture(true);
    };
  }

  private CompletionStage<Evidence> findOut(HostingRule.Fact fact, Stored stored, Evidence known) {
    return switch (fact) {
      case LIFE ->
          reportOfOthers()
              .thenApply(report -> Optional.of(observeLife(stored, report)))
              .thenApply(life -> new Evidence(life, known.hasBuild(), known.hasSubscription()));
      case BUILD_IN_CLUSTER ->
          members
              .anyHas(stored.build())
              .thenApply(
                  has -> new Evidence(known.life(), Optional.of(has), known.hasSubscription()));
      case SUBSCRIPTION_IN_CLUSTER ->
          members
              .anyHasSubscription()
              .thenApply(has -> new Evidence(known.life(), known.hasBuild(), Optional.of(has)));
    };
  }

  /** The report of instance 0, unless it is still here, as it is while a call of it hangs. */
  private CompletionStage<Optional<Progress>> reportOfOthers() {
    return local.controls().containsKey(0)
        ? completedFuture(Optional.empty())
        : local.report(/* instance= */ 0);
  }

  /**
   * Whether another build lives. {@code SEEN} if instance 0 has reported since the last call.
   * {@code NONE} after an orderly stop, or if neither that report nor the token has changed for
   * three heartbeat intervals. Otherwise {@code UNCERTAIN}. Remembers what it sees.
   */
  private synchronized Life observeLife(Stored other, Optional<Progress> report) {
    if (other.phase() == Build.Phase.STOPPED
        && report.stream().allMatch(last -> last.state().equals(State.STOPPED.name()))) {
      return Life.NONE;
    }
    SignOfLife last = lastSign;
    boolean hasNewReport = last != null && !last.report().equals(report);
    if (otherReportedAt == null || last == null || hasNewReport) {
      otherReportedAt = clocks.now();
    }
    if (last != null && last.token().equals(other.token()) && !hasNewReport) {
      return clocks.remaining(reportTimeout, last.since()).isZero() ? Life.NONE : Life.UNCERTAIN;
    }
    lastSign = new SignOfLife(other.token(), report, clocks.now());
    return hasNewReport ? Life.SEEN : Life.UNCERTAIN;
  }

  /** Cassandra could not be read, so missing reports of other nodes prove nothing. */
  synchronized void missedPoll() {
    lastSign = null;
  }

  /** For the metrics: how long the reports of another build's instances have been overdue. */
  synchronized Duration unattended() {
    long reportAgeNanos = otherReportedAt == null ? 0 : clocks.nanosSince(otherReportedAt);
    return Duration.ofNanos(Math.max(0, reportAgeNanos - reportTimeout.toNanos()));
  }

  private RejectedException refusal(Stored other) {
    return new RejectedException(
        SubscriptionFailures.ALL_STREAMS,
        "subscription '%s' belongs to %s, last started at %s. It cannot be started by %s, because each would miss events: give it another name. If both are the same service, set the store's subscription.service = \"%s\""
            .formatted(
                local.name(), other.build(), other.node(), local.build(), other.build().service()));
  }

  private CompletionStage<Boolean> storeOwnBuild(Subscription before, Build.Phase phase) {
    Build own = local.build();
    lastWriteAt = clocks.now();
    String self = members.view().self();
    UUID token = local.node().ids().get();
    BuildHistory history = // The earlier builds, by which a rollback is recognized.
        local
            .storedBuild(before)
            .map(last -> last.lineage().after(last.build(), own))
            .orElseGet(() -> BuildHistory.beginningWith(own));
    Stored next =
        new Stored(
            own,
            self,
            phase,
            token,
            history,
            local.progress().listsParked(),
            local.refusesSkipping(),
            local.progress().storesOffsets(),
            /* request= */ 0, // A waiting operator announces the request again.
            local.storedBuild(before).filter(Stored::hasSkips).isPresent(),
            local.keepsNoPersonalData(),
            Destination.internalsOf(local.events()).readsActors());
    return local
        .store()
        .setBuild(local.name(), before.build(), next.text())
        .thenCompose(isStored -> {
          if (isStored && !own.countsIn(before)) {
            LOG.info("Subscription '{}' moves to the nodes of this build: {}", local.name(), own);
          }
          return local.read().thenApply(row -> isStored); // updates this node's copy
        });
  }
}
