// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.cassandra.events.EventRow;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The streams that have parts of the transactions whose other events are given up. Only the events
 * name their transaction, so the search reads the whole table {@code events}.
 */
final class RemainingParts {
  private final Map<UUID, Set<String>> streams = new ConcurrentHashMap<>();

  private RemainingParts() {}

  /** Blocks. Reads nothing unless one of the events was part of a transaction. */
  static RemainingParts find(Reads reads, PassRunner runner, Collection<EventRow> givenUp) {
    RemainingParts found = new RemainingParts();
    transactionsOf(givenUp).forEach(id -> found.streams.put(id, ConcurrentHashMap.newKeySet()));
    if (!found.streams.isEmpty()) {
      runner.run(
          Pass.overRanges(
              "Parts of transactions",
              reads,
              range -> reads.keyspace().scanEvents(range),
              range -> reads.forEachPage(range, page -> page.forEach(found::add))));
    }
    return found;
  }

  private static Stream<UUID> transactionsOf(Collection<EventRow> events) {
    return events.stream()
        .flatMap(event ->
            event.content() instanceof EventRow.StreamEvent stream
                ? Stream.ofNullable(stream.transaction())
                : Stream.empty());
  }

  private void add(StoredEvent row) {
    Set<String> ofTransaction = row.transaction() == null ? null : streams.get(row.transaction());
    if (ofTransaction != null) {
      ofTransaction.add(row.persistenceId());
    }
  }

  /** The streams, sorted, that share a transaction with these events of another stream. */
  List<String> beside(String stream, List<EventRow> givenUp) {
    return transactionsOf(givenUp)
        .flatMap(id -> streams.getOrDefault(id, Set.of()).stream())
        .filter(other -> !other.equals(stream))
        .distinct()
        .sorted()
        .toList();
  }
}
