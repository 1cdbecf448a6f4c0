// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.summary.Summarizer;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.WriterList;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.QueryLog;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A selective reader skips the rows that have nothing for it, even if they are deleted. */
@Tag("feed")
class QuietTagsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final String keyspace = KEYSPACES.empty();
  private JournalSystem node;
  private CassandraStorage storage;
  private Reader reader;

  private void start(String settings) {
    node =
        JournalSystem.start(
            CASSANDRA, keyspace, WriterLogs.NO_VOIDING + QueryLog.SETTING + "\n" + settings);
    storage = new CassandraStorage(node.system());
    reader = Reader.of(node);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  @Tag("slow")
  @Tag("essential")
  void anOffsetExpiresOnlyIfItsEventsAreGone() {
    start("");
    write("Cart|1", 1, "quiet");
    write("Cart|2", 1, "first", "second");
    write("Cart|3", 1, "busy");
    Offset quiet = lastOffset("quiet");
    Offset withinBatch = lastOffset("first");
    Offset busy = lastOffset("busy");
    for (int i = 2; i < 20; i++) {
      write("Cart|3", i, "busy");
    }
    UUID first = writer(1);
    long end = WriterLogs.awaitSettled(storage, first).size();
    node.close();
    start("holdfast { feed.retention = 1 ms, advanced.feed.retention-interval = 1 ms }");
    write("Other|1", 1, "other");
    await().until(() -> get(storage.readLog(first, end - 3)).isEmpty());
    node.close();
    start("");

    assertThat(after("quiet", quiet)).isEmpty();
    assertThat(after("first", withinBatch)).isEmpty();
    FeedOffset merged = FeedOffset.parse("slices:0-511:1@@512-1023:" + quiet);
    for (Offset from : List.of(Offset.noOffset(), FeedOffset.since(Instant.EPOCH), merged)) {
      assertThat(after("unused", from)).isEmpty();
    }
    int slice = FeedFilter.sliceOf("Cart|1");
    assertThat(reader.all(reader.journal().currentEventsBySlices("Cart", slice, slice, quiet)))
        .isEmpty();
    List<EventEnvelope> followed = new CopyOnWriteArrayList<>();
    reader.follow(reader.journal().eventsByTag("quiet", quiet), followed);
    node.replay("Cart|1");
    write("Cart|1", 2, "quiet");
    await().untilAsserted(() -> assertThat(Reader.sequenceNrs(followed)).containsExactly(2L));

    for (Offset from : List.of(busy, Offset.noOffset(), FeedOffset.since(Instant.EPOCH))) {
      assertThatThrownBy(() -> after("busy", from))
          .isInstanceOf(ExpiredOffsetException.class)
          .hasMessageContainingAll("streamsFirst", "beginningAt", "clearOffset");
    }
    assertThat(after("busy", FeedOffset.streamsFirst())).hasSize(19);
  }

  @Test
  @Tag("slow")
  void aLogThatHasEndedGetsSummariesInTheBackground() {
    start("");
    write("Cart|1", 1, "quiet");
    Offset quiet = lastOffset("quiet");
    UUID other = otherLog(3_000);
    get(storage.retire(other, 2, 3_001, Instant.now()));
    assertThat(logReads(() -> after("quiet", quiet))).isGreaterThan(30);
    node.close();
    start("holdfast.advanced.feed.summary-interval = 1 ms");
    node.replay("Nobody|1");

    await().untilAsserted(() -> assertThat(logReads(() -> after("quiet", quiet))).isLessThan(15));
  }

  @Test
  void aReaderGetsTheSameEventsAndOffsetsWithSummaries() {
    start("");
    for (int i = 1; i <= 20; i++) {
      write("Cart|1", i, "tag-" + i % 12);
    }
    List<FeedFilter> filters =
        List.of(
            FeedFilter.all().tag("tag-5"),
            FeedFilter.all()
                .tag(IntStream.range(1, 12).mapToObj(i -> "tag-" + i).toArray(String[]::new)));
    List<List<Offset>> scanned = filters.stream().map(this::offsets).toList();
    summarize(writer(1), 10);
    summarize(writer(1), get(storage.readLogEnd(writer(1))));
    node.close();
    start("");

    assertThat(filters.stream().map(this::offsets)).containsExactlyElementsOf(scanned);
    assertThat(scanned.get(0)).hasSize(2);
  }

  @Test
  @Tag("slow")
  void aReaderStopsAtTheEndOfARestoredLogThatIsShorterThanItsSummaries() {
    start("");
    UUID other = otherLog(40);
    summarize(other, 41);
    CASSANDRA
        .session()
        .execute(
            "DELETE FROM "
                + keyspace
                + ".commit_log WHERE writer_id = ? AND bucket = 0 AND position > 20",
            other);
    write("Cart|1", 1, "quiet");

    Offset live =
        reader
            .all(reader.journal().eventsByTag("quiet", Offset.noOffset()).take(1))
            .get(0)
            .offset();
    assertThat(after("quiet", live)).isEmpty();
    assertThat(after("quiet", lastOffset("quiet"))).isEmpty();
  }

  @Test
  @Tag("slow")
  void rowsBehindALostOneGetSummaries() {
    start("");
    UUID other = otherLog(40);
    CASSANDRA
        .session()
        .execute(
            "DELETE FROM "
                + keyspace
                + ".commit_log WHERE writer_id = ? AND bucket = 0 AND position = 5",
            other);
    summarize(other, 41);
    WriterLogs.deleteAll(storage);

    assertThat(after("quiet", FeedOffset.parse("2:1.6"))).isEmpty();
    assertThatThrownBy(() -> after("quiet", Offset.noOffset()))
        .isInstanceOf(ExpiredOffsetException.class);
  }

  private void summarize(UUID log, long to) {
    get(new Summarizer(storage, LogQueries.of(storage), Runnable::run).extend(log, to));
  }

  /** A log without summaries, whose events nobody asks for. */
  private UUID otherLog(int rows) {
    UUID log = CassandraStorage.newWriterId();
    get(new WriterList(storage).register(log, Instant.now()));
    for (long at = 1; at <= rows; at++) {
      List<LogEntry> entries = List.of(new LogEntry("Busy|1", at, at, 1, Set.of(), Set.of("busy")));
      get(
          storage.insertLogRow(
              log, new LogRow(at, entries, at, Map.of(), Map.of(), List.of(), at, Instant.now())));
    }
    return log;
  }

  private static long logReads(Runnable query) {
    QueryLog.QUERIES.clear();
    query.run();
    return QueryLog.QUERIES.stream().filter(cql -> cql.matches("SELECT .*commit_log .*")).count();
  }

  private UUID writer(long number) {
    return get(storage.readWriter(number)).orElseThrow().id();
  }

  private List<Offset> offsets(FeedFilter filter) {
    return reader.all(
        reader.journal().currentAllEvents(filter, Offset.noOffset()).map(event -> event.offset()));
  }

  private List<EventEnvelope> after(String tag, Offset offset) {
    return reader.all(reader.journal().currentEventsByTag(tag, offset));
  }

  private Offset lastOffset(String tag) {
    List<EventEnvelope> all = after(tag, Offset.noOffset());
    return FeedOffset.parse(all.get(all.size() - 1).offset().toString());
  }

  /** One batch, with an event for each tag. */
  private void write(String id, long first, String... tags) {
    List<PersistentRepr> events =
        IntStream.range(0, tags.length)
            .mapToObj(i ->
                JournalSystem.event(
                    id, first + i, new Tagged(new TestEvent("added"), Set.of(tags[i]))))
            .toList();
    assertThat(node.write(JournalSystem.atomic(events)).stored()).hasSize(tags.length);
  }
}
