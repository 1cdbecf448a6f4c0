// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The last handled versions of the streams of one instance, for one transaction at a time. These
 * streams are the instance's <em>share</em>.
 *
 * <p>Reading and writing a row for each stream would cost as much as many handlers do. So a
 * transaction packs its versions into one row of {@code holdfast_batches}, and the instance
 * remembers them. It trusts its memory only if the rows that may have its streams are exactly those
 * that it wrote; a rollback, a restore, and a transaction of anybody else all change that.
 * Otherwise it <em>unpacks</em> the rows: it moves their versions to {@code holdfast_streams},
 * which has a row for each stream, and begins anew. It also unpacks when they become too many.
 *
 * <p>{@link Effects} uses the versions to skip events that the feed repeats. An example:
 *
 * <ol>
 *   <li>Two transactions store the rows 71 ({@code a 5, b 2}) and 72 ({@code a 6}).
 *   <li>The next one passes the table's summary to {@link #of}: 2 rows, and the last id is 72. That
 *       matches the memory, so version 6 of stream a needs no query.
 *   <li>It stores row 73 ({@code a 7}), but is rolled back. The memory now wrongly says 7.
 *   <li>The next summary does not match the 3 remembered rows. So the memory is dropped, and the
 *       rows are unpacked: {@code holdfast_streams} gets a = 6 and b = 2.
 * </ol>
 *
 * <p>At the isolation level "serializable", reading the summary would conflict with other read
 * models. There a transaction checks the memory with {@link #haveRoomFor} and {@link #areCurrent}.
 */
final class Versions {
  private static final int MAX_ROWS = 100;

  /** Bounds the memory of all instances together, and the time that unpacking takes. */
  private static final int MAX_STREAMS = 20_000;

  private final Ledger.Share share;

  /** The versions that this instance has stored, in either table, by stream id. */
  private final Map<String, Long> known = new HashMap<>();

  /** Those that are only in {@code holdfast_batches}, by the stream's {@link LedgerSchema#key}. */
  private final Map<String, Long> packed = new HashMap<>();

  /** Random, so that others' rows have other ids; 62 bits, so that counting up cannot overflow. */
  private long lastId = UUID.randomUUID().getLeastSignificantBits() >>> 2;

  /** The number of packed rows. Their ids are consecutive, and end with {@link #lastId}. */
  private int rows;

  private Versions(Ledger.Share share) {
    this.share = share;
  }

  /** The versions for a transaction that has locked the offsets of a share. */
  static Versions of(
      Ledger ledger, Ledger.Share share, Ledger.Summary stored, @Nullable Versions remembered)
      throws SQLException {
    if (remembered != null
        && remembered.share.equals(share)
        && remembered.rows == stored.batches()
        && remembered.lastId == stored.lastId()) {
      remembered.unpackIfFull(ledger);
      return remembered;
    }
    return unpacked(ledger, share);
  }

  /** Moves the share's packed versions to {@code holdfast_streams}, and remembers nothing. */
  static Versions unpacked(Ledger ledger, Ledger.Share share) throws SQLException {
    Map<String, Long> moved = new HashMap<>();
    for (String batch : ledger.takeBatches(share)) {
      for (String line : batch.lines().toList()) {
        // A line has a stream's key, a space, and its version.
        int gap = line.indexOf(' ');
        moved.merge(line.substring(0, gap), Long.parseLong(line.substring(gap + 1)), Math::max);
      }
    }
    ledger.storeVersions(moved);
    return new Versions(share);
  }

  /**
   * Whether a transaction of a share can go on without a summary: there is a packed row for {@link
   * #areCurrent} to look for, and no unpacking is due.
   */
  boolean haveRoomFor(Ledger.Share wanted) {
    return share.equals(wanted) && rows > 0 && !isFull();
  }

  /** Whether nobody else has written: any other writer first unpacks, and so deletes, our rows. */
  boolean areCurrent(Ledger ledger) throws SQLException {
    return ledger.hasBatch(share, lastId);
  }

  private boolean hasTooManyStreams() {
    return known.size() >= MAX_STREAMS / share.instances();
  }

  private boolean isFull() {
    return hasTooManyStreams() || rows >= MAX_ROWS;
  }

  private void unpackIfFull(Ledger ledger) throws SQLException {
    if (isFull()) {
      ledger.deleteBatches(LongStream.rangeClosed(lastId - rows + 1, lastId).boxed());
      ledger.storeVersions(packed);
      rows = 0;
      packed.clear();
      if (hasTooManyStreams()) {
        known.clear();
      }
    }
  }

  /** The versions of those streams that have one. */
  Map<String, Long> read(Ledger ledger, Collection<String> streams) throws SQLException {
    Map<String, Long> found = new HashMap<>();
    Map<String, String> unknownByKey = new HashMap<>();
    for (String stream : streams) {
      Long version = known.get(stream);
      if (version == null) {
        unknownByKey.put(LedgerSchema.key(stream), stream);
      } else {
        found.put(stream, version);
      }
    }
    ledger
        .versions(unknownByKey.keySet())
        .forEach((key, version) ->
            found.put(
                requireNonNull(
                    unknownByKey.get(key),
                    "the column stream_key needs a case-sensitive collation"),
                version));
    return found;
  }

  /** Packs versions, given by stream id, into one new row, and remembers them. */
  void store(Ledger ledger, Map<String, Long> versions) throws SQLException {
    StringBuilder batch = new StringBuilder();
    versions.forEach((stream, version) -> {
      String key = LedgerSchema.key(stream);
      batch.append(key).append(' ').append(version.longValue()).append('\n');
      packed.put(key, version);
    });
    rows++;
    lastId++;
    known.putAll(versions);
    ledger.addBatch(share, lastId, batch.toString());
  }
}
