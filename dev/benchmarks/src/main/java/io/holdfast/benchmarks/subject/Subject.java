// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.load.Load;
import java.time.Duration;

/** The object of a measurement, in its own process. Not thread-safe. */
public interface Subject extends AutoCloseable {
  /** Stores the data that the load needs. Call it once for each load. */
  default void prepare(Load load) throws Exception {}

  /**
   * Runs the load for the given time.
   *
   * @throws UnsupportedOperationException if the subject does not support the load
   */
  Figures measure(Load load, Duration window) throws Exception;

  @Override
  void close();

  /** The exception for a load that the subject does not support. */
  static UnsupportedOperationException cannot(Subject subject, Load load) {
    return new UnsupportedOperationException(
        "%s cannot do %s".formatted(subject.getClass().getSimpleName(), load));
  }
}
