// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.common.WaitListener;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.WriterList;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.metrics.HoldfastMetrics;
import io.holdfast.testkit.CassandraExtension;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.stream.Attributes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The feed gets past the last rows of a writer that cannot settle them. */
@Tag("feed")
class OpenRowsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final FeedFilter ALL = FeedFilter.all();

  private final String keyspace = KEYSPACES.empty();
  private final CqlGate readerGate = CqlGate.start(CASSANDRA.contactPoint());
  private final CqlGate writerGate = CqlGate.start(CASSANDRA.contactPoint());
  private final CqlGate fenceGate = CqlGate.start(writerGate.address());
  private JournalSystem reading;
  private JournalSystem writing;
  private CassandraStorage storage;
  private Reader reader;
  private UUID writer;

  @BeforeEach
  void storeTheFirstEvent() {
    reading =
        JournalSystem.start(
            CASSANDRA,
            keyspace,
            readerGate.settings()
                + "holdfast { advanced.feed.settle-delay = 100 ms, feed.settle-timeout = 6 s }");
    storage = new CassandraStorage(reading.system());
    get(storage.connect());
    reader = Reader.of(reading);
    writing =
        JournalSystem.start(CASSANDRA, keyspace, fenceGate.settings() + WriterLogs.NO_VOIDING);
    writing.store("Order|s", 1, "one");
    writer = get(storage.readWriter(1)).orElseThrow().id();
    WriterLogs.awaitSettled(storage, writer);
  }

  @AfterEach
  void stop() {
    fenceGate.kill();
    writerGate.kill();
    writing.close();
    reading.close();
    assertAll(readerGate::close, fenceGate::close, writerGate::close);
  }

  @Test
  void aReaderResumesWithinARowAfterTheEndOfAClosedLog() throws IOException {
    writerGate.holdRequests(CqlRequest.LOG_WRITE);
    fenceGate.holdAnswers(CqlRequest.FENCE_READ);
    Supplier<JournalSystem.Written> batch =
        writing.send(JournalSystem.atomic("Order|s", 2, "two", "three"));
    await().until(() -> writerGate.heldAnswers() > 0 && fenceGate.heldAnswers() > 0);
    CompletableFuture<Long> end = new CompletableFuture<>();
    CassandraStorage slowCloser =
        new CassandraStorage(reading.system()) {
          @Override
          public CompletionStage<Boolean> closeLog(UUID id, long number, long at, Instant now) {
            end.complete(at);
            return new CompletableFuture<>();
          }
        };
    Sweeper.sweepUntil(slowCloser, Duration.ofHours(1), end::isDone);
    writerGate.releaseAnswers();
    fenceGate.releaseAnswers();
    assertThat(batch.get().stored()).containsExactly(2L, 3L);
    WriterLogs.awaitSettled(storage, writer);
    FeedOffset afterTwo = offset(current(ALL, FeedOffset.beginning()).get(1));
    assertThat(afterTwo.toString()).as("within the late row").endsWith("@1.0.2");
    get(storage.closeLog(writer, 1, get(end), Instant.now()));
    reading.store("Order|later", 1, "later");

    assertThat(texts(current(ALL, afterTwo))).containsExactly("three", "later");
  }

  @Test
  @Tag("slow")
  void aRebuildDoesNotGoBackForARevokedStream() {
    rebuildAfterARevocation(50);
  }

  @Test
  @Tag("exhaustive")
  void aRebuildDoesNotGoBackInMoreStreamsThanItRemembers() {
    rebuildAfterARevocation(10_200);
  }

  private void rebuildAfterARevocation(int others) {
    for (int from = 0; from < others; from += 50) {
      IntStream.range(from, from + 50)
          .mapToObj(i -> writing.send(JournalSystem.atomic("Order|" + i, 1, "placed " + i)))
          .toList()
          .forEach(written -> assertThat(written.get().stored()).hasSize(1));
    }
    WriterLogs.awaitSettled(storage, writer);
    writerGate.holdRequests(CqlRequest.EVENT_WRITE.of("Order|s"));
    long end = get(storage.readLogEnd(writer));
    writing.send(JournalSystem.atomic("Order|s", 2, "never stored"));
    await().until(() -> writerGate.heldAnswers() == 1 && get(storage.readLogEnd(writer)) > end);
    writerGate.kill();
    assertThat(current(ALL, FeedOffset.beginning())).hasSize(others + 1);
    assertThat(get(storage.readRevocations(writer, "Order|s"))).isNotEmpty();

    MeterRegistry meters = new SimpleMeterRegistry();
    HoldfastMetrics.get(reading.system()).bindTo(meters);
    List<String> rebuilt = texts(current(ALL, FeedOffset.streamsFirst()));

    assertThat(List.of(rebuilt.size(), Set.copyOf(rebuilt).size())).containsOnly(others + 1);
    assertThat(meters.get("holdfast.feed.duplicates").counter().count()).as("filtered").isZero();
  }

  /** The last row has an entry without its event, and after it an acknowledged one. */
  @Test
  @Tag("slow")
  void allAcknowledgedEventsAreReadableWhileNoWriteSucceeds() throws IOException {
    writing.store("Order|other", 1, "before");
    WriterLogs.awaitSettled(storage, writer);
    writerGate.holdRequests(CqlRequest.EVENT_WRITE.of("Order|s"));
    fenceGate.holdAnswers(CqlRequest.FENCE_READ);
    writing.send(JournalSystem.atomic("Order|ahead", 1, "ahead", "too"));
    await().until(() -> fenceGate.heldAnswers() > 0);
    Supplier<JournalSystem.Written> slow = writing.send(JournalSystem.atomic("Order|s", 2, "slow"));
    await().until(() -> writerGate.heldAnswers() > 0);
    Supplier<JournalSystem.Written> beside =
        writing.send(JournalSystem.atomic("Order|other", 2, "beside"));
    await().until(() -> get(storage.readBatch("Order|other", 2)).isPresent());
    fenceGate.releaseAnswers();
    assertThat(beside.get().stored()).containsExactly(2L);
    readerGate.refuse(request -> !request.cql().startsWith("SELECT"));
    List<String> acknowledged = List.of("one", "before", "ahead", "too", "beside");
    List<EventEnvelope<TestEvent>> followed = new CopyOnWriteArrayList<>();
    reader.follow(reader.journal().allEvents(ALL, FeedOffset.beginning()), followed);

    assertThat(current(ALL.entityType("Unrelated"), FeedOffset.beginning())).isEmpty();
    List<EventEnvelope<TestEvent>> all = current(ALL, FeedOffset.beginning());
    assertThat(texts(all)).isEqualTo(acknowledged);
    assertThat(texts(current(ALL, FeedOffset.streamsFirst())))
        .containsExactlyInAnyOrderElementsOf(acknowledged);
    await().until(() -> texts(followed).equals(acknowledged));
    FeedOffset now = get(Feed.get(reading.system(), "holdfast").find(FeedOffset.now()));
    assertThat(current(ALL, now)).isEmpty();
    FeedOffset merged = FeedOffset.parse("slices:0-511:1@@512-1023:2:1.1");
    List<EventEnvelope<TestEvent>> ofMerged = current(ALL, merged);
    assertThat(texts(ofMerged)).containsExactlyInAnyOrderElementsOf(acknowledged);
    assertThat(current(ALL, offset(all.get(4)))).isEmpty();

    writerGate.releaseAnswers();
    assertThat(slow.get().stored()).containsExactly(2L);
    writing.store("Order|s", 3, "last");
    assertThat(texts(current(ALL, now))).containsExactly("slow", "last");
    assertThat(texts(current(ALL, offset(all.get(4))))).containsExactly("slow", "last");
    assertThat(texts(current(ALL, offset(ofMerged.get(4))))).containsExactly("slow", "last");
    await().until(() -> texts(followed).contains("last"));
    assertThat(texts(followed))
        .containsExactly("one", "before", "ahead", "too", "beside", "slow", "last");
  }

  @Test
  @Tag("slow")
  void aFollowingRebuildWaitsForTheClaimOfALastBatchInDoubt() {
    dieBeforeTheMarker("Order|s", 2, "two", "three");
    get(
        storage.revoke(
            writer,
            Map.of("Order|s", get(storage.readOwnership("Order|s")).orElseThrow().epoch())));
    readerGate.refuse(CqlRequest.REVOCATION.of("Order|s"));
    List<EventEnvelope<TestEvent>> followed = new CopyOnWriteArrayList<>();
    CompletableFuture<String> cause = new CompletableFuture<>();
    WaitListener waits = (text, interval) -> cause.complete(text);
    reader.follow(
        reader
            .journal()
            .<TestEvent>allEvents(ALL, FeedOffset.streamsFirst())
            .addAttributes(Attributes.none().and(waits)),
        followed);
    await()
        .until(() -> Measurements.get(reading.system()).recentProblems().containsKey("feed-stuck"));
    assertThat(get(cause)).contains("stream 'Order|s' has been claimed");

    readerGate.refuse(request -> false);
    reading.replay("Order|s");

    await().untilAsserted(() -> assertThat(texts(followed)).containsExactly("one", "two", "three"));
  }

  @Test
  void aFilterSkipsADamagedEventOfTheLastRow() {
    dieBeforeTheMarker("Order|damaged", 1, "damaged", "intact");
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s.events SET header = 0x0100 WHERE persistence_id = 'Order|damaged' AND partition_nr = 0 AND seq_nr = 1"
                .formatted(keyspace));
    reading.store("Order|later", 1, "later");

    for (FeedOffset from : List.of(FeedOffset.beginning(), FeedOffset.streamsFirst())) {
      assertThat(texts(current(ALL.exceptStream("Order|damaged"), from)))
          .containsExactlyInAnyOrder("one", "later");
    }
    assertThatThrownBy(() -> current(ALL, FeedOffset.beginning()))
        .hasMessageContaining("Order|damaged");
  }

  @Test
  @Tag("slow")
  void aReaderThatDoesNotAdvanceSaysSo() {
    UUID other = CassandraStorage.newWriterId();
    get(new WriterList(storage).register(other, Instant.now()));
    get(
        storage.insertLogRow(
            other,
            new LogRow(
                1, List.of(), 1, Map.of(), Map.of(writer, 99L), List.of(), 1, Instant.now())));
    reader.follow(
        reader.journal().allEvents(ALL, FeedOffset.beginning()), new CopyOnWriteArrayList<>());

    await()
        .untilAsserted(() ->
            assertThat(Measurements.get(reading.system()).recentProblems().get("feed-stuck"))
                .contains(
                    "row %s of the log of writer %s"
                        .formatted(get(storage.readLogEnd(writer)), writer)));
  }

  @Test
  void aRowIsSentWhileTheMarkerBeforeItIsInFlight() throws IOException {
    Supplier<JournalSystem.Written> third = overtakeAMarker();

    writerGate.releaseAnswers();
    assertThat(third.get().stored()).containsExactly(3L);
    assertThat(texts(current(ALL, FeedOffset.beginning()))).containsExactly("one", "two", "three");
  }

  @Test
  void aWriterMayDieWithAHoleBeforeItsLastRow() {
    overtakeAMarker();
    writerGate.kill();
    long hole = get(storage.readLogEnd(writer));
    List<EventEnvelope<TestEvent>> before = current(ALL, FeedOffset.beginning());
    assertThat(texts(before)).containsExactly("one", "two");

    assertThat(reading.replay("Order|s").texts()).containsExactly("one", "two", "three");
    reading.store("Order|s", 4, "four");
    assertThat(texts(current(ALL, offset(before.get(1))))).containsExactly("three", "four");

    Instant sent = get(storage.readLog(writer, hole + 1)).get(0).loggedAt();
    LogRow late = new LogRow(hole, List.of(), hole, Map.of(), Map.of(), List.of(), hole, sent);
    get(storage.insertLogRow(writer, late));
    assertThat(texts(current(ALL, offset(before.get(1))))).containsExactly("three", "four");
  }

  /** Holds the marker after the second event, until the third one and its log row are stored. */
  private Supplier<JournalSystem.Written> overtakeAMarker() {
    writerGate.holdRequests(CqlRequest.marker());
    writing.store("Order|s", 2, "two");
    await().until(() -> writerGate.heldAnswers() == 1);
    long marker = get(storage.readLogEnd(writer));

    Supplier<JournalSystem.Written> third =
        writing.send(JournalSystem.atomic("Order|s", 3, "three"));
    await().until(() -> get(storage.readLog(writer, marker + 1)), rows -> !rows.isEmpty());
    await().until(() -> get(storage.readBatch("Order|s", 3)).isPresent());
    assertThat(get(storage.readLogEnd(writer))).isEqualTo(marker);
    return third;
  }

  private void dieBeforeTheMarker(String stream, long first, String... texts) {
    writerGate.holdRequests(CqlRequest.marker());
    writing.store(stream, first, texts);
    await().until(() -> writerGate.heldAnswers() == 1);
    writerGate.kill();
  }

  private List<EventEnvelope<TestEvent>> current(FeedFilter filter, FeedOffset from) {
    return reader.all(reader.journal().currentAllEvents(filter, from));
  }

  private static FeedOffset offset(EventEnvelope<TestEvent> event) {
    return FeedOffset.parse(event.offset().toString());
  }

  private static List<String> texts(List<EventEnvelope<TestEvent>> events) {
    return events.stream().map(event -> event.getEvent().text()).toList();
  }
}
