// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.projection.TypedSourceProvider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.journal.JournalSetup;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.WriterList;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The setting {@code holdfast.feed.retention}, and subscriptions that are behind. */
@Tag("slow")
@Tag("feed")
class LogRetentionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String SETTINGS =
      """
      holdfast.feed.retention = 1 minute
      holdfast.advanced.feed.retention-interval = 1 s
      holdfast.subscription.checkpoint-interval = 100 ms
      """;
  private static final int EVENTS = 20;

  private final AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ZERO);
  private final TestCluster cluster =
      TestCluster.start(
          CASSANDRA,
          CASSANDRA.newKeyspaceName(),
          SETTINGS,
          new JournalSetup(() -> Instant.now().plus(ahead.get())));
  private final EventStore store = cluster.store(0);
  private final CassandraStorage storage = new CassandraStorage(cluster.node(0).system());

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void append(int count) {
    for (int i = 0; i < count; i++) {
      get(store.append(AppendEventInput.of("Order|1", "Changed", Map.of())));
    }
  }

  private long logBegin() {
    RegisteredWriter writer = get(storage.readWriters(RegisteredWriter.FIRST_NUMBER)).get(0);
    return get(storage.readLogBegin(writer.id())).position();
  }

  /** Makes all present rows old, and waits until one of them is deleted. */
  private void awaitDeletion(long position) {
    ahead.updateAndGet(before -> before.plusMinutes(2));
    RegisteredWriter writer = get(storage.readWriters(RegisteredWriter.FIRST_NUMBER)).get(0);
    await().until(() -> get(storage.readLog(writer.id(), position)).isEmpty());
  }

  private List<Long> versions(FeedOffset from) {
    return get(
        store
            .readAll(FeedFilter.all(), from)
            .map(event -> event.event().version())
            .runWith(Sink.seq(), cluster.node(0).system()));
  }

  @Test
  @Tag("essential")
  void keepsWhatASubscriptionHasNotPassed() {
    List<Long> handled = new CopyOnWriteArrayList<>();
    CompletableFuture<Done> permission = new CompletableFuture<>();
    DurableSubscription slow =
        DurableSubscription.named("slow")
            .from(FeedOffset.beginning())
            .start(
                store,
                event -> {
                  handled.add(event.event().version());
                  return event.event().version() <= EVENTS / 2
                      ? CompletableFuture.completedFuture(Done.getInstance())
                      : permission;
                });
    append(EVENTS);
    await().until(() -> handled.size() == EVENTS / 2 + 1);
    awaitDeletion(1);
    FeedOffset stored = get(slow.status()).instances().get(0).offset();
    assertThat(versions(stored)).endsWith((long) EVENTS).contains(EVENTS / 2 + 1L);

    permission.complete(Done.getInstance());
    await().until(() -> handled.size() == EVENTS);
    assertThat(handled).containsExactlyElementsOf(versions(FeedOffset.streamsFirst()));
    long begin = logBegin();
    append(1);
    awaitDeletion(begin);
    assertThat(failure(store.findOffset(FeedOffset.beginning()), RejectedException.class))
        .hasCauseInstanceOf(ExpiredOffsetException.class);
    Instant kept = get(store.findLatest(FeedFilter.all(), Instant.MAX, 10_000)).orElseThrow();
    assertThat(failure(store.findLatest(FeedFilter.all(), kept, 1), RejectedException.class))
        .hasCauseInstanceOf(ExpiredOffsetException.class);
    assertThat(versions(FeedOffset.streamsFirst()))
        .containsExactlyElementsOf(LongStream.rangeClosed(1, EVENTS + 1).boxed().toList());

    get(store.append(AppendEventInput.of("Quiet|1", "Changed", Map.of())));
    for (FeedOffset from : List.of(FeedOffset.beginning(), FeedOffset.since(Instant.EPOCH))) {
      var quiet =
          TypedSourceProvider.of(
              store.streams("Quiet", Object.class), FeedFilter.all().sliceRange(), from);
      var events = get(quiet.source(() -> CompletableFuture.completedFuture(Optional.empty())));
      assertThat(get(events.runWith(Sink.head(), cluster.node(0).system())).persistenceId())
          .as("a projection that needs no deleted row")
          .isEqualTo("Quiet|1");
    }
  }

  /** The clock of this node is an hour ahead, that of another node is right. */
  @Test
  void doesNotFollowAClockThatIsAhead() {
    append(2);
    WriterList writers = new WriterList(storage);
    get(writers.register(CassandraStorage.newWriterId(), Instant.now()));
    UUID old = CassandraStorage.newWriterId();
    for (long position = 1; position <= 3; position++) {
      get(storage.insertLogRow(old, emptyRow(position, Instant.EPOCH)));
    }
    get(storage.retire(old, get(writers.register(old, Instant.EPOCH)), 4, Instant.EPOCH));
    ahead.set(Duration.ofHours(1));
    await().until(() -> get(storage.readLog(old, 1)).isEmpty());
    assertThat(logBegin()).isEqualTo(1);
    await().until(() -> get(storage.readWriter(3)).orElseThrow().isTrimmed());
  }

  private static LogRow emptyRow(long position, Instant time) {
    return new LogRow(position, List.of(), position, Map.of(), Map.of(), List.of(), position, time);
  }
}
