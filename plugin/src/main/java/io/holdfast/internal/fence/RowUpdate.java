// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

/**
 * The answer to a conditional write of a stream's row.
 *
 * @param wasApplied whether the answered attempt was applied
 * @param wasRepeated whether another attempt of the write may have been applied, or may still be
 */
public record RowUpdate(boolean wasApplied, boolean wasRepeated) {
  /** The answer to the only attempt. */
  public static RowUpdate once(boolean wasApplied) {
    return new RowUpdate(wasApplied, false);
  }
}
