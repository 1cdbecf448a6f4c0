// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node may use the tables that it finds. If somebody else has created them anew,
 * a restore may still be filling the application's tables or building their keys.
 *
 * <p>The <i>stamp</i> of the tables says which creation they come from. A node compares it with the
 * one that it has last trusted. The read model also stores the stamp in its rows, for nodes that
 * start later: a dump brings the old stamp into new tables.
 *
 * <p>Tables with another stamp are used only when their restore has certainly ended: {@code
 * pg_restore} was connected and has left, the server has started since their creation, or an
 * operator has called {@code resume()} after this node first saw them. Thread-safe.
 *
 * <p>An example with PostgreSQL, where the stamp is the OID of {@code holdfast_offsets}:
 *
 * <ol>
 *   <li>The table has OID 100. The node trusts it, and stores 100 in the read model's rows.
 *   <li>An operator restores a dump with {@code psql}. The new table has OID 200, and its offsets
 *       are back, but the application's tables are still empty. An event that was applied now would
 *       update no row, and be lost.
 *   <li>A transaction calls {@link #require}, which finds 200 in the catalog and 100 in the rows.
 *       It records a {@link Sighting}, and fails. So does each retry.
 *   <li>The restore ends, and the operator calls {@code resume()}. The next call trusts OID 200,
 *       and the node stores that stamp.
 * </ol>
 *
 * <p>The rule also remembers that the stamp is still to be stored: from step 3 to the end of step
 * 4, it {@linkplain #isInDoubt is in doubt}. Meanwhile {@link Database#followRestore} checks the
 * tables at each poll, and a database without offsets does not count as a new one.
 */
final class RestoreRule {
  /**
   * Holdfast's tables, as the database's catalog describes them now.
   *
   * @param token differs whenever the tables must be checked again although their stamp is the
   *     same, as after a restart of PostgreSQL. Empty for other databases
   * @param stamp empty if the database cannot tell one creation from another
   */
  record Tables(String token, Map<String, Long> stamp) {
    static final Tables UNSTAMPED = new Tables("", Map.of());

    /**
     * Whether an earlier stamp gives no reason to suspect a restore. Either all its parts are
     * unchanged, though a table may have been added. Or it comes from another server, as after a
     * failover to a replica, so that the numbers cannot be compared.
     */
    boolean follow(Map<String, Long> earlier) {
      Long server = earlier.get(HoldfastStreamsKeys.SERVER);
      return stamp.entrySet().containsAll(earlier.entrySet())
          || (server != null
              && !server.equals(stamp.getOrDefault(HoldfastStreamsKeys.SERVER, server)));
    }
  }

  /** The questions of one transaction, whose lock keeps {@code holdfast_offsets} in place. */
  interface Evidence {
    Tables tables() throws SQLException;

    /** The stamp in the rows of the read model; empty if there is none. */
    Map<String, Long> storedStamp() throws SQLException;

    /**
     * A part of the stamp that all read models share; may be empty. MariaDB and MySQL keep it in a
     * table of its own, because the rows of a read model are missing for a moment in a restore.
     */
    Map<String, Long> sharedStamp() throws SQLException;

    /** Why the tables cannot work; empty if they can. */
    Optional<OutageException> fault() throws SQLException;

    boolean hasRestoreSession() throws SQLException;

    boolean areOlderThanServer(Tables tables) throws SQLException;

    /** Differs after each call of {@code resume()}. Empty while the subscription is paused. */
    OptionalLong lastResume();
  }

  /**
   * The tables that a node has last allowed. Each approval creates a new object, so that a late
   * call of {@link RestoreRule#vanished} marks only the former tables.
   */
  static final class Trust {
    private final Tables tables;
    private volatile boolean hasVanished;

    private Trust(Tables tables) {
      this.tables = tables;
    }

    Tables tables() {
      return tables;
    }

    /** Without a stamp, only their absence shows that tables are replaced. */
    private boolean hasVanishedUnstamped() {
      return hasVanished && tables.stamp.isEmpty();
    }
  }

  /** The first look at tables that somebody else has created. */
  private record Sighting(Map<String, Long> stamp, OptionalLong lastResume, boolean sawPgRestore) {}

  /** Stands for "nothing checked yet": no real tables have its token. */
  private final Trust initial = new Trust(new Tables("none", Map.of()));

  private volatile Trust trust = initial;
  private volatile boolean isInDoubt;

  @GuardedBy("this")
  private @Nullable Sighting sighting;

  Trust trust() {
    return trust;
  }

  /**
   * Whether a restore may be in progress: the tables have changed since the last call of {@link
   * #stampStored}.
   */
  boolean isInDoubt() {
    return isInDoubt;
  }

  void stampStored() {
    isInDoubt = false;
  }

  /** Makes {@link Database#followRestore} check the tables at each poll, until they are stamped. */
  void doubt() {
    isInDoubt = true;
  }

  /**
   * Records that {@code holdfast_offsets} is missing.
   *
   * @param before the trust from before the look, because a rebuild may have created tables since
   */
  synchronized void vanished(Trust before) {
    before.hasVanished = true;
    sighting = null;
  }

  /** Fails with an {@link OutageException} unless the tables may be used. */
  void require(Evidence evidence) throws SQLException {
    Trust known = trust;
    Tables found = evidence.tables();
    if (found.equals(known.tables) && !known.hasVanishedUnstamped()) {
      return;
    }
    boolean suspectsRestore = suspectsRestore(found, known, evidence);
    // At any check but the first, the tables that this node trusted have changed or vanished.
    boolean isFirstCheck = known == initial;
    if (suspectsRestore || !isFirstCheck) {
      doubt();
    }
    requireNoRestore(found, suspectsRestore, evidence);
    trust = new Trust(found);
  }

  /** Fails unless the tables can work, and either no restore is suspected or it has ended. */
  private void requireNoRestore(Tables found, boolean isSuspected, Evidence evidence)
      throws SQLException {
    // Look for faults, such as missing keys, before looking for the session. pg_restore --jobs
    // disconnects for a moment before it adds the keys. In the other order, a node could look for
    // the session in that gap, then find the keys, and miss the restore.
    Optional<OutageException> fault = evidence.fault();
    boolean hasPgRestore = evidence.hasRestoreSession();
    boolean needsResume =
        isSuspected
            && !watchForEnd(found, hasPgRestore, evidence)
            && !evidence.areOlderThanServer(found);
    failOnFaultOrRestore(fault, hasPgRestore);
    if (needsResume) {
      throw new OutageException(
          "somebody else has created Holdfast's tables anew, and a restore may still be filling other tables. When it has ended, call resume() or run 'holdfast subscriptions resume' (docs/operations/sql-databases.md, \"Restores\")",
          null);
    } else if (!evidence.tables().equals(found)) {
      // The repair of the last faulty table may have ended between tables() and fault().
      throw new OutageException("Holdfast's tables have changed while they were checked", null);
    }
  }

  /** Whether the stamp in the database, or this node's memory, suggests a restore. */
  private static boolean suspectsRestore(Tables found, Trust known, Evidence evidence)
      throws SQLException {
    Map<String, Long> stored = found.stamp.isEmpty() ? Map.of() : evidence.storedStamp();
    if (!stored.isEmpty() && stored.equals(found.stamp)) {
      return false; // A node has allowed these very tables.
    }
    boolean fitsDatabase = found.follow(stored.isEmpty() ? evidence.sharedStamp() : stored);
    boolean fitsMemory = found.follow(known.tables.stamp) && !known.hasVanishedUnstamped();
    return !fitsDatabase || !fitsMemory;
  }

  /** Trusts tables without offsets, because a rebuild fills them. */
  void adopt(Evidence evidence) throws SQLException {
    Tables found = evidence.tables();
    failOnFaultOrRestore(evidence.fault(), evidence.hasRestoreSession());
    trust = new Trust(found);
  }

  private static void failOnFaultOrRestore(Optional<OutageException> fault, boolean hasPgRestore) {
    if (fault.isPresent() || hasPgRestore) {
      throw fault.orElseGet(LedgerSchema::restoring);
    }
  }

  /**
   * Records a sighting of the tables, and returns whether an earlier one shows the restore's end:
   * it came before a resume, or it saw pg_restore. The caller checks that pg_restore has left.
   */
  private boolean watchForEnd(Tables found, boolean hasPgRestore, Evidence evidence) {
    // Only a sighting from before this read of lastResume counts.
    Optional<Sighting> earlier = sightingOf(found);
    OptionalLong lastResume = evidence.lastResume();
    recordSighting(found, lastResume, hasPgRestore);
    if (earlier.isEmpty()) {
      return false;
    }
    boolean isResumedSince = lastResume.isPresent() && !lastResume.equals(earlier.get().lastResume);
    return earlier.get().sawPgRestore || isResumedSince;
  }

  /** Keeps the resume of the first sighting, which another thread may have recorded just now. */
  private synchronized void recordSighting(
      Tables found, OptionalLong lastResume, boolean hasPgRestore) {
    Sighting fresh = new Sighting(found.stamp, lastResume, /* sawPgRestore= */ false);
    Sighting kept = sightingOf(found).orElse(fresh);
    sighting = new Sighting(kept.stamp, kept.lastResume, kept.sawPgRestore || hasPgRestore);
  }

  private synchronized Optional<Sighting> sightingOf(Tables found) {
    return Optional.ofNullable(sighting).filter(seen -> seen.stamp.equals(found.stamp));
  }
}
