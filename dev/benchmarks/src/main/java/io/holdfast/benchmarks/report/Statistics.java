// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.report;

import java.util.List;
import java.util.stream.IntStream;

/** Summarizes the figures of several rounds. */
public final class Statistics {
  private Statistics() {}

  /**
   * The middle value, or the mean of the two middle values.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static double median(List<Double> values) {
    if (values.isEmpty()) {
      throw new IllegalArgumentException("there is no median of no values");
    }
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  /**
   * The median of the ratios of each round. A slow round affects both values of its ratio.
   *
   * @throws IllegalArgumentException if the values are not of the same rounds
   */
  public static double ratio(List<Double> values, List<Double> base) {
    if (values.size() != base.size()) {
      throw new IllegalArgumentException(
          "%s rounds have no ratio to %s".formatted(values.size(), base.size()));
    }
    return median(
        IntStream.range(0, values.size()).mapToObj(i -> values.get(i) / base.get(i)).toList());
  }
}
