// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.subscription.instance.MemoryStore.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random orders of failures, pauses, stops and crashes, then a reset, with batches of several
 * sizes. No event is passed over, the first deliveries are in order, and a crash repeats no more
 * events than the settings allow.
 */
class InstanceHistoriesTest {
  private static final int SEEDS = 300;
  private static final int STEPS = 100;
  private static final List<Operation> OPERATIONS = List.of(Operation.values());

  @Test
  void passOverNoEvent() {
    runHistories(SEEDS / 10);
  }

  @Test
  @Tag("slow")
  void passOverNoEventWithMoreSeeds() {
    runHistories(SEEDS);
  }

  private static void runHistories(int seeds) {
    long first = Long.getLong("holdfast.test.seed", 1);
    for (long seed = first; seed < first + seeds; seed++) {
      try {
        new History(seed).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("failed with -Dholdfast.test.seed=" + seed, e);
      }
    }
  }

  private static final class History {
    private final Random random;
    private final MemoryStore store = new MemoryStore();
    private final MemoryFeed feed;
    private final List<Long> handled = new ArrayList<>();
    private final List<CompletableFuture<Void>> delayed = new ArrayList<>();
    private TestInstance instance;
    private boolean isPaused;

    History(long seed) {
      random = new Random(seed);
      feed = new MemoryFeed(1 + random.nextInt(4));
      instance = new TestInstance(store, feed);
    }

    void run() {
      runSteps();
      settle();
      runSteps();
      reset();
      settle();
    }

    private void runSteps() {
      for (int i = 0; i < STEPS; i++) {
        step();
        instance.run();
        check();
        if (instance.hasEnded()) {
          startNext();
        }
      }
    }

    /** From now on, every event must be handled or parked again. */
    private void reset() {
      store.reset();
      store.parked().clear();
      handled.clear();
      instance.handled().clear();
      instance.pass(Duration.ofMillis(random.nextInt(3_000)));
    }

    private void step() {
      Operation operation = OPERATIONS.get(random.nextInt(OPERATIONS.size()));
      switch (random.nextInt(15)) {
        case 0, 1 -> feed.append(1 + random.nextInt(8));
        case 2 -> feed.appendUnreadable();
        case 3 -> feed.fail();
        case 4 -> delayed.add(store.delay(operation));
        case 5 -> store.fail(operation, 1 + random.nextInt(3));
        case 6 -> store.loseAnswer(operation);
        case 7 -> {
          isPaused = !isPaused;
          store.setPaused(isPaused);
        }
        case 8 -> instance.holdCalls();
        case 9 -> instance.release();
        case 10 -> instance.refuse(1 + random.nextInt(feed.size() + 1));
        case 11 -> end();
        case 12 -> permitAll();
        case 13 -> delayed.add(store.delayAnswer(operation));
        default -> instance.pass(Duration.ofMillis(random.nextInt(3_000)));
      }
    }

    private void end() {
      if (random.nextBoolean()) {
        instance.stop();
      } else {
        instance.end();
      }
    }

    private void permitAll() {
      delayed.forEach(permission -> permission.complete(null));
      delayed.clear();
    }

    private void startNext() {
      handled.addAll(instance.handled());
      instance = new TestInstance(store, feed);
    }

    private Set<Long> passed() {
      Set<Long> passed = new TreeSet<>(handled);
      passed.addAll(instance.handled());
      store.parked().stream().map(ParkedEvent::version).forEach(passed::add);
      return passed;
    }

    private void check() {
      Set<Long> passed = passed();
      assertThat(passed).as("no gap").isEqualTo(versions(passed.size()));
      long stored = ((FeedPosition) store.offset()).positionInSingleLog().orElseThrow() - 1;
      assertThat(passed.size() - stored)
          .as("events that a crash would repeat")
          .isBetween(0L, TestInstance.SETTINGS.checkpointEvents() + feed.maxBatch() - 1L);
    }

    private static Set<Long> versions(long last) {
      return LongStream.rangeClosed(1, last).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    /** Without further failures, every event is handled or parked. */
    private void settle() {
      store.setPaused(false);
      permitAll();
      for (int i = 0; i < 100; i++) {
        instance.release();
        instance.pass(Duration.ofSeconds(20));
        if (instance.hasEnded()) {
          startNext();
        }
      }
      check();
      assertThat(passed()).hasSize(feed.size());
      assertThat(store.offset()).isEqualTo(MemoryFeed.after(feed.size()));
      assertThat(store.last().state()).isEqualTo("RUNNING");
    }
  }
}
