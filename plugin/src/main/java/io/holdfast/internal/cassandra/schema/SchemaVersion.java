// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The schema version of a keyspace, as switches for features.
 *
 * <p>In a rolling upgrade, old and new builds share a keyspace. A new build must not store anything
 * that an old one would misread. For example, a build that does not know transactions would take an
 * undecided batch for history. So the version does not say which tables exist. It says which builds
 * may run: a node refuses a keyspace with a later version than its own, and {@code holdfast schema
 * migrate} raises the version only when the old nodes are gone.
 *
 * <p>Each method names a feature, and after the colon what every node must do for it to be safe.
 * {@code docs/glossary.md} has the terms.
 */
public record SchemaVersion(int number) {
  /** The version in the rows of the table {@code settings}, which are given by name. */
  public static SchemaVersion of(Map<String, String> stored) {
    return new SchemaVersion(Integer.parseInt(stored.getOrDefault(Schema.SCHEMA_VERSION, "0")));
  }

  /** Streams need no claim before they have events: every node knows births. */
  public boolean hasBirths() {
    return number >= 4;
  }

  /** Streams may take part in transactions: every node knows that a batch may be undecided. */
  public boolean hasTransactions() {
    return number >= 5;
  }

  /** Rows of logs may be deleted: every node knows that a log may lack its first rows. */
  public boolean deletesLogs() {
    return number >= 6;
  }

  /** The logs have all writes of durable states: every node logs them. */
  public boolean logsStates() {
    return number >= 7;
  }

  /** Batches may have copies: every node removes them when it deletes events. */
  public boolean hasCopies() {
    return number >= 8;
  }

  /** Entries of logs and copies are stored by lane: every node reads and removes them there. */
  public boolean hasLanes() {
    return number >= 9;
  }

  /** Subscriptions may be rescaled: every node knows handovers and merged offsets. */
  public boolean rescales() {
    return number >= 8;
  }

  /** Stored offsets may name a part of an event: every node can parse them. */
  public boolean storesParts() {
    return number >= 8;
  }

  /** The logs of silent writers may be closed: every claim knows their limits. */
  public boolean closesLogs() {
    return number >= 9;
  }

  /** A batch may be logged before it is stored: no reader passes such an entry too soon. */
  public boolean hasEarlyEntries() {
    return number >= 9;
  }

  /** The feed may keep deleted events: every node leaves them out of recoveries. */
  public boolean keepsDeletions() {
    return number >= 9;
  }

  /** A bid may take a sealed stream: every node reads bids, and every full claim stops them. */
  public boolean hasBids() {
    return number >= 10;
  }

  /** Idle instances of subscriptions may leave their reports to a pulse: every node reads it. */
  public boolean hasPulses() {
    return number >= 10;
  }

  /** Nodes have a row in the table {@code nodes}: every node writes one. */
  public boolean recordsNodes() {
    return number >= 9;
  }

  /** An idle node leaves a trace: every node records itself, or polls the settings. */
  public boolean showsIdleNodes() {
    return number >= 7;
  }

  /** A command can shut nodes out: every node knows the store's lock. */
  public boolean hasLock() {
    return number >= 10;
  }

  /** The disadvantages of a version below {@link Schema#VERSION}, for people. */
  public String limits() {
    List<String> limits = new ArrayList<>();
    if (!hasBirths()) {
      limits.add("each new stream costs a conditional write");
    }
    if (!hasTransactions()) {
      limits.add("no append can go to several streams");
    }
    if (!deletesLogs()) {
      limits.add("feed.retention has no effect");
    }
    if (!logsStates()) {
      limits.add("durable states have no queries for changes");
    }
    if (!hasCopies()) {
      limits.add("the feed reads each event from its stream");
    }
    if (!hasLanes()) {
      limits.add("each node reads the feed of all slices");
    }
    if (!rescales()) {
      limits.add("subscriptions cannot be rescaled");
    }
    if (!closesLogs()) {
      limits.add("readers follow the log of a crashed node for three days");
    }
    if (!hasEarlyEntries()) {
      limits.add("a durable append waits for two syncs");
    }
    if (!keepsDeletions()) {
      limits.add("persistent actors cannot delete events unless feed.keep-deleted-events is off");
    }
    if (!hasBids()) {
      limits.add("the first write to each stream after a restart costs a full claim");
    }
    limits.add("nodes of earlier builds can still start");
    return String.join(", and ", limits);
  }
}
