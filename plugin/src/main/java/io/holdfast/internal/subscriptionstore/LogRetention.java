// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscriptionstore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.subscriptions.InstanceRow;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionRow;
import io.holdfast.internal.feed.common.FeedSettings;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.summary.Summarizer;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import io.holdfast.internal.writerlog.LogDeletion;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes rows of the logs that are older than {@code feed.retention} and that all durable
 * subscriptions have passed. Every node does this, one request after the other. Rows that one node
 * has deleted are gone for the others. Thread-safe.
 *
 * <p>A row goes in two runs. The first summarizes it, and moves the log's beginning past it, so
 * that no new reader starts there. The second deletes it. A subscription that began at the row just
 * before the first run has stored its offset by the second, which then keeps the row.
 *
 * <p>The present time is the earliest one that a running node has reported. So a single clock that
 * is ahead deletes nothing too early.
 */
public final class LogRetention {
  private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

  /** The offset from which an instance continues, and the time of its last report, if any. */
  private record Place(
      String subscription, int instance, LogPositions positions, Optional<Instant> reportedAt) {}

  private final CassandraStorage storage;
  private final LogDeletion deletion;
  private final Clocks clocks = Clocks.system();
  private final Duration interval;

  /** Empty if rows are kept for ever, or the feed is off. */
  private final Optional<Duration> retention;

  /** Where each log began after the last run. */
  private final Map<UUID, Long> begins = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private boolean running;

  @GuardedBy("this")
  private Moment lastRunEnded;

  public LogRetention(CassandraStorage storage, Summarizer summarizer, Section sections) {
    FeedSettings settings = FeedSettings.of(sections);
    this.storage = storage;
    this.deletion = new LogDeletion(storage, summarizer::extend);
    this.lastRunEnded = clocks.now();
    this.interval = settings.retentionInterval();
    this.retention = settings.retention().filter(time -> sections.flag("journal.feed"));
  }

  /** Must be called every few seconds. Deletes in the background what is due. */
  public void maintain() {
    if (retention.isPresent() && tryBeginRun()) {
      run(retention.get());
    }
  }

  /** Uses the monotonic clock, because a jump must not shorten the pause between two runs. */
  private synchronized boolean tryBeginRun() {
    if (running || !clocks.remaining(interval, lastRunEnded).isZero()) {
      return false;
    }
    running = true;
    return true;
  }

  private synchronized void ended() {
    running = false;
    lastRunEnded = clocks.now();
  }

  private void run(Duration maxAge) {
    storage
        .with(connected -> trimAll(maxAge))
        .whenComplete((deleted, failure) -> {
          if (failure != null) {
            LOG.info(
                "Could not delete old rows of the writer logs; it is tried again: {}",
                Stages.unwrap(failure).toString());
          }
          ended();
        });
  }

  private CompletionStage<Void> trimAll(Duration maxAge) {
    return readWriters(RegisteredWriter.FIRST_NUMBER, new ArrayList<>())
        .thenCompose(writers -> trimOlderThan(maxAge, writers));
  }

  private CompletionStage<Void> trimOlderThan(Duration maxAge, List<RegisteredWriter> writers) {
    Optional<Instant> now =
        writers.stream()
            .filter(writer -> writer.end().isEmpty()) // It is not retired.
            .map(RegisteredWriter::lastHeartbeat)
            .min(Comparator.naturalOrder());
    return now.isEmpty()
        ? completedFuture(null)
        : readPlaces().thenCompose(places -> trimLogs(writers, places, now.get().minus(maxAge)));
  }

  private CompletionStage<List<RegisteredWriter>> readWriters(
      long from, List<RegisteredWriter> found) {
    return storage
        .readWriters(from)
        .thenCompose(writers -> {
          found.addAll(writers);
          return writers.isEmpty()
              ? completedFuture(found)
              : readWriters(from + writers.size(), found);
        });
  }

  private CompletionStage<List<Place>> readPlaces() {
    List<Place> places = new ArrayList<>();
    return storage
        .with(tables -> tables.subscriptions().readAll())
        .thenCompose(rows ->
            Stages.oneByOne(
                rows.entrySet(), row -> addPlaces(row.getKey(), row.getValue(), places)))
        .thenApply(read -> places);
  }

