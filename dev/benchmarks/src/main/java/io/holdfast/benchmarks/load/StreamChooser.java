// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** Chooses the streams of appends, by numbers from 0. Thread-safe. */
@FunctionalInterface
interface StreamChooser {
  /** The seed of all random choices. It is the same for all variants that are compared. */
  long SEED = 17;

  /**
   * The stream of the next append.
   *
   * @param place of the append among those in flight
   */
  int next(int place);

  /** The chooser of a load. */
  static StreamChooser of(Load.Append load) {
    return of(load.choice(), load.streams());
  }

  /** A chooser among this number of streams. */
  static StreamChooser of(Load.Choice choice, int streams) {
    return switch (choice) {
      case SAME -> place -> place % streams;
      case ZIPF -> zipf(streams);
      case NEW, EXPECTED_NEW -> {
        AtomicInteger created = new AtomicInteger();
        yield place -> created.getAndIncrement();
      }
    };
  }

  /** Stream k, counted from 1, is chosen 1/k times as often as the first. */
  private static StreamChooser zipf(int streams) {
    double[] cumulated = new double[streams];
    double sum = 0;
    for (int i = 0; i < streams; i++) {
      sum += 1.0 / (i + 1);
      cumulated[i] = sum;
    }
    double total = sum;
    Random random = new Random(SEED);
    return place -> {
      int found = Arrays.binarySearch(cumulated, random.nextDouble() * total);
      return Math.min(found < 0 ? -found - 1 : found, streams - 1);
    };
  }
}
