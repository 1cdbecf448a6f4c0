// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import java.time.Duration;
import java.util.List;

/** The work and the files of a database. */
public interface Database {
  /** Does the background work that writes have caused, and returns the time that it took. */
  Duration settle() throws Exception;

  /** The size of a subject's tables on one node. */
  long bytesOnDisk() throws Exception;

  /** The ids of its processes, if they are known. */
  List<Long> processes();
}
