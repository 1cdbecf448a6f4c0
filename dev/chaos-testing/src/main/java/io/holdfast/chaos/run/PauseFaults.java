// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;

/**
 * Pauses the applications in turn. A pause is long enough for a failover, and too short for the
 * split brain resolver. So the application wakes with attempts whose calls have had their answers.
 */
final class PauseFaults implements Nemesis.Faults {
  private static final int SHORTEST_MILLIS = 2_000;
  private static final int LONGEST_MILLIS = 5_000;

  private final Workload workload;
  private final Streams streams;
  private final HashCodeMessageExtractor<Object> shards;
  private final Nemesis nemesis;
  private int round;

  PauseFaults(Workload workload, Streams streams, int numberOfShards, Nemesis nemesis) {
    this.workload = workload;
    this.streams = streams;
    this.shards = new HashCodeMessageExtractor<>(numberOfShards);
    this.nemesis = nemesis;
  }

  @Override
  public void breakOne(Random random) throws InterruptedException {
    List<AppProcess> all = workload.applications().running();
    if (!workload.applications().areSettled()) {
      return;
    }
    round++;
    AppProcess victim = all.get(round % all.size());
    AppProcess caller = all.get((round + 1) % all.size());
    Set<String> hosted = victim.hosting().shards();
    if (hosted.isEmpty()) {
      return;
    }
    PauseClients clients =
        new PauseClients(
            "pause-" + round,
            workload,
            caller,
            () -> streams.fresh(stream -> hosted.contains(shards.shardId(stream))));
    clients.beforePause();
    long fault = nemesis.breaking("pause", victim.name(), "");
    victim.freeze();
    try {
      clients.duringPause(random);
      nemesis.pause(random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS + 1));
    } finally {
      victim.resume();
      nemesis.mended(fault);
      clients.end();
    }
  }
}
