// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import java.util.Locale;

/** When a database acknowledges a write. */
public enum Sync {
  /** {@code commitlog_sync: periodic}, and {@code synchronous_commit = off}. */
  PERIODIC,
  /** {@code commitlog_sync: batch}, and {@code synchronous_commit = on}. */
  DURABLE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
