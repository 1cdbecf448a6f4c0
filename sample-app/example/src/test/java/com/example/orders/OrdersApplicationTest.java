// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.orders.OrderCommand.Place;
import com.example.orders.OrderCommand.Ship;
import com.example.orders.OrderList.Entry;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.jdbc.JdbcReadModel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.client.HttpClientErrorException.BadRequest;
import org.springframework.web.client.HttpClientErrorException.Conflict;
import org.springframework.web.client.RestClient;

/** The whole service, with its HTTP API and a real Cassandra. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
class OrdersApplicationTest {
  private final RestClient http;

  OrdersApplicationTest(@Value("${local.server.port}") int port) {
    this.http = RestClient.create("http://localhost:" + port);
  }

  private Order put(String path, Object body) {
    return http.put().uri(path).body(body).retrieve().body(Order.class);
  }

  private Order put(String path, String key, Object body) {
    return http.put()
        .uri(path)
        .header("Idempotency-Key", key)
        .body(body)
        .retrieve()
        .body(Order.class);
  }

  @Test
  void handlesAKeyOnce() {
    Order placed = put("/orders/20", "key-20", new Place("book", 2));

    // The rules would refuse this command, but they are not asked again.
    assertThat(put("/orders/20", "key-20", new Place("pen", 1))).isEqualTo(placed);
    assertThatThrownBy(() -> put("/orders/20", "key-21", new Place("pen", 1)))
        .isInstanceOf(Conflict.class);
    assertThatThrownBy(() -> put("/orders/20", "k".repeat(401), new Place("book", 2)))
        .isInstanceOf(BadRequest.class);
  }

  @Test
  void listsAShippedOrder() {
    put("/orders/17", new Place("book", 2));
    assertThat(put("/orders/17/parcel", new Ship("P-1"))).isEqualTo(new Order("book", 2, "P-1"));

    await()
        .atMost(2, TimeUnit.MINUTES)
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(http.get().uri("/orders").retrieve().body(Entry[].class))
                    .contains(new Entry("17", "book", 2, "P-1")));
  }

  @Test
  void acceptsAnOrderWhileTheListIsBehind(@Autowired JdbcReadModel model) {
    var list = model.subscription();
    Blocking.await(list.pause());
    try {
      await()
          .atMost(2, TimeUnit.MINUTES)
          .until(() -> Blocking.await(list.status()).instances().get(0).state() == State.PAUSED);

      ResponseEntity<Order> answer =
          http.put().uri("/orders/19").body(new Place("pen", 1)).retrieve().toEntity(Order.class);

      assertThat(answer.getStatusCode()).isEqualTo(HttpStatus.ACCEPTED);
      assertThat(answer.getBody()).isEqualTo(new Order("pen", 1, ""));
    } finally {
      Blocking.await(list.resume());
    }
  }

  @Test
  void refusesToShipWhatIsNotPlaced() {
    assertThatThrownBy(() -> put("/orders/18/parcel", new Ship("P-2")))
        .isInstanceOf(Conflict.class)
        .hasMessageContaining("there is no such order");
  }

  @Test
  void isHealthyAndMeasured() {
    // Right after the start, Cassandra may answer the check too late.
    await()
        .atMost(2, TimeUnit.MINUTES)
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(http.get().uri("/actuator/health").retrieve().body(String.class))
                    .contains("UP"));
    assertThat(http.get().uri("/actuator/metrics").retrieve().body(String.class))
        .contains("holdfast.");
  }
}
