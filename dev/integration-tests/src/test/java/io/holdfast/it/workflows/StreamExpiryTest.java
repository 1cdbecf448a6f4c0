// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.holdfast.eventstore.ActorEvents;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestProxies;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.expiry.ExpiryFinding;
import io.holdfast.workflows.expiry.ExpiryProgress;
import io.holdfast.workflows.expiry.StreamExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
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
  private static final String SECRET = "3q2+7wABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhs=";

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
        TestProxies.of(
            store,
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
  void readsOnlyTheListForUnrelatedStreamsWithoutLimits() {
    String own = KEYSPACES.empty();
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster watched = TestCluster.start(CASSANDRA, own, 1, gate.settings())) {
      EventStore other = watched.store(0);
      List<String> unrelated = IntStream.range(0, 200).mapToObj(n -> "Order|" + n).toList();
      unrelated.stream()
          .map(id -> other.append(AppendEventInput.of(id, "Noted", "text")))
          .toList()
          .forEach(stage -> await(stage));
      await(other.closeStream("Order|0", ExpectedVersion.any()));
      List<CqlGate.Request> reads = new CopyOnWriteArrayList<>();
      gate.watch(request -> {
        if (request.cql().startsWith("SELECT") && unrelated.stream().anyMatch(request::mentions)) {
          reads.add(request);
        }
      });
      // If these streams were paced, the run would take longer than any wait.
      StreamExpiry slow =
          StreamExpiry.of(watched.node(0).system(), other)
              .deletingIdle("Cart", WEEK)
              .maxStreamsPerSecond(1);
      CompletionStage<ExpiryProgress> run = slow.run(sums -> assertThat(reads).isEmpty());
      assertThat(Stages.get(run).checked()).isEqualTo(200);
    }
  }

  @Test
  void sparesTheStreamsThatASubscriptionNeeds() {
    DurableSubscription billing =
        await(
            DurableSubscription.named("billing")
                .filter(FeedFilter.all().entityType("Ticket").eventType("Noted"))
                .instances(2)
                .onFailure(FailurePolicy.parkStream())
                .start(
                    store,
                    event -> {
                      if (event.event().streamId().equals("Ticket|parked")) {
                        throw new ParkEventException("no account");
                      }
                      return completedFuture(null);
                    })
                .started());
    append("Ticket|parked", 10);
    append("Ticket|done", 10);
    await(SubscriptionProbes.of(billing).awaitPassed(Patience.LIMIT));
    await(billing.stop());
    append("Ticket|unread", 10, 10, 10);
    await(store.append(AppendEventInput.of("Ticket|other", "Viewed", "text")));
    append("Ticket|recent", 0);
    List<String> ids = List.of("Ticket|parked", "Ticket|unread", "Ticket|done", "Ticket|other");

    assertThat(await(SubscriptionProbes.needing(store, ids)))
        .containsOnly(
            entry("Ticket|parked", Set.of("billing")), entry("Ticket|unread", Set.of("billing")));
    StreamExpiry tickets = expiry(store).deletingIdle("Ticket", WEEK);
    ExpiryProgress done = await(tickets.maxStreamsPerSecond(1_000).run());
    assertThat(done.sparedFor()).containsOnly(entry("billing", 2L));
    assertThat(ids).map(this::rows).containsExactly(1L, 3L, 0L, 0L);
    await(DurableSubscription.delete(store, "billing"));
    await(tickets.run());
    assertThat(ids).map(this::rows).containsOnly(0L);
  }

  @Test
  void sparesWhatARebuildHasNotReachedAlsoBeyondALimit() {
    append("Tour|idle", 10);
    append("Tour-limited", 10);
    await(store.setStreamMetadata("Tour-limited", StreamMetadata.none().withMaxAge(WEEK)));
    DurableSubscription rebuild =
        await(
            DurableSubscription.named("rebuild")
                .filter(FeedFilter.all().category("Tour"))
                .from(FeedOffset.streamsFirst())
                .onFailure(FailurePolicy.retryForever())
                .start(store, event -> failedFuture(new IllegalStateException("no database")))
                .started());
    await(rebuild.stop());
    daysAgo = 0;
    StreamExpiry tours = expiry(store).deletingIdle("Tour", WEEK);
    await(tours.run());
    assertThat(List.of("Tour|idle", "Tour-limited")).map(this::rows).containsOnly(1L);
    await(DurableSubscription.delete(store, "rebuild"));
    await(tours.run());
    assertThat(List.of("Tour|idle", "Tour-limited")).map(this::rows).containsOnly(0L);
  }

  @Test
  void aRunningSubscriptionHoldsNoStreamWhoseEventsItNeverGets() {
    await(
        DurableSubscription.named("actors")
            .start(
                ActorEvents.of(cluster.node(0).system()).store(), event -> completedFuture(event))
            .started());
    append("Note|1", 10);
    try {
      assertThat(await(expiry(store).deletingIdle("Note", WEEK).run()).sparedFor()).isEmpty();
      assertThat(rows("Note|1")).isZero();
    } finally {
      await(DurableSubscription.delete(store, "actors"));
    }
  }

  @Test
  void runsWithTheFeedOff() {
    try (TestCluster unfed =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            1,
            "holdfast.journal.feed = off",
            builder -> builder.clock(() -> Instant.now().minus(WEEK.multipliedBy(2))))) {
      EventStore other = unfed.store(0);
      await(other.append(AppendEventInput.of("Cart|1", "Noted", "text")));
      Stages.failure(
          DurableSubscription.named("refused")
              .start(other, event -> completedFuture(event))
              .started(),
          RejectedException.class);

      await(StreamExpiry.of(unfed.node(0).system(), other).deletingIdle("Cart", WEEK).run());

      assertThat(await(other.streamExists("Cart|1"))).isFalse();
    }
  }

  @Test
  void theKeyOfAnExpiredOwnerCanBeReleased() {
    EventStore keys =
        EventStore.builder(cluster.node(0).system())
            .serializer(JsonEventSerializer.of(WorkflowEvent.class))
            .start();
    UniqueKeys emails = await(UniqueKeys.open(keys, "Email", SECRET, email -> email));
    append("Account|1", 10);
    await(emails.claim("ada@example.com", "1").commit());
    await(expiry(store).deletingIdle("Account", WEEK).run());

    String owner = await(emails.ownerOf("ada@example.com")).orElseThrow();
    assertThat(await(store.streamExists("Account|" + owner))).isFalse();
    await(emails.release("ada@example.com", owner).commit());
    await(emails.claim("ada@example.com", "2").commit());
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
  void namesASimilarType() {
    append("Basket|1", 10);
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      await(expiry(store).deletingIdle("basket", WEEK).run());
      assertThat(warnings.containing("Did you mean 'Basket'?")).hasSize(1);
    }
  }

  @Test
  void refusesTheStreamsOfWorkflows() {
    for (String type : List.of("booking.process", "booking.deadlines", "email.key")) {
      assertThatThrownBy(() -> expiry(store).deletingIdle(type, WEEK))
          .hasMessageContaining("deleteAfter");
    }
  }
}
