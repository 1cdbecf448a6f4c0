// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.feed.FeedFilter;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The examples of {@code docs/guide/read-models.md}. */
class ReadModelsGuideTest {
  record OrderPaid(String customer, long cents) {}

  static class Payments {
    static JdbcReadModel start(DataSource database, TypedStreams<OrderPaid> orders) {
      String sql = "INSERT INTO payments (customer, cents) VALUES (?, ?)";
      return JdbcReadModel.of(
              database,
              "payments",
              orders,
              (connection, event) -> {
                try (PreparedStatement insert = connection.prepareStatement(sql)) {
                  insert.setString(1, event.payload().customer());
                  insert.setLong(2, event.payload().cents());
                  insert.executeUpdate();
                }
              })
          .start();
    }
  }

  static class Checkout {
    static CompletionStage<Void> pay(
        TypedStreams<OrderPaid> orders, JdbcReadModel payments, Duration timeout) {
      return orders
          .append("17", new OrderPaid("Ada", 1200))
          .thenCompose(appended -> payments.subscription().awaitHandled(appended, timeout));
    }
  }

  static class Maintenance {
    static CompletionStage<Void> rebuild(JdbcReadModel payments) {
      return payments.rebuild(connection -> {
        try (Statement statement = connection.createStatement()) {
          statement.executeUpdate("DELETE FROM payments");
        }
      });
    }
  }

  record CustomerRegistered(String id, String name) {}

  static class Invoices {
    static JdbcReadModel start(DataSource database, EventStore store) {
      return JdbcReadModel.builder(database, "invoices")
          .filter(FeedFilter.all().eventType(CustomerRegistered.class, OrderPaid.class))
          .build(store, (connection, event) -> apply(connection, event.payload()))
          .start();
    }

    static void apply(Connection connection, Object event) throws SQLException {
      String placeholder = "INSERT INTO customers (id) VALUES (?) ON CONFLICT DO NOTHING";
      if (event instanceof CustomerRegistered customer) {
        run(connection, placeholder, customer.id());
        run(
            connection,
            "UPDATE customers SET name = ? WHERE id = ?",
            customer.name(),
            customer.id());
      } else if (event instanceof OrderPaid paid) {
        run(connection, placeholder, paid.customer());
        run(connection, "INSERT INTO invoices VALUES (?, ?)", paid.customer(), paid.cents());
      }
    }

    static void run(Connection connection, String sql, Object... values) throws SQLException {
      try (PreparedStatement statement = connection.prepareStatement(sql)) {
        for (int i = 0; i < values.length; i++) {
          statement.setObject(i + 1, values[i]);
        }
        statement.executeUpdate();
      }
    }
  }

  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "memory",
          ConfigFactory.parseString(ReadModelContract.SETTINGS + "pekko.actor.provider = local")
              .withFallback(TestConfig.PATIENT)
              .withFallback(ConfigFactory.load()));
  private final EventStore store =
      InMemoryEventStore.builder(system)
          .serializer(JsonEventSerializer.of(OrderPaid.class, CustomerRegistered.class))
          .start();
  private final TypedStreams<OrderPaid> orders = store.streams("Order", OrderPaid.class);

  @AfterEach
  void stop() {
    Stages.end(system);
  }

  @Test
  void readsItsWriteAndRebuilds() {
    Guide.assertStandsIn("guide/read-models.md", Payments.class, Checkout.class);
    Guide.assertStandsIn("guide/rebuilds.md", Maintenance.class);
    DataSource database = new DriverManagerDataSource("jdbc:h2:mem:payments;DB_CLOSE_DELAY=-1");
    JdbcTemplate jdbc = new JdbcTemplate(database);
    jdbc.execute(Page.ofDocs("guide/read-models.md").blocks("sql").get(0).code());
    JdbcReadModel payments = Payments.start(database, orders);
    get(Checkout.pay(orders, payments, Patience.LIMIT));
    assertThat(jdbc.update("UPDATE payments SET cents = 0")).isEqualTo(1);

    get(Maintenance.rebuild(payments));
    get(payments.subscription().awaitCaughtUp(Patience.LIMIT));
    assertThat(jdbc.queryForList("SELECT cents FROM payments", Long.class)).containsExactly(1200L);
  }

  @Test
  void aPlaceholderLetsAnOrderComeBeforeItsCustomer() {
    Guide.assertStandsIn("guide/read-models.md", Invoices.class);
    DataSource database =
        new DriverManagerDataSource("jdbc:h2:mem:invoices;MODE=PostgreSQL;DB_CLOSE_DELAY=-1");
    JdbcTemplate jdbc = new JdbcTemplate(database);
    jdbc.execute(Page.ofDocs("guide/read-models.md").blocks("sql").get(1).code());
    get(orders.append("17", new OrderPaid("7", 1200)));
    get(
        store
            .streams("Customer", CustomerRegistered.class)
            .append("7", new CustomerRegistered("7", "Ada")));

    get(Invoices.start(database, store).subscription().awaitCaughtUp(Patience.LIMIT));
    assertThat(
            jdbc.queryForList(
                "SELECT name FROM invoices JOIN customers ON id = customer", String.class))
        .containsExactly("Ada");
  }
}
