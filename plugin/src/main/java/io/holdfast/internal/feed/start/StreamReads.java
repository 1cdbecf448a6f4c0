// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.start;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.common.WaitListener;
import io.holdfast.internal.feed.cursor.LogCursor;
import io.holdfast.internal.feed.cursor.Stalls;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.logs.LogCache;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.StreamPlace;
import io.holdfast.internal.feed.paging.FeedPages;
import io.holdfast.internal.feed.paging.FeedRow;
import io.holdfast.internal.feed.selection.SeenStreams;
import io.holdfast.internal.feed.selection.SelectedEntry;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.fence.FenceStorage;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.pekko.PortableCalls;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Reads the streams for readers that want every stored event, whether or not a log has it. Such a
 * reader has a position in each log. It reads all streams first, and then the logs from these
 * positions on. For one run of a source.
 *
 * <p>The steps are {@link #begin}; for each group of streams, {@link #find} how far they are
 * settled, and {@link #add} their events; and finally {@link #rest}, for the logs.
 *
 * <p>No event is missed. If the entry of a batch is after the positions, the reader gets the batch
 * from the logs. If it is before them, the batch was in its stream before any stream was read
 * ({@link StartingPoint}), and the reader waits until it is settled. The positions never move back.
 * Events that are logged meanwhile are found twice; {@link SeenStreams} skips the recent ones.
 *
 * <p>{@link StreamGroups} scans many streams at once. If it does not find all events of a stream,
 * or cannot show that they are settled, the rest of that stream is read by itself.
 *
 * <p>Only {@link #rows} needs Pekko. A simulation calls the same steps in the same order.
 */
public final class StreamReads {
  /** The delay before the next look at a stream that is being claimed. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** A reader whose range begins in the streams. {@code seen} lets it skip repeats in logs. */
  public record Reader(FeedRange range, FeedFilter filter, SeenStreams seen) {}

  /**
   * A stream that the scan has found.
   *
   * @param scanned its first events; its {@code settled()} says up to where they may be delivered
   * @param settled where the whole stream's settled events end. Those beyond the scan must be read
   */
  public record FoundStream(StreamGroups.Stream scanned, SettledStream settled) {}

  private final SettledReads settledReads;
  private final LogCursor.Node node;
  private final Reader reader;
  private final FeedRange range;
  private final StreamPlace resumeAfter;
  private final KnownWriters writers;

  private StreamReads(
      FenceStorage<?> storage, LogCursor.Node node, Reader reader, KnownWriters writers) {
    this.settledReads = new SettledReads(storage);
    this.node = node;
    this.reader = reader;
    this.range = reader.range();
    this.resumeAfter = requireNonNull(range.begin().streams(), "streams");
    this.writers = writers;
  }

  /** Begins a run. Fails unless the reader's positions belong to this store's logs. */
  public static CompletionStage<StreamReads> begin(
      FenceStorage<?> storage, LogCursor.Node node, Reader reader) {
    return node.logs()
        .readWriters()
        .thenCompose(refreshed -> node.logs().check(reader.range().begin()))
        .thenApply(writers -> new StreamReads(storage, node, reader, writers));
  }

  /**
   * Reads the streams that the reader has not read yet, and then the logs.
   *
   * @param pages reads the events of single streams
   * @param logged reads the events of the logs
   */
  public Source<FeedRow, NotUsed> rows(
      StreamGroups groups, FeedPages pages, Function<FeedRange, Source<FeedRow, NotUsed>> logged) {
    return PortableCalls.fromAttributes(attrs ->
            groups.read(resumeAfter).mapAsync(1, group -> find(group, WaitListener.in(attrs))))
        // In lists, since each element of an inner source costs a message.
        .flatMapConcat(group -> events(group, pages))
        .mapConcat(events -> events)
        .concatLazy(Source.lazyCompletionStageSource(() -> rest().thenApply(logged)));
  }

  /** Waits until all streams of a group are settled. */
  public CompletionStage<List<FoundStream>> find(
      List<StreamGroups.Stream> group, WaitListener waits) {
    return Stages.results(
        group,
        stream ->
            stream.settled().complete()
                ? completedFuture(new FoundStream(stream, stream.settled()))
                : awaitSettled(stream.persistenceId(), waits)
                    .thenApply(settled -> new FoundStream(stream, settled)));
  }

  private CompletionStage<SettledStream> awaitSettled(String persistenceId, WaitListener waits) {
    CompletableFuture<SettledStream> result = new CompletableFuture<>();
    boolean hasEnd = range.end().isPresent();
    var stalls = new Stalls(node, hasEnd, /* fail= */ result::completeExceptionally, waits);
    pollUntilSettled(persistenceId, stalls, result);
    return result;
  }

  private void pollUntilSettled(
      String persistenceId, Stalls stalls, CompletableFuture<SettledStream> result) {
    settledReads
        .readBeforeLogs(persistenceId)
        .thenApply(SettledStream::requireNoSuspectedLoss)
        .whenComplete((settled, failure) -> {
          if (failure != null || settled.complete()) {
            Stages.complete(result, settled, failure);
            return;
          }
          stalls.inDoubt(persistenceId, "its last events");
          if (!result.isDone()) { // A lasting stall fails a reader that has an end.
            node.clocks()
                .pause(PAUSE)
                .thenRun(() -> pollUntilSettled(persistenceId, stalls, result));
          }
        });
  }

  /** The events of a group after the reader's offset, one stream after the other. */
  private Source<List<FeedRow>, NotUsed> events(List<FoundStream> group, FeedPages pages) {
    List<FeedRow> scanned = new ArrayList<>();
    List<WantedRow> toRead = new ArrayList<>();
    Map<String, Integer> rankById = new HashMap<>();
    for (FoundStream stream : group) {
      rankById.put(stream.scanned().persistenceId(), rankById.size());
      add(stream, scanned, toRead);
    }
    node.measurements().add(Quantity.FEED_EVENTS, scanned.size());
    if (toRead.isEmpty()) {
      return Source.single(scanned);
    }
    // An offset names one place among the streams, so both kinds must come in a single order.
    Comparator<FeedRow> byStream =
        Comparator.comparingInt(event -> requireNonNull(rankById.get(event.row().persistenceId())));
    Comparator<FeedRow> inOrder = byStream.thenComparingLong(event -> event.row().sequenceNr());
    return Source.from(scanned)
        .mergeSorted(Source.single(toRead).via(pages), inOrder)
        .map(List::of);
  }

  /** Adds a stream's undelivered events: those that the scan has, and a request for the others. */
  public void add(FoundStream stream, List<FeedRow> scanned, List<WantedRow> toRead) {
    SettledStream settled = stream.settled();
    String id = stream.scanned().persistenceId();
    long deliveredTo = id.equals(resumeAfter.persistenceId()) ? resumeAfter.sequenceNr() : 0;
    long first = 1 + Math.max(deliveredTo, settled.deletedTo());
    long scannedTo = stream.scanned().settled().sequenceNr();
    long last = Math.max(scannedTo, settled.sequenceNr());
    if (first > last) {
      return;
    }
    // Later stages take log entries, so make one up. It stands for these events in any epoch.
    LogEntry entry = new LogEntry(id, first, last, /* epoch= */ Long.MAX_VALUE, Set.of(), Set.of());
    reader.seen().add(entry); // The reader then skips these events in the logs.
    for (EventRow event : stream.scanned().events()) {
      if (event.sequenceNr() >= first
          && event.sequenceNr() <= scannedTo
          && reader.filter().includes(id, event.type(), event.tags())) {
        scanned.add(new FeedRow(event, offsetAfter(id, event.sequenceNr())));
      }
    }
    if (scannedTo < last) {
      SelectedEntry unscanned =
          new SelectedEntry(entry, /* index= */ 0, Math.max(first, scannedTo + 1));
      WantedRow.Offsets offsets = (part, sequenceNr) -> offsetAfter(id, sequenceNr);
      toRead.add(new WantedRow(offsets, offsetAfter(id, last), List.of(unscanned)));
    }
  }

  private FeedOffset offsetAfter(String persistenceId, long sequenceNr) {
    StreamPlace place = new StreamPlace(persistenceId, sequenceNr);
    return FeedPosition.of(range.begin().withStreams(place)).in(range.storeId());
  }

  /** The range in the logs that follows the last stream. */
  public CompletionStage<FeedRange> rest() {
    return node.logs()
        .readWriters()
        .thenApply(now -> {
          if (now != writers) { // The same object, unless the stored list was replaced.
            throw LogCache.listReplaced();
          }
          return range.withoutStreams();
        });
  }
}
