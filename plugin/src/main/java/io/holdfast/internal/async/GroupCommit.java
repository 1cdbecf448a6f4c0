// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent operations share one request to storage (group commit). Each request is a round.
 * Entries that arrive while the allowed number of rounds is in flight wait, and go together in the
 * next round. A round serves only entries that joined before it began. Thread-safe.
 *
 * <p>If no round is in flight, one begins at once. Inside {@link DeferredActions#runAfter}, it
 * begins at the end of that block, so that the block's entries go together.
 *
 * <p>A round overlaps another only if it has enough entries to be worth a request, or if both have
 * a single entry. The second rule keeps the two streams of a small transaction from waiting for
 * each other.
 */
public final class GroupCommit<E> {
  private static final class Round<E> {
    final List<E> entries = new ArrayList<>();
    final CompletableFuture<Void> done = new CompletableFuture<>();
  }

  /** Measured: with fewer entries, a further round costs storage more than it saves in waiting. */
  private static final int MIN_BESIDE_ANOTHER = 50;

  private final int maxRoundsInFlight;
  private final int maxEntriesPerRound;
  private final Function<List<E>, CompletionStage<Void>> request;
  private final Runnable begin = this::begin; // One object, so that deferrals are deduplicated.

  @GuardedBy("this")
  private final Deque<Round<E>> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private int inFlight;

  @GuardedBy("this")
  private int entriesInFlight;

  public GroupCommit(
      int maxOverlapping, int maxEntries, Function<List<E>, CompletionStage<Void>> request) {
    this.maxRoundsInFlight = maxOverlapping;
    this.maxEntriesPerRound = maxEntries;
    this.request = request;
  }

  /** Completes or fails with the round that takes the entry. */
  public CompletionStage<Void> join(E entry) {
    Round<E> round = enter(entry);
    DeferredActions.defer(begin);
    return round.done;
  }

  private synchronized Round<E> enter(E entry) {
    Round<E> last = waiting.peekLast();
    if (last == null || last.entries.size() == maxEntriesPerRound) {
      last = new Round<>();
      waiting.add(last);
    }
    last.entries.add(entry);
    return last;
  }

  private void begin() {
    Round<E> round;
    synchronized (this) {
      if (!mayBegin()) {
        return;
      }
      inFlight++;
      round = waiting.remove();
      entriesInFlight += round.entries.size();
    }
    request.apply(round.entries).whenComplete((done, failure) -> end(round, failure));
  }

  @GuardedBy("this")
  private boolean mayBegin() {
    if (waiting.isEmpty() || inFlight >= maxRoundsInFlight) {
      return false;
    }
    int entries = waiting.element().entries.size();
    return inFlight == 0 || entries >= MIN_BESIDE_ANOTHER || (entries == 1 && entriesInFlight == 1);
  }

  private void end(Round<E> round, @Nullable Throwable failure) {
    synchronized (this) {
      inFlight--;
      entriesInFlight -= round.entries.size();
    }
    begin();
    Stages.complete(round.done, null, failure);
  }

  public synchronized boolean isIdle() {
    return inFlight == 0 && waiting.isEmpty();
  }
}
