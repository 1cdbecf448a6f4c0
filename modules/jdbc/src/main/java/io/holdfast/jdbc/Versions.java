// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The last handled versions of the streams of one instance, for one transaction at a time.
 *
 * <p>Reading and writing a row for each stream would cost as much as many handlers do. So a
 * transaction packs its versions into one row of {@code holdfast_batches}, and the instance
 * remembers them. It trusts its memory only if the rows that may have its streams are exactly those
 * that it wrote; a rollback, a restore, and a transaction of anybody else all change that.
 * Otherwise, and when the rows become too many, it moves their versions to {@code holdfast_streams}
 * and begins anew.
 */
final class Versions {
  private static final int MAX_ROWS = 100;

  /** Bounds the memory of all instances together, and the time of a move. */
  private static final int MAX_STREAMS = 20_000;

  private final Ledger.Share share;
  private final Map<String, Long> packed = new HashMap<>();
  private long lastId = UUID.randomUUID().getLeastSignificantBits() >>> 2;
  private int rows;

  private Versions(Ledger.Share share) {
    this.share = share;
  }

  /** The versions for a transaction that has locked the offsets of a share. */
  static Versions of(Ledger ledger, Ledger.Share share, @Nullable Versions remembered)
      throws SQLException {
    if (remembered != null
        && remembered.share.equals(share)
        && remembered.rows < MAX_ROWS
        && remembered.packed.size() < MAX_STREAMS / share.instances()
        && ledger.hasBatches(share, remembered.rows, remembered.lastId)) {
      return remembered;
    }
    Map<String, Long> moved = new HashMap<>();
    for (String batch : ledger.takeBatches(share)) {
      batch
          .lines()
          .forEach(
              line -> {
                int gap = line.indexOf(' ');
                moved.merge(
                    line.substring(0, gap), Long.parseLong(line.substring(gap + 1)), Math::max);
              });
    }
    ledger.storeVersions(moved);
    return new Versions(share);
  }

  /** The versions of those streams that have one. */
  Map<String, Long> read(Ledger ledger, Collection<String> streams) throws SQLException {
    Map<String, Long> found = new HashMap<>();
    Map<String, String> others = new HashMap<>();
    for (String stream : streams) {
      Long version = packed.get(stream);
      if (version == null) {
        others.put(LedgerSchema.key(stream), stream);
      } else {
        found.put(stream, version);
      }
    }
    ledger
        .versions(others.keySet())
        .forEach(
            (key, version) ->
                found.put(
                    requireNonNull(
                        others.get(key), "the column stream_key needs a case-sensitive collation"),
                    version));
    return found;
  }

  void store(Ledger ledger, Map<String, Long> versions) throws SQLException {
    StringBuilder batch = new StringBuilder();
    versions.forEach(
        (stream, version) ->
            batch
                .append(LedgerSchema.key(stream))
                .append(' ')
                .append(version.longValue())
                .append('\n'));
    rows++;
    lastId++;
    packed.putAll(versions);
    ledger.addBatch(share, lastId, batch.toString());
  }
}
