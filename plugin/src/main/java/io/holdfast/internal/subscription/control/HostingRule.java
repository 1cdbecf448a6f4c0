// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.builds.Build.Stored;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides who runs a subscription: which {@link Build} its row names, and which of that build's
 * nodes has each instance. Pure functions of the row, the members and this node's build. A
 * <em>host</em> is a node with the role for instances; a <em>service</em> is an application.
 *
 * <ul>
 *   <li>A start stores its build, unless the stored one <em>outranks</em> it (exceeds it, or came
 *       after it), or belongs to another service.
 *   <li>Later a node replaces a build that its own exceeds, or one that has no nodes any more.
 *   <li>The instances are spread over the members that have the stored build.
 * </ul>
 *
 * <p>For example, build B knows one more event type than A, so it <em>exceeds</em> A. The first
 * node of B stores it, and gets all instances. A node of A that restarts gives way. After a
 * rollback, A is stored again when B's last node is gone. {@link BuildElection} carries the
 * decisions out.
 *
 * @param namesService whether the configuration names the service
 * @param keepsNoPersonalData what this node stores with its build. Nodes of one build may differ
 */
record HostingRule(
    Build own, boolean namesService, boolean keepsNoPersonalData, Members.View members) {
  /** The signs of life of the stored build, whose nodes may be in another cluster. */
  enum Life {
    SEEN,
    UNCERTAIN,
    NONE
  }

  /** Facts that cost requests, so that they are found out only on demand. */
  enum Fact {
    LIFE,
    /** Whether another member has the stored build. */
    BUILD_IN_CLUSTER,
    /** Whether another member has started the subscription, with any build. */
    SUBSCRIPTION_IN_CLUSTER
  }

  /** For each {@link Fact}, in order, its value if it was found out since the row was read. */
  record Evidence(
      Optional<Life> life, Optional<Boolean> hasBuild, Optional<Boolean> hasSubscription) {
    static final Evidence NONE = new Evidence(Optional.empty(), Optional.empty(), Optional.empty());
  }

  sealed interface Decision {}

  /** The row stays as it is. */
  record Keep() implements Decision {}

  /** This node's build is stored, unless the row has changed. */
  record Store(Build.Phase phase) implements Decision {}

  /** The start is complete, and a later build stays for as long as it has nodes. */
  record GiveWay() implements Decision {}

  /** The rule is asked again when the fact is known. */
  record FindOut(Fact fact) implements Decision {}

  /** The start is tried again later. */
  record Postpone(String reason) implements Decision {}

  /** The subscription belongs to another service. */
  record Refuse() implements Decision {}

  /**
   * A start stores even an unchanged build, because that fails other builds' pending conditional
   * writes. One such write is enough: {@code isRenewed} says that one came since this start began.
   */
  Decision atStart(Optional<Stored> row, boolean isRenewed, Evidence evidence) {
    if (row.isEmpty() || isOwn(row.get())) {
      boolean isJustStored = isRenewed && row.isPresent() && row.get().phase() == phase();
      return isJustStored ? new Keep() : storeIfHost(phase());
    }
    Stored other = row.get();
    return objection(other, evidence)
        .orElseGet(() -> other.outranks(own) ? new GiveWay() : storeIfHost(phase()));
  }

  /**
   * Keeps another service from taking the subscription; empty if the start may go on. A service's
   * name proves little: its default, the actor system's name, may be shared, and it may change.
   */
  private Optional<Decision> objection(Stored other, Evidence evidence) {
    boolean hasSameName = own.service().equals(other.build().service());
    boolean hasSameFilter = own.hasFilterOf(other.build());
    if (hasSameName && (namesService || hasSameFilter)) {
      return Optional.empty();
    } else if (!hasSameName && !hasSameFilter) {
      return Optional.of(new Refuse());
    }
    return objectionIfRunElsewhere(other, evidence); // Only the name or only the filter agrees.
  }

  /** Objects unless the stored build is dead, or this cluster already has the subscription. */
  private Optional<Decision> objectionIfRunElsewhere(Stored other, Evidence evidence) {
    if (evidence.life().isEmpty()) {
      return Optional.of(new FindOut(Fact.LIFE));
    } else if (evidence.life().get() == Life.NONE) {
      return Optional.empty();
    } else if (!members.isUp()) {
      return Optional.of(
          new Postpone(
              "its filter or service has changed, so this node must join its cluster first"));
    } else if (evidence.hasSubscription().isEmpty()) {
      return Optional.of(new FindOut(Fact.SUBSCRIPTION_IN_CLUSTER));
    } else if (evidence.hasSubscription().get()) {
      return Optional.empty();
    }
    return Optional.of(
        evidence.life().get() == Life.SEEN
            ? new Refuse()
            : new Postpone("%s may still run it at %s".formatted(other.build(), other.node())));
  }

  /** Keeps a row with the own build up to date, or replaces a lesser or a dead build. */
  Decision atPoll(Stored row, boolean isHeartbeatDue, Evidence evidence) {
    if (isOwn(row)) {
      return needsRenewal(row, isHeartbeatDue) ? storeIfHost(phase()) : new Keep();
    } else if (!members.isUp() || !members.isHost()) {
      return new Keep();
    } else if (own.exceeds(row.build()) && own.service().equals(row.build().service())) {
      return storeIfHost(Build.Phase.UP);
    } else if (evidence.life().isEmpty()) {
      return new FindOut(Fact.LIFE);
    }
    return evidence.life().get() == Life.NONE ? storeIfGone(Build.Phase.UP, evidence) : new Keep();
  }

  /**
   * A member corrects an outdated phase, and adds what an earlier release has left out. For a
   * joining node, writes are its only sign of life. Nodes that disagree about personal data take
   * turns, so that the row is right when their rollout has ended.
   */
  private boolean needsRenewal(Stored row, boolean isHeartbeatDue) {
    boolean saysJoining = row.phase() == Build.Phase.JOINING && row.node().equals(members.self());
    boolean isOutdated =
        saysJoining || row.phase() == Build.Phase.STOPPED || row.readsActors() == null;
    boolean disagrees = row.keepsNoPersonalData() != keepsNoPersonalData;
    return members.isUp() ? isOutdated || (disagrees && isHeartbeatDue) : isHeartbeatDue;
  }

  /** The last node of a build says so when it stops, which spares other builds the wait. */
  Decision atStop(Stored row, Evidence evidence) {
    return isOwn(row) && row.phase() == Build.Phase.UP
        ? storeIfGone(Build.Phase.STOPPED, evidence)
        : new Keep();
  }

  /** Stores this node's build only if no other member has the stored one. */
  private Decision storeIfGone(Build.Phase phase, Evidence evidence) {
    return evidence
        .hasBuild()
        .map(isThere -> isThere ? new Keep() : storeIfHost(phase))
        .orElse(new FindOut(Fact.BUILD_IN_CLUSTER));
  }

  private Decision storeIfHost(Build.Phase phase) {
    return members.isHost() ? new Store(phase) : new Keep();
  }

  private boolean isOwn(Stored row) {
    return row.build().id().equals(own.id());
  }

  /** Stored with a build, because others cannot ask a node that is still joining its cluster. */
  private Build.Phase phase() {
    return members.isUp() ? Build.Phase.UP : Build.Phase.JOINING;
  }

  /**
   * The instances that this node should run; none if the definition names another build.
   *
   * <p>The instances of a failed-over member go where they will be after its removal. All others
   * stay, because a node that does not follow the failover would not take them.
   */
  Set<Integer> share(String subscription, Subscription definition, Set<String> failedOver) {
    Set<Integer> share = new TreeSet<>();
    if (members.isHost() && members.isUp() && own.countsIn(definition)) {
      Set<String> hosts = new HashSet<>(members.peers()); // The others with this build.
      hosts.add(members.self());
      List<String> usual = Placement.of(subscription, definition.instances(), hosts);
      hosts.removeIf(host -> failedOver.contains(host) && !host.equals(members.self()));
      List<String> afterRemoval = Placement.of(subscription, definition.instances(), hosts);
      for (int i = 0; i < usual.size(); i++) {
        String host = hosts.contains(usual.get(i)) ? usual.get(i) : afterRemoval.get(i);
        if (host.equals(members.self())) {
          share.add(i);
        }
      }
    }
    return share;
  }

  /**
   * Whether an instance may begin although the cluster may have lost a node. Beyond a partition, a
   * downed node calls its handlers until it shuts itself down, and no fence stops their effects. An
   * instance handles no event before it has reported, so the last report tells.
   */
  static boolean isFree(Optional<Progress> report) {
    return report
        .map(Progress::state)
        .map(state -> state.equals(State.STOPPED.name()) || state.equals(Progress.HANDED_OVER))
        .orElse(true);
  }
}
