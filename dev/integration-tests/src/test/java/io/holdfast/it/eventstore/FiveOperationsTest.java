// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.eventstore.Blocking.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The five operations of the event store, on a real Cassandra. {@link OperationsOnTwoNodesTest} has
 * their details and limits.
 */
class FiveOperationsTest {
  sealed interface OrderEvent {}

  record OrderPlaced(String item, int quantity) implements OrderEvent {}

  record OrderShipped(String carrier) implements OrderEvent {}

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static TestCluster cluster;

  private final EventStore store = EventStore.of(cluster.node(0).system(), OrderEvent.class);
  private final TypedStreams<OrderEvent> orders = store.streams("Order", OrderEvent.class);

  @BeforeAll
  static void startNode() {
    cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), /* nodes= */ 1, /* settings= */ "");
  }

  @AfterAll
  static void stopNode() {
    cluster.close();
  }

  @Test
  void appendsAnEvent() {
    await(store.append(AppendEventInput.of("Order|17", new OrderPlaced("book", 2))));

    assertThat(await(orders.read("17")).payloads()).containsExactly(new OrderPlaced("book", 2));
  }

  @Test
  void appendsABatch() {
    List<NewEvent<?>> events =
        List.of(NewEvent.of(new OrderPlaced("pen", 3)), NewEvent.of(new OrderShipped("bike")));

    var batch = await(store.appendBatch(AppendBatchInput.of("Order|18", events)));

    assertThat(batch.events()).map(StreamDomainEvent::version).containsExactly(1L, 2L);
  }

  @Test
  void readsAStreamInOrder() {
    await(orders.append("19", new OrderPlaced("lamp", 1)));
    await(orders.append("19", new OrderShipped("van")));

    assertThat(await(store.readStream("Order|19")).events())
        .<Object>map(StreamDomainEvent::payload)
        .containsExactly(new OrderPlaced("lamp", 1), new OrderShipped("van"));
  }

  @Test
  void getsTheVersionThatTheNextAppendExpects() {
    await(orders.append("20", new OrderPlaced("desk", 1)));
    long version = await(store.getStreamVersion("Order|20"));

    await(orders.append("20", version, new OrderShipped("van")));

    assertThatThrownBy(() -> await(orders.append("20", version, new OrderShipped("bike"))))
        .isInstanceOf(ConcurrencyException.class);
    assertThat(await(store.getStreamVersion("Order|20"))).isEqualTo(2);
  }

  @Test
  void tellsWhetherAStreamExists() {
    assertThat(await(store.streamExists("Order|21"))).isFalse();

    await(orders.append("21", new OrderPlaced("chair", 4)));

    assertThat(await(store.streamExists("Order|21"))).isTrue();
  }
}
