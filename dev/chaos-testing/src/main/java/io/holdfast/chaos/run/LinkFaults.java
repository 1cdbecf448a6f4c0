// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.test.Valve;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Cuts an application from others or from replicas, and a replica from the others, both ways or one
 * way; or makes their ways to replicas slow.
 */
final class LinkFaults implements Nemesis.Faults {
  private static final int LONGEST_DELAY_MILLIS = 400;

  /** A little longer than a write waits in runs with this fault. */
  private static final int SHORTEST_FLAP_MILLIS = 2_400;

  private final Applications applications;
  private final int replicaCount;
  private final Links links;
  private final Nemesis nemesis;

  LinkFaults(Applications applications, int replicaCount, Links links, Nemesis nemesis) {
    this.applications = applications;
    this.replicaCount = replicaCount;
    this.links = links;
    this.nemesis = nemesis;
  }

  @Override
  public void breakOne(Random random) throws InterruptedException {
    int dice = random.nextInt(14);
    int which = random.nextInt(1_000);
    int other = random.nextInt(1_000);
    List<String> names = applications.running().stream().map(AppProcess::name).toList();
    boolean ofReplicas = dice >= 10 && replicaCount > 1;
    if (names.isEmpty() || nemesis.spares(ofReplicas ? "cassandra-" : "app-", random)) {
      return;
    }
    String victim = names.get(which % names.size());
    List<String> others = names.stream().filter(name -> !name.equals(victim)).toList();
    List<String> replicas = IntStream.range(0, replicaCount).mapToObj(Replicas::name).toList();
    List<String> oneReplica = List.of(replicas.get(other % replicas.size()));
    if (ofReplicas) {
      breakPeer(replicas, which, dice == 10, random);
    } else if (dice < 3) {
      cut(victim, others, "the other applications", random);
    } else if (dice < 5) {
      cut(victim, replicas, "all replicas", random);
    } else if (dice < 7) {
      cut(victim, oneReplica, oneReplica.get(0), random);
    } else if (dice < 8 && !others.isEmpty()) {
      String silent = others.get(other % others.size());
      cut(victim, List.of(silent), silent, random);
    } else {
      slow(victim, replicas, "each replica", random);
    }
  }

  /** Of what goes between Cassandra nodes; applications still reach all. */
  private void breakPeer(List<String> replicas, int which, boolean slow, Random random)
      throws InterruptedException {
    String victim = replicas.get(which % replicas.size());
    List<String> others = replicas.stream().filter(name -> !name.equals(victim)).toList();
    if (slow) {
      slow(victim, others, "the other replicas", random);
    } else if (random.nextInt(3) == 0) {
      cut(victim, others, "the other replicas", random);
    } else {
      String one = others.get(random.nextInt(others.size()));
      cut(victim, List.of(one), one, random);
    }
  }

  /** See {@link FaultSort#LONE_REPLICAS}. */
  void isolateReplica(Random random) throws InterruptedException {
    int victim = random.nextInt(replicaCount);
    cut(Replicas.name(victim), replicasExcept(victim), "the other replicas", random);
  }

  /** See {@link FaultSort#FLAPPING_LINKS}. */
  void flap(Random random) throws InterruptedException {
    int victim = random.nextInt(replicaCount);
    String name = Replicas.name(victim);
    List<Valve> valves =
        replicasExcept(victim).stream().map(other -> links.valve(name, other)).toList();
    int millis = SHORTEST_FLAP_MILLIS + random.nextInt(SHORTEST_FLAP_MILLIS / 2);
    isolate(name, "is not heard by the other replicas", valves, millis);
  }

  private List<String> replicasExcept(int victim) {
    return IntStream.range(0, replicaCount)
        .filter(i -> i != victim)
        .mapToObj(Replicas::name)
        .toList();
  }

  /** Cuts an application from all others. */
  void isolateApplication(AppProcess victim, int millis, Random random)
      throws InterruptedException {
    List<String> others =
        applications.running().stream()
            .filter(other -> !other.equals(victim))
            .map(AppProcess::name)
            .toList();
    cut(victim.name(), others, "the other applications", millis, random);
  }

  private void cut(String victim, List<String> others, String from, Random random)
      throws InterruptedException {
    cut(victim, others, from, nemesis.drawMillis(random), random);
  }

  /** Both ways, or only from the victim, or only to it. */
  private void cut(String victim, List<String> others, String from, int millis, Random random)
      throws InterruptedException {
    int directions = random.nextInt(4);
    List<Valve> valves = new ArrayList<>();
    for (String other : others) {
      if (directions != 2) {
        valves.add(links.valve(victim, other));
      }
      if (directions != 3) {
        valves.add(links.valve(other, victim));
      }
    }
    String detail =
        directions == 2
            ? "hears nothing from " + from
            : directions == 3 ? "is not heard by " + from : "from " + from;
    isolate(victim, detail, valves, millis);
  }

  private void isolate(String victim, String detail, List<Valve> valves, int millis)
      throws InterruptedException {
    Optional<AppProcess> application =
        applications.running().stream().filter(one -> one.name().equals(victim)).findAny();
    long fault;
    if (application.isPresent()) {
      fault = nemesis.hit("isolate", application.get(), detail, () -> valves.forEach(Valve::hold));
    } else {
      fault = nemesis.breaking("isolate", victim, detail);
      valves.forEach(Valve::hold);
    }
    nemesis.pause(millis);
    valves.forEach(Valve::release);
    nemesis.mended(fault);
  }

  private void slow(String victim, List<String> others, String to, Random random)
      throws InterruptedException {
    int millis = 1 + random.nextInt(LONGEST_DELAY_MILLIS);
    long fault = nemesis.breaking("slow", victim, "%s ms to %s".formatted(millis, to));
    others.forEach(other -> links.valve(victim, other).slow(millis));
    nemesis.hold(random);
    others.forEach(other -> links.valve(victim, other).slow(0));
    nemesis.mended(fault);
  }
}
