// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.awaitility.Awaitility.await;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.fence.Adoption;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.fence.WriterListener;
import io.holdfast.internal.fence.WriterSettings;
import io.holdfast.internal.journal.StreamSweep;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/** The sweeps of a node whose clock runs fast. */
final class Sweeper {

  private Sweeper() {}

  /**
   * Sweeps until a condition holds.
   *
   * @param ahead how much older heartbeats seem to be
   */
  static void sweepUntil(CassandraStorage storage, Duration ahead, Callable<Boolean> isDone) {
    AtomicLong nanos = new AtomicLong();
    Clocks clocks =
        new Clocks(() -> Instant.now().plus(ahead), nanos::get, pause -> completedFuture(null));
    StreamSweep sweep =
        new StreamSweep(
            storage, clocks, from -> new Adoption(storage, clocks, () -> newWriter(storage), from));
    await()
        .until(() -> {
          // The clock slows down, because four hours of silence would begin another sweep.
          boolean isEarly = nanos.get() < Duration.ofMinutes(10).toNanos();
          nanos.addAndGet(Duration.ofMillis(isEarly ? 10_000 : 500).toNanos());
          sweep.maintain();
          return isDone.call();
        });
    sweep.close();
  }

  static Writer<EventRow> newWriter(CassandraStorage storage) {
    return new Writer<>(
        CassandraStorage.newWriterId(),
        storage,
        Clocks.system(),
        new WriterSettings(1, 1, 100, 1_000),
        WriterListener.NONE);
  }
}
