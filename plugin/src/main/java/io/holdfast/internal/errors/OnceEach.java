// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits a warning to once per cause, and to 100 causes, which may come from clients. Thread-safe.
 */
public final class OnceEach {
  private static final int MAX_CAUSES = 100;

  private final Set<String> seen = ConcurrentHashMap.newKeySet();

  public boolean isFirst(String cause) {
    return seen.size() < MAX_CAUSES && seen.add(cause);
  }
}
