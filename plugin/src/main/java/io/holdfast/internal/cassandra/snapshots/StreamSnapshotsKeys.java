// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

/**
 * The values of the key column {@code schema_version} in the table {@code stream_snapshots}. They
 * are stored, and must never change.
 *
 * <p>A checksum has a row of its own, whose key mirrors that of its snapshot: -1 for 0, -2 for 1,
 * and so on. So a save of schema version 2 deletes all older snapshots and their checksums as one
 * range, -2 to 1. A node that knows no checksums deletes all rows below 2, so it leaves no stale
 * checksum.
 *
 * <p>The API also accepts a negative schema version. Such a snapshot has no checksum, and shares
 * its row with the checksum of the mirrored version, if that is saved under the same name.
 */
final class StreamSnapshotsKeys {
  private StreamSnapshotsKeys() {}

  static boolean hasChecksum(int schemaVersion) {
    return schemaVersion >= 0;
  }

  /** The row with the checksum of a snapshot that {@linkplain #hasChecksum has one}. */
  static int checksumRow(int schemaVersion) {
    return -schemaVersion - 1;
  }

  static boolean isChecksumRow(int row) {
    return row < 0;
  }

  /** The schema version of the snapshot to which a checksum's row belongs. */
  static int checkedVersion(int checksumRow) {
    return -checksumRow - 1;
  }
}
