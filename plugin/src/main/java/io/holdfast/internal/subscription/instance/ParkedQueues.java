// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * An in-memory view of the events that one instance of a subscription has <em>parked</em>, that is,
 * stored in Cassandra for a later replay. It keeps a queue of versions per stream, so that the
 * instance can tell without a read that an event has no parked predecessor. The instance uses it in
 * one step at a time.
 *
 * <p>Anybody may remove parked events. So a queue may name more than is stored, and the rows are
 * read before a decision depends on one. For example, a stream's queue has 5 and 6, and an operator
 * replays both on another node. When 7 arrives, {@link #mayAffect} says that it may have to wait.
 * {@link #ahead} then finds no rows and empties the queue, and the handler gets 7. A queue lacks
 * only a former owner's late rows, until the next listing.
 *
 * <p>The instance calls {@link #refresh} at each poll, but only some calls list all rows again. If
 * too many tombstones make that listing fail, the queues are unknown, and any event may be parked.
 */
final class ParkedQueues {
  /** A long listing is costly, so one refresh is skipped for every 200 parked events. */
  private static final int EVENTS_PER_SKIP = 200;

  /**
   * Further refreshes to skip without {@link #keepsOrder}, when no event waits behind a parked one.
   */
  private static final int UNORDERED_SKIPS = 10;

  /** A listing that fails on tombstones keeps failing until Cassandra has compacted them. */
  private static final int SKIPS_AFTER_TOMBSTONES = 600;

  /**
   * How long an empty listing is trusted. A former owner that was frozen may store a row at any
   * time. If that row is still retried, callers wait for it, and only this instance replays it.
   */
  private static final Duration EMPTY_LISTING_LIFETIME = Duration.ofMinutes(2);

  private final ParkedRows rows;
  private final Clocks clocks;
  private final int instance;
  private final boolean keepsOrder;
  private final Map<String, NavigableSet<Long>> queues = new HashMap<>();

  /** The ids ({@code generation}) of the rows that were added since the feed was opened. */
  private final Set<UUID> addedIds = new HashSet<>();

  /** Removed rows count until the next listing. Empty while the queues are unknown. */
  private volatile OptionalInt rowCount = OptionalInt.of(0);

  /** By stream, the row of an event that has failed, but is still retried without an operator. */
  private final Map<String, ParkedEvent> retried = new LinkedHashMap<>();

  private volatile List<ParkedEvent> retriedRows = List.of();
  private volatile int parkedCount;
  private int skipsUntilListing;
  private Moment listedAt;

  ParkedQueues(ParkedRows rows, Clocks clocks, int instance, boolean keepsOrder) {
    this.rows = rows;
    this.clocks = clocks;
    this.listedAt = clocks.now();
    this.instance = instance;
    this.keepsOrder = keepsOrder;
  }

  /** The number of parked events, without streams that are still retried. Thread-safe. */
  int parkedCount() {
    return parkedCount;
  }

  /** The failed events that are still retried, one per stream. Thread-safe. */
  List<ParkedEvent> retriedRows() {
    return retriedRows;
  }

  private void updateStatusFields() {
    retriedRows = List.copyOf(retried.values());
    int inRetriedStreams = retried.keySet().stream().mapToInt(id -> queueOf(id).size()).sum();
    parkedCount = Math.max(0, rowCount.orElse(0) - inRetriedStreams);
  }

  /** How many other events are parked, which decides whether this one may be; empty if unknown. */
  OptionalInt countBeside(Delivery event) {
    boolean isCounted = rowCount.isPresent() && mayBeParked(event);
    return isCounted ? OptionalInt.of(rowCount.getAsInt() - 1) : rowCount;
  }

  /** Must precede the first delivery each time that the feed is opened. Returns the known rows. */
  CompletionStage<List<ParkedEvent>> open() {
    addedIds.clear();
    return list()
        .thenApply(listing -> {
          skipsUntilListing = 0;
          return listing.orElse(List.of());
        });
  }

  /**
   * Notices removed events. Reads rarely while no event is parked.
   *
   * @return all rows; empty if they were not read this time
   */
  CompletionStage<Optional<List<ParkedEvent>>> refresh() {
    if (rowCount.equals(OptionalInt.of(0))) {
      boolean isDue = clocks.remaining(EMPTY_LISTING_LIFETIME, listedAt).isZero();
      return isDue ? list() : completedFuture(Optional.of(List.of()));
    }
    return skipsUntilListing-- > 0 ? completedFuture(Optional.empty()) : list();
  }

  private CompletionStage<Optional<List<ParkedEvent>>> list() {
    return rows.ofInstance(instance).thenApply(this::rebuildFrom);
  }

  private Optional<List<ParkedEvent>> rebuildFrom(Optional<List<ParkedEvent>> listing) {
    boolean hasFailed = listing.isEmpty();
    listedAt = clocks.now();
    queues.clear();
    retried.clear();
    List<ParkedEvent> all = listing.orElse(List.of());
    all.forEach(this::remember);
    addedIds.retainAll(all.stream().map(ParkedEvent::generation).collect(Collectors.toSet()));
    rowCount = hasFailed ? OptionalInt.empty() : OptionalInt.of(all.size());
    int usualSkips = all.size() / EVENTS_PER_SKIP + (keepsOrder ? 0 : UNORDERED_SKIPS);
    skipsUntilListing = hasFailed ? SKIPS_AFTER_TOMBSTONES : usualSkips;
    updateStatusFields();
    return listing;
  }

  private void remember(ParkedEvent row) {
    queues.computeIfAbsent(row.streamId(), stream -> new TreeSet<>()).add(row.version());
    if (ParkedRows.isRetried(row)) {
      retried.put(row.streamId(), row);
    }
  }

  /** Parks an event. Idempotent. */
  CompletionStage<Void> add(ParkedEvent row) {
    remember(row);
    if (addedIds.add(row.generation()) && rowCount.isPresent()) {
      rowCount = OptionalInt.of(rowCount.getAsInt() + 1);
    }
    updateStatusFields();
    return rows.park(row);
  }

  /** Whether this instance has parked the row since it opened the feed. */
  boolean hasAdded(ParkedEvent row) {
    return addedIds.contains(row.generation());
  }

  /** Whether the event may be parked itself, or may have to wait behind another one. */
  boolean mayAffect(Delivery event) {
    boolean mayFollowParked = queueOf(event.streamId()).floor(event.version()) != null;
    return mayBeParked(event) || (keepsOrder && mayFollowParked);
  }

  private boolean mayBeParked(Delivery event) {
    return rowCount.isEmpty() || queueOf(event.streamId()).contains(event.version());
  }

  private NavigableSet<Long> queueOf(String stream) {
    return queues.getOrDefault(stream, Collections.emptyNavigableSet());
  }

  /** The rows of one event, given as the parts into which an upcaster may have split it. */
  CompletionStage<List<ParkedEvent>> rowsOf(List<Delivery> parts) {
    Delivery event = parts.get(0);
    Predicate<ParkedEvent> isOwn = row -> parts.stream().anyMatch(part -> part.isParkedAs(row));
    return !mayBeParked(event)
        ? completedFuture(List.of())
        : rows.ofStream(event.streamId(), event.version(), event.version())
            .thenApply(found -> found.stream().filter(isOwn).toList());
  }

  /** The first parked event of the stream, if the event must wait behind it. */
  CompletionStage<Optional<ParkedEvent>> ahead(Delivery event) {
    if (!keepsOrder || !mayAffect(event)) {
      return completedFuture(Optional.empty());
    }
    String stream = event.streamId();
    NavigableSet<Long> queue = queues.getOrDefault(stream, new TreeSet<>());
    long from = rowCount.isEmpty() ? 1 : queue.first();
    Predicate<ParkedEvent> isEarlier =
        row -> row.version() < event.version() || row.part().orElse(0) < event.part();
    return readFirst(stream, from, event.version())
        .thenApply(first -> {
          long removedBelow = first.map(ParkedEvent::version).orElse(event.version() + 1);
          queue.headSet(removedBelow).clear();
          return first.filter(isEarlier);
        });
  }

  /** Reads {@code from} alone at first, because that version is usually still parked. */
  private CompletionStage<Optional<ParkedEvent>> readFirst(String stream, long from, long to) {
    return rows.ofStream(stream, from, from)
        .thenCompose(found ->
            found.isEmpty() && from < to
                ? rows.ofStream(stream, from + 1, to)
                : completedFuture(found))
        .thenApply(found -> found.stream().findFirst());
  }
}
