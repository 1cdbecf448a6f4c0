// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.memory;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.cassandra.memory.PageCursor.Request;
import io.holdfast.internal.cassandra.memory.ReadBudget.Need;
import io.holdfast.internal.cassandra.memory.ReadBudget.Reservation;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the pages of a {@link PageCursor}, and reserves memory for each in the node's {@link
 * ReadBudget}. A page waits for its reservation, is read, is used by the caller, and is released
 * when the caller asks for the next one.
 *
 * <p>One page is prefetched if the caller used the previous one quickly and half of the budget is
 * free. So a fast reader need not wait for Cassandra, and a slow reader holds only one page.
 *
 * <p>{@link #close} can be called at any time, and must always be called. Do not call the other
 * methods while a stage of {@link #next} is incomplete.
 */
public final class ReadAhead<T> implements AutoCloseable {
  /** A reader that uses a page within this time is fast. */
  static final long FAST_NANOS = Duration.ofMillis(100).toNanos();

  private record Page<T>(Reservation reservation, CompletionStage<List<T>> items) {}

  private record InUse(Reservation reservation, long sinceNanos) {}

  private final ReadBudget budget;
  private final Use use;
  private final PageCursor<T> cursor;
  private final LongSupplier nanoTime;

  /** The reservations that {@link #close} may free. One with a request in flight is freed later. */
  private final Set<Reservation> closable = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;
  private @Nullable InUse inUse;
  private @Nullable Page<T> ahead;
  private boolean isFast;

  public ReadAhead(ReadBudget budget, Use use, PageCursor<T> cursor, LongSupplier nanoTime) {
    this.budget = budget;
    this.use = use;
    this.cursor = cursor;
    this.nanoTime = nanoTime;
  }

  /** Whether there may be another page. */
  public boolean hasNext() {
    return ahead != null || cursor.hasNext();
  }

  /** Whether the last released page was used quickly. */
  public boolean isFast() {
    return isFast;
  }

  /**
   * Releases the page in use, and reads the next one that has items; empty at the end. Fails with a
   * {@link io.holdfast.internal.errors.StorageException}.
   */
  public CompletionStage<Optional<List<T>>> next() {
    release();
    if (!hasNext()) {
      return completedFuture(Optional.empty());
    }
    Page<T> page = ahead == null ? waitAndRead() : ahead;
    ahead = null;
    Reservation reservation = page.reservation();
    return page.items()
        .thenCompose(items -> {
          if (items.isEmpty()) {
            free(reservation);
            return next();
          }
          inUse = new InUse(reservation, nanoTime.getAsLong());
          readAhead();
          return completedFuture(Optional.of(items));
        });
  }

  public void release() {
    InUse used = inUse;
    if (used != null) {
      inUse = null;
      isFast = nanoTime.getAsLong() - used.sinceNanos() < FAST_NANOS;
      free(used.reservation());
    }
  }

  /** Prefetches a page if that is allowed. Callers need this only after their cursor has grown. */
  public void readAhead() {
    if (isFast && inUse != null && ahead == null && cursor.hasNext()) {
      Request<T> request = cursor.next(); // The cursor moves only when the request is sent.
      Reservation reservation = makeClosable(budget.open(use, request.operation()));
      // With a minimum of 0, the reservation takes only spare memory, and never waits.
      if (reservation.resize(new Need(0, request.need().most()))
          && reservation.bytes() >= request.need().least()) {
        ahead = new Page<>(reservation, send(request, reservation));
      } else {
        free(reservation);
      }
    }
  }

  private Page<T> waitAndRead() {
    Request<T> request = cursor.next();
    Reservation reservation = makeClosable(budget.open(use, request.operation()));
    return new Page<>(
        reservation,
        reservation.reserve(request.need()).thenCompose(admitted -> send(request, reservation)));
  }

  private CompletionStage<List<T>> send(Request<T> request, Reservation reservation) {
    boolean isStillOpen = closable.remove(reservation); // Otherwise close() has freed it.
    return isStillOpen
        ? completedFuture(reservation)
            .thenCompose(request.send())
            .whenComplete((items, failure) -> makeClosable(reservation))
        : failedFuture(ReadBudget.ended());
  }

  private Reservation makeClosable(Reservation reservation) {
    closable.add(reservation);
    if (closed) {
      free(reservation);
    }
    return reservation;
  }

  private void free(Reservation reservation) {
    if (closable.remove(reservation)) {
      reservation.close();
    }
  }

  /** Releases the pages. They must no longer be used. */
  @Override
  public void close() {
    closed = true;
    closable.forEach(this::free);
  }
}