  private CompletionStage<Void> addPlaces(String name, SubscriptionRow stored, List<Place> places) {
    Subscription subscription = CassandraSubscriptions.subscription(stored);
    if (Retirement.in(subscription.build()).filter(Retirement::needsNoEvents).isPresent()) {
      return completedFuture(null); // It is being deleted, or has another name now.
    }
    return Stages.oneByOne(
        IntStream.range(0, subscription.instances()).boxed().toList(),
        instance ->
            storage
                .with(tables -> tables.subscriptionInstances().read(name, instance))
                .thenAccept(row -> places.addAll(places(name, instance, subscription, row))));
  }

  /** One place, or one for each range of slices if the offset was merged from several. */
  private static List<Place> places(
      String name, int instance, Subscription subscription, Optional<InstanceRow> row) {
    Optional<Progress> progress = row.flatMap(CassandraSubscriptions::reported);
    return InstanceSlices.offsets(subscription.offsetOf(instance, progress)).stream()
        // A handler's own offset may have no positions yet, such as now(). It keeps all rows.
        .map(offset -> offset.logPositions().or(FeedPosition.BEGINNING::logPositions))
        .map(positions -> positions.orElseThrow().beforeNamedEntries())
        .map(needed -> new Place(name, instance, needed, progress.map(Progress::at)))
        .toList();
  }

  private CompletionStage<Void> trimLogs(
      List<RegisteredWriter> writers, List<Place> places, Instant cutoff) {
    places.forEach(place -> warnIfAbandoned(place, cutoff));
    Map<UUID, Long> needed = firstNeededRows(writers, places);
    CompletionStage<Void> all = completedFuture(null);
    for (RegisteredWriter writer : writers) {
      Long first = needed.remove(writer.id()); // Trims a log once, even if it is listed twice.
      if (first != null && !writer.isTrimmed()) {
        all = all.thenCompose(deleted -> trimLog(writer, first, cutoff));
      }
    }
    return all;
  }

  /** By log. A writer may be listed twice, after its entry was deleted; the lower row counts. */
  private static Map<UUID, Long> firstNeededRows(
      List<RegisteredWriter> writers, List<Place> places) {
    Map<UUID, Long> needed = new TreeMap<>();
    for (RegisteredWriter writer : writers) {
      long first =
          places.stream()
              .mapToLong(place -> place.positions().firstNeeded(writer.number()))
              .min()
              .orElse(Long.MAX_VALUE);
      needed.merge(writer.id(), first, Math::min);
    }
    return needed;
  }

  private static void warnIfAbandoned(Place place, Instant cutoff) {
    if (place.reportedAt().filter(time -> time.isBefore(cutoff)).isPresent()) {
      LOG.warn(
          "Instance {} of subscription '{}' has not run since {}. The writer logs are kept for it from there on,"
              + " however long. If nobody needs it any more, run `holdfast subscriptions delete`",
          place.instance(),
          place.subscription(),
          place.reportedAt().get());
    }
  }

  /** Deletes the unneeded rows before the last run's beginning. Then moves the beginning on. */
  private CompletionStage<Void> trimLog(RegisteredWriter writer, long needed, Instant cutoff) {
    UUID id = writer.id();
    Long formerBegin = begins.get(id);
    return (formerBegin == null ? completedFuture(null) : deletion.delete(id, formerBegin, needed))
        .thenCompose(deleted -> deletion.moveBegin(id, needed, cutoff))
        .thenCompose(begin -> {
          begins.put(id, begin.position());
          // A "last" beginning moves only if the log grows, which an ended log does not.
          boolean canMoveAgain = !begin.isLast() || writer.end().isEmpty();
          boolean hasMoved = formerBegin == null || formerBegin != begin.position();
          boolean isFinished = !canMoveAgain && !hasMoved && needed > begin.position();
          return isFinished ? recordTrimmed(writer) : completedFuture(null);
        });
  }

  /** Later runs skip this log: it has ended, and all rows before its final beginning are gone. */
  private CompletionStage<Void> recordTrimmed(RegisteredWriter writer) {
    begins.remove(writer.id());
    return storage.with(tables -> tables.writers().recordTrimmed(writer)).thenAccept(listed -> {});
  }
}
