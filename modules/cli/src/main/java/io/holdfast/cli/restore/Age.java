// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

/** When something happened, compared with the time of the cut. */
enum Age {
  /** More than {@link Timeline#TOLERANCE} earlier. No tolerated clock can be wrong about that. */
  OLD,
  RECENT,
  LATE
}
