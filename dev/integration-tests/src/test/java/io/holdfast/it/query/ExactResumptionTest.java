// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.summary.Summarizer;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * After a crash or a freeze, a query resumes at each offset without a repeat, although claims log
 * batches again.
 */
@Tag("feed")
class ExactResumptionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final String keyspace = KEYSPACES.empty();
  private final CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
  private JournalSystem surviving;
  private JournalSystem crashing;
  private CassandraStorage storage;
  private Reader reader;
  private UUID writer;

  @BeforeEach
  void storeTheFirstEvent() {
    surviving =
        JournalSystem.start(CASSANDRA, keyspace, "holdfast.advanced.feed.settle-delay = 100 ms");
    storage = new CassandraStorage(surviving.system());
    get(storage.connect());
    reader = Reader.of(surviving);
    crashing = JournalSystem.start(CASSANDRA, keyspace, gate.settings() + WriterLogs.NO_VOIDING);
    crashing.write(event(1));
    writer = get(storage.readWriter(1)).orElseThrow().id();
    WriterLogs.awaitSettled(storage, writer);
  }

  @AfterEach
  void stop() {
    gate.kill();
    crashing.close();
    surviving.close();
    gate.close();
  }

  @Test
  void aClaimRepeatsNoEventOfTheLastRow() {
    Offset caughtUp = crashAndCatchUp();
    surviving.replay("Cart|1");
    surviving.write(event(3));

    assertThat(Reader.sequenceNrs(after(caughtUp))).containsExactly(3L);
    assertThat(reader.all(reader.journal().currentEventsBySlices("Cart", 0, 1023, caughtUp)))
        .hasSize(1);
    assertThat(after(caughtUp).get(0).offset().toString())
        .as("an offset after the adoption")
        .doesNotContain("@");
  }

  @Test
  @Tag("slow")
  void aWriterThatWakesAndVoidsItsEntryCausesNoRepeat() throws IOException {
    long end = get(storage.readLogEnd(writer));
    gate.holdRequests(CqlRequest.FENCE_READ);
    crashing.send(event(2));
    await()
        .until(() ->
            gate.heldAnswers() > 0
                && get(storage.readBatch("Cart|1", 2)).isPresent()
                && get(storage.readLogEnd(writer)) > end);
    Offset caughtUp = catchUp();

    surviving.replay("Cart|1");
    gate.releaseAnswers();
    await()
        .until(() ->
            get(storage.readLog(writer, end)).stream()
                .anyMatch(row -> row.voided().containsKey(end)));
    surviving.write(event(3));

    assertThat(Reader.sequenceNrs(after(caughtUp))).containsExactly(3L);
    assertThat(Reader.sequenceNrs(after(Offset.noOffset()))).containsExactly(1L, 2L, 3L);
  }

  @Test
  @Tag("slow")
  void rangesThatAreMergedAfterACrashRepeatNoEvent() {
    Offset caughtUp = crashAndCatchUp();
    int slice = FeedFilter.sliceOf("Cart|1");
    FeedOffset merged =
        FeedOffset.merge(
            Map.of(
                new FeedFilter.SliceRange(0, slice),
                caughtUp,
                new FeedFilter.SliceRange(slice + 1, 1023),
                Offset.noOffset()));
    List<String> events = new CopyOnWriteArrayList<>();
    surviving.store("Cart|2", 1, "before the merge");
    var read =
        reader
            .journal()
            .eventsBySlices("Cart", 0, 1023, merged)
            .take(2)
            .runForeach(
                one -> events.add(one.persistenceId() + "@" + one.sequenceNr()),
                surviving.system());
    await().until(() -> !events.isEmpty());

    surviving.replay("Cart|1");
    surviving.write(event(3));

    get(read);
    assertThat(events).containsExactly("Cart|2@1", "Cart|1@3");
  }

  @Test
  @Tag("slow")
  void aClosingAndFurtherClaimsRepeatNoEvent() {
    Offset caughtUp = crashAndCatchUp();
    Sweeper.sweepUntil(
        storage,
        Duration.ofHours(1),
        () -> get(storage.readWriter(1)).orElseThrow().end().isPresent());
    get(Sweeper.newWriter(storage).recover("Cart|1"));
    surviving.replay("Cart|1");
    surviving.write(event(3));

    assertThat(Reader.sequenceNrs(after(caughtUp))).containsExactly(3L);
  }

  @Test
  @Tag("slow")
  void anEntryThatArrivesAfterItsAdoptionIsNoRepeat() throws IOException {
    gate.holdRequests(CqlRequest.LOG_WRITE);
    crashing.send(event(2));
    await().until(() -> gate.heldAnswers() > 0 && get(storage.readBatch("Cart|1", 2)).isPresent());
    get(Sweeper.newWriter(storage).recover("Cart|1"));
    Offset caughtUp = after(Offset.noOffset()).get(1).offset();
    long end = get(storage.readLogEnd(writer));
    gate.releaseAnswers();
    await().until(() -> get(storage.readLogEnd(writer)) > end);
    surviving.replay("Cart|1");
    surviving.write(event(3));

    assertThat(Reader.sequenceNrs(after(caughtUp))).containsExactly(3L);
  }

  @Test
  @Tag("slow")
  void anEventThatTheReaderHasRuledOutComesWithItsAdoption() throws IOException {
    gate.holdRequests(CqlRequest.EVENT_WRITE.of("Cart|1"));
    long end = get(storage.readLogEnd(writer));
    crashing.send(event(2));
    await().until(() -> gate.heldAnswers() > 0 && get(storage.readLogEnd(writer)) > end);
    assertThat(after(Offset.noOffset())).hasSize(1);
    gate.refuse(CqlRequest.LOG_WRITE.or(CqlRequest.CONTEST));
    gate.releaseAnswers();
    await().until(() -> get(storage.readBatch("Cart|1", 2)).isPresent());
    gate.kill();
    surviving.replay("Cart|1");

    assertThat(Reader.sequenceNrs(after(FeedOffset.parse("2:1." + (end + 1))))).containsExactly(2L);
  }

  @Test
  @Tag("slow")
  void aDeletedAdoptionNeitherRepeatsNorExpires() {
    Offset caughtUp = crashAndCatchUp();
    surviving.replay("Cart|1");
    surviving.store("Other|1", 1, "untagged");
    UUID adopter = get(storage.readWriter(2)).orElseThrow().id();
    long rows = WriterLogs.awaitSettled(storage, adopter).size();
    get(new Summarizer(storage, LogQueries.of(storage), Runnable::run).extend(adopter, rows));
    WriterLogs.deleteAll(storage);
    assertThat(get(storage.readLog(adopter, 1))).isEmpty();

    assertThat(after(caughtUp)).isEmpty();
  }

  private Offset crashAndCatchUp() {
    gate.holdRequests(CqlRequest.marker());
    crashing.write(event(2));
    await().until(() -> gate.heldAnswers() == 1);
    gate.kill();
    return catchUp();
  }

  private Offset catchUp() {
    return FeedOffset.parse(after(Offset.noOffset()).get(1).offset().toString());
  }

  private List<EventEnvelope> after(Offset offset) {
    return reader.all(reader.journal().currentEventsByTag("carts", offset));
  }

  private static AtomicWrite event(long sequenceNr) {
    return JournalSystem.atomic(
        List.of(
            JournalSystem.event(
                "Cart|1", sequenceNr, new Tagged(new TestEvent("added"), Set.of("carts")))));
  }
}
