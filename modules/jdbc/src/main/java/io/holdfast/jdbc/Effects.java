// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.serialization.WithheldFailures;
import io.holdfast.internal.subscription.LedgerHandler.DatabaseException;
import io.holdfast.internal.subscription.LocalSubscription;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies each event once and in order, within a transaction that has locked its offsets.
 *
 * <p>An event is new if it is above the last handled version of its stream. This holds because no
 * event is applied while the ledger has an earlier one as parked. An event is parked in Cassandra
 * before the ledger, and a replay removes it in the opposite order. So an event that only the
 * ledger has as parked was discarded, or a restore has undone its replay: see {@link Receipts}.
 */
record Effects(
    LocalSubscription local,
    Database database,
    Ledger ledger,
    JdbcHandler<List<StreamDomainEvent<?>>> handler) {
  /** Applies the new ones of some events. */
  void apply(List<FeedEvent> events) throws Exception {
    Set<String> parked = ledger.firstParked().keySet();
    Map<String, Long> settled = new HashMap<>();
    int from = 0;
    for (int i = 0; i < events.size(); i++) {
      StreamDomainEvent<?> event = events.get(i).event();
      if (parked.contains(event.streamId())
          && event.version() > settled.getOrDefault(event.streamId(), 0L)) {
        applyNew(events.subList(from, i));
        from = i;
        if (!settle(event.streamId(), event.version() - 1)) {
          throw refused(event, "follows a parked event. Replay or discard that one first");
        }
        ledger.unpark(event.streamId(), event.version());
        settled.put(event.streamId(), event.version());
      }
    }
    applyNew(events.subList(from, events.size()));
  }

  /** Applies parked events, unless a rebuild or a restore has put the offset before them. */
  void replay(List<FeedEvent> events) throws Exception {
    for (FeedEvent given : events) {
      StreamDomainEvent<?> event = given.event();
      if (isNew(event.streamId(), event.version())
          && !ledger.parked(event.streamId(), event.version()).contains(event.version())) {
        throw refused(
            event, "is ahead of the database's offset. The subscription will come to it by itself");
      }
    }
    apply(events);
  }

  void park(String stream, long version) throws SQLException {
    if (isNew(stream, version)) {
      new Receipts(local).remove(stream, version); // It may have one from before a rebuild.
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
    for (long version : ledger.parked(stream, upTo)) {
      if (!Blocking.await(local.parked(local.definition()).ofStream(stream, version, version))
          .isEmpty()) {
        return false;
      }
      if (new Receipts(local).has(stream, version)) {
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
      applyNew(
          Blocking.await(
              local.consumer(local.definition()).stored(stream, version, FeedOffset.beginning())));
    } catch (Exception e) {
      throw new DatabaseException(
          "the database has lost the replay of event %s of stream '%s', and repeating it fails: %s"
              .formatted(version, stream, WithheldFailures.describe(e)),
          null);
    }
  }

  private void applyNew(List<FeedEvent> events) throws Exception {
    Map<String, Long> before =
        ledger.versions(
            events.stream().map(given -> given.event().streamId()).collect(Collectors.toSet()));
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
      database.call(ledger, connection -> handler.handle(connection, fresh));
      // After the handler: if that has swallowed an error, PostgreSQL fails here, but not at the
      // commit.
      ledger.storeVersions(after, before.keySet());
    }
  }

  private boolean isNew(String stream, long version) throws SQLException {
    return version > ledger.versions(Set.of(stream)).getOrDefault(stream, 0L);
  }

  private static DatabaseException refused(StreamDomainEvent<?> event, String reason) {
    return new DatabaseException(
        "event %s of stream '%s' %s".formatted(event.version(), event.streamId(), reason), null);
  }
}
