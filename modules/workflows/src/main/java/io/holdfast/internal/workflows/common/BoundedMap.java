// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Thread-safe maps that forget their oldest entries. */
public final class BoundedMap {
  private BoundedMap() {}

  public static <K, V> Map<K, V> of(int maxEntries) {
    return Collections.synchronizedMap(
        new LinkedHashMap<K, V>() {
          @Override
          protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
            return size() > maxEntries;
          }
        });
  }
}
