// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.subscription.LocalSubscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.pattern.Patterns;

/**
 * The cluster, as a subscription sees it. With a store in memory, the node is alone. Thread-safe.
 */
final class Members {
  private static final String SETTINGS = "pekko.cluster.sharded-daemon-process.";
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ActorSystem<?> system;
  private final Optional<Cluster> cluster;

  Members(ActorSystem<?> system, boolean isAlone) {
    this.system = system;
    this.cluster = isAlone ? Optional.empty() : Optional.of(Cluster.get(system));
  }

  /** A name for an actor that {@link #anyHas} can find. An asterisk would match other names. */
  static String actorName(LocalSubscription local, String part) {
    return local.processName().replace("*", "%2A") + ":" + part;
  }

  String self() {
    return system.address().toString();
  }

  boolean isUp() {
    return cluster.map(all -> isUp(all.selfMember())).orElse(true);
  }

  static boolean isUp(Member member) {
    return member.status().equals(MemberStatus.up());
  }

  /** Whether this node has the role for instances. */
  boolean isHost() {
    return cluster
        .map(
            all -> {
              String role = system.settings().config().getString(SETTINGS + "sharding.role");
              return role.isEmpty() || all.getSelfRoles().contains(role);
            })
        .orElse(true);
  }

  /**
   * How often instances that have ended by themselves are started again; empty without a cluster.
   */
  Optional<Duration> keepAlive() {
    return cluster.map(
        all -> system.settings().config().getDuration(SETTINGS + "keep-alive-interval"));
  }

  /** Reports the members that become unreachable, come back, or are removed. */
  void subscribe(ActorRef<ClusterEvent.ClusterDomainEvent> listener) {
    cluster.ifPresent(
        all ->
            all.subscribe(
                Adapter.toClassic(listener),
                ClusterEvent.initialStateAsEvents(),
                ClusterEvent.ReachabilityEvent.class,
                ClusterEvent.MemberRemoved.class));
  }

  Duration downRemovalMargin() {
    return cluster
        .map(all -> Duration.ofNanos(all.downingProvider().downRemovalMargin().toNanos()))
        .orElse(Duration.ZERO);
  }

  /** The addresses of the other members that are up, also of unreachable ones. */
  Stream<String> othersUp() {
    return others().filter(Members::isUp).map(member -> member.address().toString());
  }

  private Stream<Member> others() {
    return cluster.stream()
        .flatMap(all -> StreamSupport.stream(all.state().getMembers().spliterator(), false))
        .filter(
            member ->
                !member.address().equals(system.address())
                    && !member.status().equals(MemberStatus.down()));
  }

  /** Whether another member has a system actor at a path. Fails unless all members answer. */
  CompletionStage<Boolean> anyHas(String path) {
    return ask(others(), List.of(path));
  }

  /** Like {@link #anyHas}, for any of several paths, and without unreachable members. */
  CompletionStage<Boolean> anyReachableHas(List<String> paths) {
    Set<Member> unreachable = cluster.map(all -> all.state().getUnreachable()).orElse(Set.of());
    return ask(others().filter(member -> !unreachable.contains(member)), paths);
  }

  private CompletionStage<Boolean> ask(Stream<Member> members, List<String> paths) {
    return members
        .flatMap(member -> paths.stream().map(path -> has(member, path)))
        .reduce(completedFuture(false), (one, other) -> one.thenCombine(other, Boolean::logicalOr));
  }

  private CompletionStage<Boolean> has(Member member, String path) {
    return Patterns.ask(
            system.classicSystem().actorSelection(member.address() + "/system/" + path),
            new Identify(path),
            TIMEOUT)
        .thenApplyAsync(
            answer -> ((ActorIdentity) answer).getActorRef().isPresent(),
            system.executionContext());
  }
}
