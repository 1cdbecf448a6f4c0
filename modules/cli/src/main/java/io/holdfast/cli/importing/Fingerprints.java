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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which ids were equal in the old tables (the <em>source</em>) and in Holdfast (the
 * <em>target</em>), so that the next import can pass over them. Thread-safe.
 *
 * <p>A fingerprint has the {@link RowSum} of the source's rows that were compared. If the
 * application adds a row after that, even during the run, the next run's scan of keys (its
 * <em>listing</em>) has another sum. The fingerprint also has the stream's {@linkplain Copy#owner
 * owner}, because nobody changes the target's stream without taking it over. Snapshots have no
 * owner, so each run lists their keys on both sides.
 */
final class Fingerprints {
  private final Reads reads;

  /** Null if the table is missing. Each id then counts as changed. */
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

  /** Adds the fingerprints that earlier runs have stored in a range to the listing. */
  void list(TokenRange range, IdListing listing) {
    if (table != null) {
      Consumer<Fingerprint> add =
          one ->
              listing.add(
                  one.persistenceId(), Fact.FINGERPRINT, one.highest(), one.rows(), one.state());
      reads.forEachPage(table.scan(range), page -> page.forEach(add));
    }
  }

  /** Whether an earlier run found the id equal, and the listing shows no change on either side. */
  boolean isUnchanged(ListedId listed) {
    boolean isOwnedByImport = listed.has(Fact.IMPORTED);
    if (table == null || !isOwnedByImport || !listed.has(Fact.FINGERPRINT)) {
      return false;
    }
    boolean targetLooksComplete = listed.hasEqualSnapshots() && listed.hasLastEventInTarget();
    // The "compared" values are those of the fingerprint.
    return targetLooksComplete
        && listed.rows().equals(listed.comparedRows())
        && listed.comparedState() == stateHash(table, listed.deletedTo(), listed.owner());
  }

  /** Ignores a failed write: without its fingerprint, an id is only compared again. */
  void store(String id, RowSum rows, long deletedTo, long ownerHash) {
    if (table != null) {
      Answers.get(
          table
              .store(
                  new Fingerprint(
                      id, rows.highest(), rows.hash(), stateHash(table, deletedTo, ownerHash)))
              .thenRun(stored::increment)
              .exceptionally(failure -> null));
    }
  }

  /** How many fingerprints this run has stored. */
  long stored() {
    return stored.sum();
  }

  /** Includes the id of the table {@code events}, so that a restore outdates all fingerprints. */
  private static long stateHash(FingerprintsTable table, long deletedTo, long ownerHash) {
    return Hashes.of(Hashes.of(table.eventsTableId()), deletedTo, ownerHash);
  }
}
