// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.subscription.EventLoop;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The virtual time, the random choices and the network of one simulated history. */
final class World {
  /** The rules that a history must keep. */
  enum Rule {
    SKIPS_NO_EVENT,
    RECORDS_WHAT_IS_OWED,
    KEEPS_ORDER,
    COMMITS_ONCE,
    BOUNDS_REDELIVERY,
    AWAITS_HANDLED,
    AWAITS_CAUGHT_UP,
    CATCHES_UP_OR_SAYS_WHY,
    WAITS_FOR_LOST_NODES,
    TAKES_OVER_QUICKLY,
    MOVES_ONLY_LOST_INSTANCES,
    RETURNS_INSTANCES,
    QUESTIONS_CHANGE_NOTHING,
    CALLS_IN_TURN,
    LETS_OTHER_STREAMS_PASS,
    GIVES_ALL_ATTEMPTS,
    REPLAYS_ONCE,
    RETIRES_ITS_NAME,
    SPARES_THE_NEXT_SUBSCRIPTION,
    LEAVES_NO_ERASED_DATA,
    RUNS_ONLY_ACCEPTED_REQUESTS
  }

  record Violation(Rule rule, String details) {}

  private record Task(long at, long number, Machine machine, Runnable action)
      implements Comparable<Task> {
    @Override
    public int compareTo(Task other) {
      return at == other.at ? Long.compare(number, other.number) : Long.compare(at, other.at);
    }
  }

  /** A process. It is the event loop of all that runs in it. */
  final class Machine implements EventLoop {
    final Clocks clocks = new Clocks(this::now, () -> millis * 1_000_000, this::pause);
    private final List<Runnable> held = new ArrayList<>();
    private boolean isFrozen;
    private boolean isDead;

    boolean isDead() {
      return isDead;
    }

    boolean runs() {
      return !isDead && !isFrozen;
    }

    void kill() {
      isDead = true;
    }

    void freeze() {
      isFrozen = true;
    }

    void thaw() {
      isFrozen = false;
      held.forEach(this::execute);
      held.clear();
    }

    void later(long delayMillis, Runnable action) {
      tasks.add(new Task(millis + delayMillis, ++numbers, this, action));
    }

    @Override
    public void execute(Runnable action) {
      later(0, action);
    }

    @Override
    public Timer after(Duration pause, Runnable action) {
      AtomicBoolean isCancelled = new AtomicBoolean();
      later(
          pause.toMillis(),
          () -> {
            if (!isCancelled.get()) {
              action.run();
            }
          });
      return () -> isCancelled.set(true);
    }

    @Override
    public Instant now() {
      return Instant.ofEpochMilli(millis);
    }

    private CompletionStage<Void> pause(Duration time) {
      CompletableFuture<Void> passed = new CompletableFuture<>();
      later(time.toMillis(), () -> passed.complete(null));
      return passed;
    }

    /**
     * A request. It takes effect later, even if this process has died, and its answer may be lost.
     */
    <T> CompletionStage<T> request(Supplier<T> effect) {
      return request(0, effect);
    }

    <T> CompletionStage<T> request(long workMillis, Supplier<T> effect) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      outside.later(
          workMillis + latency(),
          () -> {
            try {
              mayLose();
              T result = effect.get();
              mayLose();
              later(latency(), () -> answer.complete(result));
            } catch (RuntimeException failure) {
              later(latency(), () -> answer.completeExceptionally(failure));
            }
          });
      return answer;
    }
  }

  /** Creating an exception with a trace would take most of a history's time. */
  private static final class LostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LostException() {
      super("no answer", null, false, false);
    }
  }

  final Random random;

  /** The databases, the cluster's membership and the operator. */
  final Machine outside = new Machine();

  private final PriorityQueue<Task> tasks = new PriorityQueue<>();
  private final boolean traces = Boolean.getBoolean("holdfast.test.trace");
  private long millis = 1_000;
  private long numbers;
  private @Nullable Violation violation;

  /** One of this many requests is lost or slow; 0 if none is. */
  int faultRate;

  World(long seed) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
  }

  long millis() {
    return millis;
  }

  /** Differs between any two different histories. */
  long fingerprint() {
    return 31 * (31 * numbers + millis) + random.nextLong();
  }

  /** A renaming changes the lower half of an id, which must not result in a later one. */
  UUID newId() {
    return new UUID(++numbers, 0);
  }

  boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean isFault() {
    return faultRate > 0 && oneIn(faultRate);
  }

  long latency() {
    return 1L + random.nextInt(isFault() ? 4_000 : 10);
  }

  private void mayLose() {
    if (isFault()) {
      throw new LostException();
    }
  }

  void trace(Supplier<String> line) {
    if (traces) {
      System.out.println(millis + " " + line.get());
    }
  }

  void require(boolean holds, Rule rule, Supplier<String> details) {
    if (!holds && violation == null) {
      violation = new Violation(rule, "at %s ms: %s".formatted(millis, details.get()));
    }
  }

  Optional<Violation> violation() {
    return Optional.ofNullable(violation);
  }

  /**
   * Lets time pass, until the goal is reached or a rule is broken. Returns whether it is reached.
   */
  boolean run(long maxMillis, BooleanSupplier goal) {
    long end = millis + maxMillis;
    while (violation == null && !goal.getAsBoolean()) {
      if (tasks.isEmpty() || tasks.element().at() > end) {
        millis = end;
        return false;
      }
      Task next = tasks.remove();
      millis = next.at();
      if (next.machine().runs()) {
        next.action().run();
      } else if (!next.machine().isDead) {
        next.machine().held.add(next.action());
      }
    }
    return violation == null;
  }

  void run(long time) {
    run(time, () -> false);
  }
}
