// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.jpa;

import io.holdfast.eventstore.EventStore;
import io.holdfast.jdbc.JdbcReadModel;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import javax.sql.DataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.repository.CrudRepository;

@Configuration
class JpaReadModels {
  @Bean
  JdbcReadModel receiptList(DataSource database, EventStore store, Receipts receipts) {
    return JdbcReadModel.of(
        database,
        "receipts",
        store.streams("Order", OrderPaid.class),
        (connection, event) -> receipts.save(new Receipt(event.id(), event.payload().cents())));
  }
}

interface Receipts extends CrudRepository<Receipt, String> {}

@Entity
class Receipt {
  @Id String id = "";
  long cents;

  Receipt() {}

  Receipt(String id, long cents) {
    this.id = id;
    this.cents = cents;
  }
}
