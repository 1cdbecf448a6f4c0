// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

/**
 * Describes an object that lives in a {@link WorkerProcess}. Implementations are records, which
 * travel to that process as JSON.
 *
 * @param <T> the interface through which the benchmark calls the object. If it is public, the types
 *     in its methods must be public, too, or its proxy cannot access them
 */
public interface Worker<T> {
  /** Creates the object. Runs in the new process. */
  T start() throws Exception;
}
