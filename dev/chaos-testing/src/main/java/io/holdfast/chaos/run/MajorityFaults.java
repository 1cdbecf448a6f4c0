// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Freezes all replicas but one for longer than a write waits, so that the writes of that time are
 * on one replica only. Soon afterwards it freezes that one, so that the others answer without it.
 * The next round follows soon, too: a row that only one replica has does harm only until another
 * event takes its place.
 */
final class MajorityFaults implements Nemesis.Faults {
  private static final int SHORTEST_MILLIS = 3_000;
  private static final int LONGEST_BETWEEN_MILLIS = 1_500;

  private final Replicas replicas;
  private final Nemesis nemesis;

  MajorityFaults(Replicas replicas, Nemesis nemesis) {
    this.replicas = replicas;
    this.nemesis = nemesis;
  }

  @Override
  public void breakOne(Random random) throws InterruptedException {
    while (!nemesis.isTimeUp()) {
      int alone = random.nextInt(replicas.count());
      freeze(IntStream.range(0, replicas.count()).filter(i -> i != alone).boxed().toList(), random);
      nemesis.pause(random.nextInt(LONGEST_BETWEEN_MILLIS));
      freeze(List.of(alone), random);
      nemesis.pause(random.nextInt(LONGEST_BETWEEN_MILLIS));
    }
  }

  private void freeze(List<Integer> victims, Random random) throws InterruptedException {
    List<Long> faults = new ArrayList<>();
    for (int victim : victims) {
      faults.add(nemesis.breaking("freeze", Replicas.name(victim), ""));
      replicas.node(victim).pause();
    }
    nemesis.pause(SHORTEST_MILLIS + random.nextInt(SHORTEST_MILLIS));
    for (int victim : victims) {
      replicas.node(victim).resume();
      nemesis.mended(faults.remove(0));
    }
  }
}
