// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.ReadsOverloadedException;
import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes that all reads of an actor system hold together. A read reserves the largest
 * answer that it may get before it sends its request. When the answer has arrived, the read holds
 * only the answer's size, and returns it when the page has been used. A read that finds no room
 * waits, in order, for a limited time. Thread-safe; nothing blocks.
 *
 * <p>A quarter of the budget is left to reads that the node itself uses, and the checks of the
 * fence have a separate budget. So actors recover and streams are activated, however slowly
 * consumers take their events. A read is always admitted if no read of its kind holds anything,
 * whatever its size is.
 */
public final class ReadBudget {
  /** Decides how long a page is held. */
  public enum Holder {
    /**
     * This node, for a row or a batch on which a decision depends. These reads have a separate
     * budget of an eighth, in addition to the rest, and wait only for each other.
     */
    CHECK,
    /** This node, for a recovery or to collect a result. */
    NODE,
    /** The consumer of a source. */
    CONSUMER
  }

  /**
   * The limits in the section.
   *
   * @param maxWaiting the most reads that wait at a time
   * @param timeout how long a read waits, unless it has its own timeout
   */
  public record Limits(long maxBytes, int maxWaiting, Duration timeout) {}

  private final class Waiter {
    final Share share;
    final long number = nextNumber++;
    final long least;
    final long most;
    long grant;
    final CompletableFuture<Long> granted = new CompletableFuture<>();

    Waiter(Share share, long least, long most) {
      this.share = share;
      this.least = least;
      this.most = most;
    }
  }

  private final String section;
  private final Limits limits;
  private final Executor executor;
  private final Map<Holder, Long> held = new EnumMap<>(Holder.class);
  private final Map<Holder, Queue<Waiter>> waiting = new EnumMap<>(Holder.class);
  private long nextNumber;

  /** The part of the held bytes that is reserved for answers that Cassandra has not given yet. */
  private long underWayBytes;

  private boolean closed;

  /**
   * @param section the path of the section that has the limits
   * @param executor continues the reads that have waited
   */
  public ReadBudget(String section, Limits limits, Executor executor) {
    this.section = section;
    this.limits = limits;
    this.executor = executor;
    for (Holder holder : Holder.values()) {
      held.put(holder, 0L);
      waiting.put(holder, new ArrayDeque<>());
    }
  }

  public Limits limits() {
    return limits;
  }

  public long maxBytes() {
    return limits.maxBytes();
  }

  /** The bytes that are held now. */
  public synchronized long heldBytes() {
    return held(Holder.CHECK) + held(Holder.NODE) + held(Holder.CONSUMER);
  }

  private synchronized long underWayBytes() {
    return underWayBytes;
  }

  synchronized int waiting() {
    return waiting.values().stream().mapToInt(Queue::size).sum();
  }

  /**
   * Begins a read. It holds nothing yet.
   *
   * @param timeout how long the read waits for its turn; {@code null} for the usual time
   * @param operation the read, as the end of "the request to …"
   */
  public Share open(Holder holder, @Nullable Duration timeout, String operation) {
    return new Share(holder, timeout == null ? limits.timeout() : timeout, operation);
  }

  /** Refuses all waiting reads and all later ones. */
  public void close() {
    List<Waiter> refused = new ArrayList<>();
    synchronized (this) {
      closed = true;
      waiting.values().forEach(refused::addAll);
      waiting.values().forEach(Queue::clear);
    }
    refused.forEach(waiter -> waiter.granted.completeExceptionally(isClosed()));
  }

  private static StorageException isClosed() {
    return new StorageException("the read has been ended", Effect.NONE);
  }

  private long held(Holder holder) {
    return held.getOrDefault(holder, 0L);
  }

  private Queue<Waiter> queue(Holder holder) {
    return requireNonNull(waiting.get(holder));
  }

  private long room(Holder holder) {
    if (holder == Holder.CHECK) {
      return limits.maxBytes() / 8 - held(Holder.CHECK);
    }
    long all = limits.maxBytes() - held(Holder.NODE) - held(Holder.CONSUMER);
    return holder == Holder.NODE ? all : Math.min(all, roomOfConsumers());
  }

  private long roomOfConsumers() {
    return limits.maxBytes() - limits.maxBytes() / 4 - held(Holder.CONSUMER);
  }

