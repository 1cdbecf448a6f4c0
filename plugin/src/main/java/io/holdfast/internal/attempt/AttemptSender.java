// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.attempt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.memory.HeapShare;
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
 * until it is closed. If they ended its term instead, one caller with a short timeout could end
 * each term before other nodes have used its ticket.
 *
 * <p>A ticket of any age is safe. It is dropped after some time, because a retry must look at all
 * events since the ticket's version; sooner if the stream deletes events. Thread-safe.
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

  private static final int MAX_STREAMS = HeapShare.of(50_000);
  private static final long BRIEF_TICKET_NANOS = Duration.ofMillis(100).toNanos();

  private final Map<String, StreamQueue> queues = new ConcurrentHashMap<>();
  private final Doubts doubts;
  private final long ticketNanos;
  private final LongSupplier nanoTime;
  private volatile long cleanedNanos;

  /** A ticket is used for {@code ticketAge} after its stream has last told its version. */
  public AttemptSender(Doubts doubts, Duration ticketAge, LongSupplier nanoTime) {
    this.doubts = doubts;
    this.ticketNanos = ticketAge.toNanos();
    this.nanoTime = nanoTime;
    this.cleanedNanos = nanoTime.getAsLong();
  }

  /**
   * Sends an attempt, now or after those that wait. The result must be closed.
   *
   * @param earlier the unanswered attempts of the same call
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
    if (now - cleanedNanos > ticketNanos) { // There is no timer, so callers drop the old tickets.
      cleanedNanos = now;
      queues.values().forEach(queue -> queue.removeIfUnused(now));
    }
    // Repeats if another thread has removed the queue before this one has locked it.
    while (true) {
      StreamQueue queue = queues.computeIfAbsent(streamId, StreamQueue::new);
      synchronized (queue) {
        if (!queue.isRemoved) {
          if (queue.isIdleWithoutTicket(now)) {
            boolean mayUseFirst = wanted == Wanted.ANY_OR_FIRST && earlier.isEmpty();
            queue.setTicket(mayUseFirst ? Ticket.FIRST : null);
          }
          Entry entry = new Entry(queue, earlier, wanted, writes, send);
          queue.waiting.put(entry.number, entry);
          queue.sendWaiting();
          return entry;
        }
      }
    }
  }

  /** Whether an abandoned attempt may still take effect. A later one's answer ends the doubt. */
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
   * A ticket of several open attempts. A retry searches the events after its version. So an answer
   * may raise the version, but only past the answered attempt's own events.
   *
   * <p>At version 4, an attempt that has stored event 5 raises it to 5. If it has stored event 6,
   * event 5 may be that of an open attempt. So those keep 4, and later attempts get a new object.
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
    @Nullable SharedTicket nextTicket; // If null, the stream returns each attempt with a ticket.

    @GuardedBy("this")
    long renewedNanos;

    long nextNumber;

    @GuardedBy("this")
    int overdue;

    @GuardedBy("this")
    boolean isRemoved;

    StreamQueue(String streamId) {
      this.streamId = streamId;
    }

    @GuardedBy("this")
    void setTicket(@Nullable Ticket ticket) {
      nextTicket = ticket == null ? null : new SharedTicket(ticket);
      renewedNanos = nanoTime.getAsLong();
    }

    @GuardedBy("this")
    void updateTicket(@Nullable StreamReply reply, int events) {
      if (reply instanceof StreamReply.Appended appended) {
        advance(appended.currentVersion() - events, appended.currentVersion());
      } else if (reply instanceof StreamReply.Conflict conflict) {
        advance(conflict.actualVersion(), conflict.actualVersion());
      } else if (reply == null) {
        nextTicket = null;
      }
    }

    /** Records that an answered attempt has taken the stream from one version to the other. */
    @GuardedBy("this")
    void advance(long from, long to) {
      if (nextTicket != null && nextTicket.ticket.version() == from) {
        nextTicket.ticket = nextTicket.ticket.at(to); // also for the open attempts
        renewedNanos = nanoTime.getAsLong();
      } else if (nextTicket != null && nextTicket.ticket.version() < to) {
        setTicket(nextTicket.ticket.at(to)); // only for later attempts
      }
    }

    /** Sends waiting attempts in order. A returned one waits until all later ones are back. */
    @GuardedBy("this")
    void sendWaiting() {
      while (!waiting.isEmpty() && (sent.isEmpty() || sent.lastKey() < waiting.firstKey())) {
        Entry next = waiting.firstEntry().getValue();
        if (overdue > 0 && !next.wasSent()) {
          return; // New attempts wait until the overdue ones are closed.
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
    boolean isIdleWithoutTicket(long now) {
      long maxAgeNanos =
          nextTicket != null && nextTicket.ticket.isBrief() ? BRIEF_TICKET_NANOS : ticketNanos;
      return sent.isEmpty() && (nextTicket == null || now - renewedNanos > maxAgeNanos);
    }

    synchronized void removeIfUnused(long now) {
      if (isIdleWithoutTicket(now) || (sent.isEmpty() && queues.size() > MAX_STREAMS)) {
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
    private @Nullable SharedTicket ownTicket;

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
          queue.nextTicket = null; // Later attempts are then returned, too, and cannot overtake it.
        }
        ownTicket = queue.nextTicket;
        long term = ownTicket == null ? Ticket.NO_TERM : ownTicket.ticket.term();
        namedDoubt = doubts.of(queue.streamId);
        Unanswered toEnd = namedDoubt == null ? earlier : earlier.ending(namedDoubt.terms());
        send.accept(this, new Stamp(term, toEnd, this::takeLocalTicket));
      }
    }

    /** Whether a message has gone out. If not, the attempt waits for earlier ones. */
    public boolean wasSent() {
      synchronized (queue) {
        return wasSent;
      }
    }

    /**
     * Records that the caller has had its answer. An attempt that was sent goes on, and holds up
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

    /** A stream on this node calls this instead of returning the attempt. False if it is closed. */
    private boolean takeLocalTicket(Ticket ticket) {
      synchronized (queue) {
        if (!queue.sent.containsKey(number)) {
          return false;
        }
        ownTicket = new SharedTicket(ticket);
        queue.nextTicket = null; // A stream on this node needs no ticket in advance.
        return true;
      }
    }

    /** Sends the attempt again, unless it is closed. */
    public void returned(Ticket ticket) {
      synchronized (queue) {
        if (queue.sent.remove(number) != null) {
          ownTicket = null;
          queue.waiting.put(number, this);
          queue.setTicket(ticket);
          queue.sendWaiting();
        }
      }
    }

    /**
     * Ends the attempt, so it gets no further ticket. Its reply updates the doubts and the ticket.
     *
     * @param reply {@code null} if there is none
     * @param events the number of its events
     * @return the ticket with which a stream may decide it; empty if none may
     */
    public Optional<Ticket> close(@Nullable StreamReply reply, int events) {
      synchronized (queue) {
        Optional<Ticket> ticket = Optional.ofNullable(ownTicket).map(shared -> shared.ticket);
        queue.sent.remove(number);
        queue.waiting.remove(number);
        updateDoubts(reply, ticket);
        if (isOverdue) {
          isOverdue = false;
          queue.overdue--;
        }
        queue.updateTicket(reply, events);
        queue.sendWaiting();
        queue.removeIfUnused(nanoTime.getAsLong());
        return ticket;
      }
    }

    /** A confirmed reply ends the terms that the attempt has named. An unknown outcome adds one. */
    @GuardedBy("queue")
    private void updateDoubts(@Nullable StreamReply reply, Optional<Ticket> ticket) {
      boolean isUnknown = reply == null || reply instanceof StreamReply.Unknown;
      if (namedDoubt != null && isConfirmed(reply)) {
        doubts.ended(queue.streamId, namedDoubt);
      } else if (writes && wasSent && isUnknown) {
        // Even without a ticket, the attempt may be written by a release that knows no tickets.
        doubts.add(queue.streamId, ticket.orElse(Ticket.FIRST));
      }
    }
  }
}
