// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.scale;

import io.holdfast.benchmarks.database.Contact;

/** A case of {@link ScaleCommand}. */
interface ScaleCase {

  /** Takes the lines of the table. */
  interface Counts {
    /** Adds a count that has a goal. */
    void atMost(String what, double count, double goal);

    /** Adds a count that only explains others. */
    void note(String what, double count);
  }

  default int replicas() {
    return 1;
  }

  /** Counts in keyspaces that no other case uses. */
  void run(Contact cassandra, Counts counts) throws Exception;
}
