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
 * Sends this node's writes to each stream in order, each with a valid {@link Ticket}. Thread-safe.
 *
 * <p>An <em>attempt</em> is one request of a call: the first one, or a retry. Its ticket is a token
 * from the stream's actor, and is valid for one <em>term</em>, which the actor can end at any time.
 * This is how a stream shuts out delayed attempts. This class caches one ticket per stream. If the
 * ticket is missing or outdated, the actor returns the attempt with a new one:
 *
 * <ol>
 *   <li>Attempts 1 and 2 are {@linkplain #open opened}, and sent with an outdated ticket.
 *   <li>The stream returns 1 with a new ticket. It waits here, because 2 is still in flight.
 *   <li>The stream returns 2. Both are sent again in their original order (go-back-N).
 *   <li>Each is {@linkplain Entry#close closed} at its reply or timeout.
 * </ol>
 *
 * <p>If an attempt gets no definite reply, its term is recorded in {@link UnresolvedTerms}. Each
 * later attempt asks the stream to end that term, so the lost attempt cannot take effect after a
 * later one has been answered.
 *
 * <p>An attempt is overdue if it is still in flight after its caller's timeout. Later attempts wait
 * until it is closed. If they ended its term instead, one caller with a short timeout could end
 * each term before other nodes have used their tickets.
 *
 * <p>A ticket of any age is safe. Old ones are dropped anyway, because a retry must search all
 * events that were appended since its ticket's version.
 */
public final class AttemptSender {
  /** The tickets that an attempt may use. */
  public enum UsableTickets {
    /** Any cached ticket. */
    ANY,
    /** Also {@link Ticket#FIRST}, because the attempt expects the stream to be new. */
    ANY_OR_FIRST,
    /** Only a ticket issued after the attempt began, so that it has an up-to-date version. */
    FRESH
  }

  private static final int MAX_STREAMS = HeapShare.of(50_000);
  private static final long BRIEF_TICKET_NANOS = Duration.ofMillis(100).toNanos();

  private final Map<String, StreamQueue> queues = new ConcurrentHashMap<>();
  private final UnresolvedTerms unresolved;
  private final long ticketNanos;
  private final LongSupplier nanoTime;
  private volatile long cleanedNanos;

  /** A ticket is cached for {@code ticketAge} after the last reply with the stream's version. */
  public AttemptSender(UnresolvedTerms unresolved, Duration ticketAge, LongSupplier nanoTime) {
    this.unresolved = unresolved;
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
      UnansweredAttempts earlier,
      UsableTickets wanted,
      boolean writes,
      BiConsumer<Entry, Stamp> send) {
    long now = nanoTime.getAsLong();
    if (now - cleanedNanos > ticketNanos) { // There is no timer, so callers drop the old tickets.
      cleanedNanos = now;
      queues.values().forEach(queue -> queue.removeIfUnused(now));
    }
    // Retry if another thread removes the queue before this one has locked it.
    while (true) {
      StreamQueue queue = queues.computeIfAbsent(streamId, StreamQueue::new);
      synchronized (queue) {
        if (!queue.isRemoved) {
          if (queue.isIdleWithoutTicket(now)) {
            boolean mayUseFirst = wanted == UsableTickets.ANY_OR_FIRST && earlier.isEmpty();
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

  /** Whether an attempt whose caller has stopped waiting may still take effect in this stream. */
  public boolean hasUnresolvedAttempt(String streamId) {
    StreamQueue queue = queues.get(streamId);
    // Check in this order: closing an overdue attempt moves it to the unresolved terms.
    return (queue != null && queue.hasOverdue()) || unresolved.of(streamId) != null;
  }

  /** Whether this reply proves that the replying actor still owned the stream. */
  private static boolean isConfirmed(@Nullable StreamReply reply) {
    return reply instanceof StreamReply.Appended
        || reply instanceof StreamReply.AlreadyAppended
        || reply instanceof StreamReply.Conflict
        || reply instanceof StreamReply.Closed
        || reply instanceof StreamReply.Prepared
        || reply instanceof StreamReply.Info;
  }

  /**
   * A ticket that several attempts in flight share. A retry searches the events after the ticket's
   * version, so that version must not pass an event of an attempt that is still in flight.
   *
   * <p>For example, the ticket has version 4. A reply for event 5 raises it to 5. After a reply for
   * event 6, however, event 5 may belong to an attempt in flight. Those attempts keep version 4,
   * and later ones get a new object.
   */
  private static final class SharedTicket {
    Ticket ticket;

    SharedTicket(Ticket ticket) {
      this.ticket = ticket;
    }
  }

  /** The open attempts to one stream, by sequence number. Its monitor also guards their fields. */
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

    /** Sends waiting attempts in order. A returned one waits until all later ones have returned. */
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
    private final UnansweredAttempts earlier;
    private final boolean writes;
    private final BiConsumer<Entry, Stamp> send;

    /**
     * The ticket with which it is in flight; {@code null} if it has none and so cannot take effect.
     */
    @GuardedBy("queue")
    private @Nullable SharedTicket ownTicket;

    /** The unresolved terms of other attempts, which its last message asked the stream to end. */
    @GuardedBy("queue")
    private UnresolvedTerms.@Nullable StreamTerms listedTerms;

    @GuardedBy("queue")
    private boolean needsFreshTicket;

    @GuardedBy("queue")
    private boolean wasSent;

    @GuardedBy("queue")
    private boolean isOverdue;

    private Entry(
        StreamQueue queue,
        UnansweredAttempts earlier,
        UsableTickets wanted,
        boolean writes,
        BiConsumer<Entry, Stamp> send) {
      this.queue = queue;
      this.number = queue.nextNumber++;
      this.earlier = earlier;
      this.needsFreshTicket = wanted == UsableTickets.FRESH;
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
        listedTerms = unresolved.of(queue.streamId);
        UnansweredAttempts toEnd =
            listedTerms == null ? earlier : earlier.ending(listedTerms.terms());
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
     * Records that the caller has timed out. An attempt that was sent continues, and blocks later
     * ones. An unsent attempt will never be sent. Both must still be closed.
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

    /**
     * Lets an actor on this node hand over a ticket without a round trip. False if already closed.
     */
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

    /** The stream has returned the attempt with a new ticket. Resends it, unless it is closed. */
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
     * Ends the attempt, and updates the unresolved terms and the cached ticket from its reply.
     *
     * @param reply {@code null} if none came
     * @param events the number of events in the attempt
     * @return the ticket with which the attempt may have been executed; empty if it had none
     */
    public Optional<Ticket> close(@Nullable StreamReply reply, int events) {
      synchronized (queue) {
        Optional<Ticket> ticket = Optional.ofNullable(ownTicket).map(shared -> shared.ticket);
        queue.sent.remove(number);
        queue.waiting.remove(number);
        updateUnresolved(reply, ticket);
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

    /**
     * A definite reply resolves the terms that the attempt listed. An unknown outcome adds its own.
     */
    @GuardedBy("queue")
    private void updateUnresolved(@Nullable StreamReply reply, Optional<Ticket> ticket) {
      boolean isUnknown = reply == null || reply instanceof StreamReply.Unknown;
      if (listedTerms != null && isConfirmed(reply)) {
        unresolved.ended(queue.streamId, listedTerms);
      } else if (writes && wasSent && isUnknown) {
        ticket.ifPresent(used -> unresolved.add(queue.streamId, used));
      }
    }
  }
}
