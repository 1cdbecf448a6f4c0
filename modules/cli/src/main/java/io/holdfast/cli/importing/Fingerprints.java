// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.cli.keyspace.FingerprintsTable;
import io.holdfast.cli.keyspace.FingerprintsTable.Fingerprint;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which ids were equal on both sides, so that the next import can pass over them.
 * Thread-safe.
 *
 * <p>A fingerprint adds up the rows that were compared, not those that were listed. So it also
 * holds if the application wrote during the run. It includes the stream's {@linkplain Copy#owner
 * owner}, because nobody changes a stream without taking it over. Snapshots have no owner; their
 * keys are listed on both sides in each run.
 */
final class Fingerprints {
  private final Reads reads;
  private final @Nullable FingerprintsTable table;
  private final LongAdder stored = new LongAdder();

  Fingerprints(Reads reads, boolean createTable) {
    this.reads = reads;
    this.table = FingerprintsTable.open(reads.keyspace(), createTable).orElse(null);
  }

  /** The remedy, if the table is missing. */
  Optional<String> advice() {
    return table != null
        ? Optional.empty()
        : Optional.of(
            "Each run compares all events, because the settings or the role do not let the import create its table. For a short stop, run: "
                + FingerprintsTable.create(reads.keyspace().keyspace()));
  }

  void list(TokenRange range, IdListing listing) {
    if (table != null) {
      reads.forEachPage(
          table.scan(range),
          page ->
              page.forEach(
                  one ->
                      listing.add(
                          one.persistenceId(),
                          Fact.FINGERPRINT,
                          one.highest(),
                          one.rows(),
                          one.state())));
    }
  }

  boolean isUnchanged(ListedId listed) {
    return table != null
        && listed.has(Fact.IMPORTED)
        && listed.has(Fact.FINGERPRINT)
        && listed.hasEqualSnapshots()
        && listed.hasLastEventInTarget()
        && listed.rows().equals(listed.comparedRows())
        && listed.comparedState() == state(table, listed.deletedTo(), listed.owner());
  }

  /** Ignores a failed write: without its fingerprint, an id is only compared again. */
  void store(String id, RowSum rows, long deletedTo, long owner) {
    if (table != null) {
      Answers.get(
          table
              .store(
                  new Fingerprint(id, rows.highest(), rows.hash(), state(table, deletedTo, owner)))
              .thenRun(stored::increment)
              .exceptionally(failure -> null));
    }
  }

  /** How many fingerprints this run has stored. */
  long stored() {
    return stored.sum();
  }

  private static long state(FingerprintsTable table, long deletedTo, long owner) {
    return Hashes.of(Hashes.of(table.eventsTableId()), deletedTo, owner);
  }
}
