// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.EventRanges;
import io.holdfast.internal.cassandra.events.EventRanges.Part;
import io.holdfast.internal.cassandra.events.EventRanges.StreamRange;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.CopyReads.Copied;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the events that the rows of the log refer to, from their copies or else from their streams.
 * Consecutive batches of one stream are read with one request. Readers in this actor system that
 * want the same batch at the same time share one read. This is usual while no reader is behind.
 * Thread-safe.
 */
final class EntryReads {
  /**
   * How a reader reads.
   *
   * @param filter selects the reader's events
   * @param use how the reader waits for room
   */
  record Mode(FeedFilter filter, EventPages.Use use) {}

  /**
   * The events that were read of a window.
   *
   * @param events in the order of the parts, without the events that the filter excludes
   * @param rest the part of the window for which there was no room
   * @param eventBytes the average size of an event
   */
  record Page(List<FeedRow> events, List<WantedRow> rest, long eventBytes) {}

  private record Found(List<Part> parts, long eventBytes) {}

  /**
   * The key of a shared read: readers share it if they want the same entry and wait for room in the
   * same way.
   */
  private record SharedReadKey(LogEntry entry, EventPages.Use use) {}

  /**
   * The rows of a window and the ranges of streams to read for them. The first part of a range
   * begins it.
   */
  private static final class Window {
    final List<WantedRow> rows;
    final List<StreamRange> ranges = new ArrayList<>();

    /** See {@link Copied#batches}; empty if there are no copies. */
    final List<@Nullable List<EventRow>> copied;

    /** For each other part, in order, the index of its range. */
    final List<Integer> rangesOfParts = new ArrayList<>();

    Window(List<WantedRow> rows, List<@Nullable List<EventRow>> copied) {
      this.rows = rows;
      this.copied = copied;
      Map<String, Integer> lastRanges = new HashMap<>();
      int index = 0;
      for (WantedRow row : rows) {
        for (EntryPart part : row.parts()) {
          if (copyOf(index++) == null) {
            add(part, lastRanges);
          }
        }
      }
    }

    private void add(EntryPart part, Map<String, Integer> lastRanges) {
      LogEntry entry = part.entry();
      String id = entry.persistenceId();
      Integer index = lastRanges.get(id);
      if (index != null && ranges.get(index).to() + 1 == part.fromSequenceNr()) {
        ranges.set(index, new StreamRange(id, ranges.get(index).from(), entry.lastSequenceNr()));
      } else {
        index = ranges.size();
        lastRanges.put(id, index);
        ranges.add(new StreamRange(id, part.fromSequenceNr(), entry.lastSequenceNr()));
      }
      rangesOfParts.add(index);
    }

    private @Nullable List<EventRow> copyOf(int part) {
      return copied.isEmpty() ? null : copied.get(part);
    }

    /** The entry, if the window is exactly one whole batch. */
    Optional<LogEntry> only() {
      EntryPart first = rows.get(0).parts().get(0);
      boolean isOnly =
          rangesOfParts.size() == 1 && first.fromSequenceNr() <= first.entry().firstSequenceNr();
      return isOnly ? Optional.of(first.entry()) : Optional.empty();
    }

    Page page(Found found, FeedFilter filter) {
      List<Part> read = found.parts();
      long eventBytes = found.eventBytes();
      List<FeedRow> events = new ArrayList<>();
      int index = 0;
      int next = 0;
      for (int i = 0; i < rows.size(); i++) {
        WantedRow row = rows.get(i);
        for (EntryPart part : row.parts()) {
          long last = part.entry().lastSequenceNr();
          List<EventRow> copy = copyOf(index++);
          Part source =
              copy == null ? range(read, rangesOfParts.get(next++)) : new Part(copy, last);
          long readTo = Math.min(last, source.readTo());
          if (readTo >= part.fromSequenceNr()) {
            for (EventRow event : rows(source, part.fromSequenceNr(), readTo)) {
              if (filter.includes(event.persistenceId(), event.type(), event.tags())) {
                events.add(new FeedRow(event, row.offsetAfter(part, event.sequenceNr())));
              }
            }
          }
          if (readTo < last) {
            List<WantedRow> rest = new ArrayList<>();
            rest.add(row.from(part, Math.max(part.fromSequenceNr(), readTo + 1)));
            rest.addAll(rows.subList(i + 1, rows.size()));
            return new Page(events, rest, eventBytes);
          }
        }
      }
      return new Page(events, List.of(), eventBytes);
    }

