// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.jpa;

import io.holdfast.eventstore.EventStore;
import io.holdfast.jdbc.JdbcReadModel;
import javax.sql.DataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class JpaReadModels {
  @Bean
  JdbcReadModel receiptList(DataSource database, EventStore store, Receipts receipts) {
    return JdbcReadModel.of(
        database,
        "receipts",
        store.streams("Order", OrderPaid.class),
        (connection, event) ->
            receipts.save(new Receipt(event.payload().customer(), event.payload().cents())));
  }
}
