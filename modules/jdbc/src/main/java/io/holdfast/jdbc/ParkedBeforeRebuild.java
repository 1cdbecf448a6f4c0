// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.Blocking;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.store.ParkedRows;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * The events that were parked when a rebuild began. The rebuild takes the place of their replay. So
 * they need {@link Receipts}, and must not hold their streams back if the rebuild never comes to
 * them. All methods block, and need the locks of all offsets.
 *
 * @param rows their rows in Cassandra
 */
record ParkedBeforeRebuild(LocalSubscription local, List<ParkedEvent> rows) {
  static ParkedBeforeRebuild read(LocalSubscription local, Ledger ledger) throws SQLException {
    ParkedRows parked = local.parked(local.definition());
    List<ParkedEvent> rows = new ArrayList<>();
    for (String stream : ledger.firstParked().keySet()) {
      List<Long> versions = ledger.parked(stream, Long.MAX_VALUE);
      for (ParkedEvent event :
          Blocking.await(
              parked.ofStream(stream, versions.get(0), versions.get(versions.size() - 1)))) {
        rows.addAll(Blocking.await(parked.rowsOf(event)));
      }
    }
    return new ParkedBeforeRebuild(local, rows);
  }

  /** Removes the events after the rebuild's commit, except those that are parked again by now. */
  void release(Ledger ledger) throws SQLException {
    for (ParkedEvent row : rows) {
      if (!ledger.parked(row.streamId(), row.version()).contains(row.version())) {
        new Receipts(local).add(row.streamId(), row.version());
        Blocking.await(local.parked(local.definition()).removeRows(List.of(row)));
      }
    }
  }
}