  /** Admits all reads whose turn it is. They must be told after the lock is released. */
  private List<Waiter> admit() {
    List<Waiter> admitted = new ArrayList<>();
    waiting.values().forEach(ReadBudget::dropEnded);
    for (Waiter next = queue(Holder.CHECK).peek();
        next != null && admit(next);
        next = queue(Holder.CHECK).peek()) {
      admitted.add(next);
    }
    for (Waiter next = next(); next != null && admit(next); next = next()) {
      admitted.add(next);
    }
    return admitted;
  }

  /**
   * Removes the reads at the head of the queue that have given up waiting, but have not left the
   * queue yet.
   */
  private static void dropEnded(Queue<Waiter> queue) {
    for (Waiter head = queue.peek(); head != null && head.granted.isDone(); head = queue.peek()) {
      queue.remove();
    }
  }

  /**
   * The read that came first. But a consumer that waits for other consumers does not keep the
   * node's own reads waiting.
   */
  private @Nullable Waiter next() {
    Waiter node = queue(Holder.NODE).peek();
    Waiter consumer = queue(Holder.CONSUMER).peek();
    if (node == null || consumer == null) {
      return node == null ? consumer : node;
    }
    boolean passes = consumer.least > roomOfConsumers() && !isLone(consumer);
    return passes || node.number < consumer.number ? node : consumer;
  }

  private boolean isLone(Waiter waiter) {
    return held(waiter.share.holder) == 0;
  }

  private boolean admit(Waiter waiter) {
    long room = room(waiter.share.holder);
    if (room < waiter.least && !isLone(waiter)) {
      return false;
    }
    queue(waiter.share.holder).remove();
    // Leaves some room for others.
    waiter.grant = Math.max(waiter.least, Math.min(waiter.most, room / 2));
    waiter.share.add(waiter.grant);
    waiter.share.waiter = null;
    return true;
  }

  /**
   * The bytes that one read holds. It must always be closed, whatever the outcome of the read is.
   */
  public final class Share implements AutoCloseable {
    private final Holder holder;
    private final Duration timeout;
    private final String operation;
    private long bytes;

    /** The part of these bytes that is reserved for answers that have not arrived yet. */
    private long underWay;

    private boolean ended;
    private @Nullable Waiter waiter;

    private Share(Holder holder, Duration timeout, String operation) {
      this.holder = holder;
      this.timeout = timeout;
      this.operation = operation;
    }

    /** The caller holds the lock. */
    private void add(long more) {
      bytes += more;
      held.merge(holder, more, Long::sum);
    }

    /**
     * Waits for room. Only one call at a time is allowed. Fails with a {@link StorageException} of
     * effect {@code NONE}. Its cause is a {@link ReadsOverloadedException} if there was no room.
     *
     * @return how many more bytes are held from now on: from {@code least} to {@code most}
     */
    public CompletionStage<Long> acquire(long least, long most) {
      Waiter mine;
      List<Waiter> admitted;
      boolean refused;
      synchronized (ReadBudget.this) {
        if (closed || ended) {
          return CompletableFuture.failedFuture(isClosed());
        }
        mine = new Waiter(this, least, most);
        waiter = mine;
        queue(holder).add(mine);
        admitted = admit();
        refused = waiter != null && queue(holder).size() > limits.maxWaiting();
        if (refused) {
          leave(mine);
        }
      }
      tell(admitted);
      if (refused) {
        return CompletableFuture.failedFuture(
            overloaded(
                String.format(
                    Locale.ROOT,
                    "%,d others wait (%s.max-queued-reads)",
                    limits.maxWaiting(),
                    section)));
      }
      return mine.granted.isDone() ? mine.granted : whenAdmitted(mine);
    }

    /** The caller holds the lock. */
    private void leave(Waiter mine) {
      queue(holder).remove(mine);
      waiter = null;
    }

    private CompletionStage<Long> whenAdmitted(Waiter mine) {
      return Stages.limited(timeout, mine.granted, Runnable::run)
          .handleAsync(
              (grant, failure) -> {
                if (failure == null) {
                  return grant;
                }
                throw failure instanceof TimeoutException ? tooLate(mine) : isClosed();
              },
              executor);
    }

