// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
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
  private record SignOfLife(UUID token, Optional<Progress> report, Moment since) {}

  private static final Logger LOG = LoggerFactory.getLogger(BuildElection.class);

  private final LocalSubscription local;
  private final Members members;
  private final Clocks clocks;
  private final Duration heartbeat;
  private final Duration maxSilence;

  /** The stored build when the node had begun to show its own. */
  private volatile @Nullable Subscription rowAtStart;

  private volatile Moment lastWriteAt;

  @GuardedBy("this")
  private @Nullable SignOfLife sign;

  /** When instance 0 of another build was last seen to report; null while this build counts. */
  @GuardedBy("this")
  private @Nullable Moment otherReportedAt;

  public BuildElection(LocalSubscription local, Members members) {
    this.local = local;
    this.members = members;
    this.clocks = local.clocks();
    this.heartbeat = local.settings().heartbeatInterval();
    this.maxSilence = heartbeat.multipliedBy(3);
    this.lastWriteAt = clocks.now();
  }

  HostingRule rule() {
    return new HostingRule(local.build(), !local.settings().service().isEmpty(), members.view());
  }

  /**
   * Completes when the stored build is or outranks that of this node. Fails with a {@link
   * RejectedException} for good, and with any other exception for now.
   */
  public CompletionStage<Void> start() {
    return local
        .read()
        .thenCompose(
            now -> {
              Subscription before = Objects.requireNonNullElse(rowAtStart, now);
              rowAtStart = before;
              boolean isRenewed = !Objects.equals(now.build(), before.build());
              return decide(
                  now,
                  evidence -> rule().atStart(local.storedBuild(now), isRenewed, evidence),
                  Evidence.NONE);
            })
        .thenCompose(isDone -> isDone ? completedFuture(null) : start());
  }

  /** Must be called after each poll. */
  CompletionStage<Boolean> follow(Subscription now) {
    if (local.build().countsIn(now)) {
      synchronized (this) {
        otherReportedAt = null;
      }
    }
    boolean isDue = clocks.remaining(heartbeat, lastWriteAt).isZero();
    Optional<Stored> row = local.storedBuild(now);
    return row.isEmpty() || local.isNodeStopping()
        ? completedFuture(true)
        : decide(now, evidence -> rule().atPoll(row.get(), isDue, evidence), Evidence.NONE);
  }

  /** Records the stop of a build's last node. Members must no longer find the build here. */
  public CompletionStage<Boolean> leave() {
    return local.read().thenCompose(this::recordStop);
  }

  private CompletionStage<Boolean> recordStop(Subscription now) {
    Optional<Stored> row = local.storedBuild(now);
    return row.isEmpty()
        ? completedFuture(true)
        : decide(now, evidence -> rule().atStop(row.get(), evidence), Evidence.NONE);
  }

  /** Returns false if the row has changed meanwhile. */
  private CompletionStage<Boolean> decide(
      Subscription now, Function<Evidence, Decision> rule, Evidence evidence) {
    Decision decision = rule.apply(evidence);
    if (decision instanceof HostingRule.FindOut missing) {
      return findOut(missing.fact(), local.storedBuild(now).orElseThrow(), evidence)
          .thenCompose(more -> decide(now, rule, more));
    } else if (decision instanceof HostingRule.Store store) {
      return store(now, store.phase());
    } else if (decision instanceof HostingRule.GiveWay) {
      return follow(now).handle((done, failure) -> true);
    } else if (decision instanceof HostingRule.Postpone postponed) {
      return failedFuture(new IllegalStateException(postponed.reason()));
    } else if (decision instanceof HostingRule.Refuse) {
      return failedFuture(refusal(local.storedBuild(now).orElseThrow()));
    }
    return completedFuture(true);
  }

  private CompletionStage<Evidence> findOut(HostingRule.Fact fact, Stored row, Evidence known) {
    return switch (fact) {
      case LIFE ->
          local
              .report(0)
              .thenApply(report -> Optional.of(life(row, report)))
              .thenApply(life -> new Evidence(life, known.hasBuild(), known.hasSubscription()));
      case BUILD_IN_CLUSTER ->
          members
              .anyHas(row.build())
              .thenApply(
                  has -> new Evidence(known.life(), Optional.of(has), known.hasSubscription()));
      case SUBSCRIPTION_IN_CLUSTER ->
          members
              .anyHasSubscription()
              .thenApply(has -> new Evidence(known.life(), known.hasBuild(), Optional.of(has)));
    };
  }

  /**
   * Whether another build lives. {@code SEEN} if instance 0 has reported since the last call.
   * {@code NONE} after an orderly stop, or if neither that report nor the token has changed for
   * three heartbeat intervals. Otherwise {@code UNCERTAIN}.
   */
  private synchronized Life life(Stored other, Optional<Progress> report) {
    if (other.phase() == Build.Phase.STOPPED
        && report.stream().allMatch(last -> last.state().equals(State.STOPPED.name()))) {
      return Life.NONE;
    }
    SignOfLife last = sign;
    if (otherReportedAt == null || last == null || !last.report().equals(report)) {
      otherReportedAt = clocks.now();
    }
    if (last != null && last.token().equals(other.token()) && last.report().equals(report)) {
      return clocks.remaining(maxSilence, last.since()).isZero() ? Life.NONE : Life.UNCERTAIN;
    }
    sign = new SignOfLife(other.token(), report, clocks.now());
    return last == null || last.report().equals(report) ? Life.UNCERTAIN : Life.SEEN;
  }

  /** Cassandra could not be read, so the silence of other nodes says nothing. */
  synchronized void missedPoll() {
    sign = null;
  }

  /** How long the instances of another build have been overdue with their reports. */
  synchronized Duration unattended() {
    return Duration.ofNanos(
        otherReportedAt == null
            ? 0
            : Math.max(0, clocks.nanosSince(otherReportedAt) - maxSilence.toNanos()));
  }

  private RejectedException refusal(Stored other) {
    return new RejectedException(
        SubscriptionFailures.ALL_STREAMS,
        "subscription '%s' belongs to %s, last started at %s. It cannot be started by %s, because each would miss events: give it another name. If both are the same service, set the store's subscription.service = \"%s\""
            .formatted(
                local.name(), other.build(), other.node(), local.build(), other.build().service()));
  }

  private CompletionStage<Boolean> store(Subscription before, Build.Phase phase) {
    Build own = local.build();
    lastWriteAt = clocks.now();
    Stored next =
        new Stored(
            own,
            members.view().self(),
            phase,
            local.node().ids().get(),
            local
                .storedBuild(before)
                .map(last -> last.lineage().after(last.build(), own))
                .orElseGet(() -> BuildHistory.beginningWith(own)),
            local.progress().listsParked());
    return local
        .store()
        .setBuild(local.name(), before.build(), next.text())
        .thenCompose(
            isStored -> {
              if (isStored && !own.countsIn(before)) {
                LOG.info(
                    "Subscription '{}' moves to the nodes of this build: {}", local.name(), own);
              }
              return local.read().thenApply(now -> isStored);
            });
  }
}
