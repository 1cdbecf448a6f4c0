// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.typesafe.config.Config;
import io.holdfast.internal.pekko.RemovedMembers;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.handler.OffsetWitnesses;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.pattern.Patterns;

/**
 * The members of Pekko's cluster. With a store in memory, or without Pekko Cluster, the node is
 * alone. Thread-safe.
 *
 * <p>A node shows a fact by running an actor with an agreed name, and others look that name up. The
 * <em>caller</em> shows that it has the subscription, the <em>beacon</em> its build, and the
 * children of the <em>keeper</em> its instances. The <em>witness</em> shows that it has seen an
 * offset in the read model's database: if that database is empty now, it is not new.
 */
final class ClusterMembers implements Members, OffsetWitnesses {
  // Earlier releases ran instances as a Sharded Daemon Process, whose settings still apply.
  private static final String SETTINGS = "pekko.cluster.sharded-daemon-process.";
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ActorSystem<?> system;
  private final SubscriptionActors actors;
  private final String namePrefix;
  private final Optional<Cluster> cluster;
  private final boolean isHost; // Whether this node has the role for instances.
  private final Duration keepAlive; // How often instances that have ended are started again.

  /** The addresses of the nodes with this build's beacon actor, as the receptionist lists them. */
  private volatile Set<String> nodesWithOwnBuild = Set.of();

  /** False while the {@link BuildBeacon} is withdrawn. */
  private volatile boolean isOffering = true;

  ClusterMembers(
      ActorSystem<?> system,
      SubscriptionActors actors,
      String namePrefix,
      boolean inMemory,
      Duration pollInterval) {
    this.actors = actors;
    this.system = system;
    this.namePrefix = namePrefix;
    Config config = system.settings().config();
    String provider = config.getString("pekko.actor.provider");
    boolean isAlone =
        inMemory || !(provider.equals("cluster") || provider.endsWith("ClusterActorRefProvider"));
    this.cluster = isAlone ? Optional.empty() : Optional.of(Cluster.get(system));
    String role = isAlone ? "" : config.getString(SETTINGS + "sharding.role");
    this.isHost = role.isEmpty() || cluster.orElseThrow().getSelfRoles().contains(role);
    this.keepAlive = isAlone ? pollInterval : config.getDuration(SETTINGS + "keep-alive-interval");
  }

  /** The beacon runs from before the subscription's start until its stop. */
  String beaconName(Build build) {
    return actorName(build.id());
  }

  String keeperName() {
    return actorName("instances");
  }

  /** The same in all releases. */
  String callerName() {
    return namePrefix + ":calls";
  }

  /** Escapes asterisks, which the lookup by an actor selection would take for wildcards. */
  private String actorName(String part) {
    return namePrefix.replace("*", "%2A") + ":" + part;
  }

  void setOffering(boolean offers) {
    isOffering = offers;
  }

  void offeredBy(Set<String> addresses) {
    nodesWithOwnBuild = addresses;
  }

  @Override
  public View view() {
    String self = system.address().toString();
    if (cluster.isEmpty()) {
      return new View(self, /* isUp= */ true, /* isHost= */ true, Set.of(), Set.of(), Set.of());
    }
    ClusterEvent.CurrentClusterState state = cluster.get().state();
    boolean isUp = isUp(cluster.get().selfMember());
    Set<String> peers =
        others()
            .filter(ClusterMembers::isUp)
            .map(member -> member.address().toString())
            .filter(nodesWithOwnBuild::contains)
            .collect(Collectors.toSet());
    Set<String> lost =
        Stream.concat(
                state.getUnreachable().stream(), membersOf(state).filter(ClusterMembers::isDown))
            .map(member -> member.address().toString())
            .collect(Collectors.toSet());
    return new View(self, isUp, isHost && isOffering, peers, lost, RemovedMembers.of(state));
  }

  private static boolean isUp(Member member) {
    return member.status().equals(MemberStatus.up());
  }

  private static boolean isDown(Member member) {
    return member.status().equals(MemberStatus.down());
  }

  private static Stream<Member> membersOf(ClusterEvent.CurrentClusterState state) {
    return StreamSupport.stream(state.getMembers().spliterator(), false);
  }

  private Stream<Member> others() {
    return cluster.stream()
        .flatMap(own -> membersOf(own.state()))
        .filter(member -> !member.address().equals(system.address()) && !isDown(member));
  }

  @Override
  public Duration downRemovalMargin() {
    return cluster
        .map(own -> Duration.ofNanos(own.downingProvider().downRemovalMargin().toNanos()))
        .orElse(Duration.ZERO);
  }

  @Override
  public Duration keepAlive() {
    return keepAlive;
  }

  @Override
  public CompletionStage<Boolean> anyHas(Build build) {
    return anyHasActor(others(), List.of(beaconName(build)));
  }

  @Override
  public CompletionStage<Boolean> anyHasSubscription() {
    return anyHasActor(reachable(), List.of(callerName()));
  }

  @Override
  public CompletionStage<Boolean> anyRuns(int instance, Set<String> except) {
    return anyHasActor(
        reachable().filter(member -> !except.contains(member.address().toString())),
        List.of(keeperName() + "/" + instance));
  }

  /** Whether another node is a witness. {@link #join} makes this node one. */
  @Override
  public CompletionStage<Boolean> exist() {
    return view().isUp()
        ? anyHasActor(others(), List.of(witnessName()))
        : failedFuture(new IllegalStateException("this node is not up in its cluster"));
  }

  @Override
  public void join() {
    actors.start(Behaviors.empty(), witnessName());
  }

  private String witnessName() {
    return actorName("witness");
  }

  private Stream<Member> reachable() {
    Set<Member> unreachable = cluster.map(own -> own.state().getUnreachable()).orElse(Set.of());
    return others().filter(member -> !unreachable.contains(member));
  }

  /**
   * Fails if a member does not answer. Questions that may ignore lost nodes ask {@link #reachable}.
   */
  private CompletionStage<Boolean> anyHasActor(Stream<Member> members, List<String> paths) {
    return members
        .flatMap(member -> paths.stream().map(path -> hasActor(member, path)))
        .reduce(completedFuture(false), (one, other) -> one.thenCombine(other, Boolean::logicalOr));
  }

  private CompletionStage<Boolean> hasActor(Member member, String path) {
    return Patterns.ask(
            system.classicSystem().actorSelection(member.address() + "/system/" + path),
            new Identify(path),
            TIMEOUT)
        .thenApplyAsync(
            answer -> ((ActorIdentity) answer).getActorRef().isPresent(),
            system.executionContext());
  }
}