    private StorageException tooLate(Waiter mine) {
      List<Waiter> admitted;
      synchronized (ReadBudget.this) {
        leave(mine);
        admitted = admit();
      }
      tell(admitted);
      return overloaded(
          String.format(
              Locale.ROOT,
              "it has waited for %,d ms (%s.read-queue-timeout)",
              timeout.toMillis(),
              section));
    }

    private StorageException overloaded(String detail) {
      String message =
          String.format(
              Locale.ROOT,
              "this node reads too much at a time to %s: its reads hold %,d bytes of at most %,d (%s.max-read-bytes), of which %,d are for answers that Cassandra has not given yet, and %s. Try again with backoff, let fewer slow readers read at a time, or raise the limit with the heap; if most is for answers that have not come, check Cassandra's health",
              operation,
              heldBytes(),
              limits.maxBytes(),
              section,
              underWayBytes(),
              detail);
      return new StorageException(message, Effect.NONE, new ReadsOverloadedException(message));
    }

    /**
     * Takes room if no read is waiting and half of the budget stays free.
     *
     * @return like {@link #acquire}; 0 if there is no room
     */
    public long tryAcquire(long least, long most) {
      synchronized (ReadBudget.this) {
        long free = room(holder) - limits.maxBytes() / 2;
        if (closed || ended || waiting() > 0 || free < least) {
          return 0;
        }
        long grant = Math.min(most, free);
        add(grant);
        return grant;
      }
    }

    /** Takes room for bytes that are in memory already, if there is enough room. */
    public boolean tryKeep(long more) {
      synchronized (ReadBudget.this) {
        if (closed || ended || room(holder) < more) {
          return false;
        }
        add(more);
        return true;
      }
    }

    /**
     * Sends a request whose answer may take this many of the held bytes. They are held until the
     * answer has arrived, even if this object is closed earlier. If it is closed already, nothing
     * is sent.
     */
    public <T> CompletionStage<T> whileUnderWay(
        long reserved, Supplier<CompletionStage<T>> request) {
      synchronized (ReadBudget.this) {
        if (closed || ended) {
          return CompletableFuture.failedFuture(isClosed());
        }
        underWay += reserved;
        underWayBytes += reserved;
      }
      CompletionStage<T> sent;
      try {
        sent = request.get();
      } catch (RuntimeException e) {
        arrived(reserved);
        throw e;
      }
      return sent.whenComplete((answer, failure) -> arrived(reserved));
    }

    private void arrived(long reserved) {
      List<Waiter> admitted;
      synchronized (ReadBudget.this) {
        underWay -= reserved;
        underWayBytes -= reserved;
        if (!ended) {
          return;
        }
        release(reserved);
        admitted = admit();
      }
      tell(admitted);
    }

    /** Holds the size that has arrived instead of the size that was acquired for it. */
    public void correct(long reserved, long arrived) {
      List<Waiter> admitted;
      synchronized (ReadBudget.this) {
        if (ended) {
          return;
        }
        release(reserved - arrived);
        admitted = admit();
      }
      tell(admitted);
    }

    /** Returns some of the held bytes. */
    public void giveBack(long some) {
      if (some > 0) {
        correct(some, 0);
      }
    }

    /** The caller holds the lock. */
    private void release(long some) {
      bytes -= some;
      held.merge(holder, -some, Long::sum);
    }

    /**
     * Returns all held bytes and ends the waiting. Bytes for answers that are in flight are
     * returned when these answers arrive.
     */
    @Override
    public void close() {
      Waiter left;
      List<Waiter> admitted;
      synchronized (ReadBudget.this) {
        if (ended) {
          return;
        }
        ended = true;
        left = waiter;
        if (left != null) {
          leave(left);
        }
        release(bytes - underWay);
        admitted = admit();
      }
      tell(admitted);
      if (left != null) {
        left.granted.completeExceptionally(isClosed());
      }
    }
  }

  /**
   * Tells reads that they were admitted. A read that has given up at the same moment returns its
   * bytes.
   */
  private static void tell(List<Waiter> admitted) {
    for (Waiter waiter : admitted) {
      if (!waiter.granted.complete(waiter.grant)) {
        waiter.share.giveBack(waiter.grant);
      }
    }
  }
}
