// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.jdbc.RestoreRule.Tables;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Reads the facts from which the {@link RestoreRule} decides whether a backup is being restored
 * into the database. It lives for one transaction.
 *
 * <p>The main fact is the <em>stamp</em>: numbers from the database's catalog that change when
 * Holdfast's tables are created anew, such as {@code #holdfast_offsets = 16401} for that table's
 * OID in PostgreSQL. {@link #storeStamp} copies them into ordinary rows. A restore brings those
 * rows into new tables, so the stored stamp then differs from the catalog's.
 *
 * <p>The stamp has no table of its own. Each part is stored like the version of a stream, in a row
 * of {@code holdfast_streams}, under a key that no stream has. Earlier releases ignore these rows.
 *
 * <p>MariaDB and MySQL also have the <em>first table</em>, whose name makes a restore replace it
 * before all others. It stores its own part of the stamp, because {@code holdfast_streams} is empty
 * for a moment during a restore. All read models use that one copy, the {@link #sharedStamp}.
 */
record RestoreEvidence(Ledger ledger) implements RestoreRule.Evidence {
  /** Overwrites a part that the stamp no longer has. Reads leave such a row out. */
  private static final Long REMOVED = 0L;

  @Override
  public Tables tables() throws SQLException {
    return ledger.dialect().tables();
  }

  @Override
  public Map<String, Long> storedStamp() throws SQLException {
    Map<String, Long> stamp = new HashMap<>(ledger.versions(HoldfastStreamsKeys.STAMP));
    stamp.values().removeIf(REMOVED::equals);
    return stamp;
  }

  @Override
  public Map<String, Long> sharedStamp() throws SQLException {
    return ledger.dialect().stampInFirstTable();
  }

  /** Stores the stamp of the tables, which the rule must have allowed in this transaction. */
  void storeStamp() throws SQLException {
    RestoreRule rule = ledger.dialect().facts.restores;
    Tables allowed = rule.trust().tables();
    Map<String, Long> stamp = allowed.stamp();
    // A database without stamps, such as H2, needs neither a read nor a write.
    Map<String, Long> stored = stamp.isEmpty() ? stamp : storedStamp();
    if (!stored.equals(stamp)) {
      Map<String, Long> rows = new TreeMap<>(); // Instances lock the rows in the same order.
      stored.keySet().forEach(key -> rows.put(key, REMOVED));
      rows.putAll(stamp);
      ledger.storeSharedVersions(rows);
      ledger.dialect().storeInFirstTable(stamp);
    }
  }

  @Override
  public Optional<OutageException> fault() throws SQLException {
    return LedgerSchema.fault(ledger);
  }

  @Override
  public boolean hasRestoreSession() throws SQLException {
    return ledger.dialect().hasRestoreSession();
  }

  @Override
  public boolean areOlderThanServer(Tables tables) throws SQLException {
    return ledger.dialect().areOlderThanServer(tables);
  }

  @Override
  public OptionalLong lastResume() {
    return ledger.dialect().facts.lastResume();
  }
}
