// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import com.typesafe.config.Config;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Predicts from its settings which side of a partition Pekko's split brain resolver keeps. */
record Resolver(Strategy strategy, String role, int quorumSize, boolean downIfAlone) {
  enum Strategy {
    MAJORITY,
    QUORUM,
    OLDEST,
    /** No side is kept, or an unknown provider decides. */
    NONE
  }

  private static final String PROVIDER = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider";
  private static final Resolver UNKNOWN = withoutOptions(Strategy.NONE, /* role= */ "");

  private static Resolver withoutOptions(Strategy strategy, String role) {
    return new Resolver(strategy, role, /* quorumSize= */ 0, /* downIfAlone= */ false);
  }

  static Resolver of(Config root) {
    if (!root.getString("pekko.cluster.downing-provider-class").equals(PROVIDER)) {
      return UNKNOWN;
    }
    Config section = root.getConfig("pekko.cluster.split-brain-resolver");
    String name = section.getString("active-strategy");
    return switch (name) {
      // With a lease, the majority probably wins, too, because it asks for the lease first.
      case "keep-majority", "lease-majority" ->
          withoutOptions(Strategy.MAJORITY, section.getString(name + ".role"));
      case "static-quorum" ->
          new Resolver(
              Strategy.QUORUM,
              section.getString(name + ".role"),
              section.getInt(name + ".quorum-size"),
              /* downIfAlone= */ false);
      case "keep-oldest" ->
          new Resolver(
              Strategy.OLDEST,
              section.getString(name + ".role"),
              /* quorumSize= */ 0,
              section.getBoolean(name + ".down-if-alone"));
      default -> UNKNOWN;
    };
  }

  /** Whether this side survives. The members are sorted by address: the lowest breaks a tie. */
  boolean keeps(List<Node> members, Set<String> side) {
    List<Node> counted =
        members.stream()
            .filter(node -> node.status() == Node.Status.UP && node.hasRole(role))
            .toList();
    long here = counted.stream().filter(node -> side.contains(node.id())).count();
    long there = counted.size() - here;
    if (here == 0) {
      return false;
    }
    return switch (strategy) {
      case MAJORITY -> here > there || (here == there && side.contains(counted.get(0).id()));
      // If the cluster is large enough for two quorums, no side is kept.
      case QUORUM -> here >= quorumSize && counted.size() < 2L * quorumSize;
      case OLDEST -> {
        // The age is a rank: the oldest member has the lowest.
        Node oldest = counted.stream().min(Comparator.comparingInt(Node::age)).orElseThrow();
        boolean hasOldest = side.contains(oldest.id());
        boolean isOldestAlone = (hasOldest ? here : there) == 1;
        boolean downsOldest = downIfAlone && isOldestAlone && counted.size() > 2;
        yield downsOldest ? !hasOldest : hasOldest;
      }
      case NONE -> false;
    };
  }
}
