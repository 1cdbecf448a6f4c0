// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.reserved;

/** The values of {@code settings.name} whose rows are records of other kinds than settings. */
public final class SettingsKeys {
  /** The time at which a node last began to scan for expired deletions. */
  public static final String EXPIRY_SCAN = "expiry-scan";

  /** The id of a committed transaction, which each start looks up. */
  public static final String KNOWN_COMMIT = "known-commit";

  /** The time to which the tool has brought a loaded backup, and how far that has got. */
  public static final String RETURN_TO_SERVICE = "return-to-service";

  /** The tables that had rows before they were emptied for a restore. */
  public static final String EMPTIED_TABLES = "emptied-tables";

  /** The number of events that the last cut has removed, and the files that have them. */
  public static final String REMOVED_EVENTS = "removed-events";

  /** Followed by a store's id: when a return to service replaced it. */
  public static final String FORMER_ID = "former-id-";

  /** Followed by a store's id: the keyspace as the first node with that id has found it. */
  public static final String ORIGIN = "origin-";

  /** Followed by a store's id: the known writes that were lost when it went back in time. */
  public static final String LOST_WRITES = "lost-writes-";

  /** Followed by a store's id: lost writes that were so many that unknown ones are likely. */
  public static final String WIDESPREAD_LOSS = "widespread-loss-";

  /** Followed by a store's id: the streams that lack a write, and the tables that were removed. */
  public static final String DAMAGE = "damage-";

  /** Followed by a data centre: the time at which it was given up. */
  public static final String LOST_DATACENTER = "lost-datacenter-";

  private SettingsKeys() {}
}
