// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Subscriptions stop, and are deleted and renamed, on two nodes with the default settings. */
@Tag("slow")
@Tag("feed")
class SubscriptionLifeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static String keyspace;
  private static CqlGate gate;
  private static TestCluster cluster;

  private final String name = ParkedContract.newName();
  private final String other = name + " 2";
  private final String good = name + "-good";
  private final String bad = name + "-bad";
  private final Handled handled = new Handled();
  private volatile boolean parks = true;

  @BeforeAll
  static void startNodes() {
    keyspace = KEYSPACES.empty();
    gate = CqlGate.start(CASSANDRA.contactPoint());
    cluster = TestCluster.start(CASSANDRA, keyspace, 2, gate.settings());
  }

  @AfterAll
  static void stopNodes() {
    cluster.close();
    gate.close();
  }

  private static EventStore store() {
    return cluster.store(0);
  }

  private static void append(String... streams) {
    for (String stream : streams) {
      get(store().append(AppendEventInput.of(stream, "Paid", Map.of())));
    }
  }

  private DurableSubscriptionBuilder named(String as) {
    return DurableSubscription.named(as)
        .filter(FeedFilter.all().category(name))
        .onFailure(FailurePolicy.parkStream());
  }

  private DurableSubscription start(int node, String as) {
    return named(as)
        .start(
            cluster.store(node),
            event -> {
              if (parks && event.event().streamId().equals(bad)) {
                throw new ParkEventException("invalid");
              }
              return handled.update(event.event());
            });
  }

  private DurableSubscription caughtUp(int node, String as) {
    DurableSubscription subscription = get(start(node, as).started());
    get(subscription.awaitCaughtUp(Patience.LIMIT));
    return subscription;
  }

  private static List<Row> rowsOf(String subscription) {
    return Stream.of("subscriptions", "subscription_instances", "parked_events")
        .flatMap(table ->
            CASSANDRA
                .session()
                .execute("SELECT * FROM %s.%s".formatted(keyspace, table))
                .all()
                .stream())
        .filter(row -> subscription.equals(row.getString("name")))
        .toList();
  }

  @Test
  void stopsOnOneNodeAfterItsEventAndStartsThereAgain() {
    CompletableFuture<Void> called = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    append(good);
    DurableSubscription first =
        named(name)
            .start(
                store(),
                event -> {
                  called.complete(null);
                  return released.thenCompose(done -> handled.update(event.event()));
                });
    get(called);
    CompletionStage<Void> stopped = first.stop();
    released.complete(null);
    get(stopped);
    assertThat(handled.all()).containsExactly(good + "@1");
    assertThat(failure(first.awaitHandled(good, 1, Patience.LIMIT), NotHandledException.class))
        .hasMessageContaining("stopped");

    append(good);
    DurableSubscription again = caughtUp(0, name);
    DurableSubscription second = get(start(1, name).started());
    get(again.stop());
    append(good);
    get(second.awaitHandled(good, 3, Patience.LIMIT));
    assertThat(handled.all()).containsExactly(good + "@1", good + "@2", good + "@3");
    get(second.stop());
  }

  @Test
  void stopsBeforeItHasStarted() {
    for (int i = 0; i < 5; i++) {
      get(named(name).start(store(), event -> completedFuture(null)).stop());
    }
    append(good);
    get(caughtUp(0, name).stop());
    assertThat(handled.all()).containsExactly(good + "@1");
  }

  @Test
  void deletesAllRowsWhileNodesRunItAndBeginsAnew() {
    append(good, bad);
    DurableSubscription first = caughtUp(0, name);
    get(first.rescale(4));
    get(first.awaitCaughtUp(Patience.LIMIT));
    get(first.rescale(1));
    append(good);
    get(first.awaitHandled(good, 2, Patience.LIMIT));

    get(DurableSubscription.delete(cluster.store(1), name));
    get(first.stopped());
    assertThat(rowsOf(name)).isEmpty();
    assertThat(failure(first.status(), RejectedException.class)).hasMessageContaining("deleted");

    get(handled.clear());
    DurableSubscription anew = caughtUp(0, name);
    assertThat(handled.all()).containsExactly(good + "@1", good + "@2");
    assertThat(get(anew.parked())).hasSize(1);
    get(anew.stop());
  }

  @Test
  void finishesAnInterruptedDeletion() {
    append(bad);
    caughtUp(0, name);
    gate.refuse(request -> request.cql().startsWith("DELETE") && request.mentions(name));
    failure(DurableSubscription.delete(store(), name), UnknownOutcomeException.class);
    gate.refuse(request -> false);
    assertThat(failure(start(1, name).started(), RejectedException.class))
        .hasMessageContainingAll("being deleted", "repeat");

    get(DurableSubscription.delete(store(), name));
    assertThat(rowsOf(name)).isEmpty();
  }

  @Test
  void renamesAfterAnInterruptionAndBack() {
    append(good, bad, bad);
    DurableSubscription old = caughtUp(1, name);
    gate.refuse(request -> request.cql().contains("parked_events") && request.mentions(other));
    failure(DurableSubscription.rename(store(), name, other), UnknownOutcomeException.class);
    gate.refuse(request -> false);
    get(old.stopped());
    failure(start(0, other).started(), RejectedException.class);
    failure(DurableSubscription.delete(store(), other), RejectedException.class);

    get(DurableSubscription.rename(cluster.store(1), name, other));
    get(DurableSubscription.rename(store(), name, other));
    assertThat(rowsOf(name)).hasSize(1);
    assertThat(failure(start(1, name).started(), RejectedException.class))
        .hasMessageContaining("renamed to '%s'", other);
    append(good);
    assertThat(get(caughtUp(0, other).parked()))
        .extracting(ParkedEvent::attempts)
        .containsExactly(1, 0);

    assertThat(failure(DurableSubscription.rename(store(), other, name), RejectedException.class))
        .hasMessageContaining("is taken");
    get(DurableSubscription.delete(store(), name));
    get(DurableSubscription.rename(store(), other, name));
    parks = false;
    DurableSubscription back = caughtUp(0, name);
    get(back.replayParked());
    await().until(() -> get(back.parked()).isEmpty());
    assertThat(handled.all()).containsExactly(good + "@1", good + "@2", bad + "@1", bad + "@2");
    get(back.stop());
  }

  @Test
  void retriesAnEventThatIsSetAsideOnTheNextNode() {
    parks = false;
    handled.refuse(bad + "@1");
    append(bad, bad, good);
    DurableSubscription first = start(0, name);
    get(first.awaitHandled(good, 1, Patience.LIMIT));
    get(first.stop());
    assertThat(get(first.parked())).isEmpty();

    handled.accept(bad + "@1");
    get(caughtUp(1, name).stop());
    assertThat(handled.all()).containsExactly(good + "@1", bad + "@1", bad + "@2");
  }
}
