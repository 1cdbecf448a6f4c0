// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The nodes of this JVM that are not closed. A shutdown hook closes them when the JVM ends
 * normally. Other hooks run at the same time and may still need a node, so it first waits for the
 * stages of {@link #keepUntil}.
 */
final class LiveNodes {

  private static final Set<EmbeddedCassandra> NODES = ConcurrentHashMap.newKeySet();

  private static final Set<CountDownLatch> AWAITED_STAGES = ConcurrentHashMap.newKeySet();
  private static final Duration MAX_WAIT = Duration.ofMinutes(3);

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(LiveNodes::closeAll, "holdfast-cassandra-shutdown"));
  }

  private LiveNodes() {}

  private static void closeAll() {
    long deadline = System.nanoTime() + (NODES.isEmpty() ? 0 : MAX_WAIT.toNanos());
    try {
      for (CountDownLatch stage : AWAITED_STAGES) {
        stage.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    NODES.parallelStream().forEach(EmbeddedCassandra::close);
  }

  /** Delays the closing at shutdown until a stage completes, for at most {@link #MAX_WAIT}. */
  static void keepUntil(CompletionStage<?> end) {
    CountDownLatch ended = new CountDownLatch(1);
    AWAITED_STAGES.add(ended);
    end.whenComplete((value, failure) -> {
      AWAITED_STAGES.remove(ended);
      ended.countDown();
    });
  }

  static void add(EmbeddedCassandra node) {
    NODES.add(node);
  }

  static void remove(EmbeddedCassandra node) {
    NODES.remove(node);
  }
}
