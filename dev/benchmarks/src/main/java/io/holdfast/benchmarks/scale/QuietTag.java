// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.scale;

import static io.holdfast.benchmarks.scale.FormerWriters.get;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.database.RequestCount;
import io.holdfast.benchmarks.load.EventWriter;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.summary.BackgroundSummaries;
import io.holdfast.internal.feed.summary.Summarizer;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.fence.WriterListener;
import io.holdfast.internal.fence.WriterSettings;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.WriterList;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/**
 * The cases of {@link ScaleCommand} with summaries of the logs. The sought events are really
 * written. Of the others, only the log entries exist, because no reader of that tag fetches more.
 * Each has a tag of its own.
 */
final class QuietTag {
  private static final int EVENTS = 1_000_000;
  private static final int SOUGHT = 20;
  private static final String TAG = "quiet";
  private static final String NO_SUMMARIES = "holdfast.advanced.feed.summary-interval = off\n";

  private QuietTag() {}

  static void bytes(Contact cassandra, ScaleCase.Counts counts) throws Exception {
    for (int perRow : new int[] {10, 200}) {
      String name = "20 of a million events, %s in a log row: ".formatted(perRow);
      try (FeedBytes relay = new FeedBytes(cassandra);
          WriterSystem writing = HoldfastNode.start(cassandra, "quiet" + perRow, NO_SUMMARIES);
          WriterSystem reading =
              HoldfastNode.start(
                  cassandra, "quiet" + perRow, relay.settings() + RequestCount.SETTING)) {
        CassandraStorage storage = new CassandraStorage(writing.system());
        int rows = EVENTS / perRow;
        UUID log = addLog(storage, rows, perRow, storeSought(storage));
        Read scan = read(reading, relay, Offset.noOffset(), SOUGHT);
        Offset last = scan.events().get(SOUGHT - 1).offset();
        Read scanAfter = read(reading, relay, last, 0);
        long began = System.nanoTime();
        get(new Summarizer(storage, LogQueries.of(storage), Runnable::run).extend(log, rows + 1L));
        counts.note(name + "ms to summarize", Math.rint((System.nanoTime() - began) / 1e6));
        compare(
            counts,
            name + "bytes to find them",
            read(reading, relay, Offset.noOffset(), SOUGHT),
            scan);
        compare(
            counts, name + "bytes to resume after them", read(reading, relay, last, 0), scanAfter);
      }
    }
  }

  static void background(Contact cassandra, ScaleCase.Counts counts) throws Exception {
    for (int writers : new int[] {30, 300}) {
      try (WriterSystem node =
          HoldfastNode.start(
              cassandra,
              "summaries" + writers,
              RequestCount.SETTING + "holdfast.advanced.feed.summary-interval = 1 ms")) {
        CassandraStorage storage = new CassandraStorage(node.system());
        for (int i = 0; i < writers; i++) {
          addLog(storage, 10, 10, List.of());
        }
        counts.atMost(
            writers + " ended logs: requests to summarize them",
            firstRound(node, storage),
            3.0 * writers + 15);
        counts.atMost(
            writers + " ended logs: requests of a later node's first round",
            firstRound(node, storage),
            10);
      }
    }
  }

  /** Runs the task for a new writer, without a journal and its other requests. */
  private static int firstRound(WriterSystem node, CassandraStorage storage) throws Exception {
    Summarizer summarizer = new Summarizer(storage, LogQueries.of(storage), Runnable::run);
    Section store = Section.ofStore(node.system().classicSystem().settings().config(), "holdfast");
    BackgroundSummaries task = new BackgroundSummaries(storage, summarizer, Clocks.system(), store);
    UUID own = CassandraStorage.newWriterId();
    get(new WriterList(storage).register(own, Instant.now()));
    get(storage.insertLogRow(own, row(1, List.of())));
    RequestCount.take();
    get(task.maintain());
    return RequestCount.take();
  }

  private record Read(List<EventEnvelope> events, long bytes, int requests) {}

  private static Read read(WriterSystem node, FeedBytes relay, Offset from, int expected)
      throws Exception {
    relay.take();
    RequestCount.take();
    List<EventEnvelope> events =
        get(
            HoldfastNode.readJournal(node)
                .currentEventsByTag(TAG, from)
                .runWith(Sink.seq(), node.system()));
    if (events.size() != expected) {
      throw new IllegalStateException(
          "found %s events instead of %s".formatted(events.size(), expected));
    }
    return new Read(
        events,
        relay.take().values().stream().mapToLong(Long::longValue).sum(),
        RequestCount.take());
  }

  private static void compare(ScaleCase.Counts counts, String name, Read with, Read without) {
    counts.atMost(name, (double) with.bytes(), Math.floor(without.bytes() / 50.0));
    counts.note("  without summaries", (double) without.bytes());
    counts.note("  requests", with.requests());
    counts.note("  requests without summaries", without.requests());
  }

  /** Stores the sought events with a writer that keeps no log, and returns their entries. */
  private static List<LogEntry> storeSought(CassandraStorage storage) throws Exception {
    Writer<EventRow> writer =
        new Writer<>(
            CassandraStorage.newWriterId(),
            storage,
            Clocks.system(),
            new WriterSettings(1, 0, 100, 1_000),
            WriterListener.NONE);
    int bytesSerializer = 4;
    var content =
        new EventRow.ActorEvent(
            new SerializedObject(
                bytesSerializer, "", ByteString.fromArray(new byte[EventWriter.EVENT_BYTES])));
    List<LogEntry> entries = new ArrayList<>();
    for (int i = 0; i < SOUGHT; i++) {
      String id = "Cart|quiet-" + i;
      EventRow event = new EventRow(id, 1, 0, "", "", Set.of(TAG), content, null);
      get(writer.recover(id));
      get(
          writer.write(
              id,
              completedFuture(
                  List.of(new Batch<>(id, 1, 1, List.of(event), Set.of(), Set.of(TAG))))));
      entries.add(get(storage.readBatch(id, 1)).orElseThrow().entry());
    }
    return entries;
  }

  /** Adds an ended log. The sought entries are spread over its first half. */
  private static UUID addLog(CassandraStorage storage, int rows, int perRow, List<LogEntry> sought)
      throws Exception {
    UUID log = CassandraStorage.newWriterId();
    long number = get(new WriterList(storage).register(log, Instant.now()));
    Map<Integer, LogEntry> soughtByRow = new HashMap<>();
    sought.forEach(entry -> soughtByRow.put((soughtByRow.size() + 1) * rows / (2 * SOUGHT), entry));
    FormerWriters.forEach(
        rows,
        index -> {
          List<LogEntry> entries = new ArrayList<>();
          for (int user = index * perRow; entries.size() < perRow; user++) {
            entries.add(
                new LogEntry("Cart|" + user, 1, 1, 1, Set.of("ItemAdded"), Set.of("user-" + user)));
          }
          entries.set(0, soughtByRow.getOrDefault(index, entries.get(0)));
          return storage.insertLogRow(log, row(index + 1L, entries));
        });
    get(storage.retire(log, number, rows + 1L, Instant.now()));
    return log;
  }

  private static LogRow row(long position, List<LogEntry> entries) {
    return new LogRow(
        position, entries, position, Map.of(), Map.of(), List.of(), position, Instant.now());
  }
}
