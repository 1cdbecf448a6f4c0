// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Finds the persistent actors that would recover from only a part of their history. Only an event
 * shows that a stream is an actor's, so an actor that has deleted all of them is not found.
 */
record MissingSnapshots(Reads reads) {
  /** By actor, the last deleted event, which no snapshot covers. Blocks. */
  SortedMap<String, Long> find(PassRunner runner) {
    SortedMap<String, Long> found = new ConcurrentSkipListMap<>();
    runner.run(
        Pass.overRanges(
            "Actors",
            reads,
            reads.keyspace()::scanStreams,
            range -> reads.forEachPage(range, page -> page.forEach(it -> check(it, found)))));
    return found;
  }

  private void check(StoredStream stream, Map<String, Long> found) {
    String id = stream.persistenceId();
    StreamOwnership row = stream.owner().orElse(null);
    long hiddenTo = row == null ? 0 : KeptDeletions.deletedTo(row.deletedTo(), row.properties());
    if (row != null
        && hiddenTo > 0
        && isOfActor(id, row.deletedTo() + 1)
        && reads
            .get(keyspace -> keyspace.readLatestSnapshot(id))
            .filter(snapshot -> snapshot.sequenceNr() >= hiddenTo)
            .isEmpty()) {
      found.put(id, hiddenTo);
    }
  }

  private boolean isOfActor(String id, long sequenceNr) {
    return !new StoredRows(reads)
        .allPass(id, sequenceNr, sequenceNr, event -> !(event.content() instanceof ActorEvent));
  }
}
