// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads with a query skip the events that the node has seen before and that do not match. */
@Tag("store")
class IndexedReadsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String STREAM = "School|1";
  private static final String SMALL_PARTITIONS =
      "holdfast { cassandra.partition-size = 200, journal.max-batch-size = 200 }\n";

  /** The request for a page of events. */
  private static boolean isPage(CqlGate.Request request) {
    return request.mentions(STREAM)
        && request.cql().matches("SELECT .* FROM .*\\.events .*")
        && !request.cql().contains("writetime");
  }

  record Enrolled(String course) {}

  /** Counts the students of a course, and enrols one more. */
  private static final class Enrolment implements ModelDecider<String, Integer, Enrolled> {
    @Override
    public DecisionModel<Integer> model(String course) {
      return DecisionModel.of(
          EventQuery.types("Enrolled").withTags(course),
          Enrolled.class,
          0,
          (students, event) -> students + 1,
          StatePolicy.immutable());
    }

    @Override
    public List<Enrolled> decide(String course, Integer students) {
      return List.of(new Enrolled(course));
    }

    @Override
    public Set<String> tags(Enrolled event) {
      return Set.of(event.course());
    }
  }

  private final AtomicInteger pages = new AtomicInteger();
  private String keyspace;
  private CqlGate gate;
  private TestCluster cluster;
  private EventStore store;

  private void start(String settings) {
    keyspace = KEYSPACES.empty();
    gate = CqlGate.start(CASSANDRA.contactPoint());
    gate.watch(request -> pages.addAndGet(isPage(request) ? 1 : 0));
    JsonEventSerializer serializer =
        JsonEventSerializer.lossless()
            .register(Enrolled.class)
            .upcaster(
                "Joined",
                1,
                Set.of("Enrolled"),
                event -> List.of(new JsonEvent("Enrolled", 1, event.payload())))
            .build();
    cluster =
        TestCluster.start(
            CASSANDRA,
            keyspace,
            1,
            gate.contactPoint() + settings,
            builder -> builder.serializer(serializer));
    store = cluster.store(0);
  }

  @AfterEach
  void stop() {
    cluster.close();
    gate.close();
  }

  private static AppendBatchInput batch(int first, int last, IntFunction<NewEvent<?>> events) {
    return AppendBatchInput.of(
        STREAM, IntStream.rangeClosed(first, last).mapToObj(events).toList());
  }

  /** Event n belongs to the course n modulo 100, and has a tag of its own. */
  private void enrol(int events, int batchSize) {
    for (int first = 1; first <= events; first += batchSize) {
      get(store.appendBatch(batch(first, first + batchSize - 1, IndexedReadsTest::enrolled)));
    }
  }

  private static NewEvent<?> enrolled(int version) {
    String course = "c" + version % 100;
    return NewEvent.of(new Enrolled(course)).withTags(course, "command:" + version);
  }

  private CompletionStage<ReadStreamResult> read(String tag) {
    return store.readStream(STREAM, ReadStreamOptions.all().matching(EventQuery.tags(tag)));
  }

  private static List<Long> versions(List<StreamDomainEvent<?>> events) {
    return events.stream().map(StreamDomainEvent::version).toList();
  }

  @Test
  void aDecisionAfterTheFirstOneTakesOneRequestAlsoForANewTag() {
    start("");
    enrol(3_000, 1_000);
    NewEvent<?> former = NewEvent.of("Joined", Map.of("course", "c2")).withTags("c2");
    get(store.appendBatch(AppendBatchInput.of(STREAM, List.of(former))));
    CommandService<String, Integer, Enrolled> service = CommandService.of(store, new Enrolment());
    assertThat(get(service.handle(STREAM, "c1")).state()).isEqualTo(31);

    List<String> courses = List.of("c2", "c1", "new", "new");
    List<Integer> students = new ArrayList<>();
    pages.set(0);
    courses.forEach(course -> students.add(get(service.handle(STREAM, course)).state()));

    assertThat(students).containsExactly(32, 32, 1, 2);
    assertThat(pages).hasValue(courses.size());
  }

  @Test
  void noticesEventsThatAreDeletedMeanwhileOrLost() throws IOException {
    start(SMALL_PARTITIONS);
    enrol(600, 150);
    assertThat(get(read("c1")).events()).hasSize(6);

    gate.holdRequests(IndexedReadsTest::isPage);
    CompletionStage<ReadStreamResult> overtaken = read("c7");
    await().until(() -> gate.heldAnswers() == 1);
    gate.holdNoMore();
    get(store.truncateStream(STREAM, 250));
    gate.releaseAnswers();
    assertThat(versions(get(overtaken).events())).containsExactly(307L, 407L, 507L);
    assertThat(get(overtaken).stream().firstVersion()).isEqualTo(250);
    assertThat(get(overtaken).stream().truncatedTo()).isEqualTo(249);

    CASSANDRA
        .session()
        .execute(
            "DELETE FROM %s.events WHERE persistence_id = '%s' AND partition_nr = 1 AND seq_nr = 407"
                .formatted(keyspace, STREAM));
    assertThat(failure(read("c7"), DamagedDataException.class))
        .hasMessageContaining("event 407 of '%s' is missing", STREAM);
    gate.shortenPages(IndexedReadsTest::isPage);
    assertThat(versions(get(read("c8")).events())).containsExactly(308L, 408L, 508L);
  }

  @Test
  @Tag("slow")
  void readsOnlyTheOldestEventsAgainIfTheStreamIsBeyondTheLimit() {
    start("holdfast { cassandra.max-read-bytes = 1 MiB, advanced.page-size = 100 }");
    enrol(6_000, 1_000);
    pages.set(0);
    assertThat(get(read("c1")).events()).hasSize(60);
    int first = pages.getAndSet(0);

    assertThat(get(read("c2")).events()).hasSize(60);

    assertThat(pages.get()).isBetween(first / 10, first / 2);
  }

  @Test
  @Tag("slow")
  void returnsWhatAReadOfAllEventsReturns() {
    start(SMALL_PARTITIONS + "holdfast.advanced.page-size = 60");
    Random random = new Random(Seeds.next());
    IntFunction<NewEvent<?>> events =
        n -> NewEvent.of("T" + random.nextInt(3), "text").withTags(tags(random, 3));
    int version = 0;
    for (int round = 0; round < 12; round++) {
      for (int i = 0; i < 2; i++) {
        int count = 1 + random.nextInt(200);
        AppendBatchInput other = AppendBatchInput.of("Other|1", List.of(events.apply(0)));
        AppendBatchInput own = batch(1, count, events);
        CompletionStage<?> appended =
            round % 4 == 0
                ? store.appendAll(AppendToStreams.of(own, other))
                : store.appendBatch(own);
        get(appended);
        version += count;
      }
      if (round == 7) {
        get(store.truncateStream(STREAM, 1 + random.nextInt(version / 4)));
      } else if (round == 10) {
        get(store.setStreamMetadata(STREAM, StreamMetadata.none().withMaxCount(version * 2L / 3)));
      }
      List<StreamDomainEvent<?>> all = get(store.readStream(STREAM)).events();
      for (int i = 0; i < 8; i++) {
        compare(all, options(random, version), random);
      }
    }
  }

  /** Some tags are frequent, and most are rare. */
  private static Set<String> tags(Random random, int most) {
    Set<String> tags = new HashSet<>();
    for (int i = 1 + random.nextInt(most); i > 0; i--) {
      tags.add("t" + random.nextInt(1 << random.nextInt(8)));
    }
    return tags;
  }

  private static ReadStreamOptions options(Random random, int version) {
    List<EventQuery.Item> items = new ArrayList<>();
    for (int i = random.nextInt(2); i >= 0; i--) {
      Set<String> types = random.nextBoolean() ? Set.of() : Set.of("T" + random.nextInt(3), "T3");
      items.add(new EventQuery.Item(types, random.nextInt(9) == 0 ? Set.of() : tags(random, 2)));
    }
    ReadStreamOptions options =
        ReadStreamOptions.all()
            .matching(new EventQuery(items))
            .fromVersion(random.nextBoolean() ? 1 : 1 + random.nextInt(version))
            .toVersion(random.nextBoolean() ? Long.MAX_VALUE : version - random.nextInt(100));
    return random.nextBoolean() ? options : options.reversed();
  }

  private void compare(List<StreamDomainEvent<?>> all, ReadStreamOptions options, Random random) {
    List<StreamDomainEvent<?>> expected = new ArrayList<>(all);
    expected.removeIf(event ->
        event.version() < options.fromVersion()
            || event.version() > options.toVersion()
            || !options.query().matches(event.type(), event.tags()));
    if (options.reverse()) {
      Collections.reverse(expected);
    }
    List<StreamDomainEvent<?>> found =
        random.nextBoolean()
            ? get(store.streamEvents(STREAM, options).runWith(Sink.seq(), cluster.node(0).system()))
            : readInPages(options.limit(1 + random.nextInt(1 + 2 * expected.size())));
    assertThat(versions(found)).as("%s", options).isEqualTo(versions(expected));
  }

  private List<StreamDomainEvent<?>> readInPages(ReadStreamOptions options) {
    ReadStreamResult page = get(store.readStream(STREAM, options, 20_000));
    List<StreamDomainEvent<?>> events = new ArrayList<>(page.events());
    page.continueFrom()
        .ifPresent(next ->
            events.addAll(
                readInPages(
                    options.reverse() ? options.toVersion(next) : options.fromVersion(next))));
    return events;
  }
}