    private static Part range(List<Part> read, int index) {
      return index < read.size() ? read.get(index) : new Part(List.of(), 0);
    }

    private static List<EventRow> rows(Part read, long from, long to) {
      return read.rows().subList(indexOf(read.rows(), from), indexOf(read.rows(), to + 1));
    }

    /** The index of the first row with this sequence number or a higher one. */
    private static int indexOf(List<EventRow> rows, long sequenceNr) {
      int low = 0;
      int high = rows.size();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (rows.get(middle).sequenceNr() < sequenceNr) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }
  }

  /** Counts the readers that use a read, while it is in flight and afterwards. */
  private static final class Users {
    private final CompletableFuture<EventRanges.Held> held = new CompletableFuture<>();
    private int users = 1;

    /** Adds a reader. Returns false if the read is no longer in use. */
    synchronized boolean join() {
      if (users == 0) {
        return false;
      }
      users++;
      return true;
    }

    synchronized void leave() {
      users--;
      if (users == 0) {
        CompletionStage<EventRanges.Held> opened = held;
        opened.thenAccept(EventRanges.Held::close);
      }
    }
  }

  /** A read and its users. */
  private final class SharedRead {
    private final Moment began = clocks.now();
    private final Users users = new Users();
    private final CompletableFuture<Optional<Found>> found = new CompletableFuture<>();

    void start(Window window, Mode mode, boolean waits, long eventBytes) {
      storage
          .readEvents(window.ranges, mode.use(), parallelism, eventBytes)
          .thenCompose(
              opened -> {
                users.held.complete(opened.held());
                Optional<CompletionStage<List<Part>>> read =
                    waits ? Optional.of(opened.read()) : opened.tryRead();
                return read.isEmpty()
                    ? completedFuture(Optional.<Found>empty())
                    : read.get()
                        .thenApply(parts -> Optional.of(new Found(parts, opened.eventBytes())));
              })
          .whenComplete((read, failure) -> Stages.complete(found, read, failure));
    }
  }

  /**
   * A page that is being read for one reader. Its bytes are held until {@code held} is closed.
   *
   * @param page empty if there was no room. Fails with a {@link
   *     io.holdfast.internal.StorageException}
   */
  record Read(Held held, CompletionStage<Optional<Page>> page) {}

  /** Holds the bytes of one reader's events, but not the events themselves. */
  static final class Held implements AutoCloseable {
    private final List<Runnable> releases = new ArrayList<>();
    private boolean closed;

    /** Runs the release when this is closed, or immediately if this is closed already. */
    private void add(Runnable release) {
      synchronized (this) {
        if (!closed) {
          releases.add(release);
          return;
        }
      }
      release.run();
    }

    private void release() {
      List<Runnable> all;
      synchronized (this) {
        all = List.copyOf(releases);
        releases.clear();
      }
      all.forEach(Runnable::run);
    }

    @Override
    public void close() {
      synchronized (this) {
        closed = true;
      }
      release();
    }
  }

  private final CassandraStorage storage;
  private final CopyReads copies;
  private final Clocks clocks;
  private final int parallelism;

  /**
   * The reads that are in flight. Finished reads are not cached, because their events may be
   * deleted at any time.
   */
  private final Map<SharedReadKey, SharedRead> underWay = new ConcurrentHashMap<>();

  EntryReads(CassandraStorage storage, CopyReads copies, Clocks clocks, int parallelism) {
    this.clocks = clocks;
    this.copies = copies;
    this.storage = storage;
    this.parallelism = parallelism;
  }

  /** See {@link CopyReads#copiesAtOnce}. */
  long copiesAtOnce() {
    return copies.copiesAtOnce();
  }

  /** See {@link CopyReads#copiesOf}. */
  int copiesOf(WantedRow row) {
    return copies.copiesOf(row);
  }

