// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.failover.FailoverMessage.Report;
import io.holdfast.internal.failover.Resolver.Strategy;
import io.holdfast.internal.failover.RoutingRule.All;
import io.holdfast.internal.failover.RoutingRule.Divert;
import io.holdfast.internal.failover.RoutingRule.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Applies the rule on every node of random clusters with dead nodes, partitions, single broken
 * links and nodes without failover. No shard may be served on two nodes, and the side that the
 * resolver keeps must serve all shards. No route may lead to a node that thinks it is cut off. The
 * model has no time: {@code StandInsTest} in the integration tests covers the changes of routes.
 */
class RoutingSearchTest {
  private static final int CLUSTERS = 3_000;
  private static final int SHARDS = 6;

  enum Bug {
    NONE,
    EVERY_SIDE_STANDS_IN,
    MINORITY_GOES_ON,
    NO_AGREEMENT,
    HOMES_ARE_IGNORED,
    EACH_CALLER_STANDS_IN,
    NODES_WITHOUT_FAILOVER_ARE_IGNORED,
    CUT_OFF_NODE_GETS_REQUESTS,
    NEVER_STANDS_IN
  }

  @Test
  void eachShardIsServedOnOneNode() {
    long seed = Long.getLong("holdfast.test.seed", System.nanoTime());
    assertThat(search(seed, Bug.NONE)).as("holdfast.test.seed=%d", seed).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void findsPlantedBug(Bug bug) {
    assertThat(search(1, bug)).isPresent();
  }

  private static Optional<String> search(long seed, Bug bug) {
    SplittableRandom random = new SplittableRandom(seed);
    return IntStream.range(0, CLUSTERS)
        .mapToObj(i -> new Model(random, bug).violation())
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static final class Model {
    final Bug bug;
    final List<Node> members = new ArrayList<>();
    final Map<String, Integer> sides = new HashMap<>();
    final Set<String> dead = new HashSet<>();
    final Set<String> old = new HashSet<>();
    final Set<Set<String>> broken = new HashSet<>();
    final Map<String, String> homes = new HashMap<>();
    final Map<String, Set<String>> failedOver = new HashMap<>();
    final Resolver resolver;

    Model(SplittableRandom random, Bug bug) {
      this.bug = bug;
      int size = random.nextInt(2, 8);
      int parts = random.nextInt(1, 4);
      int oldest = random.nextInt(size);
      for (int i = 0; i < size; i++) {
        String id = "n" + i + "#1";
        members.add(new Node(id, Node.Status.UP, Set.of(), Math.floorMod(i - oldest, size)));
        sides.put(id, random.nextInt(parts));
        if (random.nextInt(8) == 0) {
          dead.add(id);
        }
        if (random.nextInt(20) == 0) {
          old.add(id);
        }
        if (i > 0 && random.nextInt(8) == 0) {
          broken.add(Set.of(id, members.get(random.nextInt(i)).id()));
        }
      }
      for (int shard = 1; shard < SHARDS; shard++) { // Shard 0 was never used.
        homes.put("" + shard, members.get(random.nextInt(size)).id());
      }
      List<Strategy> strategies = List.of(Strategy.values());
      Strategy strategy = strategies.get(random.nextInt(strategies.size()));
      resolver = new Resolver(strategy, "", size / 2 + 1, random.nextBoolean());
    }

    boolean reaches(String one, String other) {
      return one.equals(other)
          || (!dead.contains(other)
              && requireNonNull(sides.get(one)).equals(sides.get(other))
              && !broken.contains(Set.of(one, other)));
    }

    List<String> ids() {
      return members.stream().map(Node::id).toList();
    }

    List<String> reachedBy(String node) {
      return ids().stream().filter(other -> reaches(node, other)).toList();
    }

    Report reportOf(String node, String asker) {
      boolean hidesLoss =
          bug == Bug.CUT_OFF_NODE_GETS_REQUESTS && reachedBy(asker).containsAll(reachedBy(node));
      List<String> shards =
          homes.keySet().stream().filter(shard -> node.equals(homes.get(shard))).toList();
      return new Report(
          node,
          reachedBy(bug == Bug.NO_AGREEMENT || hidesLoss ? asker : node),
          bug == Bug.HOMES_ARE_IGNORED ? List.of() : shards,
          true,
          bug != Bug.NEVER_STANDS_IN,
          false);
    }

    RoutingRule.Decision decisionOf(String node) {
      List<String> reached = reachedBy(node);
      if (old.contains(node) || reached.size() == members.size()) {
        return All.SHARDING;
      }
      Map<String, Report> reports = new HashMap<>();
      reached.forEach(other -> reports.put(other, reportOf(other, node)));
      List<Node> known =
          members.stream()
              .filter(one -> bug != Bug.EVERY_SIDE_STANDS_IN || reached.contains(one.id()))
              .toList();
      View view =
          new View(
              known,
              ids().stream().filter(id -> !reached.contains(id)).collect(toSet()),
              ids().stream()
                  .filter(id -> bug == Bug.NODES_WITHOUT_FAILOVER_ARE_IGNORED || !old.contains(id))
                  .collect(toSet()),
              reports);
      RoutingRule rule = new RoutingRule(resolver, "");
      RoutingRule.Decision decision = rule.decide(view);
      Set<String> before = decision == All.UNDECIDED ? Set.of() : view.suspects();
      failedOver.put(node, rule.failedOver(view, decision, before).orElse(Set.of()));
      if (bug == Bug.EACH_CALLER_STANDS_IN && decision instanceof Divert divert) {
        return new Divert(divert.homes(), List.of(node));
      }
      return bug == Bug.MINORITY_GOES_ON && decision == All.CUT_OFF ? All.SHARDING : decision;
    }

    Optional<String> violation() {
      Map<String, String> servers = new HashMap<>();
      for (String caller : ids().stream().filter(id -> !dead.contains(id)).toList()) {
        RoutingRule.Decision decision = decisionOf(caller);
        boolean mustServe =
            old.isEmpty()
                && broken.isEmpty()
                && reachedBy(caller).size() < members.size()
                && resolver.keeps(members, Set.copyOf(reachedBy(caller)));
        boolean takesOver = !failedOver.getOrDefault(caller, Set.of()).isEmpty();
        if (takesOver != (decision instanceof Divert)) {
          return described("the subscriptions of " + caller + " do not move with the streams");
        }
        for (int i = 0; i < SHARDS; i++) {
          String shard = "" + i;
          String server =
              decision instanceof Divert divert ? divert.route(shard).node() : homes.get(shard);
          if (decision == All.CUT_OFF) {
            continue; // It gives way to whoever takes its streams.
          }
          if (server == null || !reaches(caller, server)) {
            if (mustServe) {
              return described("nobody serves shard " + shard + " for " + caller);
            }
          } else if (decision instanceof Divert && decisionOf(server) == All.CUT_OFF) {
            return described(server + " is cut off, and gets the requests of " + caller);
          } else if (!server.equals(servers.computeIfAbsent(shard, added -> server))) {
            return described("two nodes serve shard " + shard);
          }
        }
      }
      return Optional.empty();
    }

    Optional<String> described(String problem) {
      return Optional.of(
          "%s: sides %s, dead %s, old %s, broken %s, homes %s, %s, %s"
              .formatted(problem, sides, dead, old, broken, homes, resolver, members));
    }
  }
}
