// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.subscription.Build;
import io.holdfast.internal.subscription.Build.Phase;
import io.holdfast.internal.subscription.Build.Stored;
import io.holdfast.internal.subscription.LedgerHandler;
import io.holdfast.internal.subscription.Lineage;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.SubscriptionFailures;
import io.holdfast.internal.subscription.store.SubscriptionStore;
import io.holdfast.internal.subscription.store.SubscriptionStore.Progress;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node stores its {@link Build}.
 *
 * <ul>
 *   <li>A start stores it, unless the stored build exceeds it, came after it, or belongs to another
 *       service.
 *   <li>Later it replaces a build that it exceeds, or one that has no nodes any more.
 * </ul>
 *
 * <p>A node shows its build by the name of an actor, and then changes the stored token. A node that
 * wants to replace the build reads the token, asks all members for that actor, and writes if the
 * token is unchanged. So it overlooks no member whose start has completed. Nodes outside of the
 * cluster cannot be asked: they count as gone after an orderly stop, or after three heartbeat
 * intervals without a write.
 *
 * <p>Call {@link #start} and {@link #follow} one after the other.
 */
final class Succession {
  /** The signs of life of the stored build. */
  private enum Life {
    SEEN,
    UNCERTAIN,
    NONE
  }

  private record Sign(UUID token, Optional<Progress> report, Moment since) {}

  private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

  private final LocalSubscription local;
  private final Members members;
  private final Build own;
  private final Clocks clocks;
  private final Duration heartbeat;
  private volatile @Nullable Sign sign;
  private volatile Moment stored;

  /** When instance 0 of another build was last seen to report; null while this build counts. */
  private volatile @Nullable Moment reported;

  /** The definition at the first attempt to start. */
  private volatile @Nullable Subscription first;

  Succession(LocalSubscription local, Members members) {
    this.local = local;
    this.members = members;
    this.own = local.build();
    this.clocks = local.clocks();
    this.heartbeat = local.registry().settings().heartbeatInterval();
    this.stored = clocks.now();
  }

  /** The name of the actor that each node of a build has, from before its start until it stops. */
  static String markerOf(LocalSubscription local, Build build) {
    return Members.actorName(local, build.id());
  }

  /**
   * Completes when the stored build is or outranks that of this node. Fails with a {@link
   * RejectedException} for good, and with any other exception for now.
   */
  CompletionStage<Void> start() {
    return local
        .read()
        .thenCompose(this::start)
        .thenCompose(isDone -> isDone ? completedFuture(null) : start());
  }

  private CompletionStage<Boolean> start(Subscription now) {
    Subscription before = first;
    if (before == null) {
      first = now;
    }
    if (own.countsIn(now)) {
      // One new token serves all nodes that start together.
      boolean isRenewed =
          before != null
              && now.build() != null
              && !now.build().equals(before.build())
              && Stored.parse(now.build()).phase() == phase();
      return isRenewed ? completedFuture(true) : store(now, phase());
    }
    Stored other = Stored.parse(requireNonNull(now.build()));
    return requireSameService(other)
        .thenCompose(
            same ->
                other.outranks(own)
                    ? follow(now).handle((done, failure) -> true)
                    : store(now, phase()));
  }

  private CompletionStage<Void> requireSameService(Stored other) {
    boolean hasSameName = own.service().equals(other.build().service());
    boolean isNamed = !local.registry().settings().service().isEmpty();
    boolean hasSameFilter = own.hasFilterOf(other.build());
    if (hasSameName && (isNamed || hasSameFilter)) {
      return completedFuture(null);
    } else if (!hasSameName && !hasSameFilter) {
      throw refusal(other);
    }
    // Services may share the name of their actor systems, and one service may change it.
    return life(other)
        .thenCompose(
            life -> {
              if (life == Life.NONE) {
                return completedFuture(null);
              } else if (!members.isUp()) {
                throw new IllegalStateException(
                    "its filter or service has changed, so this node must join its cluster first");
              }
              return members
                  .anyReachableHas(List.of(local.processName() + InstanceKeeper.CALLS))
                  .thenAccept(
                      isInCluster -> {
                        if (!isInCluster) {
                          throw life == Life.SEEN
                              ? refusal(other)
                              : new IllegalStateException(
                                  "%s may still run it at %s"
                                      .formatted(other.build(), other.node()));
                        }
                      });
            });
  }

  private RejectedException refusal(Stored other) {
    return new RejectedException(
        SubscriptionFailures.ALL_STREAMS,
        "subscription '%s' belongs to %s, last started at %s. It cannot be started by %s, because each would miss events: give it another name. If both are the same service, set the store's subscription.service = \"%s\""
            .formatted(local.name(), other.build(), other.node(), own, other.build().service()));
  }

  /** Must be called after each poll. Returns whether this node has stored its build. */
  CompletionStage<Boolean> follow(Subscription now) {
    if (now.build() == null || !members.isHost() || local.isNodeStopping()) {
      return completedFuture(false);
    }
    Stored other = Stored.parse(now.build());
    if (own.countsIn(now)) {
      reported = null;
      return isOutdated(other) ? store(now, phase()) : completedFuture(false);
    } else if (!members.isUp()) {
      return completedFuture(false);
    } else if (own.exceeds(other.build()) && own.service().equals(other.build().service())) {
      return store(now, Phase.UP);
    }
    return life(other)
        .thenCompose(
            life ->
                life == Life.NONE
                    ? storeIfGone(now, other.build(), Phase.UP)
                    : completedFuture(false));
  }

  /** How long the instances of another build have been overdue with their reports. */
  Duration unattended() {
    Moment last = reported;
    return Duration.ofNanos(
        last == null
            ? 0
            : Math.max(0, clocks.nanosSince(last) - heartbeat.multipliedBy(3).toNanos()));
  }

  private boolean isOutdated(Stored same) {
    return members.isUp()
        ? same.phase() == Phase.STOPPED
            || (same.phase() == Phase.JOINING && same.node().equals(members.self()))
        : clocks.remaining(heartbeat, stored).isZero();
  }

  /** Cassandra could not be read, so the silence of other nodes says nothing. */
  void missedPoll() {
    sign = null;
  }

  private CompletionStage<Life> life(Stored other) {
    return local
        .registry()
        .store()
        .progress(local.name(), 0)
        .thenApply(
            report -> {
              if (other.phase() == Phase.STOPPED
                  && report.stream().allMatch(last -> last.state().equals(State.STOPPED.name()))) {
                return Life.NONE;
              }
              Sign last = sign;
              if (reported == null || last == null || !last.report().equals(report)) {
                reported = clocks.now();
              }
              if (last != null
                  && last.token().equals(other.token())
                  && last.report().equals(report)) {
                return clocks.remaining(heartbeat.multipliedBy(3), last.since()).isZero()
                    ? Life.NONE
                    : Life.UNCERTAIN;
              }
              sign = new Sign(other.token(), report, clocks.now());
              return last == null || last.report().equals(report) ? Life.UNCERTAIN : Life.SEEN;
            });
  }

  /**
   * Spares other builds the wait, if this node is the last of its build. Its marker must have
   * stopped.
   */
  CompletionStage<Boolean> leave() {
    return local
        .read()
        .thenCompose(
            now ->
                now.build() != null
                        && own.countsIn(now)
                        && Stored.parse(now.build()).phase() == Phase.UP
                    ? storeIfGone(now, own, Phase.STOPPED)
                    : completedFuture(false));
  }

  private CompletionStage<Boolean> storeIfGone(Subscription now, Build build, Phase phase) {
    return members
        .anyHas(markerOf(local, build))
        .thenCompose(isThere -> isThere ? completedFuture(false) : store(now, phase));
  }

  private Lineage lineageAfter(Subscription before) {
    return Optional.ofNullable(before.build())
        .map(Stored::parse)
        .map(last -> last.lineage().after(last.build(), own))
        .orElseGet(() -> Lineage.beginningWith(own));
  }

  private Phase phase() {
    return members.isUp() ? Phase.UP : Phase.JOINING;
  }

  /**
   * Returns false if the column has changed meanwhile. A node that runs no instances has nothing to
   * store.
   */
  private CompletionStage<Boolean> store(Subscription before, Phase phase) {

    if (!members.isHost()) {
      return completedFuture(true);
    }
    stored = clocks.now();
    return local
        .registry()
        .store()
        .setBuild(
            local.name(),
            before.build(),
            new Stored(
                    own,
                    members.self(),
                    phase,
                    SubscriptionStore.newOwner(),
                    lineageAfter(before),
                    local.handling().transactional().orElse(null) instanceof LedgerHandler)
                .text())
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
