// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.subscription.handler.LedgerStore.EarlierEventParkedException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Applies each event once and in order, within a transaction that has locked its offsets.
 *
 * <p>An event is new if it is above the last handled version of its stream. This holds because no
 * event is applied while the ledger has an earlier one as parked.
 */
record Effects(
    Transaction transaction,
    Versions versions,
    boolean mayHaveParked,
    JdbcHandler<List<StreamDomainEvent<?>>> handler) {
  private Ledger ledger() {
    return transaction.ledger();
  }

  /** Applies the new ones of some events. */
  void apply(List<FeedEvent> events) throws Exception {
    Set<String> parked = mayHaveParked ? ledger().parkedStreams() : Set.of();
    for (FeedEvent given : events) {
      if (parked.contains(given.event().streamId())) {
        unparkIfFirst(given.event().streamId(), given.event().version());
      }
    }
    applyNew(events);
  }

  private void unparkIfFirst(String stream, long version) throws SQLException {
    List<Long> parked = ledger().parked(stream, version);
    if (parked.equals(List.of(version))) {
      ledger().unpark(stream, version);
    } else if (!parked.isEmpty()) {
      throw new EarlierEventParkedException(stream, parked.get(0));
    }
  }

  /**
   * Applies the parts of a parked event. If the ledger does not list it, the offset is before it,
   * or a rebuild has left it out.
   */
  void replay(String stream, long version, List<FeedEvent> parts) throws Exception {
    if (parts.isEmpty()) {
      ledger().unpark(stream, version);
    } else if (ledger().parked(stream, version).contains(version)) {
      apply(parts);
    }
  }

  /** Stores an empty row of versions, which {@link Versions#areCurrent} can look for. */
  void applyNothing() throws SQLException {
    versions.store(ledger(), Map.of());
  }

  void park(String stream, long version) throws SQLException {
    if (isNew(stream, version)) {
      ledger().park(stream, version);
    }
  }

  private void applyNew(List<FeedEvent> events) throws Exception {
    Map<String, Long> before =
        versions.read(ledger(), events.stream().map(given -> given.event().streamId()).toList());
    Map<String, Long> after = new HashMap<>();
    List<StreamDomainEvent<?>> fresh = new ArrayList<>();
    for (FeedEvent given : events) {
      StreamDomainEvent<?> event = given.event();
      if (event.version()
          > after.getOrDefault(event.streamId(), before.getOrDefault(event.streamId(), 0L))) {
        fresh.add(event);
        if (given.last()) {
          after.put(event.streamId(), event.version());
        }
      }
    }
    if (!fresh.isEmpty()) {
      transaction.call(connection -> handler.handle(connection, fresh));
      versions.store(ledger(), after);
    }
  }

  private boolean isNew(String stream, long version) throws SQLException {
    return version > versions.read(ledger(), Set.of(stream)).getOrDefault(stream, 0L);
  }
}
