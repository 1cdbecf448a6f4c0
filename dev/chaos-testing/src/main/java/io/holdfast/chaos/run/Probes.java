// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.app.Reply;
import io.holdfast.chaos.history.Consistency;
import io.holdfast.chaos.history.Expected;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;

/**
 * Clients that measure how long the streams of a broken application wait. Each of its shards gets
 * three: one appends to a busy stream, one reads that stream linearizably, and one appends to a new
 * stream. They ask through the other applications, and are not held back as other clients are.
 * Thread-safe.
 */
final class Probes {
  private static final int RETRY_MILLIS = 200;

  /** The mean time between a probe's acknowledgement and its next request. */
  private static final int PAUSE_MILLIS = 2_000;

  /** Probes go on for this long after the cluster has recovered, to see streams move back. */
  private static final long TAIL_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** Then a probe begins no further wait; after twice this time, it gives up. */
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final Workload workload;
  private final Streams streams;
  private final HashCodeMessageExtractor<Object> shards;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  /** The probes that have had no acknowledgement yet. */
  private final Set<Thread> waiting = ConcurrentHashMap.newKeySet();

  private volatile boolean ended;

  Probes(Workload workload, Streams streams, int numberOfShards) {
    this.workload = workload;
    this.streams = streams;
    this.shards = new HashCodeMessageExtractor<>(numberOfShards);
  }

  /**
   * Breaks an application, and then begins to ask its streams.
   *
   * @param breaking returns when the fault has taken effect
   * @param lasts whether the fault is not mended yet
   */
  void measure(long fault, AppProcess victim, Runnable breaking, BooleanSupplier lasts) {
    Reply.Hosting hosting = victim.hosting();
    boolean settled = waiting.isEmpty() && workload.applications().areSettled();
    breaking.run();
    Map<String, Function<String, Operation>> probes = new LinkedHashMap<>();
    for (String shard : hosting.shards()) {
      Predicate<String> inShard = stream -> shards.shardId(stream).equals(shard);
      String busy = streams.busy(inShard);
      String fresh = streams.fresh(inShard);
      String name = "probe-%s-%s-".formatted(fault, shard);
      probes.put(name + "append", id -> new Operation.Append(busy, List.of(id), Expected.any()));
      probes.put(name + "read", id -> new Operation.GetVersion(busy, Consistency.LINEARIZABLE));
      probes.put(name + "new", id -> new Operation.Append(fresh, List.of(id), Expected.any()));
    }
    if (probes.isEmpty() || workload.applications().running().size() < 2) {
      return;
    }
    workload.history().probe(fault, hosting.oldest(), settled, List.copyOf(probes.keySet()));
    probes.forEach((name, operation) -> {
      Thread thread = new Thread(() -> probe(name, operation, victim, lasts), name);
      thread.setDaemon(true);
      waiting.add(thread);
      thread.start();
      threads.add(thread);
    });
  }

  private void probe(
      String name,
      Function<String, Operation> operation,
      AppProcess victim,
      BooleanSupplier lasts) {
    Random random = new Random(name.hashCode());
    long began = System.nanoTime();
    long disturbedAt = began;
    try {
      for (int attempt = 1; System.nanoTime() - began < 2 * LIMIT_NANOS; attempt++) {
        Optional<AppProcess> other =
            workload.applications().any(random, one -> !one.equals(victim) && !one.isEnding());
        if (other.isEmpty()
            || !(Client.perform(workload, name, other.get(), operation.apply(name + "-" + attempt))
                instanceof Outcome.Ok)) {
          Thread.sleep(RETRY_MILLIS);
          continue;
        }
        waiting.remove(Thread.currentThread());
        long now = System.nanoTime();
        if (lasts.getAsBoolean() || !workload.applications().areSettled()) {
          disturbedAt = now;
        }
        if (ended || now - disturbedAt > TAIL_NANOS || now - began > LIMIT_NANOS) {
          return;
        }
        Thread.sleep(PAUSE_MILLIS / 2 + random.nextInt(PAUSE_MILLIS));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      waiting.remove(Thread.currentThread());
    }
  }

  boolean areIdle() {
    return threads.stream().noneMatch(Thread::isAlive);
  }

  /** Returns when each probe has its answer or has given up. */
  void end() throws InterruptedException {
    ended = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
