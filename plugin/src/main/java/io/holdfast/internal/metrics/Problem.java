// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.metrics;

import java.util.Locale;

/** A problem of a node or its Cassandra. {@code docs/operations/monitoring.md} explains each. */
public enum Problem {
  /** Cassandra does not answer at all. */
  CASSANDRA_SILENT,
  /** Cassandra answers that too few replicas do. */
  NO_QUORUM,
  /** Cassandra says that a disk is almost full. */
  DISK_FULL,
  /** A node of Cassandra acknowledges writes before they are on disk. */
  COMMITLOG_PERIODIC,
  /** The clocks of this node and of Cassandra differ. */
  CLOCK_WRONG,
  /** A writer did not reach Cassandra for so long that another one had to replace it. */
  WRITER_EXPIRED,
  /** A row of the writer log cannot be stored, so no append is acknowledged. */
  LOG_STUCK,

  /** A reader of the feed is behind, and does not advance. */
  FEED_STUCK,
  /** An instance of a durable subscription does not get on. */
  SUBSCRIPTION_STUCK,
  /** An instance of a durable subscription has failed several times in a row. */
  SUBSCRIPTION_FAILING,
  /** An instance of a durable subscription has parked events. */
  SUBSCRIPTION_PARKED,
  /** An unhandled event of an unknown process holds back all deadlines of a process manager. */
  DEADLINES_HELD,
  /** An actor recovers from an older snapshot, because a newer one cannot be read. */
  SNAPSHOT_UNREADABLE,
  /** This node's service also runs in another cluster on the same keyspace. */
  CLUSTER_SPLIT,
  /** This node refuses a store or a table, because its answers could be wrong. */
  NODE_UNFIT,
  /** The keyspace was changed in a risky way. */
  SCHEMA_UNSAFE,
  /** The journal of another member of the cluster uses another store. */
  STORES_DIFFER,
  /** Cassandra lacks an event that it has acknowledged. */
  EVENTS_MISSING;

  /** The name in metrics and health checks. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
