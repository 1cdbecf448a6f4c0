// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.it.fixtures.TextSerializer;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code readStream} over many pages, and at the limit of the node's memory. */
class JoinedPagesTest {
  private static final ReadStreamOptions ALL = ReadStreamOptions.all();

  /** A page has two large events, and a result five. */
  private static final String LITTLE_MEMORY =
      "holdfast { cassandra.max-read-bytes = 1 MiB, event-store.max-read-bytes = 256 KiB }";

  private static final NewEvent<String> LARGE = NewEvent.of("Told", "x".repeat(100_000));

  /** Runs once, when a read decodes the event "Paused". */
  private final AtomicReference<Runnable> atPause = new AtomicReference<>(() -> {});

  private static class Wrapper extends ForwardingEventStore {
    Wrapper(EventStore store) {
      super(store);
    }

    @Override
    public ForwardingEventStore withDelegate(EventStore view) {
      throw new UnsupportedOperationException("these tests make no views of a wrapper");
    }
  }

  private static EventStore store(String settings, EventSerializer serializer) {
    return InMemoryEventStore.builder(
            ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()))
        .serializer(serializer)
        .start();
  }

  private static EventStore withPagesOf(int events) {
    return store("holdfast.event-store.max-read-events = " + events, TextSerializer.create());
  }

  private EventStore pausing(String settings) {
    return store(
        settings,
        JsonEventSerializer.lossless()
            .register("Told", String.class)
            .upcaster(
                "Paused",
                1,
                Set.of(),
                paused -> {
                  atPause.getAndSet(() -> {}).run();
                  return List.of();
                })
            .build());
  }

  private static void append(EventStore store, String... types) {
    List<NewEvent<String>> events = Stream.of(types).map(type -> NewEvent.of(type, "x")).toList();
    get(store.appendBatch(AppendBatchInput.of("s", events)));
  }

  private static void appendLarge(EventStore store, int count) {
    for (int i = 0; i < count; i++) {
      get(store.append(AppendEventInput.of("s", LARGE)));
    }
  }

  private static void appendMany(EventStore store, int thousands) {
    for (int i = 0; i < thousands; i++) {
      append(store, Collections.nCopies(1_000, "Told").toArray(String[]::new));
    }
  }

  private static List<Long> versions(ReadStreamResult read) {
    return read.events().stream().map(StreamDomainEvent::version).toList();
  }

  /** All of a result but ids and times, which differ between two stores. */
  private static List<Object> outline(ReadStreamResult read) {
    List<String> parts =
        read.events().stream().map(it -> it.version() + "." + it.part() + it.type()).toList();
    return List.of(parts, read.continueFrom(), read.readTo(), read.stream());
  }

  @Test
  void theSizeOfPagesChangesNoResult() {
    EventStore whole = withPagesOf(100);
    EventStore paged = withPagesOf(2);
    for (EventStore store : List.of(whole, paged)) {
      append(store, "Told", "Split", "Dropped", "Dropped", "Ancient", "Told", "Renamed");
      append(store, "Split", "Split", "Ancient", "Told", "Ancient", "Dropped", "Dropped");
    }
    for (EventQuery query :
        List.of(EventQuery.all(), EventQuery.types("Noted"), EventQuery.types("Dropped"))) {
      for (ReadStreamOptions range :
          List.of(ALL, ALL.reversed(), ALL.fromVersion(2).toVersion(12), ALL.fromVersion(20))) {
        ReadStreamOptions options = range.matching(query);
        assertThat(outline(get(paged.readStream("s", options))))
            .as("%s", options)
            .isEqualTo(outline(get(whole.readStream("s", options))));
        for (int limit = 1; limit <= 15; limit++) {
          ReadStreamResult joined = get(paged.readStream("s", options.limit(limit)));
          ReadStreamResult expected = get(whole.readStream("s", options.limit(limit)));
          assertThat(versions(joined)).as("%s, %s", options, limit).isEqualTo(versions(expected));
          if (query.isAll()) { // A query may examine more or fewer events after its last match.
            assertThat(outline(joined)).as("%s, %s", options, limit).isEqualTo(outline(expected));
          }
        }
      }
    }
  }

  @Test
  void aReadMayNeedThousandsOfPages() {
    EventStore store = withPagesOf(1);
    appendMany(store, /* thousands= */ 5);

    assertThat(get(store.readStream("s")).events()).hasSize(5_000);
  }

  @Test
  void anAppendBetweenTwoPagesChangesNeitherEndOfTheResult() {
    EventStore store = pausing("holdfast.event-store.max-read-events = 2");
    append(store, "Told", "Paused", "Told", "Told", "Told");
    get(store.setStreamMetadata("s", StreamMetadata.none().withMaxCount(5)));
    atPause.set(() -> append(store, "Told", "Told", "Told"));

    ReadStreamResult read = get(store.readStream("s"));

    assertThat(versions(read)).containsExactly(1L, 3L, 4L, 5L);
    assertThat(read.currentVersion()).isEqualTo(5);
    assertThat(get(store.getStreamVersion("s"))).isEqualTo(8);
  }

  @Test
  void refusesMoreThanFitsButServesItInPartsOrAsTypedEvents() {
    EventStore store = store(LITTLE_MEMORY, TextSerializer.create());
    for (int i = 0; i < 6; i++) {
      get(store.append(AppendEventInput.of("Large|1", LARGE)));
    }

    for (ReadStreamOptions options : List.of(ALL, ALL.reversed(), ALL.limit(6))) {
      assertThat(failure(store.readStream("Large|1", options), RejectedException.class))
          .hasMessageContainingAll(
              "'Large|1'", "524,288", "holdfast.cassandra.max-read-bytes", "limit", "streamEvents");
    }

    ReadStreamResult first = get(store.readStream("Large|1", ALL.limit(5)));
    assertThat(versions(first)).containsExactly(1L, 2L, 3L, 4L, 5L);
    ReadStreamOptions rest = ALL.limit(5).fromVersion(first.continueFrom().orElseThrow());
    assertThat(versions(get(store.readStream("Large|1", rest)))).containsExactly(6L);
    assertThat(get(store.readStream("Large|1", ALL, 1 << 30)).continueFrom()).hasValue(3);
    assertThat(get(store.streams("Large", String.class).read("1")).events()).hasSize(6);
  }

  @Test
  void longReadsShareTheMemoryAndGiveItBack() {
    EventStore store = pausing(LITTLE_MEMORY);
    appendLarge(store, 5);
    append(store, "Paused");
    List<CompletionStage<ReadStreamResult>> meanwhile = new ArrayList<>();
    atPause.set(() -> {
      for (ReadStreamOptions options : List.of(ALL, ALL.limit(2))) {
        meanwhile.add(store.withTimeout(Patience.LIMIT).readStream("s", options));
        get(meanwhile.getLast().handle((read, failure) -> true));
      }
    });

    assertThat(get(store.readStream("s")).events()).hasSize(5);

    assertThat(failure(meanwhile.getFirst(), OverloadedException.class))
        .hasMessageContainingAll("524,288", "limit", "streamEvents");
    assertThat(get(meanwhile.getLast()).events()).hasSize(2);
    assertThat(get(store.readStream("s")).events()).hasSize(5);
  }

  @Test
  void aWrapperThatOverridesOneFormKeepsItsCalls() {
    EventStore store = withPagesOf(2);
    append(store, "Told", "Told", "Told");
    EventStore ofPages =
        new Wrapper(store) {
          @Override
          public CompletionStage<ReadStreamResult> readStream(
              String streamId, ReadStreamOptions options, long pageBytes) {
            return super.readStream("s", options, pageBytes);
          }
        };
    EventStore ofRanges =
        new Wrapper(store) {
          @Override
          public CompletionStage<ReadStreamResult> readStream(
              String streamId, ReadStreamOptions options) {
            return super.readStream("s", options);
          }
        };

    assertThat(get(ofPages.streams("Other", String.class).read("1")).events()).hasSize(3);
    assertThat(get(ofRanges.readStream("Other|1")).events()).hasSize(3);
  }
}
