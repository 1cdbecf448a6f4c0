// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.pattern.Patterns;

/**
 * Asks the members with which this node could share shards. A message goes only to an actor that
 * exists, so any release may be asked. Thread-safe.
 */
record OtherMembers(ActorSystem system) {
  static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** The members of this data centre, without this node and those that have ended their work. */
  List<Member> all() {
    Cluster cluster = Cluster.get(system);
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(member -> !member.uniqueAddress().equals(cluster.selfUniqueAddress()))
        .filter(member -> member.dataCenter().equals(cluster.selfDataCenter()))
        .filter(member -> !member.status().equals(MemberStatus.down()))
        .filter(member -> !member.status().equals(MemberStatus.exiting()))
        .toList();
  }

  /** Whether every member has seen this node join. */
  boolean knowThisNode() {
    Cluster cluster = Cluster.get(system);
    return cluster
        .state()
        .members()
        .exists(member ->
            member.uniqueAddress().equals(cluster.selfUniqueAddress())
                && Set.of(MemberStatus.up(), MemberStatus.leaving()).contains(member.status()));
  }

  String ownId() {
    return idOf(Cluster.get(system).selfMember());
  }

  /** As in the table {@code nodes}. */
  static String idOf(Member member) {
    return member.address() + "#" + member.uniqueAddress().longUid();
  }

  private List<Member> reachable(List<Member> members) {
    Set<Member> unreachable = Cluster.get(system).state().getUnreachable();
    return members.stream().filter(member -> !unreachable.contains(member)).toList();
  }

  /** The answers that come in time, by the ids of their members. Never fails. */
  CompletionStage<Map<String, Standing>> askEach(
      List<Member> members, Function<Member, CompletionStage<Standing>> question) {
    Map<String, Standing> answers = new ConcurrentHashMap<>();
    return Stages.all(
            reachable(members),
            member ->
                question.apply(member).thenAccept(answer -> answers.put(idOf(member), answer)))
        .handle((done, failure) -> answers);
  }

  /** The answer of a system actor; empty if the member has none of that name. */
  CompletionStage<Optional<Object>> ask(Member member, String actor, String question) {
    var path = system.actorSelection(member.address() + "/system/" + actor);
    return Stages.on(system.dispatcher(), Patterns.ask(path, new Identify(actor), TIMEOUT))
        .thenApply(identity -> ((ActorIdentity) identity).getActorRef())
        .thenCompose(found ->
            found.isEmpty()
                ? completedFuture(Optional.empty())
                : Stages.on(system.dispatcher(), Patterns.ask(found.get(), question, TIMEOUT))
                    .thenApply(Optional::of));
  }
}
