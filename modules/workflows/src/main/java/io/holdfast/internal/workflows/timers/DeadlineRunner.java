// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.StreamInfo;
import io.holdfast.internal.workflows.timers.TimingWheel.Entry;
import io.holdfast.internal.workflows.timers.TimingWheel.Page;
import io.holdfast.internal.workflows.timers.TimingWheel.Ring;
import io.holdfast.workflows.DeadlineStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Fires the deadlines of a {@link TimingWheel}. A <em>slot</em> is a stream whose events
 * (<em>entries</em>) are waiting deadlines. A <em>ring</em> is a set of slots for equal spans of
 * time. Deadlines fire only from the <em>near</em> ring, which has the next minutes; the
 * <em>far</em> rings have the later ones.
 *
 * <p>A runner remembers only what it has read from the slots. So it may end at any moment, and
 * several may run at once: at worst, a deadline is delivered again, which the {@code Outbox}
 * allows. After an exception, make a new runner.
 *
 * <p>The {@link DeadlineThread} calls {@link #turn}, which blocks, {@link #recheck} and {@link
 * #isBusy}; the other methods are thread-safe. The first turns load all slots. Afterwards the
 * runner makes no request until it is told that a slot has {@link #grown}, or until a deadline
 * comes close.
 *
 * <p>An entry goes through these steps:
 *
 * <ol>
 *   <li>{@link #readGrownSlots} records its time.
 *   <li>If it is far ahead, {@link FarSlot#move} later stores it in a nearer slot, where it begins
 *       again.
 *   <li>When it is due, the {@link Watermark} waits for the earlier events.
 *   <li>{@link #fireDue} reads it, and passes it to the {@link Firings}, which mark it as done.
 *   <li>{@link #truncateNearSlots} removes the done entries at the slot's beginning.
 * </ol>
 */
public final class DeadlineRunner {
  /** Makes the runner read a grown slot, however far it has read it. */
  static final long ANY_VERSION = Long.MAX_VALUE;

  /** Firing waits for room for this many calls, so that one read serves many entries. */
  private static final int MIN_ROOM = 256;

  /** Reading this many entries in vain is cheaper than a further request. */
  private static final int MAX_GAP = 20;

  private final TimingWheel wheel;
  private final Watermark watermark;
  private final Firings firings;
  private final Runnable wake;
  private final Map<String, NearSlot> near = new ConcurrentHashMap<>();
  private final Map<String, FarSlot> far = new LinkedHashMap<>();

  /** By slot, a version that it has reached. */
  private final Map<String, Long> grown = new ConcurrentHashMap<>();

  private int ringsLoaded;
  private boolean wantsRecheck;

  /**
   * Reads nothing before its first turn.
   *
   * @param wake asks for a turn
   */
  public DeadlineRunner(
      TimingWheel wheel, Watermark watermark, Firings.Target target, Runnable wake) {
    this.wheel = wheel;
    this.watermark = watermark;
    this.firings = new Firings(wheel, watermark, target, wake);
    this.wake = wake;
  }

  /**
   * Tells the runner that a slot has a new entry.
   *
   * @param version that of the new entry, or {@link #ANY_VERSION}
   */
  public void grown(String slot, long version) {
    grown.merge(slot, version, Math::max);
    wake.run();
  }

  DeadlineStatus status() {
    long overdueBefore = wheel.nowMillis() - Firings.OVERDUE_MILLIS;
    return near.values().stream()
        .map(slot -> slot.count(hasChores(slot) ? Long.MIN_VALUE : overdueBefore))
        .reduce(DeadlineStatus.NONE, DeadlineStatus::plus);
  }

  String waitsFor() {
    return watermark.waitsFor(firings.heldProcess());
  }

  boolean isBusy() {
    return firings.inFlight() > 0 || watermark.isChecking();
  }

  /** Looks again at the parked events that hold entries back. */
  public void recheck() {
    wantsRecheck = true;
  }

  boolean isChecking() {
    return watermark.isChecking();
  }

  private boolean hasChores(NearSlot slot) {
    return slot.streamId.equals(wheel.choresId());
  }

  /**
   * Does a bounded part of each kind of work, so that a large move delays no deadline for long.
   * Returns whether there was any.
   */
  public boolean turn() {
    boolean worked = readGrownSlots();
    worked |= firings.handleOutcomes();
    if (watermark.advance(wheel.nowMillis())) {
      firings.releaseHeld();
      worked = true;
    }
    worked |= fireDue();
    worked |= checkIfNeeded();
    worked |= moveOneFarPage();
    worked |= loadNextRing();
    truncateNearSlots();
    return worked;
  }

  private boolean checkIfNeeded() {
    long now = wheel.nowMillis();
    if (!watermark.mayCheck(now)) {
      return false;
    }
    boolean hasDue =
        near.values().stream()
            .filter(slot -> !hasChores(slot))
            .anyMatch(slot -> slot.earliest() <= now && slot.earliest() > watermark.timeMillis());
    boolean isNeeded = wantsRecheck ? hasDue || firings.hasHeld() : hasDue && !watermark.holdsAll();
    wantsRecheck = false;
    if (isNeeded) {
      watermark.check(now);
    }
    return isNeeded;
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
    List<String> ids = new ArrayList<>(wheel.streamIds(ring));
    if (ring.isNear()) {
      ids.add(wheel.choresId());
    }
    List<CompletionStage<StreamInfo>> slots =
        ids.stream().map(wheel.store()::getStreamInfo).toList();
    for (CompletionStage<StreamInfo> slot : slots) {
      StreamInfo stream = await(slot);
      if (ring.isNear()) {
        near.put(stream.streamId(), new NearSlot(stream));
      } else {
        far.put(stream.streamId(), new FarSlot(wheel, ring, stream));
      }
      if (stream.exists()) {
        grown.put(stream.streamId(), ANY_VERSION);
      }
    }
    return true;
  }

  /**
   * Reads a page of each slot that has grown. It drops a slot whose ring is not loaded yet, because
   * {@link #loadNextRing} marks that slot as grown again.
   */
  private boolean readGrownSlots() {
    List<String> slots = grown.keySet().stream().sorted().toList();
    for (String id : slots) {
      boolean hasMore = catchUp(id, requireNonNull(grown.remove(id)));
      if (hasMore) {
        grown.put(id, ANY_VERSION);
      }
    }
    return !slots.isEmpty();
  }

  /**
   * Records the times of the slot's next page of entries, unless it has been read up to a version.
   * Returns whether more follow.
   */
  private boolean catchUp(String slotId, long version) {
    NearSlot slot = near.get(slotId);
    if (slot == null) {
      FarSlot farSlot = far.get(slotId);
      return farSlot != null && !farSlot.hasSeen(version) && farSlot.catchUp();
    } else if (version < slot.nextVersion()) {
      return false;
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
      long now = wheel.nowMillis();
      // An idle runner looks at the entries first, because those of ended processes need no check.
      boolean looksFirst = !watermark.isChecking() && !watermark.holdsAll() && !firings.hasHeld();
      long due = hasChores(slot) || looksFirst ? now : watermark.timeMillis();
      // Chores leave half of the room to deadlines.
      int room = Firings.MAX_IN_FLIGHT / (hasChores(slot) ? 2 : 1) - firings.inFlight();
      List<Long> versions =
          room < MIN_ROOM ? List.of() : slot.take(due, now, Math.min(room, TimingWheel.PAGE));
      if (!versions.isEmpty()) {
        if (!looksFirst) {
          checkIfNeeded(); // The next check runs while these entries are read.
        }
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
      } else if (slot.timeOf(entry) > wheel.nowMillis()) {
        notDue.add(entry); // A clock has jumped, so the entry goes back into the wheel.
      } else if (!firings.begin(slot, entry)) {
        recheck(); // The last check may be old.
      }
    }
    await(wheel.add(notDue.stream().map(Entry::deadline).toList()));
    notDue.forEach(entry -> slot.done(entry.version()));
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
}
