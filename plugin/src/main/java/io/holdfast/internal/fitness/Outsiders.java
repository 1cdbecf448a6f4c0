// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.holdfast.internal.SharedThreads;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the streams away from members that use another store and take no part in the {@link
 * Agreement}. These compare nothing, so an admitted node does it for them. They write their row in
 * {@code nodes} before they call themselves ready. An <em>outsider</em> is ready, but has never
 * been in this node's table. It gets no shard and no stand-in, and its calls are not served.
 *
 * <p>A shard coordinator that compares nothing would give it shards anyway. Then this node's calls
 * bypass Cluster Sharding until no outsider is left, as in a failover, and it holds back the
 * requests that cannot. It keeps its shards, or the outsider would get those, too.
 *
 * <p>A correct member looks the same until it succeeds in writing its row. So no finding is final,
 * and no member is downed. Requests wait for that row, its <em>proof</em>. Only when the proof is
 * overdue are they refused, and the member is reported. No request is served because time has
 * passed. Thread-safe.
 */
public final class Outsiders {
  private static final Logger LOG = LoggerFactory.getLogger(Outsiders.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** A member repeats a failed write of its row after 20 s. */
  static final Duration PROOF_TIMEOUT = Duration.ofSeconds(30);

  private enum Kind {
    /** It takes part in the {@link Agreement}. */
    COMPARING,
    LISTED,
    OUTSIDER
  }

  /** The means of an admitted node. {@code role} is that of the members that host streams. */
  record Sources(
      Function<Member, CompletionStage<Standing>> standing,
      Supplier<CompletionStage<Set<String>>> listed,
      String role) {}

  private final OtherMembers members;
  private final Fitness fitness;

  /** Lacks the members that have not started the store. */
  private final Map<Member, Kind> kinds = new ConcurrentHashMap<>();

  private volatile Map<String, CompletableFuture<Void>> proofs = Map.of();
  private volatile boolean mayHaveShards;
  private volatile @Nullable Sources sources;

  Outsiders(OtherMembers members, Fitness fitness) {
    this.members = members;
    this.fitness = fitness;
  }

  /**
   * Examines new members until this node ends. Completes after the first round, and never fails.
   */
  CompletionStage<Void> watch(Sources given) {
    sources = given;
    return Stages.all(members.reachable(members.all()), member -> examine(member, given))
        .handle(
            (done, failure) -> {
              update(given);
              if (!fitness.isShutOut() && !members.system().whenTerminated().isCompleted()) {
                Stages.after(INTERVAL).thenRun(() -> watch(given));
              }
              return null;
            });
  }

  /** Whether a node that has called itself ready may get shards. Fails if that is not known. */
  public CompletionStage<Boolean> mayHost(Address node) {
    Sources given = sources;
    if (given == null) {
      return completedFuture(true); // This node's own store may be the wrong one.
    }
    return Stages.all(
            members.all().stream().filter(member -> member.address().equals(node)).toList(),
            member -> examine(member, given))
        .thenApply(examined -> !proofs.containsKey(node.toString()));
  }

  /** The addresses of the outsiders; almost always empty. */
  public Set<String> addresses() {
    return proofs.keySet();
  }

  /**
   * By an outsider's address, a stage that completes when it is listed. The stage fails with the
   * reason if that is overdue, or if the member leaves first.
   */
  public Map<String, ? extends CompletionStage<Void>> proofs() {
    return proofs;
  }

  private static String reason(String address) {
    return "The table 'nodes' does not list member %s, which does not report its settings. So it uses another keyspace or another Cassandra, or cannot write to this one, and must not share the cluster's streams. Check its configuration, and stop it if that is wrong"
        .formatted(address);
  }

  /** Whether Cluster Sharding could deliver a request to an outsider. */
  public boolean mayHaveShards() {
    return mayHaveShards;
  }

  /** Completes when no outsider can have shards. Fails like {@link #checkOverdue}. */
  public CompletionStage<Void> withoutShards() {
    return mayHaveShards ? awaitProofs() : completedFuture(null);
  }

  private synchronized CompletionStage<Void> awaitProofs() {
    return completedFuture(null)
        .thenRun(this::checkOverdue)
        .thenCompose(
            none -> Stages.all(proofs.values(), proof -> proof).exceptionally(unproved -> null))
        .thenCompose(decided -> withoutShards());
  }

  /** Throws a {@link StorageException} without effect while an overdue outsider may have shards. */
  void checkOverdue() {
    Optional<String> reason = mayHaveShards ? problem() : Optional.empty();
    if (reason.isPresent()) {
      throw new StorageException(
          reason.get() + ". Until then, this node sends nothing through Cluster Sharding",
          StorageException.Effect.NONE);
    }
  }

  Optional<String> problem() {
    return proofs.entrySet().stream()
        .filter(proof -> proof.getValue().isCompletedExceptionally())
        .map(Map.Entry::getKey)
        .sorted()
        .findFirst()
        .map(Outsiders::reason);
  }

  private CompletionStage<Void> examine(Member member, Sources given) {
    if (kinds.getOrDefault(member, Kind.OUTSIDER) != Kind.OUTSIDER) {
      return completedFuture(null);
    }
    return given
        .standing()
        .apply(member)
        .thenCompose(
            standing -> {
              if (standing.equals(Standing.FORMER)) {
                return given.listed().get().thenCompose(ids -> judge(member, ids, given));
              }
              return standing.equals(Standing.NONE)
                  ? completedFuture(null)
                  : record(member, Kind.COMPARING, given);
            });
  }

  private CompletionStage<Void> judge(Member member, Set<String> listed, Sources given) {
    if (listed.contains(OtherMembers.idOf(member))) {
      return record(member, Kind.LISTED, given);
    } else if (!listed.contains(members.ownId())) {
      return completedFuture(null); // No node can write its row, as when a disk is full.
    }
    // A member that stops deletes its row, but is no longer ready by then.
    return given
        .standing()
        .apply(member)
        .thenCompose(
            again ->
                again.equals(Standing.FORMER)
                    ? record(member, Kind.OUTSIDER, given)
                    : completedFuture(null));
  }

  private CompletionStage<Void> record(Member member, Kind kind, Sources given) {
    kinds.merge(member, kind, (before, now) -> before == Kind.OUTSIDER ? now : before);
    update(given);
    return completedFuture(null);
  }

  private synchronized void update(Sources given) {
    kinds.keySet().retainAll(Set.copyOf(members.all()));
    Map<String, CompletableFuture<Void>> ended = new HashMap<>(proofs);
    Map<String, CompletableFuture<Void>> open = new HashMap<>();
    for (String address : addressesOf(Kind.OUTSIDER)) {
      CompletableFuture<Void> proof = ended.remove(address);
      open.put(address, proof == null ? expectProof(address) : proof);
    }
    proofs = Map.copyOf(open);
    if (open.isEmpty()
        || members
            .coordinator(given.role())
            .map(kinds::get)
            .filter(kind -> kind != Kind.COMPARING)
            .isPresent()) {
      mayHaveShards = !open.isEmpty();
    }
    Set<String> listed = addressesOf(Kind.LISTED);
    ended.forEach(
        (address, proof) ->
            SharedThreads.workers()
                .execute(
                    () ->
                        Stages.complete(
                            proof, null, listed.contains(address) ? null : unproved(address))));
  }

  private Set<String> addressesOf(Kind kind) {
    return kinds.entrySet().stream()
        .filter(one -> one.getValue() == kind)
        .map(one -> one.getKey().address().toString())
        .collect(toUnmodifiableSet());
  }

  private static CompletableFuture<Void> expectProof(String address) {
    LOG.info("Member {} shares no streams until the table 'nodes' lists it", address);
    CompletableFuture<Void> proof = new CompletableFuture<>();
    Stages.after(PROOF_TIMEOUT).thenRun(() -> proof.completeExceptionally(unproved(address)));
    return proof;
  }

  private static StorageException unproved(String address) {
    return new StorageException(reason(address), StorageException.Effect.NONE);
  }
}
