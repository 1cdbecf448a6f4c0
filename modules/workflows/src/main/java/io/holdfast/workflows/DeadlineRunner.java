// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static io.holdfast.eventstore.Blocking.await;

import io.holdfast.eventstore.StreamInfo;
import io.holdfast.workflows.TimingWheel.Entry;
import io.holdfast.workflows.TimingWheel.Page;
import io.holdfast.workflows.TimingWheel.Ring;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fires the deadlines of a {@link TimingWheel}. A <em>slot</em> is a stream whose events
 * (<em>entries</em>) are waiting deadlines. A <em>ring</em> is a set of slots for equal spans of
 * time. Deadlines fire only from the <em>near</em> ring, which has the next minutes; the
 * <em>far</em> rings have the later ones.
 *
 * <p>A runner remembers only what it has read from the slots. So it may end at any moment, and
 * several may run at once: at worst, a deadline is delivered again, which {@link ProcessStreams}
 * allows. After an exception, make a new runner.
 *
 * <p>The {@link DeadlineThread} calls {@link #turn}, which blocks, and {@link #isFiring}; the other
 * methods are thread-safe. The first turns load all slots. Afterwards the runner makes no request
 * until it is told that a slot has {@link #grown}, or until a deadline comes close.
 *
 * <p>An entry goes through these steps:
 *
 * <ol>
 *   <li>{@link #readGrownSlots} notes its time.
 *   <li>If it is far ahead, {@link FarSlot#move} later stores it in a nearer slot, where it begins
 *       again.
 *   <li>{@link #fireDue} reads it when it is due, and fires it.
 *   <li>{@link #handleOutcomes} marks it as done. After a failure, it first stores a new entry for
 *       the retry.
 *   <li>{@link #truncateNearSlots} removes the done entries at the slot's beginning.
 * </ol>
 */
final class DeadlineRunner {
  private static final Logger LOG = LoggerFactory.getLogger(DeadlineRunner.class);

  static final int MAX_IN_FLIGHT = 256;

  /** Firing waits for room for this many calls, so that one read serves many entries. */
  private static final int MIN_ROOM = MAX_IN_FLIGHT / 8;

  /** Reading this many entries in vain is cheaper than a further request. */
  private static final int MAX_GAP = 20;

  private static final long MIN_BACKOFF_MILLIS = 1_000;
  private static final long MAX_BACKOFF_MILLIS = 300_000;
  private static final int MAX_DOUBLINGS = 20;
  private static final long OVERDUE_MILLIS = 1_000;

  private record Outcome(NearSlot slot, Entry entry, @Nullable Throwable failure) {}

  private final TimingWheel wheel;
  private final Function<DeadlineQueued, CompletionStage<?>> fire;
  private final Runnable wake;
  private final Map<String, NearSlot> near = new ConcurrentHashMap<>();
  private final Map<String, FarSlot> far = new LinkedHashMap<>();
  private final Set<String> grown = ConcurrentHashMap.newKeySet();
  private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();
  private int ringsLoaded;
  private int inFlight;

  /**
   * @param fire delivers a deadline to its process; if it fails, the deadline is retried
   * @param wake asks for a turn
   */
  DeadlineRunner(
      TimingWheel wheel, Function<DeadlineQueued, CompletionStage<?>> fire, Runnable wake) {
    this.wheel = wheel;
    this.fire = fire;
    this.wake = wake;
  }

  void grown(String slot) {
    if (grown.add(slot)) {
      wake.run();
    }
  }

  DeadlineStatus status() {
    long overdueBefore = wheel.nowMillis() - OVERDUE_MILLIS;
    return near.values().stream()
        .map(slot -> slot.count(overdueBefore))
        .reduce(DeadlineStatus.NONE, DeadlineStatus::plus);
  }

  boolean isFiring() {
    return inFlight > 0;
  }

  /**
   * Does a bounded part of each kind of work, so that a large move delays no deadline for long.
   * Returns whether there was any.
   */
  boolean turn() {
    boolean worked = readGrownSlots();
    worked |= handleOutcomes();
    worked |= fireDue();
    worked |= moveOneFarPage();
    worked |= loadNextRing();
    truncateNearSlots();
    return worked;
  }

  /** Moves a page of the first far slot whose deadlines come close. Returns false if none do. */
  private boolean moveOneFarPage() {
    for (FarSlot slot : far.values()) {
      if (slot.move()) {
        return true;
      }
    }
    return false;
  }

  private void truncateNearSlots() {
    for (NearSlot slot : near.values()) {
      // The slot forgets its first entries if they are done, and tells the version after them.
      slot.trim().ifPresent(before -> await(wheel.store().truncateStream(slot.streamId, before)));
    }
  }

  /** Finds the streams of one more ring. They count as grown, so that the next turn reads them. */
  private boolean loadNextRing() {
    if (ringsLoaded == TimingWheel.RINGS.size()) {
      return false;
    }
    Ring ring = TimingWheel.RINGS.get(ringsLoaded++);
    List<CompletionStage<StreamInfo>> slots =
        IntStream.range(0, ring.slots())
            .mapToObj(slot -> wheel.store().getStreamInfo(wheel.streamId(ring, slot)))
            .toList();
    for (CompletionStage<StreamInfo> slot : slots) {
      StreamInfo stream = await(slot);
      if (ring.isNear()) {
        near.put(stream.streamId(), new NearSlot(stream));
      } else {
        far.put(stream.streamId(), new FarSlot(wheel, ring, stream));
      }
      if (stream.exists()) {
        grown.add(stream.streamId());
      }
    }
    return true;
  }

  /**
   * Reads a page of each slot that has grown. It drops a slot whose ring is not loaded yet, because
   * {@link #loadNextRing} marks that slot as grown again.
   */
  private boolean readGrownSlots() {
    List<String> slots = grown.stream().sorted().toList();
    for (String id : slots) {
      grown.remove(id);
      boolean hasMore = catchUp(id);
      if (hasMore) {
        grown.add(id);
      }
    }
    return !slots.isEmpty();
  }

  /** Notes the times of the slot's next page of entries. Returns whether more follow. */
  private boolean catchUp(String slotId) {
    NearSlot slot = near.get(slotId);
    if (slot == null) {
      FarSlot farSlot = far.get(slotId);
      return farSlot != null && farSlot.catchUp();
    }
    Page page = await(wheel.read(slot.streamId, slot.nextVersion(), Long.MAX_VALUE));
    slot.add(page);
    return page.readTo() < page.stream().version();
  }

  /**
   * A slot hands out each entry once: when it is due, or when a jump of the clock has put it beyond
   * the near ring. The entry stays stored until it is marked as done.
   */
  private boolean fireDue() {
    boolean worked = false;
    List<NearSlot> oldestFirst = new ArrayList<>(near.values());
    oldestFirst.sort(Comparator.comparingLong(NearSlot::earliest));
    for (NearSlot slot : oldestFirst) {
      int room = MAX_IN_FLIGHT - inFlight;
      List<Long> versions = room < MIN_ROOM ? List.of() : slot.take(wheel.nowMillis(), room);
      if (!versions.isEmpty()) {
        fireOrMove(slot, versions);
        worked = true;
      }
    }
    return worked;
  }

  private void fireOrMove(NearSlot slot, List<Long> versions) {
    Map<Long, Entry> entries = read(slot, versions);
    List<Entry> notDue = new ArrayList<>();
    for (long version : versions) {
      Entry entry = entries.get(version);
      if (entry == null) {
        slot.done(version); // Another runner has handled it.
      } else if (entry.deadline().attemptMillis() > wheel.nowMillis()) {
        notDue.add(entry); // A clock has jumped, so the entry goes back into the wheel.
      } else {
        startFiring(slot, entry);
      }
    }
    await(wheel.add(notDue.stream().map(Entry::deadline).toList()));
    notDue.forEach(entry -> slot.done(entry.version()));
  }

  /** Does not wait. A later turn finds the result in {@link #outcomes}. */
  private void startFiring(NearSlot slot, Entry entry) {
    inFlight++;
    var unused =
        StageFailures.caught(() -> fire.apply(entry.deadline()))
            .whenComplete(
                (result, failure) -> {
                  outcomes.add(new Outcome(slot, entry, failure));
                  wake.run();
                });
  }

  /** Reads the entries with these ascending versions, and perhaps some between them. */
  private Map<Long, Entry> read(NearSlot slot, List<Long> versions) {
    Map<Long, Entry> entries = new HashMap<>();
    for (RangeRead range : startReads(slot, versions)) {
      Page page = await(range.firstPage());
      page.entries().forEach(entry -> entries.put(entry.version(), entry));
      while (page.readTo() < Math.min(range.to(), page.stream().version())) {
        page = await(wheel.read(slot.streamId, page.readTo() + 1, range.to()));
        page.entries().forEach(entry -> entries.put(entry.version(), entry));
      }
    }
    return entries;
  }

  private record RangeRead(long to, CompletionStage<Page> firstPage) {}

  /** Starts one request for each range of close versions: 3, 5 and 90 are read as 3–5 and 90–90. */
  private List<RangeRead> startReads(NearSlot slot, List<Long> versions) {
    List<RangeRead> ranges = new ArrayList<>();
    long from = versions.get(0);
    long to = from;
    for (long version : versions) {
      if (version - to > MAX_GAP) {
        ranges.add(new RangeRead(to, wheel.read(slot.streamId, from, to)));
        from = version;
      }
      to = version;
    }
    ranges.add(new RangeRead(to, wheel.read(slot.streamId, from, to)));
    return ranges;
  }

  /**
   * Marks the entries whose firing has ended as done. A deadline that has failed first goes back
   * into the wheel as a new entry, and so holds up no other.
   */
  private boolean handleOutcomes() {
    List<Outcome> ended = new ArrayList<>();
    List<DeadlineQueued> retries = new ArrayList<>();
    for (Outcome outcome = outcomes.poll(); outcome != null; outcome = outcomes.poll()) {
      ended.add(outcome);
      if (outcome.failure() != null) {
        DeadlineQueued retry = nextAttemptOf(outcome.entry().deadline());
        if (retries.isEmpty()) { // Logs only the first failure of a turn.
          logFailure(outcome.slot(), retry, outcome.failure());
        }
        retries.add(retry);
      }
    }
    await(wheel.add(retries));
    ended.forEach(outcome -> outcome.slot().done(outcome.entry().version()));
    inFlight -= ended.size();
    return !ended.isEmpty();
  }

  private static void logFailure(NearSlot slot, DeadlineQueued retry, Throwable failure) {
    LOG.warn(
        "A deadline of process '{}' in {} has failed {} times, and will be retried",
        retry.processId(),
        slot.streamId,
        retry.failures(),
        StageFailures.unwrap(failure));
  }

  private DeadlineQueued nextAttemptOf(DeadlineQueued failed) {
    long backoff =
        Math.min(
            MAX_BACKOFF_MILLIS, MIN_BACKOFF_MILLIS << Math.min(failed.failures(), MAX_DOUBLINGS));
    return new DeadlineQueued(
        failed.processId(),
        failed.version(),
        failed.dueMillis(),
        /* attemptMillis= */ Math.max(failed.dueMillis(), wheel.nowMillis() + backoff),
        failed.failures() + 1);
  }
}
