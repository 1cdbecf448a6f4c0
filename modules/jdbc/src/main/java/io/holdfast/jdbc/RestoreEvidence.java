// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.jdbc.RestoreRule.Tables;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Answers the questions of the {@link RestoreRule} within a transaction. Each part of the stamp is
 * a row of {@code holdfast_streams}, under a key that no stream has. Earlier releases ignore them.
 */
record RestoreEvidence(Ledger ledger) implements RestoreRule.Evidence {
  private static final Set<String> STAMP_KEYS =
      Set.of(
          RestoreRule.SERVER,
          "#" + LedgerSchema.FIRST_TABLE,
          "#holdfast_offsets",
          "#holdfast_streams",
          "#holdfast_batches",
          "#holdfast_parked");

  /** The version of a part that the stamp no longer has. */
  private static final Long REMOVED = 0L;

  @Override
  public Tables tables() throws SQLException {
    return ledger.dialect().tables();
  }

  @Override
  public Map<String, Long> storedStamp() throws SQLException {
    Map<String, Long> stamp = new HashMap<>(ledger.versions(STAMP_KEYS));
    stamp.values().removeIf(REMOVED::equals);
    return stamp;
  }

  @Override
  public Map<String, Long> sharedStamp() throws SQLException {
    return ledger.dialect().stampInFirstTable();
  }

  /** Stores the stamp of the tables, which the rule must have allowed in this transaction. */
  void storeStamp() throws SQLException {
    Map<String, Long> stamp = ledger.dialect().facts.restores.trust().tables().stamp();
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
