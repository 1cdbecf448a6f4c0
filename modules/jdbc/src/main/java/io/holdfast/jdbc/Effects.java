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
 *
 * <p>For example, a stream is handled up to version 4, and the feed delivers 4 and 5. The handler
 * gets only 5. If 5 is parked instead, that is, stored for a later replay, then 6 is refused.
 * Otherwise the handled version would be 6, and the replay of 5 would be skipped as a repeat.
 *
 * @param mayHaveParked false if the {@link Ledger} is known to list no parked event, which saves a
 *     query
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

  /** Unlists an event if it is its stream's first parked one. Fails if an earlier one is parked. */
  private void unparkIfFirst(String stream, long version) throws SQLException {
    List<Long> parkedUpToIt = ledger().parked(stream, version);
    if (parkedUpToIt.equals(List.of(version))) {
      ledger().unpark(stream, version);
    } else if (!parkedUpToIt.isEmpty()) {
      throw new EarlierEventParkedException(stream, parkedUpToIt.get(0));
    }
  }

  /**
   * Applies a parked event. Does nothing if the ledger does not list it: then the offset is before
   * it, or a rebuild has left it out.
   *
   * @param parts the event, or the events into which an upcaster has split it. None if it was
   *     deleted or discarded, so that it only leaves the list
   */
  void replay(String stream, long version, List<FeedEvent> parts) throws Exception {
    if (parts.isEmpty()) {
      ledger().unpark(stream, version);
    } else if (ledger().parked(stream, version).contains(version)) {
      apply(parts);
    }
  }

  /**
   * Stores an empty row of versions. Any other writer deletes that row, so the next transaction can
   * tell from it whether the remembered versions {@linkplain Versions#areCurrent still hold}.
   */
  void applyNothing() throws SQLException {
    versions.store(ledger(), Map.of());
  }

  /** Lists an event as parked, unless the feed repeats one that is handled already. */
  void park(String stream, long version) throws SQLException {
    if (isNew(stream, version)) {
      ledger().park(stream, version);
    }
  }

  private void applyNew(List<FeedEvent> events) throws Exception {
    Map<String, Long> stored =
        versions.read(ledger(), events.stream().map(given -> given.event().streamId()).toList());
    Map<String, Long> raised = new HashMap<>();
    List<StreamDomainEvent<?>> fresh = new ArrayList<>();
    for (FeedEvent given : events) {
      StreamDomainEvent<?> event = given.event();
      long handled =
          raised.getOrDefault(event.streamId(), stored.getOrDefault(event.streamId(), 0L));
      if (event.version() > handled) {
        fresh.add(event);
        // The parts of a split event share a version, so only the last one may raise it.
        if (given.last()) {
          raised.put(event.streamId(), event.version());
        }
      }
    }
    if (!fresh.isEmpty()) {
      transaction.call(connection -> handler.handle(connection, fresh));
      versions.store(ledger(), raised);
    }
  }

  private boolean isNew(String stream, long version) throws SQLException {
    return version > versions.read(ledger(), Set.of(stream)).getOrDefault(stream, 0L);
  }
}
