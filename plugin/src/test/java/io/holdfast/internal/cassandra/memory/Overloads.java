// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.memory;

import io.holdfast.internal.cassandra.memory.ReadBudget.Holder;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.errors.StorageException;
import java.time.Duration;

/** Reads that were refused for want of room. */
public final class Overloads {
  private Overloads() {}

  /** The exception of such a read. */
  public static StorageException refusal() {
    ReadBudget budget =
        new ReadBudget(
            "holdfast.cassandra", new ReadBudget.Limits(1, 0, Duration.ofHours(1)), Runnable::run);
    budget.open(new Use(Holder.NODE, null), "fill it").reserve(Need.of(1));
    return (StorageException)
        budget
            .open(new Use(Holder.NODE, null), "read stream 's'")
            .reserve(Need.of(1))
            .handle((granted, failure) -> failure)
            .toCompletableFuture()
            .join();
  }
}
