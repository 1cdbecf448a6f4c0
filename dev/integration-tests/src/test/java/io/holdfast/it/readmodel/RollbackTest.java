// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.FeedFilter;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.it.readmodel.Booking.Upgraded;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArraySet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The last node of a new build is gone before its subscriptions have caught up. */
@Tag("slow")
@Tag("sql")
class RollbackTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final String keyspace = KEYSPACES.empty();
  private final EffectLog log =
      new EffectLog(
              new DriverManagerDataSource(
                  "jdbc:h2:mem:rollback;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT="
                      + Patience.LIMIT.toMillis()))
          .create();
  private final Set<String> typed = new CopyOnWriteArraySet<>();
  private final Set<String> unordered = new CopyOnWriteArraySet<>();

  /**
   * The new build selects one more type for {@code sql}, knows one more for {@code byClass}, and
   * has other streams and an upcaster for {@code byStream}.
   */
  private final class Node implements AutoCloseable {
    final TestCluster cluster;
    final TypedStreams<Booking> bookings;
    final DurableSubscription sql;
    final DurableSubscription byClass;
    final DurableSubscription byStream;
    final List<DurableSubscription> all;

    Node(boolean isNew) {
      cluster =
          TestCluster.start(
              CASSANDRA,
              keyspace,
              1,
              ReadModelContract.SETTINGS + "holdfast.subscription.service = trips\n",
              store ->
                  isNew
                      ? ReadModelContract.configured(store)
                      : store.serializer(JsonEventSerializer.of(Booked.class)));
      bookings = cluster.store(0).streams("Trip", Booking.class);
      sql =
          JdbcReadModel.builder(log.database(), "sql")
              .keepsNoPersonalData()
              .filter(FeedFilter.all().eventType("Booked", isNew ? "Upgraded" : "Booked"))
              .build(bookings, EffectLog::add)
              .start()
              .subscription();
      byClass =
          DurableSubscription.named("by-class")
              .keepsNoPersonalData()
              .onFailure(FailurePolicy.parkStream(2))
              .start(bookings, event -> add(typed, event));
      byStream =
          DurableSubscription.named("by-stream")
              .keepsNoPersonalData()
              .onFailure(FailurePolicy.parkEvent())
              .filter(FeedFilter.all().entityType(isNew ? "Ship" : "Bus").eventType("Booked"))
              .start(cluster.store(0), event -> add(unordered, event.event()));
      all = List.of(sql, byClass, byStream);
      all.forEach(subscription -> get(subscription.started()));
    }

    void append(String stream, String type, int seat) {
      get(cluster.store(0).append(AppendEventInput.of(stream, type, Map.of("seat", seat))));
    }

    void catchUp() {
      all.forEach(subscription -> get(subscription.awaitCaughtUp(Patience.LIMIT)));
    }

    @Override
    public void close() {
      cluster.close();
    }
  }

  private static CompletionStage<?> add(Set<String> handled, StreamDomainEvent<?> event) {
    return completedFuture(handled.add(event.streamId() + "@" + event.version()));
  }

  private static List<String> parked(DurableSubscription subscription) {
    return get(subscription.parked()).stream()
        .map(event -> event.streamId() + "@" + event.version())
        .toList();
  }

  private static InstanceStatus status(DurableSubscription subscription) {
    return get(subscription.status()).instances().get(0);
  }

  @Test
  void keepsItsEventsUntilItReturnsOrTheRollbackIsAccepted() {
    new Node(false).close();
    try (TestCluster untyped = TestCluster.start(CASSANDRA, keyspace, 1, "")) {
      get(
          untyped
              .store(0)
              .append(
                  AppendEventInput.of(
                      "Plane|1", "Booked", Map.of("seat", "unreadable, and in no filter"))));
    }
    try (Node next = new Node(true)) {
      next.all.forEach(subscription -> get(subscription.pause()));
      await()
          .until(() ->
              next.all.stream()
                  .allMatch(subscription -> status(subscription).state() == State.PAUSED));
      get(next.bookings.append("1", new Upgraded(1), new Booked(2)));
      get(next.bookings.append("2", new Booked(1)));

      next.append("Ship|1", "Pair", 1);
      next.append("Bus|1", "Booked", 1);
    }
    try (Node old = new Node(false)) {
      old.all.forEach(subscription -> get(subscription.resume()));
      old.catchUp();
      assertThat(parked(old.sql))
          .containsExactly("Trip|1@1", "Trip|1@2")
          .isEqualTo(parked(old.byClass));
      assertThat(parked(old.byStream)).containsExactly("Ship|1@1");
      assertThat(get(old.sql.replayParked())).isEqualTo(new ReplayedEvents(0, 0, 2));
      assertThat(
              failure(old.sql.awaitHandled("Trip|1", 1, Patience.LIMIT), NotHandledException.class))
          .hasMessageContaining("newer build");
      log.assertEqualTo(old.bookings.store(), List.of("Trip|2"));

      old.append("Trip|1", "Upgraded", 3);
      await().until(() -> status(old.byClass).error().orElse("").contains("no room"));
    }
    try (Node next = new Node(true)) {
      next.catchUp();
      await()
          .until(() -> next.all.stream().allMatch(subscription -> parked(subscription).isEmpty()));
      log.assertEqualTo(next.bookings.store(), List.of("Trip|1", "Trip|2"));
      assertThat(typed).containsExactly("Trip|2@1", "Trip|1@1", "Trip|1@2", "Trip|1@3");
      assertThat(unordered).containsExactly("Bus|1@1", "Ship|1@1");
      failure(next.sql.acceptRollback(), RejectedException.class);
    }
    try (Node old = new Node(false)) {
      old.append("Trip|3", "Upgraded", 1);
      old.append("Trip|3", "Booked", 2);
      old.append("Ship|2", "Booked", 1);
      old.catchUp();
      await().until(() -> parked(old.byStream).size() == 1);

      get(old.sql.acceptRollback());
      get(old.byStream.acceptRollback());

      await().until(() -> parked(old.sql).isEmpty() && parked(old.byStream).isEmpty());
      old.append("Trip|3", "Upgraded", 3);
      get(old.sql.awaitHandled(get(old.bookings.append("3", new Booked(4))), Patience.LIMIT));
      assertThat(log.count("effects")).isEqualTo(6);
      assertThat(unordered).hasSize(2);
    }
  }
}
