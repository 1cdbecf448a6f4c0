// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import static io.holdfast.it.fixtures.Stages.get;

import io.holdfast.it.combined.Run.Failure;
import io.holdfast.it.combined.Step.Stop;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random programs over all features have the results that a plain list predicts. {@code
 * -Dholdfast.test.seeds=1000} tries as many seeds.
 */
class CombinationsTest {
  /** A program waits most of its time. */
  private static final int PARALLEL_PROGRAMS = 10;

  @Test
  void holdInMemory() throws Exception {
    runInMemory(9);
  }

  @Test
  @Tag("exhaustive")
  void holdInMemoryForMoreSeeds() throws Exception {
    runInMemory(30);
  }

  private static void runInMemory(int seeds) throws Exception {
    long first = Seeds.next();
    AtomicBoolean isOver = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_PROGRAMS);
    try {
      List<CompletableFuture<Optional<Failure>>> runs = new ArrayList<>();
      for (int i = 0; i < Integer.getInteger("holdfast.test.seeds", seeds); i++) {
        Program program = Dice.draw(first + i, 30, List.of(new Stop(false)));
        runs.add(
            CompletableFuture.supplyAsync(
                () -> isOver.get() ? Optional.empty() : inMemory(program), threads));
      }
      for (int i = 0; i < runs.size(); i++) {
        Optional<Failure> failure = get(runs.get(i));
        if (failure.isPresent()) {
          isOver.set(true);
          throw Shrinker.report(first + i, failure.get(), program -> inMemory(program));
        }
      }
    } finally {
      threads.shutdown();
    }
  }

  private static Optional<Failure> inMemory(Program program) {
    try (Node node = new MemoryNode()) {
      return Run.of(program, node);
    }
  }

  @Test
  @Tag("slow")
  void holdOnCassandra() throws Exception {
    long first = Seeds.next();
    try (Node node = new CassandraNode(CassandraExtension.shared())) {
      for (int i = 0; i < Integer.getInteger("holdfast.test.seeds", 2); i++) {
        long seed = first + i;
        Program drawn = Dice.draw(seed, 15, List.of(new Stop(seed % 2 == 0)));
        Optional<Failure> failure = Run.of(drawn, node);
        if (failure.isPresent()) {
          throw Shrinker.report(seed, failure.get(), program -> Run.of(program, node));
        }
      }
    }
  }
}
