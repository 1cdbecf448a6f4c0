// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.workflows.common.Appends;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The waiting deadlines of one manager, in a fixed set of streams. It is a hierarchical timing
 * wheel (Varghese and Lauck, 1987) whose slots are streams. Thread-safe.
 *
 * <p>The <em>near</em> ring has a slot for each of the next minutes. Each <em>far</em> ring has
 * wider slots than the one before. A deadline in three days begins in a slot for 2.4 days. When the
 * first deadline of that slot comes close, all move to slots for 4.8 hours, then to slots for 24
 * minutes, and then to the near ring. Slots are truncated and used again, so their number never
 * grows.
 *
 * <p>Unlike the original, this wheel has no hand that fires one slot after the other. Each deadline
 * stores its own <em>attempt time</em> (its due time, or a later one after a failure), and the
 * {@link DeadlineRunner} goes by that, in whichever slot it finds the deadline. So a wrong clock
 * only costs moves. One invariant keeps deadlines: <b>a slot is truncated only behind deadlines
 * that have fired, or are stored again as new entries.</b>
 */
public final class TimingWheel {
  /** A deadline in a slot. */
  record Entry(long version, DeadlineQueued deadline) {}

  /**
   * Part of a slot.
   *
   * @param readTo the page has all entries of its range up to this version that are still stored
   */
  record Page(List<Entry> entries, long readTo, StreamInfo stream) {}

  /** Slots of equal width. Stream ids contain the numbers of rings and slots: never remove one. */
  public record Ring(int number, int slots, long widthMillis) {
    boolean isNear() {
      return number == 0;
    }

    /** Whether the time is near enough not to wrap around into the slot of the present time. */
    boolean reaches(long timeMillis, long nowMillis) {
      return timeMillis - nowMillis < (slots - 1) * widthMillis;
    }

    /**
     * How long before its earliest deadline a far slot is emptied. The next lower ring spans more
     * than this time plus the width of the slot, so it can take the deadlines.
     */
    long leadMillis() {
      return widthMillis / 8;
    }
  }

  /** The entry of a retry's metadata that has the text of its last failure. */
  static final String ERROR = "error";

  static final int PAGE = 1_000;
  private static final long MINUTE = 60_000;
  public static final Ring NEAR =
      new Ring(/* number= */ 0, /* slots= */ 32, /* widthMillis= */ MINUTE);
  public static final List<Ring> RINGS =
      List.of(
          NEAR,
          new Ring(1, 16, 24 * MINUTE),
          new Ring(2, 16, 12 * 24 * MINUTE),
          new Ring(3, 16, 12 * 12 * 24 * MINUTE),
          new Ring(4, 16, 12 * 12 * 12 * 24 * MINUTE));

  /** The due time of a chore. No deadline is before 1970. */
  private static final long CHORE = -1;

  private final TypedStreams<DeadlineQueued> slots;
  private final InstantSource clock;
  private final Consumer<String> grown;

  /**
   * Reads and writes nothing yet.
   *
   * @param grown gets the stream of each slot to which this node has added
   */
  public TimingWheel(String name, EventStore store, InstantSource clock, Consumer<String> grown) {
    this.slots = store.streams(name + ".deadlines", DeadlineQueued.class);
    this.clock = clock;
    this.grown = grown;
  }

  public EventStore store() {
    return slots.store();
  }

  FeedFilter filter() {
    return slots.filter();
  }

  public long nowMillis() {
    return clock.millis();
  }

  private String streamId(Ring ring, long slot) {
    return slots.streamId(ring.number() + "-" + slot);
  }

  public List<String> streamIds(Ring ring) {
    return IntStream.range(0, ring.slots()).mapToObj(slot -> streamId(ring, slot)).toList();
  }

  /** The slots of all rings, and that of the chores. */
  public List<String> allStreamIds() {
    return Stream.concat(
            Stream.of(choresId()), RINGS.stream().flatMap(ring -> streamIds(ring).stream()))
        .toList();
  }

  /** The slot of all chores. Releases without chores do not read it. */
  public String choresId() {
    return slots.streamId("chores");
  }

  /**
   * An entry for work on an event that the subscription does not wait for; it sends the commands of
   * its process. It is due at once, and has the event's stream in place of a process.
   */
  public static DeadlineQueued chore(StreamDomainEvent<?> event) {
    return new DeadlineQueued(event.streamId(), event.version(), CHORE, CHORE, /* failures= */ 0);
  }

  public static boolean isChore(DeadlineQueued entry) {
    return entry.dueMillis() == CHORE;
  }

  /** Stores deadlines in the slots that fit them now. After a failure, some may be stored. */
  public CompletionStage<Void> add(List<DeadlineQueued> deadlines) {
    return add(deadlines, Map.of());
  }

  /** The same for retries, each with the text of its last failure. */
  public CompletionStage<Void> add(
      List<DeadlineQueued> deadlines, Map<DeadlineQueued, String> errors) {
    long now = nowMillis();
    Map<String, List<NewEvent<?>>> bySlot = new TreeMap<>();
    for (DeadlineQueued given : deadlines) {
      DeadlineQueued deadline = withoutStaleBackoff(given, now);
      String slot = isChore(deadline) ? choresId() : slotFor(deadline.attemptMillis(), now);
      String error = errors.get(given);
      EventMetadata metadata = Memos.metadata(error == null ? Map.of() : Map.of(ERROR, error));
      bySlot
          .computeIfAbsent(slot, id -> new ArrayList<>())
          .add(NewEvent.of(deadline).withMetadata(metadata));
    }
    return Loop.together(bySlot.entrySet(), slot -> append(slot.getKey(), slot.getValue()));
  }

  /**
   * The slot in the nearest ring that reaches a time. A time beyond all rings wraps around in the
   * farthest one.
   */
  private String slotFor(long timeMillis, long nowMillis) {
    Ring farthest = RINGS.get(RINGS.size() - 1);
    Ring ring =
        RINGS.stream()
            .filter(each -> each.reaches(timeMillis, nowMillis))
            .findFirst()
            .orElse(farthest);
    return streamId(ring, Math.floorMod(timeMillis / ring.widthMillis(), ring.slots()));
  }

  private CompletionStage<Void> append(String slot, List<NewEvent<?>> events) {
    return Appends.inBatches(store(), slot, events, () -> grown.accept(slot));
  }

  /**
   * Resets a retry to its due time if it lies beyond the near ring. No backoff is that long, so the
   * clock that set it was ahead. A deadline that has never failed has its due time already.
   */
  private static DeadlineQueued withoutStaleBackoff(DeadlineQueued deadline, long nowMillis) {
    long due = deadline.dueMillis();
    return NEAR.reaches(deadline.attemptMillis(), nowMillis)
        ? deadline
        : new DeadlineQueued(
            deadline.processId(),
            deadline.version(),
            due,
            /* attemptMillis= */ due,
            deadline.failures());
  }

  /** Reads the beginning of a range of versions. */
  CompletionStage<Page> read(String slot, long from, long to) {
    return store()
        .readStream(slot, ReadStreamOptions.all().fromVersion(from).toVersion(to).limit(PAGE))
        .thenApply(page -> {
          List<Entry> entries =
              page.events().stream()
                  .map(event -> new Entry(event.version(), slots.typed(event).payload()))
                  .toList();
          long lastOfRange = Math.min(to, page.currentVersion());
          long firstUnread = page.continueFrom().orElse(lastOfRange + 1);
          return new Page(entries, /* readTo= */ firstUnread - 1, page.stream());
        });
  }
}
