// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.writerlog.EarlierWriters;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.SuspectedWriters;
import io.holdfast.internal.writerlog.WriterListReader;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.QueryLog;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Small forms of the counts of {@code ./benchmark scale} that concern writers. */
@Tag("feed")
class WriterCostsTest {

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final String keyspace = KEYSPACES.empty();
  private final JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, QueryLog.SETTING);
  private final CassandraStorage storage = new CassandraStorage(journal.system());

  @BeforeEach
  void connect() {
    get(storage.connect());
    QueryLog.QUERIES.clear();
  }

  @AfterEach
  void stop() {
    journal.close();
  }

  private long requests(String pattern) {
    return QueryLog.QUERIES.stream()
        .filter(cql -> cql.contains(keyspace + "."))
        .filter(Pattern.compile(pattern).asPredicate())
        .count();
  }

  private static CompletionStage<Void> write(Writer<EventRow> writer, String id) {
    return writer.write(id, completedFuture(List.of(Batch.ofFillers(id, 1, 1))));
  }

  private List<Writer<EventRow>> startWriters(int count) {
    List<Writer<EventRow>> writers =
        Stream.generate(() -> Sweeper.newWriter(storage)).limit(count).toList();
    writers.stream()
        .map(writer -> write(writer, writer.id().toString()))
        .toList()
        .forEach(written -> get(written));
    return writers;
  }

  private boolean haveAllEnded() {
    return get(storage.readWriters(1)).stream().allMatch(writer -> writer.end().isPresent());
  }

  @Test
  @Tag("slow")
  void writersThatStartAndEndTogetherShareConditionalWrites() {
    List<Writer<EventRow>> writers = startWriters(30);
    writers.stream().map(writer -> writer.end()).toList().forEach(ended -> get(ended));

    assertThat(get(storage.readWriters(1)))
        .extracting(RegisteredWriter::id)
        .containsExactlyInAnyOrderElementsOf(writers.stream().map(Writer::id).toList());
    assertThat(haveAllEnded()).isTrue();
    assertThat(requests("writers .* IF ")).isLessThan(15);
  }

  @Test
  @Tag("slow")
  void crashedWritersShareAScanAndLeaveTheOffsets() {
    journal.stop(); // Its own sweeps would count, too.

    startWriters(20).forEach(writer -> WriterLogs.awaitSettled(storage, writer.id()));
    Sweeper.sweepUntil(storage, Duration.ofHours(1), this::haveAllEnded);

    assertThat(requests("streams WHERE token")).isEqualTo(16);
    startWriters(1);
    assertThat(get(Feed.get(journal.system(), "holdfast").find(FeedOffset.now())))
        .asString()
        .matches("\\w+:22:21\\.\\d");
  }

  @Test
  void aSweepReadsStreamsTogether() {
    journal.stop();
    Writer<EventRow> writer = Sweeper.newWriter(storage);
    IntStream.range(0, 400)
        .mapToObj(i -> write(writer, "s" + i))
        .toList()
        .forEach(written -> get(written));
    // Batches that were unanswered when the log's last row was made are inspected one by one.
    get(write(writer, "last"));
    WriterLogs.awaitSettled(storage, writer.id());
    QueryLog.QUERIES.clear();
    Sweeper.sweepUntil(storage, Duration.ofHours(1), this::haveAllEnded);

    assertThat(requests("\\.(events|unlogged_batches) ")).isBetween(50L, 100L);
  }

  @Test
  void aNodeReadsEndedWritersOnlyWhenAReaderNeedsThem() {
    journal.store("a", 1, "x");
    journal.stop();
    await().until(this::haveAllEnded);
    new RetiredWriters(CASSANDRA.session(), keyspace).addEmpty(120);
    get(new SuspectedWriters(storage, Clocks.system()).look());
    try (JournalSystem later = JournalSystem.start(CASSANDRA, keyspace, "")) {
      FeedOffset now = get(Feed.get(later.system(), "holdfast").find(FeedOffset.now()));
      later.replay("a");
      later.store("a", 2, "x");
      assertThat(sequenceNrs(later, now))
          .as("after a row that names the first log")
          .containsExactly(2L);
      assertThat(sequenceNrs(journal, FeedOffset.beginning())).containsExactly(1L, 2L);

      CASSANDRA
          .session()
          .execute("DELETE FROM %s.writers WHERE bucket = 0 AND number = 50".formatted(keyspace));
      WriterListReader list = new WriterListReader(storage, ended -> {}, () -> {}, () -> {});
      get(list.read());
      assertThat(list.known().living()).extracting(RegisteredWriter::number).containsExactly(122L);
      assertThat(
              failure(new EarlierWriters(storage, list.known()).readAll(), DamageException.class))
          .hasMessageContaining("entry 50");
    }
  }

  private static List<Long> sequenceNrs(JournalSystem node, FeedOffset from) {
    Reader reader = Reader.of(node);
    return reader.all(
        reader.journal().currentAllEvents(FeedFilter.all(), from).map(event -> event.sequenceNr()));
  }

  @Test
  void oneReadShowsWhichLogsMayHaveGrown() {
    journal.stop();
    List<Writer<EventRow>> writers = startWriters(3);
    for (Writer<EventRow> writer : writers) {
      WriterLogs.awaitSettled(storage, writer.id());
    }
    WriterListReader list = new WriterListReader(storage, ended -> {}, () -> {}, () -> {});
    await()
        .until(() -> {
          writers.forEach(writer -> get(writer.maintain()));
          return growing(list).isEmpty();
        });
    get(write(writers.get(0), "more"));
    await().until(() -> growing(list).equals(List.of(writers.get(0).id())));

    QueryLog.QUERIES.clear();
    get(list.read());
    assertThat(requests("writers")).isEqualTo(1);
  }

  /** A log with one batch and its marker ends at 3. */
  private static List<UUID> growing(WriterListReader list) {
    get(list.read());
    return list.known().living().stream()
        .filter(writer -> !writer.isIdleAt(3))
        .map(RegisteredWriter::id)
        .toList();
  }
}
