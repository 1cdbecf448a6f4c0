// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.reserved;

import java.util.UUID;

/** The reserved values of {@code subscription_instances.instance}. Instances have 0–1,023. */
public final class SubscriptionInstancesKeys {
  /** The row whose owner may replay parked events. */
  public static final int REPLAY_LOCK = -1;

  /** The row of a pulse. Its {@code name} is the pulse's id. */
  public static final int PULSE = -2;

  private static final int FIRST_ERASURE_REPORT = -3;

  /** Operators' requests have this row and all lower ones. */
  public static final int FIRST_REQUEST = -10_000;

  private SubscriptionInstancesKeys() {}

  /** The row in which an instance reports its erasure cursor. */
  public static int erasureReport(int instance) {
    return FIRST_ERASURE_REPORT - instance;
  }

  /** The row of an operator's request. Two requests may get the same one. */
  public static int request(UUID id) {
    return FIRST_REQUEST - (id.hashCode() >>> 2);
  }

  public static boolean isRequest(int row) {
    return row <= FIRST_REQUEST;
  }
}
