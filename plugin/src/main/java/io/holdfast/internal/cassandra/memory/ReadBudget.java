// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.memory;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.OverloadException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that all reads of an actor system hold together, so that many or slow readers
 * cannot exhaust the heap. It works like an asynchronous semaphore of bytes. A read reserves an
 * estimate before it sends its request, resizes the reservation to what has arrived, and closes it
 * after use. Reads wait in order and hold nothing meanwhile, so they cannot deadlock. Thread-safe;
 * nothing blocks.
 *
 * <p>Consumers of sources may use only three quarters of the budget, so actors can recover however
 * slow those consumers are. A large read must not wait for ever, so it may exceed the budget while
 * no other read of its {@link Holder} holds memory; see {@link #mayBegin}.
 */
public final class ReadBudget {
  /** Who decides how long a page is held. Each kind has its own queue and share of the budget. */
  public enum Holder {
    /** Holdfast, for rows that it only checks. These reads have an extra eighth of the budget. */
    CHECK,
    /** Holdfast, for an actor's recovery or to collect a result. */
    NODE,
    /** The application, as the consumer of a source. */
    CONSUMER
  }

  /** The budget's size, how many reads may wait per {@link Holder}, and the default wait. */
  public record Limits(long maxBytes, int maxWaiting, Duration timeout) {}

  /** Who holds a read's memory, and how long it may wait; null for {@link Limits#timeout}. */
  public record Use(Holder holder, @Nullable Duration timeout) {
    public static Use byCheck() {
      return new Use(Holder.CHECK, null);
    }

    public static Use byNode() {
      return new Use(Holder.NODE, null);
    }

    public static Use byNode(Duration timeout) {
      return new Use(Holder.NODE, timeout);
    }

    public static Use byConsumer() {
      return new Use(Holder.CONSUMER, null);
    }

    /** For the consumer of a source that does not end. It waits as long as necessary. */
    public static Use bySubscriber() {
      return new Use(Holder.CONSUMER, Duration.ofDays(1));
    }
  }

  /** The fewest bytes with which a read can begin, and the most that it can use. */
  public record Need(long least, long most) {
    public Need {
      most = Math.max(least, most);
    }

    public static Need of(long bytes) {
      return new Need(bytes, bytes);
    }
  }

  private record Waiter(
      Reservation reservation, long arrival, Need need, CompletableFuture<Void> admitted) {}

  private final String section;
  private final Limits limits;
  private final Executor executor;
  private final Map<Holder, Long> held = new EnumMap<>(Holder.class);

  @GuardedBy("this")
  private final Map<Holder, Queue<Waiter>> waiting = new EnumMap<>(Holder.class);

  @GuardedBy("this")
  private long arrivals;

  /** The part of the held bytes that is reserved for answers that Cassandra has not given yet. */
  private long unansweredBytes;

  @GuardedBy("this")
  private boolean isBudgetClosed;

  /**
   * @param section the path of the section that has the limits
   * @param executor continues the reads that have waited
   */
  public ReadBudget(String section, Limits limits, Executor executor) {
    this.section = section;
    this.limits = limits;
    this.executor = executor;
    for (Holder holder : Holder.values()) {
      waiting.put(holder, new ArrayDeque<>());
    }
  }

  public Limits limits() {
    return limits;
  }

  public long maxBytes() {
    return limits.maxBytes();
  }

  public synchronized long heldBytes() {
    return held(Holder.CHECK) + held(Holder.NODE) + held(Holder.CONSUMER);
  }

  synchronized int waiting() {
    return queue(Holder.CHECK).size() + queue(Holder.NODE).size() + queue(Holder.CONSUMER).size();
  }

  /**
   * Runs a read once its memory is reserved, and releases that when its stage completes. For pages
   * that are held longer, see {@link ReadAhead}.
   *
   * @param operation describes the read in error messages, after "the request to"
   */
  public <T> CompletionStage<T> with(
      Use use, String operation, Need need, Function<Reservation, CompletionStage<T>> read) {
    Reservation reservation = open(use, operation);
    return reservation
        .reserve(need)
        .thenCompose(admitted -> read.apply(reservation))
        .whenComplete((result, failure) -> reservation.close());
  }

  /** An empty reservation, which must always be closed. */
  Reservation open(Use use, String operation) {
    return new Reservation(
        use.holder(), Objects.requireNonNullElse(use.timeout(), limits.timeout()), operation);
  }

  /** Refuses all waiting reads and all later ones. */
  public void close() {
    List<Waiter> refused = new ArrayList<>();
    synchronized (this) {
      isBudgetClosed = true;
      waiting.values().forEach(refused::addAll);
      waiting.values().forEach(Queue::clear);
    }
    refused.forEach(waiter -> waiter.admitted().completeExceptionally(ended()));
  }

  static StorageException ended() {
    return new StorageException("the read has been ended", Effect.NONE);
  }

  private long held(Holder holder) {
    return held.getOrDefault(holder, 0L);
  }

  @GuardedBy("this")
  private Queue<Waiter> queue(Holder holder) {
    return requireNonNull(waiting.get(holder));
  }

  private long free(Holder holder) {
    long sharedFree = maxBytes() - held(Holder.NODE) - held(Holder.CONSUMER);
    return switch (holder) {
      case CHECK -> maxBytes() / 8 - held(Holder.CHECK);
      case NODE -> sharedFree;
      case CONSUMER -> Math.min(sharedFree, freeForConsumers());
    };
  }

  private long freeForConsumers() {
    return maxBytes() - maxBytes() / 4 - held(Holder.CONSUMER);
  }

  /** Admits all reads whose turn it is. The caller must not hold the lock. */
  private void admit() {
    for (Waiter next = admitNext(); next != null; next = admitNext()) {
      next.admitted().complete(null);
    }
  }

  private synchronized @Nullable Waiter admitNext() {
    Waiter check = first(Holder.CHECK);
    boolean isCheckNext = check != null && mayBegin(check);
    Waiter next = isCheckNext ? check : nextInTurn(first(Holder.NODE), first(Holder.CONSUMER));
    if (next == null || !mayBegin(next)) {
      return null;
    }
    Holder holder = next.reservation().holder;
    queue(holder).remove();
    // Above its minimum, a read gets at most half of the free memory, to leave some for others.
    long granted = Math.max(next.need().least(), Math.min(next.need().most(), free(holder) / 2));
    next.reservation().set(granted, /* awaitsAnswer= */ true);
    return next;
  }

  /** The first waiting read that has not timed out. */
  @GuardedBy("this")
  private @Nullable Waiter first(Holder holder) {
    Queue<Waiter> queue = queue(holder);
    while (!queue.isEmpty() && queue.element().admitted().isDone()) {
      queue.remove();
    }
    return queue.peek();
  }

  /**
   * The earlier read. But a consumer that is blocked by other consumers lets the node's read pass.
   */
  private @Nullable Waiter nextInTurn(@Nullable Waiter node, @Nullable Waiter consumer) {
    if (node == null || consumer == null) {
      return node == null ? consumer : node;
    }
    boolean exceedsShare = consumer.need().least() > freeForConsumers();
    boolean waitsForConsumers = exceedsShare && !mayBegin(consumer);
    return waitsForConsumers || node.arrival() < consumer.arrival() ? node : consumer;
  }

  /** Whether a read fits, or may exceed the budget. A consumer's may only if it is large. */
  private boolean mayBegin(Waiter waiter) {
    Holder holder = waiter.reservation().holder;
    long least = waiter.need().least();
    boolean mayExceedAlone = holder != Holder.CONSUMER || least > maxBytes() / 4;
    return least <= free(holder) || (held(holder) == 0 && mayExceedAlone);
  }

  /** The memory that one read holds in the budget. */
  public final class Reservation {
    private final Holder holder;
    private final Duration timeout;
    private final String operation;
    private long bytes;
    private boolean isUnanswered; // Whether its bytes count in unansweredBytes.
    private boolean isClosed;
    private @Nullable Waiter waiter;

    private Reservation(Holder holder, Duration timeout, String operation) {
      this.holder = holder;
      this.timeout = timeout;
      this.operation = operation;
    }

    public long bytes() {
      synchronized (ReadBudget.this) {
        return bytes;
      }
    }

    /** The caller holds the lock. */
    private void set(long size, boolean awaitsAnswer) {
      held.merge(holder, size - bytes, Long::sum);
      unansweredBytes += (awaitsAnswer ? size : 0) - (isUnanswered ? bytes : 0);
      bytes = size;
      isUnanswered = awaitsAnswer;
    }

    /**
     * Releases all bytes, and then waits until the need can be met. Only one call at a time is
     * allowed. Fails with a {@link StorageException} of effect {@code NONE}, whose cause is an
     * {@link OverloadException} if the budget stayed full.
     */
    public CompletionStage<Void> reserve(Need need) {
      CompletableFuture<Void> admitted = new CompletableFuture<>();
      Waiter mine;
      synchronized (ReadBudget.this) {
        if (isBudgetClosed || isClosed) {
          return failedFuture(ended());
        }
        set(0, /* awaitsAnswer= */ false);
        mine = new Waiter(this, arrivals++, need, admitted);
        waiter = mine;
        queue(holder).add(mine);
      }
      admit();
      if (admitted.isDone()) {
        return admitted;
      } else if (removeIfQueueIsFull(mine)) {
        return failedFuture(
            closeAsOverloaded("%,d others wait (%s.max-queued-reads)", limits.maxWaiting()));
      }
      return Stages.limited(timeout, admitted, Runnable::run)
          .handleAsync(
              (done, failure) -> {
                if (failure instanceof TimeoutException) {
                  throw closeAsOverloaded(
                      "it has waited for %,d ms (%s.read-queue-timeout)", timeout.toMillis());
                } else if (failure != null) {
                  throw ended();
                }
                return null;
              },
              executor);
    }

    private boolean removeIfQueueIsFull(Waiter mine) {
      synchronized (ReadBudget.this) {
        return queue(holder).size() > limits.maxWaiting() && queue(holder).remove(mine);
      }
    }

    /** The pattern takes the limit that was reached, and then the section of its setting. */
    private StorageException closeAsOverloaded(String pattern, long limit) {
      String detail = String.format(Locale.ROOT, pattern, limit, section);
      String message;
      synchronized (ReadBudget.this) {
        message =
            String.format(
                Locale.ROOT,
                "this node reads too much at a time to %s: its reads hold %,d bytes of at most %,d (%s.max-read-bytes), of which %,d are for answers that Cassandra has not given yet, and %s. Try again with backoff, let fewer slow readers read at a time, or raise the limit with the heap; if most is for answers that have not come, check Cassandra's health",
                operation,
                heldBytes(),
                maxBytes(),
                section,
                unansweredBytes,
                detail);
      }
      close();
      return new StorageException(message, Effect.NONE, new OverloadException(message));
    }

    /**
     * Resizes to the size that has arrived. Returns false, and changes nothing, if that does not
     * fit.
     */
    public boolean resize(long size) {
      return resize(Need.of(size), /* awaitsAnswer= */ false);
    }

    /**
     * Resizes for a further request, without waiting; false if the least size does not fit. It
     * grows beyond that size only if no read waits and half of the budget stays free.
     */
    public boolean resize(Need need) {
      return resize(need, /* awaitsAnswer= */ true);
    }

    private boolean resize(Need need, boolean awaitsAnswer) {
      synchronized (ReadBudget.this) {
        long free = Math.max(0, free(holder));
        if (isClosed || need.least() > bytes + free) {
          return false;
        }
        long spare = isBudgetClosed || waiting() > 0 ? 0 : Math.max(0, free - maxBytes() / 2);
        set(Math.max(need.least(), Math.min(need.most(), bytes + spare)), awaitsAnswer);
      }
      admit();
      return true;
    }

    /** Releases all bytes for good, and cancels any wait. */
    void close() {
      Waiter dequeued;
      synchronized (ReadBudget.this) {
        isClosed = true;
        boolean mayBeQueued = bytes == 0; // A waiting read holds nothing.
        dequeued = mayBeQueued && waiter != null && queue(holder).remove(waiter) ? waiter : null;
        set(0, /* awaitsAnswer= */ false);
      }
      admit();
      if (dequeued != null) {
        dequeued.admitted().completeExceptionally(ended());
      }
    }
  }
}
