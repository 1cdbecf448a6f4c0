// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import java.util.concurrent.Callable;

/**
 * Tells the JSON serializer to reject any loss. The request travels with the thread, because
 * serializers of the application may wrap that one, and would not pass it on.
 */
public final class StrictWrites {
  private static final ThreadLocal<Boolean> IS_REQUESTED = ThreadLocal.withInitial(() -> false);

  private StrictWrites() {}

  /** The result of a call during which all writes are strict. */
  public static <T> T during(Callable<T> call) throws Exception {
    boolean before = areRequested();
    IS_REQUESTED.set(true);
    try {
      return call.call();
    } finally {
      IS_REQUESTED.set(before);
    }
  }

  public static boolean areRequested() {
    return IS_REQUESTED.get();
  }
}
