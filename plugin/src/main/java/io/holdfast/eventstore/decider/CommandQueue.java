// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.async.WaitingWork;
import io.holdfast.internal.errors.OnceEach;
import io.holdfast.internal.eventstore.Destination;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands of one service, by stream. A stream has one {@link Group} in flight. Commands that
 * arrive meanwhile wait, and are the next group. Thread-safe.
 *
 * <p>Queues on other nodes compete for the same streams. A queue that is never idle would starve
 * them, because it always has the newest state. So busy queues take turns at the advisory {@link
 * StreamLock}, for a few groups each. A single caller looks idle between its commands, so its queue
 * asks for the lock after every few events. Correctness does not depend on the lock.
 *
 * <p>For example, command 1 opens the stream's {@link Line}, and runs alone. Commands 2 and 3
 * arrive during its append. When it has ended, the line waits for the lock, and runs them as one
 * group. When nothing waits any more, the line closes, and releases the lock.
 *
 * <p>A transaction {@linkplain Commands#withSharedCommit may wait here}, too. It shares a group
 * only with other transactions. Such a group takes the locks of all its streams itself.
 */
final class CommandQueue {
  private static final Logger LOG = LoggerFactory.getLogger(CommandQueue.class);
  private static final OnceEach SLOW_WRAPPERS = new OnceEach();

  static final int MAX_WAITING = 10_000;
  private static final int MAX_GROUP = 1_000;
  private static final int GROUPS_WITH_LOCK = 8;

  /** A rival gives up after ten attempts, each as long as two appends. This lets it in earlier. */
  private static final int EVENTS_WITHOUT_LOCK = 8;

  private static final class Entry {
    final Command<?> command;
    boolean hasTimer;
    boolean hasTimedOut;
    int maxGroup; // The size of a group that begins with this command.
    @Nullable Throwable sharedFailure; // Of the last group that was divided.

    Entry(Command<?> command) {
      this.command = command;
      this.maxGroup = command.view().sender() == null ? 1 : MAX_GROUP;
    }
  }

  /** Guards itself, and the waiting commands of all lines. */
  @GuardedBy("lines")
  private final Map<String, Line> lines = new HashMap<>();

  void submit(String streamId, Command<?> command) {
    Entry entry = new Entry(command);
    Runnable start;
    synchronized (lines) {
      Line line = lines.get(streamId);
      if (line == null) {
        Line opened = new Line(streamId, new Destination(command.view().store(), streamId));
        lines.put(streamId, opened);
        start = () -> opened.run(List.of(entry));
      } else {
        start = line.offer(entry);
      }
    }
    start.run();
  }

  /** The commands of one stream. It exists while there are some. */
  private final class Line {
    private final String streamId;
    private final Destination destination;
    private final StreamLock lock;
    private final Deque<Entry> waiting = new ArrayDeque<>();
    private volatile @Nullable Group running;
    private int groupsWithLock;

    /** When the decisions of a group have last counted. */
    private volatile long progressNanos = System.nanoTime();

    Line(String streamId, Destination destination) {
      this.streamId = streamId;
      this.destination = destination;
      this.lock = new StreamLock(destination);
    }

    /** Queues a command, or refuses it. Returns an action to run after leaving the monitor. */
    Runnable offer(Entry entry) {
      Group group = running;
      if (group != null && group.isCalling()) {
        // The group's own decider sends this command. If it were queued, both might wait for ever.
        return () -> Handling.alone(entry.command);
      } else if (waiting.size() >= MAX_WAITING) {
        String message =
            String.format(
                Locale.ROOT,
                "%,d commands wait for stream '%s' on this node, which is the limit; retry with backoff, or keep fewer commands in flight",
                MAX_WAITING,
                streamId);
        return () -> entry.command.reply().fail(new OverloadedException(streamId, message));
      }
      waiting.add(entry);
      boolean isHeldUp = waiting.size() > 1 && entry.command.view().sender() == null;
      return () -> {
        startTimerOnce(entry);
        if (isHeldUp) {
          warnOfWrapper(entry.command.view().obstacle().getClass().getName());
        }
      };
    }

    private void warnOfWrapper(String wrapper) {
      if (SLOW_WRAPPERS.isFirst(wrapper)) {
        LOG.warn(
            "Commands are queuing for stream '{}', and the wrapper {} makes each take an append of its own, which is many times slower. Let it extend ForwardingEventStore, handle appends in onAppend, and return true from allowsSharedAppends(). This is logged once",
            streamId,
            wrapper);
      }
    }

    private void startTimerOnce(Entry entry) {
      synchronized (lines) {
        if (entry.hasTimer) {
          return;
        }
        entry.hasTimer = true;
      }
      startTimer(entry, timeoutOf(entry));
    }

    private Duration timeoutOf(Entry entry) {
      return entry.command.view().timeout().orElseGet(destination::configuredTimeout);
    }

    private void startTimer(Entry entry, Duration delay) {
      var reply = entry.command.reply().stage();
      var _ = Stages.unlessDone(reply, delay, () -> onTimer(entry), SharedThreads.workers());
    }

    /**
     * A burst through a wrapper takes an append per command, so only a standstill ends its wait.
     */
    private void onTimer(Entry entry) {
      Duration left = timeoutOf(entry).minusNanos(System.nanoTime() - progressNanos);
      if (entry.command.view().sender() == null && !left.isNegative()) {
        startTimer(entry, left);
      } else {
        expire(entry);
      }
    }

    /** Fails a command that still waits. One in the running group fails if it returns undecided. */
    private void expire(Entry entry) {
      synchronized (lines) {
        entry.hasTimedOut = true;
        if (!waiting.remove(entry)) {
          return;
        }
      }
      String message =
          String.format(
              Locale.ROOT,
              "a command has waited %,d ms behind others to stream '%s', which is its timeout; nothing was stored, try again",
              timeoutOf(entry).toMillis(),
              streamId);
      Throwable earlier = entry.sharedFailure; // In an outage, it tells more than the wait does.
      entry
          .command
          .reply()
          .fail(
              earlier instanceof UnavailableException outage && entry.command.isHitBy(outage)
                  ? outage
                  : new UnavailableException(streamId, message, earlier));
    }

    void run(List<Entry> entries) {
      List<Command<?>> commands = entries.stream().<Command<?>>map(entry -> entry.command).toList();
      Group group;
      try {
        group = new Group(commands);
      } catch (Throwable thrown) {
        ended(entries, Group.failed(commands, thrown), /* hasAppendedEnough= */ false);
        return;
      }
      running = group;
      if (group.first().isTransaction()) {
        lock.release();
        Handling.withOwnLocks(group, end -> ended(entries, end, /* hasAppendedEnough= */ false));
        return;
      }
      Folding<?, ?> stream = group.streams.values().iterator().next(); // the only one
      // A single caller's line closes after each command, so the versions count its events.
      Consumer<Group.End> onEnd =
          end -> ended(entries, end, stream.hasAppendedMultipleOf(EVENTS_WITHOUT_LOCK));
      new Handling(group, Map.of(streamId, lock), onEnd).start(); // Decides, appends, retries.
    }

    /** Requeues the commands that need a new decision, answers the others, and goes on. */
    private void ended(List<Entry> entries, Group.End end, boolean hasAppendedEnough) {
      running = null;
      if (end.hasProgressed()) {
        progressNanos = System.nanoTime();
      } else if (end.sharedFailure() != null) {
        for (Entry entry : entries) {
          entry.maxGroup = entries.size() / 2;
          entry.sharedFailure = end.sharedFailure();
        }
      }
      boolean anyWaits = queueAgain(entriesOf(entries, end.undecided()));
      boolean isBusy = entries.size() > 1 || anyWaits;
      boolean hadOwnLocks = entries.get(0).command.isTransaction();
      CompletableFuture<Void> turn = askForLockIfDue(!hadOwnLocks && (isBusy || hasAppendedEnough));
      boolean isClosed = !isBusy && turn.isDone() && closeIfEmpty();
      Runnable proceed =
          () -> {
            if (!isClosed) {
              var _ = turn.thenRunAsync(this::runNextGroup, SharedThreads.workers());
            }
          };
      // The replies come first, so that their callers' next commands are in the next group.
      WaitingWork.runInOrder(end.replies().iterator(), proceed);
    }

    /** Puts commands back at the front, in their order. Returns whether any command waits then. */
    private boolean queueAgain(List<Entry> undecided) {
      List<Entry> timedOut;
      boolean anyWaits;
      synchronized (lines) {
        for (int i = undecided.size() - 1; i >= 0; i--) {
          waiting.addFirst(undecided.get(i));
        }
        timedOut = undecided.stream().filter(entry -> entry.hasTimedOut).toList();
        anyWaits = !waiting.isEmpty();
      }
      timedOut.forEach(this::expire);
      undecided.forEach(this::startTimerOnce);
      return anyWaits;
    }

    private CompletableFuture<Void> askForLockIfDue(boolean mayStarveOthers) {
      if (lock.isHeld()) {
        groupsWithLock++;
      }
      // A holder that asks again gives the lock up, and waits behind the other nodes.
      boolean hasHadItsTurn =
          lock.isHeld() && (groupsWithLock >= GROUPS_WITH_LOCK || lock.endsSoon());
      if (hasHadItsTurn || (!lock.isHeld() && mayStarveOthers)) {
        groupsWithLock = 0;
        return lock.acquire().toCompletableFuture();
      }
      return CompletableFuture.completedFuture(null);
    }

    /** The entries of these commands. Both lists have the same order. */
    @SuppressWarnings("ReferenceEquality")
    private List<Entry> entriesOf(List<Entry> entries, List<Command<?>> commands) {
      List<Entry> found = new ArrayList<>();
      for (Entry entry : entries) {
        if (found.size() < commands.size() && entry.command == commands.get(found.size())) {
          found.add(entry);
        }
      }
      return found;
    }

    private boolean closeIfEmpty() {
      synchronized (lines) {
        if (!waiting.isEmpty()) {
          return false;
        }
        lines.remove(streamId);
      }
      lock.release();
      return true;
    }

    private void runNextGroup() {
      List<Entry> entries = List.of();
      while (entries.isEmpty()) { // Commands may expire right after closeIfEmpty() saw them.
        if (closeIfEmpty()) {
          return;
        }
        synchronized (lines) {
          entries = takeGroup();
        }
      }
      run(entries);
    }

    /** Takes the first waiting command, with all others that may share its append. */
    private List<Entry> takeGroup() {
      Entry first = waiting.poll();
      if (first == null) {
        return List.of();
      }
      List<Entry> entries = new ArrayList<>(List.of(first));
      Set<String> streams = new HashSet<>(first.command.sources().keySet());
      Iterator<Entry> each = waiting.iterator();
      while (each.hasNext()
          && entries.size() < first.maxGroup
          && streams.size() < AppendToStreams.MAX_STREAMS) {
        Entry entry = each.next();
        Set<String> own = entry.command.sources().keySet();
        if (entry.command.fits(first.command, streamId)
            && streams.size() + own.size() - 1 <= AppendToStreams.MAX_STREAMS
            && own.stream().allMatch(id -> id.equals(streamId) || !streams.contains(id))) {
          entries.add(entry);
          streams.addAll(own);
          each.remove();
        }
      }
      return entries;
    }
  }
}
