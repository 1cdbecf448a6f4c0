// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.Blocking;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.Discards;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.store.ParkedRows;
import io.holdfast.internal.subscription.store.SubscriptionStore;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rows in Cassandra of the events that the {@link Ledger} has as parked. The ledger is the
 * truth: an event whose row is missing is applied or gets a new row, unless an operator has
 * discarded it. So a row may be removed at any time. All methods block.
 */
record ParkedCopies(LocalSubscription local) {
  private ParkedRows rows() {
    return local.parked(local.definition());
  }

  boolean has(String stream, long version) {
    return !Blocking.await(rows().ofStream(stream, version, version)).isEmpty();
  }

  boolean isDiscarded(String stream, long version) {
    return Blocking.await(new Discards(rows()).isMarked(stream, version));
  }

  void forgetDiscard(String stream, long version) {
    Blocking.await(new Discards(rows()).unmark(stream, version));
  }

  /**
   * The streams of an instance that may lack rows, given the ledger's versions. Changes the
   * argument.
   */
  Set<String> incomplete(int instance, Map<String, Set<Long>> listed) {
    ParkedRows rows = rows();
    listed
        .keySet()
        .removeIf(
            stream -> InstanceSlices.instanceOf(stream, rows.definition().instances()) != instance);
    if (!listed.isEmpty()) {
      for (ParkedEvent row : Blocking.await(rows.ofInstance(instance)).orElse(List.of())) {
        listed.computeIfPresent(
            row.streamId(),
            (stream, versions) ->
                versions.remove(row.version()) && versions.isEmpty() ? null : versions);
      }
    }
    return listed.keySet();
  }

  /** The versions of a stream that need a new row. Removes discarded ones from the ledger. */
  List<Long> missing(Ledger ledger, String stream) throws SQLException {
    List<Long> versions = ledger.parked(stream, Long.MAX_VALUE);
    if (!versions.isEmpty()) {
      Blocking.await(rows().ofStream(stream, versions.get(0), Long.MAX_VALUE))
          .forEach(row -> versions.remove(Long.valueOf(row.version())));
    }
    List<Long> missing = new ArrayList<>();
    for (long version : versions) {
      if (isDiscarded(stream, version)) {
        ledger.unpark(stream, version);
      } else {
        missing.add(version);
      }
    }
    return missing;
  }

  /** Adds the missing rows, which the instance replays by itself. */
  void restore(Ledger ledger, String stream) throws SQLException {
    FeedOffset later =
        Blocking.await(local.consumer(local.definition()).store().findOffset(FeedOffset.now()));
    for (long version : missing(ledger, stream)) {
      Blocking.await(
          rows()
              .park(
                  new ParkedEvent(
                      0,
                      stream,
                      version,
                      later,
                      0,
                      "waits for a replay, because the database lacks it",
                      Instant.now(),
                      SubscriptionStore.newOwner())));
    }
  }

  /** Removes all rows, before the commit of a rebuild. */
  void removeAll(Ledger ledger) throws SQLException {
    for (Map.Entry<String, Set<Long>> stream : ledger.contents().parked().entrySet()) {
      for (ParkedEvent event :
          Blocking.await(
              rows()
                  .ofStream(stream.getKey(), Collections.min(stream.getValue()), Long.MAX_VALUE))) {
        forgetDiscard(event.streamId(), event.version());
        Blocking.await(rows().rowsOf(event).thenCompose(rows()::removeRows));
      }
    }
  }
}
