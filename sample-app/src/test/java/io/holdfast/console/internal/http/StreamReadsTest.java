// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.sample.http.LatestEvents;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import java.lang.reflect.Proxy;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers of the API about a store in memory. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamReadsTest {
  private final EventStore store =
      InMemoryEventStore.builder()
          .serializer(
              JsonEventSerializer.lossless()
                  .upcaster("Dropped", 1, Set.of(), event -> List.of())
                  .upcaster(
                      "Broken",
                      1,
                      Set.of("Broken"),
                      event -> {
                        throw new IllegalStateException("broken");
                      })
                  .build())
          .start();
  private ActorSystem<Void> system;

  @BeforeAll
  void start() {
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "reads",
            ConfigFactory.parseString(
                    """
                    pekko.actor.provider = local
                    pekko.coordinated-shutdown.exit-jvm = off
                    """)
                .withFallback(ConfigFactory.load()));
  }

  @AfterAll
  void stop() throws Exception {
    system.terminate();
    Patience.get(system.getWhenTerminated());
  }

  private HttpResponse answer(EventStore store, HttpRequest request) throws Exception {
    Bodies bodies = new Bodies(system, HttpSettings.of(system.settings().config()));
    return Patience.get(
        new StreamRoutes(system, store, bodies, new AppendPlot(system))
            .route()
            .handler(system)
            .apply(request));
  }

  private JsonNode page(String query) throws Exception {
    return json(answer(store, HttpRequest.GET(query)));
  }

  private JsonNode json(HttpResponse response) throws Exception {
    assertThat(response.status().intValue()).isEqualTo(200);
    HttpEntity.Strict body =
        Patience.get(response.entity().toStrict(Patience.LIMIT.toMillis(), system));
    return ApiJson.read(body.getData().toArray());
  }

  @Test
  void aResponseThatHasBegunTellsOfAnUnreadableEvent() throws Exception {
    List<NewEvent<String>> batch =
        List.of(NewEvent.of("Kept", "a".repeat(20_000)), NewEvent.of("Broken", "b"));
    Patience.get(store.appendBatch(AppendBatchInput.of("broken", batch)));

    assertThat(page("/broken").path("continueFrom").asLong()).isEqualTo(2);
    assertThat(answer(store, HttpRequest.GET("/broken?fromVersion=2")).status().intValue())
        .isEqualTo(422);

    HttpResponse asLines =
        answer(
            store,
            HttpRequest.GET("/broken")
                .addHeader(RawHeader.create("Accept", "application/x-ndjson")));
    List<JsonNode> lines =
        Patience.get(asLines.entity().toStrict(Patience.LIMIT.toMillis(), system))
            .getData()
            .utf8String()
            .lines()
            .map(line -> ApiJson.read(line.getBytes(UTF_8)))
            .toList();
    assertThat(lines).hasSize(2);
    assertThat(lines.get(1).at("/problem/detail").asText()).contains("event 2 of stream 'broken'");
  }

  /** K for events that are read as they are, D for those of which an upcaster makes none. */
  @ParameterizedTest
  @CsvSource({
    "KDKKDKK, 3",
    "KKDDDDDKK, 2",
    "DDDDKK, 2",
    "KKDDDD, 2",
    "KKK, 3",
    "KKKK, 3",
    "DDD, 1"
  })
  void pagesLeadToTheEndOfAStreamWhateverUpcastersDrop(String events, int limit) throws Exception {
    String id = "s-" + events;
    List<NewEvent<String>> batch =
        events
            .chars()
            .mapToObj(kind -> NewEvent.of(kind == 'D' ? "Dropped" : "Kept", "a"))
            .toList();
    Patience.get(store.appendBatch(AppendBatchInput.of(id, batch)));
    int pages = (events.length() + limit - 1) / limit;
    for (String reverse : List.of("false", "true")) {
      List<Integer> versions = new ArrayList<>();
      String query = "/%s?limit=%s&reverse=%s".formatted(id, limit, reverse);
      String from = reverse.equals("true") ? "&toVersion=" : "&fromVersion=";
      JsonNode page = page(query);
      for (int i = 1; i <= pages; i++) {
        page.path("events").forEach(event -> versions.add(event.path("version").asInt()));
        assertThat(page.path("continueFrom").isNull())
            .as("end of page %d", i)
            .isEqualTo(i == pages);
        if (i < pages) {
          page = page(query + from + page.path("continueFrom").asLong());
        }
      }
      assertThat(versions).hasSize(events.replace("D", "").length());
    }
  }

  @ParameterizedTest
  @CsvSource({"application/json", "application/x-ndjson"})
  void anOverloadBeforeTheFirstEventIsAProblem(String type) throws Exception {
    EventStore overloaded =
        (EventStore)
            Proxy.newProxyInstance(
                EventStore.class.getClassLoader(),
                new Class<?>[] {EventStore.class},
                (proxy, method, arguments) ->
                    method.getName().equals("streamEvents")
                        ? Source.failed(new OverloadedException("s", "too much at a time"))
                        : method.invoke(store, arguments));
    HttpResponse response =
        answer(overloaded, HttpRequest.GET("/s").addHeader(RawHeader.create("Accept", type)));
    assertThat(response.status().intValue()).isEqualTo(429);
    response.discardEntityBytes(system);
  }

  @ParameterizedTest
  @CsvSource({"application/json", "application/x-ndjson"})
  void sendsNothingAgainUnlessAnEventIsMissingNow(String type) throws Exception {
    String id = "known-" + type.replace('/', '-');
    Patience.get(
        store.appendBatch(
            AppendBatchInput.of(id, List.of(NewEvent.of("A", "a"), NewEvent.of("A", "b")))));
    HttpRequest request = HttpRequest.GET("/" + id).addHeader(RawHeader.create("Accept", type));

    assertThat(status(request, "\"2\"")).isEqualTo(304);
    assertThat(status(request, "\"1\", W/\"2\"")).isEqualTo(304);
    assertThat(status(request, "\"1\"")).isEqualTo(200);
    // The version stays the same, but the events do not.
    Patience.get(store.truncateStream(id, 2));
    assertThat(status(request, "\"2\"")).isEqualTo(200);
  }

  private int status(HttpRequest request, String known) throws Exception {
    HttpResponse response =
        answer(store, request.addHeader(RawHeader.create("If-None-Match", known)));
    response.discardEntityBytes(system);
    return response.status().intValue();
  }

  @Test
  void linesOfAStreamWithoutEventsAreNone() throws Exception {
    HttpResponse response =
        answer(
            store,
            HttpRequest.GET("/none").addHeader(RawHeader.create("Accept", "application/x-ndjson")));
    assertThat(response.status().intValue()).isEqualTo(200);
    HttpEntity.Strict body =
        Patience.get(response.entity().toStrict(Patience.LIMIT.toMillis(), system));
    assertThat(body.getData().isEmpty()).isTrue();
  }

  /** After the first bytes, a failure could only break off the response. */
  @Test
  void aResponseDoesNotBeginBeforeAReadFails() {
    Config config = system.settings().config();
    Duration request =
        config.getDuration("datastax-java-driver.profiles.holdfast.basic.request.timeout");
    assertThat(Answers.EMPTY_LINE.interval())
        .isGreaterThan(config.getDuration("holdfast.cassandra.read-queue-timeout").plus(request))
        .isGreaterThan(config.getDuration("holdfast.event-store.read-timeout"))
        .isLessThan(config.getDuration("pekko.http.server.request-timeout"));
  }

  /** Such as an export of a large store that has few streams with the prefix. */
  @Test
  void beginsAResponseWhileItsLinesAreLookedFor() throws Exception {
    HttpResponse response =
        Patience.get(
            Answers.found(
                system,
                Source.never(),
                new Pieces.Heartbeat(Duration.ofMillis(100), Answers.NEW_LINE)));
    assertThat(response.status().intValue()).isEqualTo(200);
    assertThat(Patience.get(response.entity().getDataBytes().runWith(Sink.head(), system)))
        .isEqualTo(Answers.NEW_LINE);
  }

  /** The store has times with many events, and long times without any. */
  @ParameterizedTest
  @CsvSource({"150, ''", "1000, ''", "3, &category=rare", "50, &type=T1"})
  void pagesLeadToTheBeginningOfTheFeed(int limit, String filter) throws Exception {
    Duration age = Duration.ofDays(900);
    TestClock clock = TestClock.at(Instant.now().minus(age));
    EventStore past = InMemoryEventStore.builder().clock(clock).start();
    List<String> wanted = new ArrayList<>();
    for (int burst = 0; burst < 7; burst++) {
      for (int i = 0; i < 5; i++) {
        String stream = i == 2 ? "rare-1" : "often-" + i;
        List<NewEvent<String>> events = new ArrayList<>();
        for (int j = 0; j <= (i == 2 ? 0 : 40 * burst); j++) {
          NewEvent<String> event = NewEvent.of("T" + burst, "x").withId(burst + "/" + i + "/" + j);
          events.add(event);
          if (filter.isEmpty() || (filter.contains("rare") ? i == 2 : burst == 1)) {
            wanted.add(0, event.id());
          }
        }
        Patience.get(past.appendBatch(AppendBatchInput.of(stream, events)));
        clock.advance(Duration.ofMillis(burst % 2));
      }
      age = age.dividedBy(30);
      clock.set(Instant.now().minus(age));
    }

    Route route = new LatestEvents(new FeedParts(system, past, Patience.LIMIT)).route();
    List<String> found = new ArrayList<>();
    String before = "";
    while (!before.endsWith("=null")) {
      HttpRequest request =
          HttpRequest.GET("/latest-events?limit=%s%s%s".formatted(limit, filter, before));
      JsonNode page = json(Patience.get(route.handler(system).apply(request)));
      page.path("events").forEach(event -> found.add(event.path("id").asText()));
      before = "&before=" + URLEncoder.encode(page.path("next").asText(), UTF_8);
      assertThat(page.path("events").size()).isLessThanOrEqualTo(limit);
      assertThat(found).isEqualTo(wanted.subList(0, found.size()));
    }
    assertThat(found).isEqualTo(wanted);
  }

  private static void append(EventStore store, String category, int streams, int each)
      throws Exception {
    for (int i = 0; i < streams; i++) {
      List<NewEvent<String>> events =
          Stream.generate(() -> NewEvent.of("A", "a")).limit(each).toList();
      Patience.get(store.appendBatch(AppendBatchInput.of(category + "-" + i, events)));
    }
  }

  /** The same store, with a change of each read of its feed. */
  private static EventStore withFeed(EventStore store, UnaryOperator<Source<?, ?>> change) {
    return (EventStore)
        Proxy.newProxyInstance(
            EventStore.class.getClassLoader(),
            new Class<?>[] {EventStore.class},
            (proxy, method, arguments) ->
                method.getName().equals("readAll")
                    ? change.apply((Source<?, ?>) method.invoke(store, arguments))
                    : method.invoke(store, arguments));
  }

  private HttpResponse get(Route route, String path) throws Exception {
    return Patience.get(route.handler(system).apply(HttpRequest.GET(path)));
  }

  @Test
  void aReadThatTimesOutIsNoEmptyList() throws Exception {
    TestClock clock = TestClock.at(Instant.now().minus(Duration.ofHours(1)));
    EventStore past = InMemoryEventStore.builder().clock(clock).start();
    append(past, "old", 3, 1);
    EventStore stuck = withFeed(past, events -> events.flatMapConcat(event -> Source.never()));
    FeedParts feed = new FeedParts(system, stuck, Duration.ofMillis(200));

    assertThat(get(new RecentStreams(feed).route(), "/recent-streams").status().intValue())
        .isEqualTo(503);
    assertThat(get(new LatestEvents(feed).route(), "/latest-events").status().intValue())
        .isEqualTo(503);
  }

  @Test
  void listsReadFewEventsLongAfterAnImportAndJustAfterOne() throws Exception {
    TestClock clock = TestClock.at(Instant.now().minus(Duration.ofDays(30)));
    EventStore past = InMemoryEventStore.builder().clock(clock).start();
    AtomicInteger read = new AtomicInteger();
    EventStore counted = withFeed(past, events -> events.filter(e -> read.incrementAndGet() > 0));
    FeedParts feed = new FeedParts(system, counted, Patience.LIMIT);
    Route recent = new RecentStreams(feed).route();
    Route latest = new LatestEvents(feed).route();

    for (int run = 1; run <= 2; run++) {
      for (int i = 0; i < 60; i++) {
        append(past, "run%s.%s".formatted(run, i), 1, 100);
        clock.advance(Duration.ofMillis(10));
      }
      String last = "run%s.59-0".formatted(run);
      JsonNode streams = json(get(recent, "/recent-streams"));
      assertThat(streams.at("/streams/0/streamId").asText()).isEqualTo(last);
      assertThat(streams.path("since").isTextual()).isTrue();
      assertThat(read.getAndSet(0)).isLessThan(2_100 * run);
      assertThat(json(get(latest, "/latest-events")).at("/events/0/streamId").asText())
          .isEqualTo(last);
      assertThat(read.getAndSet(0)).isEqualTo(100);
    }
  }

  @Test
  void listsNameAnEventThatCannotBeReadAndHaveTheOthers() throws Exception {
    EventStore some =
        InMemoryEventStore.builder()
            .serializer(
                JsonEventSerializer.lossless()
                    .upcaster(
                        "Broken",
                        1,
                        Set.of("Broken"),
                        event -> {
                          throw new IllegalStateException("no such field");
                        })
                    .build())
            .start();
    NewEvent<String> imported =
        NewEvent.of("A", "a")
            .withMetadata(EventMetadata.empty().with("time", "2019-05-06T09:08:09+02:00"));
    Patience.get(some.appendBatch(AppendBatchInput.of("good-1", List.of(imported))));
    Patience.get(
        some.appendBatch(AppendBatchInput.of("bad-1", List.of(NewEvent.of("Broken", "a")))));
    FeedParts feed = new FeedParts(system, some, Patience.LIMIT);

    JsonNode streams = json(get(new RecentStreams(feed).route(), "/recent-streams"));
    JsonNode events = json(get(new LatestEvents(feed).route(), "/latest-events"));
    assertThat(streams.path("streams").findValuesAsText("streamId")).containsExactly("good-1");
    assertThat(events.path("events").findValuesAsText("streamId")).containsExactly("good-1");
    for (JsonNode list : List.of(streams, events)) {
      assertThat(list.path("unreadable").size()).isEqualTo(1);
      assertThat(list.at("/unreadable/0/streamId").asText()).isEqualTo("bad-1");
      assertThat(list.at("/unreadable/0/problem/detail").asText())
          .startsWith("event 1 of stream 'bad-1'");
    }
    assertThat(streams.at("/streams/0/lastTime").asText()).isEqualTo("2019-05-06T07:08:09Z");
  }
}
