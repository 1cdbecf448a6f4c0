// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cost of reading a stream that begins with many events beyond its {@code maxAge}. */
@Tag("slow")
@Tag("store")
class ManyExpiredEventsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String ID = "Meter|17";
  private static final Duration MAX_AGE = Duration.ofHours(1);

  record Counted(int value) {}

  private final Instant start = Instant.now();
  private final AtomicReference<Instant> now = new AtomicReference<>(start);
  private final CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
  private final TestCluster cluster =
      TestCluster.start(
          CASSANDRA,
          KEYSPACES.empty(),
          1,
          gate.settings(),
          store -> store.clock(now::get).serializer(JsonEventSerializer.of(Counted.class)));
  private final EventStore store = cluster.store(0);

  @AfterEach
  void stop() {
    cluster.close();
    gate.close();
  }

  private void append(int events, int minute) {
    now.set(start.plus(Duration.ofMinutes(minute)));
    for (int left = events; left > 0; left -= 3_000) {
      List<Counted> batch = Collections.nCopies(Math.min(left, 3_000), new Counted(1));
      get(store.streams("Meter", Counted.class).append("17", batch));
    }
  }

  @Test
  void theOldestLiveEventTakesAFewDozenRequests() throws IOException {
    get(store.setStreamMetadata(ID, StreamMetadata.none().withMaxAge(MAX_AGE)));
    append(99_900, /* minute= */ 0);
    append(100, /* minute= */ 50);
    now.set(start.plus(Duration.ofMinutes(70)));
    List<CqlGate.Request> requests = new CopyOnWriteArrayList<>();
    gate.watch(requests::add);
    // The stream deletes these events, beginning with their copies. The read must not wait for
    // that.
    gate.holdRequests(request -> request.cql().matches("UPDATE \\S+event_copies .*"));
    long began = System.nanoTime();

    var oldest = get(store.readStream(ID, ReadStreamOptions.all().limit(1))).events();

    long count = requests.stream().filter(request -> request.cql().contains(".events ")).count();
    System.out.printf(
        Locale.ROOT, "%d requests, %d ms%n", count, (System.nanoTime() - began) / 1_000_000);
    assertThat(oldest).map(StreamDomainEvent::version).containsExactly(99_901L);
    assertThat(count).isLessThan(60);
    await().until(() -> gate.heldAnswers() > 0);
    gate.releaseAnswers();
    await().until(() -> get(store.getStreamInfo(ID)).firstVersion() == 99_901);
  }

  /** An import, or a node with a wrong clock, may store times in any order. */
  @Test
  void aLiveEventAmongExpiredOnesIsFound() {
    append(700, /* minute= */ 0);
    append(1, /* minute= */ 50);
    append(6_000, /* minute= */ 0);
    append(1, /* minute= */ 70);
    get(store.setStreamMetadata(ID, StreamMetadata.none().withMaxAge(MAX_AGE)));

    assertThat(get(store.readStream(ID)).events())
        .map(StreamDomainEvent::version)
        .containsExactly(701L, 6_702L);
    var later = store.streamEvents(ID, ReadStreamOptions.all().fromVersion(702));
    assertThat(get(later.runWith(Sink.seq(), cluster.node(0).system())))
        .map(StreamDomainEvent::version)
        .containsExactly(6_702L);
    await().until(() -> get(store.getStreamInfo(ID)).firstVersion() == 701);
  }
}
