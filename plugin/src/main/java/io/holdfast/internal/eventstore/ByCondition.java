// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Finds the call of an append by the identity of any of its conditions. Thread-safe. */
final class ByCondition<T> {
  private final Map<Identity, T> calls = new ConcurrentHashMap<>();

  void put(AppendToStreams input, T call) {
    for (AppendBatchInput batch : input.batches()) {
      T other = calls.put(new Identity(batch.expectedVersion()), call);
      assert other == null : "each call has its own conditions";
    }
  }

  @Nullable T get(AppendToStreams input) {
    for (AppendBatchInput batch : input.batches()) {
      T call = calls.get(new Identity(batch.expectedVersion()));
      if (call != null) {
        return call;
      }
    }
    return null;
  }

  void remove(AppendToStreams input) {
    input.batches().forEach(batch -> calls.remove(new Identity(batch.expectedVersion())));
  }

  boolean isEmpty() {
    return calls.isEmpty();
  }
}