  /**
   * Reads as much of a window as there is room for.
   *
   * @param began when the reader began
   * @param waits whether to wait until there is room for at least a part of the window
   */
  Read read(List<WantedRow> rows, Mode mode, Moment began, boolean waits, long eventBytes) {
    Held held = new Held();
    if (rows.stream().allMatch(row -> copiesOf(row) == 0)) {
      return new Read(held, fromStreams(held, rows, mode, began, waits, eventBytes));
    }
    return new Read(
        held,
        copies
            .read(rows, began)
            .thenCompose(copied -> withCopies(held, rows, copied, mode))
            .thenCompose(
                page -> {
                  if (page.isPresent()) {
                    return completedFuture(page);
                  }
                  // A reader that waits for room holds nothing.
                  held.release();
                  return fromStreams(held, rows, mode, began, waits, eventBytes);
                }));
  }

  /** Never waits for room. Empty if there is no copy, or no room for the window's first events. */
  private CompletionStage<Optional<Page>> withCopies(
      Held held, List<WantedRow> rows, Copied copied, Mode mode) {
    Optional<Runnable> room =
        copied.events() == 0
            ? Optional.empty()
            : storage.tryHold(EventPages.heldBytes(copied.events(), copied.bytes()));
    if (room.isEmpty()) {
      return completedFuture(Optional.empty());
    }
    held.add(room.get());
    Window window = new Window(rows, copied.batches());
    Found onlyCopies = new Found(List.of(), 1 + copied.bytes() / copied.events());
    if (window.ranges.isEmpty()) {
      return completedFuture(Optional.of(window.page(onlyCopies, mode.filter())));
    }
    boolean beginsWithCopy = window.copyOf(0) != null;
    return alone(held, window, mode, false, onlyCopies.eventBytes())
        .thenApply(
            page ->
                page.isEmpty() && beginsWithCopy
                    ? Optional.of(window.page(onlyCopies, mode.filter()))
                    : page);
  }

  private CompletionStage<Optional<Page>> fromStreams(
      Held held, List<WantedRow> rows, Mode mode, Moment began, boolean waits, long eventBytes) {
    Window window = new Window(rows, List.of());
    Optional<LogEntry> only = waits ? window.only() : Optional.empty();
    return only.isPresent()
        ? join(held, new SharedReadKey(only.get(), mode.use()), window, mode, began, eventBytes)
        : alone(held, window, mode, waits, eventBytes);
  }

  private CompletionStage<Optional<Page>> alone(
      Held held, Window window, Mode mode, boolean waits, long eventBytes) {
    SharedRead own = new SharedRead();
    own.start(window, mode, waits, eventBytes);
    held.add(own.users::leave);
    return own.found.thenApply(found -> page(found, window, mode));
  }

  private static Optional<Page> page(Optional<Found> found, Window window, Mode mode) {
    return found.map(some -> window.page(some, mode.filter()));
  }

  /**
   * Joins another reader's read of the same entry, if one is in flight that began after this reader
   * did. An earlier one may have events that were deleted before this reader began.
   */
  private CompletionStage<Optional<Page>> join(
      Held held, SharedReadKey key, Window window, Mode mode, Moment began, long eventBytes) {
    SharedRead mine = new SharedRead();
    SharedRead joined =
        underWay.compute(
            key,
            (same, other) ->
                other != null && other.began.isAfter(began) && other.users.join() ? other : mine);
    held.add(joined.users::leave);
    if (joined == mine) {
      CompletionStage<Optional<Found>> found = mine.found;
      found.whenComplete((some, failure) -> underWay.remove(key, mine));
      mine.start(window, mode, true, eventBytes);
      return found.thenApply(some -> page(some, window, mode));
    }
    return joined.found.thenCompose(
        found -> {
          // Each reader creates its own objects from the events. While it waits for room, it holds
          // nothing.
          Optional<Runnable> room = storage.tryHold(rows(found));
          if (room.isEmpty()) {
            held.release();
            return alone(held, window, mode, true, eventBytes);
          }
          held.add(room.get());
          return completedFuture(page(found, window, mode));
        });
  }

  private static List<EventRow> rows(Optional<Found> found) {
    return found.stream()
        .flatMap(some -> some.parts().stream())
        .flatMap(part -> part.rows().stream())
        .toList();
  }
}
