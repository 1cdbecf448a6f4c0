// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.protocol.StreamReply;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's attempts to each stream in order, with the {@link Ticket} that the stream's
 * {@link Admission} demands. An <em>attempt</em> is one sending of a call. For example:
 *
 * <ol>
 *   <li>Attempts 1 and 2 are {@linkplain #open opened}, and sent with an outdated ticket.
 *   <li>The stream <em>returns</em> 1 with a new ticket. It waits here, because 2 is still out.
 *   <li>The stream returns 2. Both are sent again in their order (go-back-N).
 *   <li>Each is {@linkplain Entry#close closed} at its reply or timeout.
 * </ol>
 *
 * <p>An attempt that gets no definite answer leaves its term in the {@link Doubts}. Each later
 * attempt to the stream names that term, so the attempt can have no effect after a later answer. An
 * attempt is <em>overdue</em> if it is still open after its caller's timeout. Later attempts wait
 * until it is closed. They could end its term instead, but then a caller with a short timeout would
 * keep the tickets of all other nodes from ever being valid.
 *
 * <p>A ticket of any age is safe. It is dropped after some time, because a retry must look at all
 * events since the ticket's version. Thread-safe.
 */
public final class AttemptSender {
  /** The tickets that an attempt may use. */
  public enum Wanted {
    /** Any that this node has. */
    ANY,
    /** Also {@link Ticket#FIRST}, because the attempt expects the stream to be new. */
    ANY_OR_FIRST,
    /** Only one that the stream gives after the attempt began, so that its version is not older. */
    FRESH
  }

  private static final int MAX_STREAMS = 50_000;
  private static final long BRIEF_NANOS = Duration.ofMillis(100).toNanos();

  private final Map<String, StreamQueue> queues = new ConcurrentHashMap<>();
  private final Doubts doubts;
  private final long ticketNanos;
  private final LongSupplier nanoTime;
  private volatile long sweptNanos;

  /** A ticket is used for {@code ticketAge} after its stream has last told its version. */
  public AttemptSender(Doubts doubts, Duration ticketAge, LongSupplier nanoTime) {
    this.doubts = doubts;
    this.ticketNanos = ticketAge.toNanos();
    this.nanoTime = nanoTime;
    this.sweptNanos = nanoTime.getAsLong();
  }

  /**
   * Sends an attempt, now or after those that wait. The result must be closed.
   *
   * @param writes whether the attempt alone can change the stream
   * @param send is called under a lock, once for each message
   */
  public Entry open(
      String streamId,
      Unanswered earlier,
      Wanted wanted,
      boolean writes,
      BiConsumer<Entry, Stamp> send) {
    long now = nanoTime.getAsLong();
    if (now - sweptNanos > ticketNanos) {
      sweptNanos = now;
      queues.values().forEach(queue -> queue.removeIfUnused(now));
    }
    // Repeats if another thread has removed the queue before this one has locked it.
    while (true) {
      StreamQueue queue = queues.computeIfAbsent(streamId, StreamQueue::new);
      synchronized (queue) {
        if (!queue.isRemoved) {
          if (queue.isUnused(now)) {
            queue.use(wanted == Wanted.ANY_OR_FIRST && earlier.isEmpty() ? Ticket.FIRST : null);
          }
          Entry entry = new Entry(queue, earlier, wanted, writes, send);
          queue.waiting.put(entry.number, entry);
          queue.sendWaiting();
          return entry;
        }
      }
    }
  }

  /** Whether an attempt may still take effect that nobody waits for. An answered one ends it. */
  public boolean isInDoubt(String streamId) {
    StreamQueue queue = queues.get(streamId);
    // In this order, because an overdue attempt becomes a doubt.
    return (queue != null && queue.hasOverdue()) || doubts.of(streamId) != null;
  }

  /** Whether a stream gives this reply only after the fence has confirmed its owner. */
  private static boolean isConfirmed(@Nullable StreamReply reply) {
    return reply instanceof StreamReply.Appended
        || reply instanceof StreamReply.AlreadyAppended
        || reply instanceof StreamReply.Conflict
        || reply instanceof StreamReply.Closed
        || reply instanceof StreamReply.Prepared
        || reply instanceof StreamReply.Info;
  }

  /**
   * A ticket of several open attempts. Its version rises over the events of answered attempts, so
   * that a retry has fewer events to search. After unknown events, later attempts get a new object.
   */
  private static final class SharedTicket {
    Ticket ticket;

    SharedTicket(Ticket ticket) {
      this.ticket = ticket;
    }
  }

  /** The attempts to one stream, by their numbers. Its monitor also guards them. */
  private final class StreamQueue {
    final String streamId;

    @GuardedBy("this")
    final TreeMap<Long, Entry> sent = new TreeMap<>();

    @GuardedBy("this")
    final TreeMap<Long, Entry> waiting = new TreeMap<>();

    @GuardedBy("this")
    @Nullable SharedTicket current;

    @GuardedBy("this")
    long heardNanos;

    long nextNumber;

    @GuardedBy("this")
    int overdue;

    @GuardedBy("this")
    boolean isRemoved;

    StreamQueue(String streamId) {
      this.streamId = streamId;
    }

    @GuardedBy("this")
    void use(@Nullable Ticket ticket) {
      current = ticket == null ? null : new SharedTicket(ticket);
      heardNanos = nanoTime.getAsLong();
    }

    /** Notes that an answered attempt has taken the stream from one version to the other. */
    @GuardedBy("this")
    void advance(long from, long to) {
      if (current != null && current.ticket.version() == from) {
        current.ticket = current.ticket.at(to);
        heardNanos = nanoTime.getAsLong();
      } else if (current != null && current.ticket.version() < to) {
        use(current.ticket.at(to));
      }
    }

    /** Sends waiting attempts in order. A returned one waits until all later ones are back. */
    @GuardedBy("this")
    void sendWaiting() {
      while (!waiting.isEmpty() && (sent.isEmpty() || sent.lastKey() < waiting.firstKey())) {
        Entry next = waiting.firstEntry().getValue();
        if (overdue > 0 && !next.wasSent()) {
          return;
        }
        waiting.remove(next.number);
        sent.put(next.number, next);
        next.sendNow();
      }
    }

    synchronized boolean hasOverdue() {
      return overdue > 0;
    }

    @GuardedBy("this")
    boolean isUnused(long now) {
      return sent.isEmpty()
          && (current == null
              || now - heardNanos > (current.ticket.isBrief() ? BRIEF_NANOS : ticketNanos));
    }

    synchronized void removeIfUnused(long now) {
      if (isUnused(now) || (sent.isEmpty() && queues.size() > MAX_STREAMS)) {
        isRemoved = true;
        queues.remove(streamId, this);
      }
    }
  }

  /** One open attempt. */
  public final class Entry {
    private final StreamQueue queue;
    private final long number;
    private final Unanswered earlier;
    private final boolean writes;
    private final BiConsumer<Entry, Stamp> send;

    /** {@code null} while no stream may decide the attempt. */
    @GuardedBy("queue")
    private @Nullable SharedTicket shared;

    /** The terms of other attempts that its last message has named. */
    @GuardedBy("queue")
    private Doubts.@Nullable Doubt namedDoubt;

    @GuardedBy("queue")
    private boolean needsFreshTicket;

    @GuardedBy("queue")
    private boolean wasSent;

    @GuardedBy("queue")
    private boolean isOverdue;

    private Entry(
        StreamQueue queue,
        Unanswered earlier,
        Wanted wanted,
        boolean writes,
        BiConsumer<Entry, Stamp> send) {
      this.queue = queue;
      this.number = queue.nextNumber++;
      this.earlier = earlier;
      this.needsFreshTicket = wanted == Wanted.FRESH;
      this.writes = writes;
      this.send = send;
    }

    private void sendNow() {
      synchronized (queue) {
        wasSent = true;
        if (needsFreshTicket) {
          needsFreshTicket = false;
          queue.current = null; // The attempts behind it must not overtake it.
        }
        shared = queue.current;
        long term = shared == null ? Ticket.NO_TERM : shared.ticket.term();
        namedDoubt = doubts.of(queue.streamId);
        Unanswered toEnd = namedDoubt == null ? earlier : earlier.ending(namedDoubt.terms());
        send.accept(this, new Stamp(term, toEnd, this::take));
      }
    }

    /** Whether a message has gone out. If not, the attempt waits for earlier ones. */
    public boolean wasSent() {
      synchronized (queue) {
        return wasSent;
      }
    }

    /**
     * Notes that the caller has had its answer. An attempt that was sent goes on, and holds up
     * later ones. Any other is never sent, and must be closed.
     */
    public void setOverdue() {
      synchronized (queue) {
        if (!wasSent) {
          queue.waiting.remove(number);
        } else if (!isOverdue
            && (queue.sent.containsKey(number) || queue.waiting.containsKey(number))) {
          isOverdue = true;
          queue.overdue++;
        }
      }
    }

    /** Takes a ticket from a stream of this node, which needs none in advance. */
    private boolean take(Ticket ticket) {
      synchronized (queue) {
        if (!queue.sent.containsKey(number)) {
          return false;
        }
        shared = new SharedTicket(ticket);
        queue.current = null;
        return true;
      }
    }

    /** Sends the attempt again, unless it is closed. */
    public void returned(Ticket ticket) {
      synchronized (queue) {
        if (queue.sent.remove(number) != null) {
          shared = null;
          queue.waiting.put(number, this);
          queue.use(ticket);
          queue.sendWaiting();
        }
      }
    }

    /**
     * Ends the attempt: it gets no other ticket any more.
     *
     * @param reply {@code null} if there is none
     * @param events the number of its events
     * @return the ticket with which a stream may decide it; empty if none may
     */
    public Optional<Ticket> close(@Nullable StreamReply reply, int events) {
      synchronized (queue) {
        Optional<Ticket> ticket = shared == null ? Optional.empty() : Optional.of(shared.ticket);
        queue.sent.remove(number);
        queue.waiting.remove(number);
        if (namedDoubt != null && isConfirmed(reply)) {
          doubts.ended(queue.streamId, namedDoubt);
        } else if (writes && wasSent && (reply == null || reply instanceof StreamReply.Unknown)) {
          // A node of a release without tickets may write it, even if it has none.
          doubts.add(queue.streamId, ticket.orElse(Ticket.FIRST));
        }
        if (isOverdue) {
          isOverdue = false;
          queue.overdue--;
        }
        if (reply instanceof StreamReply.Appended appended) {
          queue.advance(appended.currentVersion() - events, appended.currentVersion());
        } else if (reply instanceof StreamReply.Conflict conflict) {
          queue.advance(conflict.actualVersion(), conflict.actualVersion());
        } else if (reply == null) {
          queue.current = null;
        }
        queue.sendWaiting();
        queue.removeIfUnused(nanoTime.getAsLong());
        return ticket;
      }
    }
  }
}
