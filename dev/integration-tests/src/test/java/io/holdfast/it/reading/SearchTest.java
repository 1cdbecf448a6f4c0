// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventSearch;
import io.holdfast.eventstore.EventSearch.Page;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TenantStore;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.InMemoryEventStore;
import io.opentelemetry.api.OpenTelemetry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A search finds each event of its times once, wherever that was logged, and reads little else. */
class SearchTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Paid(int cents) {}

  private static final EventSerializer SERIALIZER =
      JsonEventSerializer.lossless()
          .register(Paid.class)
          .upcaster(
              "Settled", 1, Set.of("Paid"), old -> List.of(new JsonEvent("Paid", 1, old.payload())))
          .upcaster(
              "Broken",
              1,
              Set.of(),
              old -> {
                throw new IllegalStateException("no way");
              })
          .build();

  private final String keyspace = KEYSPACES.empty();
  private final CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
  private final TestCluster cluster = start(gate.settings());
  private final EventStore store = cluster.store(0);
  private final CassandraStorage storage =
      CassandraStorage.of(cluster.node(0).system(), "holdfast");
  private final Instant begin = tick();

  private TestCluster start(String settings) {
    TestCluster started =
        TestCluster.start(
            CASSANDRA, keyspace, 1, settings, builder -> builder.serializer(SERIALIZER));
    get(started.store(0).ready());
    return started;
  }

  @AfterEach
  void stop() {
    cluster.close();
    gate.close();
  }

  /** A time after all earlier events, and not after any later one. */
  private static Instant tick() {
    Instant next = Instant.ofEpochMilli(System.currentTimeMillis() + 1);
    await().pollInterval(Duration.ofMillis(1)).until(() -> Instant.now().isAfter(next));
    return next;
  }

  private static CompletionStage<?> append(EventStore to, String stream, int events) {
    return to.appendBatch(
        AppendBatchInput.of(stream, Collections.nCopies(events, NewEvent.of(new Paid(1)))));
  }

  private void appendBatches(String stream, int batches) {
    IntStream.range(0, batches).forEach(i -> get(append(store, stream, 2)));
  }

  private List<Page> pages(EventSearch search, EventStore in) {
    return get(search.pages(in).runWith(Sink.seq(), cluster.node(0).system()));
  }

  private static List<String> names(List<Page> pages) {
    return pages.stream()
        .flatMap(page -> page.events().stream())
        .map(event -> event.streamId() + event.version())
        .toList();
  }

  private List<String> inLogs(EventSearch search, EventStore in) {
    List<Page> pages = pages(search, in);
    assertThat(pages).allSatisfy(page -> assertThat(page.scanReason()).isEmpty());
    return names(pages);
  }

  private UUID firstWriter() {
    return get(storage.readWriters(1)).get(0).id();
  }

  private void execute(String cql, Object... values) {
    CASSANDRA.session().execute(cql.replace("KEYSPACE", keyspace), values);
  }

  /** As if an hour had passed before each row of the log since a time. */
  private void stretchLog(Instant since) {
    for (LogRow row : WriterLogs.awaitSettled(storage, firstWriter())) {
      if (!row.loggedAt().isBefore(since)) {
        execute(
            "UPDATE KEYSPACE.commit_log USING TIMESTAMP 2 SET logged_at = ? WHERE writer_id = ? AND bucket = 0 AND position = ?",
            since.plus(Duration.ofHours(row.position())),
            firstWriter(),
            row.position());
      }
    }
  }

  @Test
  void selectsByTimeTypeTagAndCorrelationId() {
    for (EventStore one :
        List.of(store, InMemoryEventStore.builder().serializer(SERIALIZER).start())) {
      EventMetadata checkout = EventMetadata.empty().withCorrelationId("checkout");
      get(append(one, "a", 1));
      Instant from = tick();
      get(one.append(AppendEventInput.of("a", NewEvent.of(new Paid(5)).withMetadata(checkout))));
      get(
          one.append(
              AppendEventInput.of(
                  "b", NewEvent.of("Settled", Map.of("cents", 7)).withTags("gift"))));
      get(one.append(AppendEventInput.of("c", "Broken", Map.of())));
      get(
          one.append(
              AppendEventInput.of("d", NewEvent.of("Mailed", Map.of()).withMetadata(checkout))));
      get(append(one, "deleted", 2));
      get(one.deleteStream("deleted", ExpectedVersion.any()));
      EventSearch search = EventSearch.between(from, tick());
      get(append(one, "a", 1));

      assertThat(inLogs(search, one)).containsExactly("a2", "b1", "d1");
      assertThat(names(pages(search.inAllStreams(), one)))
          .containsExactlyInAnyOrder("a2", "b1", "d1");
      assertThat(inLogs(search.type("Paid"), one)).containsExactly("a2", "b1");
      assertThat(inLogs(search.tag("gift"), one)).containsExactly("b1");
      assertThat(inLogs(search.correlationId("checkout"), one)).containsExactly("a2", "d1");
      assertThat(inLogs(search.correlationId("checkout").type("Mailed"), one))
          .containsExactly("d1");
      assertThat(get(search.readPage(one)).unreadable())
          .extracting(UnreadableEventException::type)
          .containsExactly("Broken");
      assertThat(failure(search.continueFrom("1-l").readPage(one), RejectedException.class))
          .hasMessageContaining("begin again");
    }
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void findsSlowWritesWithoutReadingTheRestOfTheLog() throws Exception {
    appendBatches("before", 100);
    Instant from = tick();
    gate.holdRequests(CqlRequest.EVENT_WRITE.of("batch").or(CqlRequest.EVENT_WRITE.of("single")));
    CompletionStage<?> batch = append(store, "batch", 2);
    await().until(() -> gate.heldAnswers() == 1);
    CompletionStage<?> single = append(store, "single", 1); // It gets a void entry first.
    await().until(() -> gate.heldAnswers() == 2);
    Instant to = tick();
    appendBatches("meanwhile", 5);
    gate.releaseAnswers();
    get(batch);
    get(single);
    appendBatches("after", 100);
    stretchLog(to);

    List<Page> pages = pages(EventSearch.between(from, to), store);

    assertThat(names(pages)).containsExactlyInAnyOrder("batch1", "batch2", "single1");
    assertThat(pages.stream().mapToInt(Page::examined).sum()).isLessThan(30);
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void findsABatchThatAnotherNodeHasLoggedHoursLater() {
    appendBatches("before", 1);
    Instant from;
    try (CqlGate other = CqlGate.start(CASSANDRA.contactPoint())) {
      TestCluster dying =
          start(
              other.settings()
                  + "pekko.coordinated-shutdown.run-by-actor-system-terminate = off\n");
      from = tick();
      other.holdRequests(CqlRequest.marker().or(CqlRequest.LOG_WRITE.of("unlogged")));
      get(append(dying.store(0), "undecided", 2));
      assertThat(append(dying.store(0), "unlogged", 2)).isNotDone();
      await()
          .until(
              () -> other.heldAnswers() > 0 && get(storage.readBatch("unlogged", 2)).isPresent());
      other.kill();
      Stages.end(dying.node(0).system());
    }
    Instant to = tick();
    assertThat(inLogs(EventSearch.between(from, to), store))
        .containsExactly("undecided1", "undecided2");
    appendBatches("after", 5);
    appendBatches("undecided", 1);
    appendBatches("unlogged", 1);
    stretchLog(to);

    assertThat(inLogs(EventSearch.between(from, to), store))
        .containsExactly("undecided1", "undecided2", "unlogged1", "unlogged2");
    EventSearch withAdoptions = EventSearch.between(from, Instant.MAX);
    assertThat(inLogs(withAdoptions, store)).containsOnlyOnce("undecided1", "unlogged1");
    // Earlier releases leave neither notes nor a skew.
    execute("DELETE summary FROM KEYSPACE.writers WHERE bucket = 0 AND number = 1");
    execute(
        "DELETE FROM KEYSPACE.commit_log WHERE writer_id = ? AND bucket = ?",
        get(storage.readWriters(2)).get(0).id(),
        Long.MIN_VALUE);
    assertThat(inLogs(withAdoptions, store)).containsOnlyOnce("undecided1", "unlogged1");
    assertThat(inLogs(EventSearch.between(from, to), store))
        .containsExactly("undecided1", "undecided2", "unlogged1", "unlogged2");
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void findsEventsWhoseTimesAreFarFromThoseOfTheirLog() {
    String old = keyspaceOfLastWeek();
    AtomicReference<Instant> time = new AtomicReference<>();
    InstantSource clock = () -> requireNonNullElse(time.get(), Instant.now());
    List<Integer> hours = List.of(-1, 1, -30, 100);
    try (TestCluster skewed =
        TestCluster.start(
            CASSANDRA,
            old,
            1,
            "",
            builder -> builder.serializer(SERIALIZER).clock(clock.withZone(ZoneOffset.UTC)))) {
      for (int hour : hours) {
        time.set(begin.plus(Duration.ofHours(hour)));
        get(append(skewed.store(0), "at" + hour + "-", 1));
        time.set(null);
        IntStream.range(0, 4).forEach(i -> get(append(skewed.store(0), "usual", 1)));
      }

      for (int hour : hours) {
        Instant from = begin.plus(Duration.ofHours(hour));
        assertThat(inLogs(EventSearch.between(from, from.plusMillis(1)), skewed.store(0)))
            .containsExactly("at" + hour + "-1");
      }
    }
  }

  private String keyspaceOfLastWeek() {
    String name = CASSANDRA.newKeyspaceName();
    try (TestCluster first =
        TestCluster.start(CASSANDRA, name, 1, "", builder -> builder.serializer(SERIALIZER))) {
      get(first.store(0).ready());
    }
    var settings =
        CASSANDRA.session().execute("SELECT name, value FROM " + name + ".settings").all();
    execute("TRUNCATE " + name + ".settings");
    long writeTime = begin.minus(Duration.ofDays(7)).toEpochMilli() * 1_000;
    settings.forEach(row ->
        execute(
            "INSERT INTO " + name + ".settings (name, value) VALUES (?, ?) USING TIMESTAMP ?",
            row.getString(0),
            row.getString(1),
            writeTime));
    return name;
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void readsAllStreamsIfTheLogsMayLackEvents() {
    appendBatches("a", 5);
    EventSearch search = EventSearch.between(begin, tick());
    assertScan(EventSearch.between(Instant.MIN, Instant.MAX), "before the keyspace");

    List<LogRow> log = WriterLogs.awaitSettled(storage, firstWriter());
    WriterLogs.deleteAll(storage);
    assertScan(search, "feed.retention");

    search = EventSearch.between(tick(), Instant.MAX);
    appendBatches("b", 5);
    assertThat(inLogs(search, store)).hasSize(10);
    execute(
        "DELETE FROM KEYSPACE.commit_log WHERE writer_id = ? AND bucket = 0 AND position = ?",
        firstWriter(),
        log.size() + 1L);
    assertScan(search, "lost");

    execute("UPDATE KEYSPACE.settings SET value = 'off' WHERE name = 'feed' IF value = 'on'");
    assertScan(search, "feed is off");
    execute("UPDATE KEYSPACE.settings SET value = 'on' WHERE name = 'feed' IF value = 'off'");
    assertScan(search, "turned on");
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void doesNotBypassAWrapperThatMayHideEvents() {
    appendBatches("a", 1);
    EventSearch search = EventSearch.between(begin, tick());
    EventStore tenant = new TenantStore(store, TenantStore.Loss.ALL);

    for (EventStore wrapper :
        List.of(
            tenant,
            Wrapper.PROXY.around(store),
            TracingEventStore.of(tenant, OpenTelemetry.noop()))) {
      assertThat(failure(search.readPage(wrapper), RejectedException.class))
          .hasMessageContaining("would bypass");
    }
    assertThat(inLogs(search, TracingEventStore.of(store, OpenTelemetry.noop())))
        .containsExactly("a1", "a2");
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void findsAWriteOnceThatWasLoggedAgainOverAThousandRowsLater() throws Exception {
    try (TestCluster patient =
        start(gate.settings() + "holdfast.event-store.append-timeout = 60 s\n")) {
      gate.holdRequests(CqlRequest.EVENT_WRITE.of("slow"));
      CompletionStage<?> slow =
          patient.store(0).append(AppendEventInput.of("slow", "Mailed", Map.of()));
      await().until(() -> gate.heldAnswers() > 0);
      IntStream.range(0, 1_300).forEach(i -> get(append(patient.store(0), "meanwhile", 1)));
      gate.releaseAnswers();
      get(slow);
    }

    assertThat(inLogs(EventSearch.between(begin, tick()).type("Mailed"), store))
        .containsExactly("slow1");
  }

  private void assertScan(EventSearch search, String reason) {
    List<Page> pages = pages(search, store);
    assertThat(names(pages)).hasSize(10).doesNotHaveDuplicates();
    assertThat(pages.get(0).scanReason().orElse("")).contains(reason);
  }

  @Test
  @Tag("slow")
  @Tag("feed")
  void pagesAreBoundedAndContinueWithoutGapsOrRepeats() {
    try (TestCluster other = start("")) {
      for (int i = 0; i < 60; i++) {
        get(append(store, "long", 90));
        get(append(other.store(0), "short-%s-".formatted(i), 90));
        get(
            other
                .store(0)
                .append(AppendEventInput.of("large", "Scanned", "x".repeat(i < 50 ? 100_000 : 1))));
      }
    }
    Instant to = tick();
    EventSearch all = EventSearch.between(begin, to);

    for (EventSearch search : List.of(all, all.inAllStreams())) {
      List<Page> pages = pages(search, store);
      assertThat(names(pages)).hasSize(60 * 181);
      assertThat(Set.copyOf(names(pages))).hasSize(60 * 181);
      assertThat(pages).hasSizeGreaterThan(2).extracting(Page::progress).isSorted().endsWith(1.0);
      assertThat(pages).extracting(Page::searchedTo).isSorted().endsWith(to).containsOnlyOnce(to);
      String cursor = pages.get(0).continueFrom().orElseThrow();
      failure(
          EventSearch.between(begin, tick()).continueFrom(cursor).readPage(store),
          RejectedException.class);
    }
    List<Page> large = pages(all.type("Scanned"), store);
    assertThat(large).hasSize(2);
    assertThat(names(large)).hasSize(60).doesNotHaveDuplicates();
  }
}
