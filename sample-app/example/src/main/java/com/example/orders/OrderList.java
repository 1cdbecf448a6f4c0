// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import com.example.orders.OrderEvent.OrderPlaced;
import com.example.orders.OrderEvent.OrderShipped;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.jdbc.JdbcReadModel;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** The list of all orders: a table in a SQL database. Each event changes it exactly once. */
@Component
class OrderList {
  record Entry(String id, String item, int quantity, String parcel) {}

  private final JdbcTemplate jdbc;

  OrderList(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  /** An order whose event fails waits for a replay, while all other orders continue. */
  @Bean
  JdbcReadModel orderListModel(DataSource dataSource, EventStore store) {
    TypedStreams<OrderEvent> orders = store.streams("Order", OrderEvent.class);
    return JdbcReadModel.builder(dataSource, "order-list")
        .onFailure(FailurePolicy.parkStream())
        .onRebuild(connection -> jdbc.update("DELETE FROM order_list"))
        .build(
            orders,
            (connection, event) -> update(orders.entityId(event.streamId()), event.payload()));
  }

  private void update(String id, OrderEvent event) {
    if (event instanceof OrderPlaced placed) {
      jdbc.update(
          "INSERT INTO order_list (id, item, quantity) VALUES (?, ?, ?)",
          id,
          placed.item(),
          placed.quantity());
    } else if (event instanceof OrderShipped shipped) {
      jdbc.update("UPDATE order_list SET parcel = ? WHERE id = ?", shipped.parcel(), id);
    }
  }

  /** The first orders, by id. */
  List<Entry> first(int limit) {
    return jdbc.query(
        "SELECT id, item, quantity, parcel FROM order_list ORDER BY id LIMIT ?",
        (row, number) ->
            new Entry(row.getString(1), row.getString(2), row.getInt(3), row.getString(4)),
        limit);
  }
}
