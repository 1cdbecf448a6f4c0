// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.serialization.WithheldFailures;
import io.holdfast.internal.subscription.LedgerHandler.DatabaseException;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.Selection;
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
 * event is applied while the ledger has an earlier one as parked. An event is parked in Cassandra
 * before the ledger, and a replay removes it in the opposite order. So an event that only the
 * ledger has as parked was discarded, or the database has lost its replay or a rebuild: see {@link
 * ParkedCopies}.
 */
record Effects(
    LocalSubscription local,
    Transaction transaction,
    Ledger ledger,
    Versions versions,
    JdbcHandler<List<StreamDomainEvent<?>>> handler) {
  /** Applies the new ones of some events. */
  void apply(List<FeedEvent> events) throws Exception {
    Set<String> parked = ledger.parkedStreams();
    Map<String, Long> settled = new HashMap<>();
    int from = 0;
    for (int i = 0; i < events.size(); i++) {
      StreamDomainEvent<?> event = events.get(i).event();
      if (parked.contains(event.streamId())
          && event.version() > settled.getOrDefault(event.streamId(), 0L)) {
        applyNew(events.subList(from, i));
        from = i;
        if (!settle(event.streamId(), event.version() - 1)) {
          throw new DatabaseException(
              "event %s of stream '%s' follows a parked event. Replay or discard that one first"
                  .formatted(event.version(), event.streamId()),
              null);
        }
        ledger.unpark(event.streamId(), event.version());
        settled.put(event.streamId(), event.version());
      }
    }
    applyNew(events.subList(from, events.size()));
  }

  /**
   * Applies the parts of a parked event. If the ledger does not list it, the offset is before it,
   * or a rebuild has left it out.
   */
  void replay(List<FeedEvent> parts) throws Exception {
    StreamDomainEvent<?> event = parts.get(0).event();
    if (ledger.parked(event.streamId(), event.version()).contains(event.version())) {
      apply(parts);
    }
  }

  void park(String stream, long version) throws SQLException {
    if (isNew(stream, version)) {

      ledger.park(stream, version);
    }
  }

  /**
   * Removes the first parked events of a stream from the ledger, as far as Cassandra does not have
   * them any more.
   *
   * @return whether none is left up to the version
   */
  boolean settle(String stream, long upTo) throws Exception {
    ParkedCopies copies = new ParkedCopies(local);
    for (long version : ledger.parked(stream, upTo)) {
      if (copies.has(stream, version)) {
        return false;
      }
      if (!copies.isDiscarded(stream, version)) {
        repeatReplay(stream, version);
      }
      ledger.unpark(stream, version);
    }
    return true;
  }

  /**
   * The caller does not know this event. It must neither count the failure, nor quote a subject's
   * payload.
   */
  private void repeatReplay(String stream, long version) {
    try {
      Selection selection = local.selection(local.definition());
      if (Blocking.await(selection.defers(stream, version))) {
        throw new IllegalStateException(selection.reason());
      }
      applyNew(
          Blocking.await(
              selection
                  .selected(stream, version, FeedOffset.beginning())
                  .thenCompose(parts -> local.confirmed(selection, parts))));
    } catch (Exception e) {
      throw new DatabaseException(
          "the database has lost the replay of event %s of stream '%s', and repeating it fails: %s"
              .formatted(version, stream, WithheldFailures.describe(e)),
          null);
    }
  }

  private void applyNew(List<FeedEvent> events) throws Exception {
    Map<String, Long> before =
        versions.read(ledger, events.stream().map(given -> given.event().streamId()).toList());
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
      versions.store(ledger, after);
    }
  }

  private boolean isNew(String stream, long version) throws SQLException {
    return version > versions.read(ledger, Set.of(stream)).getOrDefault(stream, 0L);
  }
}
