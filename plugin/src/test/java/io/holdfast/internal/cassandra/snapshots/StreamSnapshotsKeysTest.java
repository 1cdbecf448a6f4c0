// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StreamSnapshotsKeysTest {
  @ParameterizedTest
  @CsvSource({"0, -1", "1, -2", "2147483647, -2147483648"})
  void keepsTheStoredValues(int schemaVersion, int row) {
    assertThat(StreamSnapshotsKeys.checksumRow(schemaVersion)).isEqualTo(row);
    assertThat(StreamSnapshotsKeys.checkedVersion(row)).isEqualTo(schemaVersion);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, Integer.MAX_VALUE})
  void keepsChecksumsApartFromTheSnapshotsThatHaveOne(int schemaVersion) {
    int row = StreamSnapshotsKeys.checksumRow(schemaVersion);

    assertThat(StreamSnapshotsKeys.hasChecksum(schemaVersion)).isTrue();
    assertThat(StreamSnapshotsKeys.isChecksumRow(schemaVersion)).isFalse();
    assertThat(StreamSnapshotsKeys.isChecksumRow(row)).isTrue();
  }

  /** Its checksum would replace the snapshot of the mirrored version. */
  @Test
  void aNegativeSchemaVersionHasNoChecksum() {
    assertThat(StreamSnapshotsKeys.hasChecksum(-1)).isFalse();
  }
}
