// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.eventstore.Blocking.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.expiry.ExpiryFinding;
import io.holdfast.workflows.expiry.ExpiryProgress;
import io.holdfast.workflows.expiry.StreamExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamExpiryTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Duration WEEK = Duration.ofDays(7);

  private volatile int daysAgo;
  private String keyspace;
  private TestCluster cluster;
  private EventStore store;

  @BeforeAll
  void start() {
    keyspace = KEYSPACES.empty();
    cluster =
        TestCluster.start(
            CASSANDRA,
            keyspace,
            1,
            "",
            builder -> builder.clock(() -> Instant.now().minus(Duration.ofDays(daysAgo))));
    store = cluster.store(0);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private StreamExpiry expiry(EventStore through) {
    return StreamExpiry.of(cluster.node(0).system(), through);
  }

  private void append(String id, int... agesInDays) {
    for (int age : agesInDays) {
      daysAgo = age;
      await(store.append(AppendEventInput.of(id, "Noted", "text")));
    }
  }

  private long rows(String id) {
    return CASSANDRA
        .session()
        .execute(
            "SELECT count(*) FROM %s.events WHERE persistence_id = ? ALLOW FILTERING"
                .formatted(keyspace),
            id)
        .all()
        .get(0)
        .getLong(0);
  }

  @Test
  void deletesOnlyEventsThatTheStoreHides() {
    append("Log|1", 10, 9, 5);
    await(store.setStreamMetadata("Log|1", StreamMetadata.none().withMaxAge(WEEK)));
    append("Log|unlimited", 10, 5);
    assertThat(await(expiry(store).run()).events()).as("by the store's clock").isZero();
    assertThat(rows("Log|1")).isEqualTo(3);

    daysAgo = 0;
    await(store.setStreamMetadata("Log|last", StreamMetadata.none().withMaxCount(1)));
    append("Log|last", 0, 0, 0, 0);
    ExpiryProgress done = await(expiry(store).run());
    assertThat(done.expiredStreams()).isEqualTo(2);
    assertThat(List.of("Log|1", "Log|unlimited", "Log|last"))
        .map(this::rows)
        .containsExactly(1L, 2L, 1L);
  }

  @Test
  void deletesIdleStreamsOfOneTypeUnlessAnAppendComesFirst() {
    List<String> ids = List.of("Cart|idle", "Cart|raced", "Cart|failing", "Cart|used", "Cart-1");
    ids.forEach(id -> append(id, 10, 9));
    append("Cart|used", 0);
    EventStore racing =
        Wrapper.proxy(
            EventStore.class,
            (self, method, values) -> {
              if (method.getName().equals("deleteStream") && values[0].equals("Cart|raced")) {
                append("Cart|raced", 0);
              } else if (method.getName().equals("deleteStream")
                  && values[0].equals("Cart|failing")) {
                throw new IllegalStateException("refused");
              }
              return Wrapper.call(store, method, values);
            });
    ExpiryProgress done = await(expiry(racing).deletingIdle("Cart", WEEK).run());
    assertThat(List.of(done.idleStreams(), done.events(), done.failed()))
        .containsExactly(1L, 2L, 1L);
    assertThat(ids).map(this::rows).containsExactly(0L, 3L, 2L, 3L, 2L);
  }

  @Test
  void resumesAfterAnId() {
    List.of("Visit|1", "Visit|2", "Visit|3").forEach(id -> append(id, 0));
    List<String> all = new CopyOnWriteArrayList<>();
    await(expiry(store).run(sums -> all.add(sums.lastId().orElseThrow())));
    assertThat(
            await(
                expiry(store)
                    .after(all.get(0))
                    .plan()
                    .runWith(Sink.<ExpiryFinding>seq(), cluster.node(0).system())))
        .map(ExpiryFinding::streamId)
        .hasSizeGreaterThan(1)
        .isEqualTo(all.subList(1, all.size()));
  }

  @Test
  void refusesTheStreamsOfWorkflows() {
    for (String type : List.of("booking.process", "booking.deadlines", "email.key")) {
      assertThatThrownBy(() -> expiry(store).deletingIdle(type, WEEK))
          .hasMessageContaining("deleteAfter");
    }
  }
}
