// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

/**
 * The number of rows in the pages of a scan. It rises slowly and falls immediately. Thread-safe.
 */
public final class FirstPage {
  private final LargestLately largestRow = new LargestLately();

  int rows() {
    return PageSize.firstRows(largestRow.bytes());
  }

  void saw(int bytes) {
    largestRow.saw(bytes);
  }
}
