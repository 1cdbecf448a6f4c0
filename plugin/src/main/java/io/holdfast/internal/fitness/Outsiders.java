// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the streams away from members that use another store and take no part in the {@link
 * Agreement}. These compare nothing, so an admitted node does it for them. They write their row in
 * {@code nodes} before they call themselves ready. An <em>outsider</em> is ready, but has never
 * been in this node's table. It gets no shard and no stand-in, and its calls are refused.
 *
 * <p>A shard coordinator that compares nothing would give it shards anyway. Then this node's calls
 * bypass Cluster Sharding until no outsider is left, as in a failover, and it refuses the requests
 * that cannot. It keeps its shards, or the outsider would get those, too.
 *
 * <p>A correct member looks the same until it succeeds in writing its row. So no finding is final,
 * and no member is downed. Thread-safe.
 */
public final class Outsiders {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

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

  private volatile Set<String> addresses = Set.of();
  private volatile Optional<String> refusalToSend = Optional.empty();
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
        .thenApply(examined -> !addresses.contains(node.toString()));
  }

  /** The addresses of the outsiders; almost always empty. */
  public Set<String> addresses() {
    return addresses;
  }

  public static String reason(String address) {
    return "The table 'nodes' does not list member %s, which does not report its settings. So it uses another keyspace or another Cassandra, or cannot write to this one, and must not share the cluster's streams. If this lasts for a minute, stop it, and check its configuration"
        .formatted(address);
  }

  /** Whether Cluster Sharding could deliver a request to an outsider. */
  public boolean mayHaveShards() {
    return refusalToSend.isPresent();
  }

  /** Throws a {@link StorageException} without effect while an outsider may have shards. */
  public void checkSending() {
    Optional<String> reason = refusalToSend;
    if (reason.isPresent()) {
      throw new StorageException(reason.get(), StorageException.Effect.NONE);
    }
  }

  Optional<String> problem() {
    return addresses.stream().sorted().findFirst().map(Outsiders::reason);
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
    addresses =
        kinds.entrySet().stream()
            .filter(one -> one.getValue() == Kind.OUTSIDER)
            .map(one -> one.getKey().address().toString())
            .collect(toUnmodifiableSet());
    if (addresses.isEmpty()
        || members
            .coordinator(given.role())
            .map(kinds::get)
            .filter(kind -> kind != Kind.COMPARING)
            .isPresent()) {
      refusalToSend =
          problem()
              .map(text -> text + ". Until then, this node sends nothing through Cluster Sharding");
    }
  }
}
