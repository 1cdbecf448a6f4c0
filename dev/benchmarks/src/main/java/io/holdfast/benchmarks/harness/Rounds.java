// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * The loop of the benchmarks. A machine's speed changes over time, so each round measures all
 * subjects, and every second round takes them in the opposite order.
 */
public final class Rounds {
  /** One round. Those that count are numbered from 1, and the warm-up ends with round 0. */
  public record Round(int number) {
    public boolean isWarmUp() {
      return number < 1;
    }

    public boolean isReversed() {
      return number % 2 == 0;
    }

    /** The subjects in the order of this round. */
    public <T> List<T> inTurn(Collection<T> subjects) {
      List<T> order = new ArrayList<>(subjects);
      if (isReversed()) {
        Collections.reverse(order);
      }
      return order;
    }
  }

  /** The work of a round. */
  public interface Work {
    void run(Round round) throws Exception;
  }

  private Rounds() {}

  /** Runs the rounds that warm up, and then those that count. */
  public static void run(int warmUps, int rounds, Work work) throws Exception {
    for (int number = 1 - warmUps; number <= rounds; number++) {
      if (number < 1) {
        System.err.printf("Warm-up %s of %s%n", number + warmUps, warmUps);
      } else {
        System.err.printf("Round %s of %s%n", number, rounds);
      }
      work.run(new Round(number));
    }
  }

  /** Runs rounds with subjects that are warm. */
  public static void run(int rounds, Work work) throws Exception {
    run(0, rounds, work);
  }

  /** Runs a round of warm-up, and further ones until the time is over. */
  public static void warmUp(Duration time, Work work) throws Exception {
    long began = System.nanoTime();
    do {
      work.run(new Round(0));
    } while (System.nanoTime() - began < time.toNanos());
  }
}
