// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.failover;

import io.holdfast.sample.cluster.LocalCluster;
import io.holdfast.sample.cluster.NodeProcess;
import io.holdfast.sample.common.Console;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Ends one node in each round, and prints what became of the events. */
final class Rounds {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int POLL_MILLIS = 50;
  private static final int SHOWN_FINDINGS = 10;

  private final ApiClient api = new ApiClient();
  private final Console console;
  private final LocalCluster cluster;
  private final List<URI> nodes;
  private final int streams;
  private final Duration calm;
  private final Random random;

  /**
   * Waits until the cluster is ready.
   *
   * @param calm the time of load before the fault, and after all streams are writable again
   */
  Rounds(Console console, LocalCluster cluster, int streams, Duration calm, Random random)
      throws InterruptedException, TimeoutException {
    this.console = console;
    this.cluster = cluster;
    this.nodes = cluster.awaitReady();
    this.streams = streams;
    this.calm = calm;
    this.random = random;
  }

  /** Runs a round on new streams with this prefix. Returns whether all guarantees held. */
  boolean run(String prefix, boolean freezes) throws Exception {
    cluster.restartEnded();
    cluster.awaitReady();
    try (Load load = new Load(api, nodes, prefix, streams)) {
      Map<String, Long> first = load.measureWaits();
      await("each stream has its first event", () -> first.size() == streams);
      Thread.sleep(calm.toMillis());
      Map<String, Integer> shards = api.shards(nodes.get(0));
      URI victim = victim(shards);
      List<URI> survivors = nodes.stream().filter(node -> !node.equals(victim)).toList();
      NodeProcess process = cluster.nodes().get(nodes.indexOf(victim));
      long before = load.acknowledged();

      signal(process, freezes ? "STOP" : "KILL");
      Map<String, Long> waits = load.measureWaits();
      console.line(
          "%s %s, which hosted %s",
          freezes ? "kill -STOP, later kill -CONT," : "kill -9",
          victim,
          Console.count(shards.getOrDefault(victim.toString(), 0), "shard"));
      await("each stream is writable again", () -> waits.size() == streams);
      for (URI survivor : survivors) {
        await(victim + " is removed", () -> !api.shards(survivor).containsKey(victim.toString()));
      }
      if (freezes) {
        signal(process, "CONT");
      }
      await(victim + " has ended", () -> !process.isAlive());
      Thread.sleep(calm.toMillis());
      load.stop();
      await("each append has a certain outcome", load::hasEnded);

      console.line(
          "Load        %s on %s over HTTP; %s acknowledged before",
          Console.count(load.clients(), "client"),
          Console.count(streams, "stream"),
          Console.count(before, "append"));
      console.line("Appends     %s", load.counts());
      console.line(
          "Writable    again after %.1f s the last of %d streams; %d of them within a second",
          Collections.max(waits.values()) / 1e3,
          streams,
          waits.values().stream().filter(millis -> millis < 1_000).count());
      return report(load.findings(survivors));
    }
  }

  private boolean report(List<String> findings) {
    if (findings.isEmpty()) {
      console.line(
          "Verified    every acknowledged event is there, once, in order; read from %d nodes",
          nodes.size() - 1);
    } else {
      console.line("WRONG       %s:", Console.count(findings.size(), "finding"));
      findings.stream().limit(SHOWN_FINDINGS).forEach(one -> console.line("            %s", one));
    }
    return findings.isEmpty();
  }

  /** A node with at least half of its share of shards. One without streams would show nothing. */
  private URI victim(Map<String, Integer> shards) {
    int least = shards.values().stream().mapToInt(Integer::intValue).sum() / nodes.size() / 2;
    List<URI> busy =
        nodes.stream().filter(node -> shards.getOrDefault(node.toString(), 0) >= least).toList();
    return busy.get(random.nextInt(busy.size()));
  }

  private static void signal(NodeProcess node, String name)
      throws IOException, InterruptedException {
    String pid = Long.toString(node.pid());
    if (new ProcessBuilder("kill", "-" + name, pid).inheritIO().start().waitFor() != 0) {
      throw new IOException("could not send SIG%s to process %s".formatted(name, pid));
    }
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    long begin = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
        throw new TimeoutException("waited %s s until %s".formatted(TIMEOUT.toSeconds(), what));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
