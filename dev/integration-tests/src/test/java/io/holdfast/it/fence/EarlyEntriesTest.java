// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.paging.FeedRow;
import io.holdfast.internal.fence.EntryResolver;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.LogSearch;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Log rows that overtake their events, on a Cassandra with the durable settings of the manual. */
@Tag("slow")
@Tag("store")
class EarlyEntriesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String KEYSPACE = "early_entries";

  private static EmbeddedCassandra durable;
  private static CqlGate open;
  private static JournalSystem reading;
  private static CassandraStorage storage;

  private final String type = "T" + UUID.randomUUID().toString().replace("-", "");
  private final String id = type + "|slow";
  private final CqlGate gate = CqlGate.start(durable.contactPoint());
  private JournalSystem writing;
  private UUID writer;

  @BeforeAll
  static void startCassandra() {
    durable =
        TestConfig.patient(EmbeddedCassandra.builder())
            .disposable()
            .setting("commitlog_sync", "group")
            .setting("commitlog_sync_group_window", "1ms")
            .setting("concurrent_writes", "128")
            .start();
    open = CqlGate.start(durable.contactPoint());
    reading = start(open, "");
    storage = new CassandraStorage(reading.system());
    get(storage.connect());
  }

  private static JournalSystem start(CqlGate through, String settings) {
    return JournalSystem.start(
        CASSANDRA,
        KEYSPACE,
        through.settings() + settings + "holdfast.advanced.feed.settle-delay = 200 ms\n");
  }

  @AfterAll
  static void stopCassandra() {
    reading.close();
    open.close();
    durable.close();
  }

  /** With {@code NO_VOIDING}, a held event leaves the log as a frozen writer does. */
  private void writeTheFirstEvent(String settings) {
    writing = start(gate, settings);
    writing.store(id, 1, "1");
    writer = get(storage.readBatch(id, 1)).orElseThrow().writer();
    await().until(() -> isAcknowledged(1));
  }

  @AfterEach
  void stopWriting() throws IOException {
    gate.releaseAnswers();
    writing.close();
    gate.close();
  }

  @Test
  void aSlowEventHoldsUpNoOtherStream() throws IOException {
    writeTheFirstEvent("");
    Supplier<JournalSystem.Written> slow = sendUntilLogged();

    writing.store(type + "|quick", 1, "1");
    List<FeedRow> before = read(FeedOffset.beginning());
    assertThat(names(before)).containsExactly("slow 1", "quick 1");

    gate.releaseAnswers();
    assertThat(slow.get().stored()).containsExactly(2L);
    assertThat(names(read(before.get(1).offset()))).containsExactly("slow 2");
    await().until(() -> isAcknowledged(2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEventThatAReaderHasPassedIsNotAcknowledgedAndStillDelivered(boolean isVoidForItsWriter)
      throws IOException {
    writeTheFirstEvent(isVoidForItsWriter ? "" : WriterLogs.NO_VOIDING);
    // The marker would tell the reader that the entry is void.
    Supplier<JournalSystem.Written> slow =
        sendUntilLogged(CqlRequest.EVENT_WRITE.of(id).or(CqlRequest.marker()));
    await().until(() -> gate.heldAnswers() == (isVoidForItsWriter ? 2 : 1));

    List<FeedRow> before = read(FeedOffset.beginning());
    assertThat(names(before)).containsExactly("slow 1");

    gate.releaseAnswers();
    assertThat(slow.get().stored()).isEmpty();
    assertThat(writing.replay(id).texts()).containsExactly("1", "2");
    assertThat(names(read(before.get(0).offset()))).containsExactly("slow 2");
  }

  @Test
  void aReaderOfTheStreamsGetsAnEventThatArrivesAfterItsScan() throws IOException {
    writeTheFirstEvent(WriterLogs.NO_VOIDING);
    Supplier<JournalSystem.Written> slow = sendUntilLogged();
    FeedOffset begin = get(feed().find(FeedOffset.streamsFirst()));
    assertThat(names(read(begin))).containsExactly("slow 1");
    gate.releaseAnswers();
    assertThat(slow.get().stored()).isEmpty();
    assertThat(writing.replay(id).texts()).containsExactly("1", "2");
    FeedOffset afterScan =
        FeedPosition.of(FeedPosition.of(begin).logPositions().orElseThrow().withoutStreams());
    assertThat(names(read(afterScan))).containsExactly("slow 2");
  }

  @Test
  void aReaderFromNowGetsAnEventThatIsStoredAfterItsStart() throws IOException {
    writeTheFirstEvent(WriterLogs.NO_VOIDING);
    Supplier<JournalSystem.Written> slow = sendUntilLogged();
    FeedOffset now;
    try (JournalSystem impatient =
        JournalSystem.start(
            CASSANDRA, KEYSPACE, open.settings() + "holdfast.feed.settle-timeout = 500 ms")) {
      now = get(Feed.get(impatient.system(), "holdfast").find(FeedOffset.now()));
    }

    gate.releaseAnswers();
    assertThat(slow.get().stored()).isEmpty();
    assertThat(writing.replay(id).texts()).containsExactly("1", "2");
    assertThat(names(read(now))).containsExactly("slow 2");
  }

  @Test
  void aWriterMayDieBetweenItsLogRowAndItsEvent() {
    writeTheFirstEvent(WriterLogs.NO_VOIDING);
    sendUntilLogged();
    gate.kill();

    assertThat(reading.replay(id).texts()).containsExactly("1");
    reading.store(id, 2, "other");
    assertThat(names(read(FeedOffset.beginning()))).containsExactly("slow 1", "slow 2");
  }

  @Test
  void theEntryOfAFailedWriteIsVoid() {
    writeTheFirstEvent(WriterLogs.NO_VOIDING);
    gate.timeOut(CqlRequest.EVENT_WRITE.of(id), CqlGate.Side.BEFORE);
    assertThat(writing.write(JournalSystem.atomic(id, 2, "2")).stored()).isEmpty();

    writing.store(type + "|quick", 1, "1");
    assertThat(names(read(FeedOffset.beginning()))).containsExactly("slow 1", "quick 1");
  }

  @Test
  void aReaderThatCannotRevokeWaits() throws IOException {
    writeTheFirstEvent(WriterLogs.NO_VOIDING);
    long position = get(storage.readLogEnd(writer));
    Supplier<JournalSystem.Written> slow = sendUntilLogged();
    LogRow row = get(storage.readLog(writer, position)).get(0);

    open.timeOut(CqlRequest.REVOCATION.of(id), CqlGate.Side.BEFORE);
    assertThat(get(new EntryResolver(storage, true).decide(writer, row.entries().get(0))))
        .isEqualTo(EntryResolver.Verdict.UNREVOKED);
    assertThat(get(new EntryResolver(storage, false).decide(writer, row.entries().get(0))))
        .isEqualTo(EntryResolver.Verdict.MISSING);

    gate.releaseAnswers();
    assertThat(slow.get().stored()).containsExactly(2L);
  }

  /** Sends the second event, which is held back, and waits for its entry. */
  private Supplier<JournalSystem.Written> sendUntilLogged() {
    return sendUntilLogged(CqlRequest.EVENT_WRITE.of(id));
  }

  private Supplier<JournalSystem.Written> sendUntilLogged(Predicate<CqlGate.Request> held) {
    gate.holdRequests(held);
    Supplier<JournalSystem.Written> answer = writing.send(JournalSystem.atomic(id, 2, "2"));
    await()
        .until(() ->
            WriterLogs.read(storage, writer).stream()
                .flatMap(row -> row.entries().stream())
                .anyMatch(entry -> entry.firstSequenceNr() == 2));
    await().until(() -> gate.heldAnswers() > 0);
    assertThat(get(storage.readBatch(id, 2))).isEmpty();
    return answer;
  }

  private boolean isAcknowledged(long sequenceNr) {
    return get(new LogSearch(storage).find(get(storage.readBatch(id, sequenceNr)).orElseThrow()))
        .filter(LogSearch.Found::isAcknowledged)
        .isPresent();
  }

  private static Feed feed() {
    return Feed.get(reading.system(), "holdfast");
  }

  private List<FeedRow> read(FeedOffset from) {
    return get(
        feed()
            .current(FeedFilter.all().entityType(type), from)
            .runWith(Sink.<FeedRow>seq(), reading.system()));
  }

  private List<String> names(List<FeedRow> events) {
    return events.stream()
        .map(event ->
            event.row().persistenceId().substring(type.length() + 1)
                + " "
                + event.row().sequenceNr())
        .toList();
  }
}
