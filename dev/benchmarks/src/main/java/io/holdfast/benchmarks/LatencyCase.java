// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import java.util.Locale;

/**
 * The loads of {@link LatencyCommand}. Each client has its own stream, and waits for each answer.
 */
enum LatencyCase {
  CLIENTS_1(1),
  CLIENTS_16(16),
  CLIENTS_64(64),
  CLIENTS_200(200),
  /** Each append creates a stream. */
  NEW_1(1),
  NEW_64(64),
  /** Each append has three events. */
  BATCH_1(1),
  /** See {@link FixedRate}. */
  FIXED_RATE(0),
  /** {@link JobCase#FOLLOW} in scattered order, at its steady rate. */
  JOB(0);

  final int clients;

  LatencyCase(int clients) {
    this.clients = clients;
  }

  boolean createsStreams() {
    return this == NEW_1 || this == NEW_64;
  }

  int events() {
    return this == BATCH_1 ? 3 : 1;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
