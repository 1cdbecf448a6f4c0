// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring.jpa;

import static io.holdfast.test.Patience.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.spring.HoldfastAutoConfiguration;
import io.holdfast.spring.OwnStores;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.data.jpa.JpaRepositoriesAutoConfiguration;
import org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the example for JPA in {@code docs/guide/read-models.md}. */
@Tag("slow")
class JpaReadModelTest {
  @AutoConfigurationPackage
  static class Application {}

  /** Writes with JPA, and with a {@code JdbcTemplate} under a manager of its own. */
  static class Mixed {
    /** More than {@code max-attempts}. */
    private final AtomicInteger racesToLose = new AtomicInteger(6);

    @Bean
    JdbcReadModel mixed(DataSource database, EventStore store, Receipts receipts) {
      return JdbcReadModel.builder(database, "mixed")
          .onFailure(FailurePolicy.parkStream())
          .build(
              store.streams("Order", OrderPaid.class),
              (connection, event) -> {
                new TransactionTemplate(new DataSourceTransactionManager(database))
                    .executeWithoutResult(status ->
                        new JdbcTemplate(database).update("INSERT INTO calls VALUES (1)"));
                if (racesToLose.getAndDecrement() > 0) {
                  throw new OptimisticLockingFailureException("another instance was first");
                }
                receipts.save(new Receipt(event.payload().customer(), event.payload().cents()));
              });
    }
  }

  /** A negative amount changes a voucher whose row is gone. */
  static class WithGeneratedIds {
    @Bean
    JdbcReadModel voucherList(DataSource database, EventStore store, Vouchers vouchers) {
      return JdbcReadModel.builder(database, "vouchers")
          .onFailure(FailurePolicy.parkStream())
          .build(
              store.streams("Order", OrderPaid.class),
              (connection, event) -> {
                Voucher voucher = new Voucher();
                voucher.cents = event.payload().cents();
                voucher.id = voucher.cents < 0 ? Long.valueOf(4_711) : null;
                vouchers.save(voucher);
              });
    }
  }

  private final EventStore store =
      OwnStores.withSubscriptionSettings(
          "min-backoff = 10 ms, max-backoff = 50 ms, max-attempts = 2", OrderPaid.class);
  private final TypedStreams<OrderPaid> orders = store.streams("Order", OrderPaid.class);
  private final DataSource database =
      new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
  private final JdbcTemplate jdbc = new JdbcTemplate(database);
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  HoldfastAutoConfiguration.class,
                  HibernateJpaAutoConfiguration.class,
                  JpaRepositoriesAutoConfiguration.class))
          .withUserConfiguration(Application.class)
          .withBean(EventStore.class, () -> store)
          .withBean(DataSource.class, () -> database)
          .withPropertyValues("holdfast.spring.store=memory");

  @Test
  void theManualShowsTheExample() throws IOException {
    String page = Files.readString(Path.of("../../docs/guide/read-models.md"));
    for (Class<?> type : List.of(JpaReadModels.class, Receipts.class, Receipt.class)) {
      String file = "src/test/java/" + type.getName().replace('.', '/') + ".java";
      String source = Files.readString(Path.of(file));
      int afterImports = source.indexOf('\n', source.lastIndexOf("import "));
      assertThat(page).contains(source.substring(afterImports));
    }
  }

  @Test
  void aRepositorySavesInTheTransactionOfTheOffset() {
    application
        .withUserConfiguration(JpaReadModels.class)
        .run(context -> {
          JdbcReadModel model = context.getBean(JdbcReadModel.class);
          Receipts receipts = context.getBean(Receipts.class);
          get(orders.append("1", new OrderPaid("Ada", 11)));
          get(model.subscription().awaitCaughtUp(Patience.LIMIT));
          String offset =
              jdbc.queryForObject("SELECT feed_offset FROM holdfast_offsets", String.class);
          // The offset cannot pass an event, so its row must not be committed either.
          jdbc.execute(
              "ALTER TABLE holdfast_offsets ADD CONSTRAINT halt CHECK (feed_offset LIKE '%#%' OR feed_offset = '"
                  + offset
                  + "') NOCHECK");
          get(orders.append("1", new OrderPaid("Ada", 12)));
          await().until(() -> get(model.subscription().status()).instances().get(0).attempts() > 2);
          assertThat(receipts.findAll()).hasSize(1);

          jdbc.execute("ALTER TABLE holdfast_offsets DROP CONSTRAINT halt");
          get(model.subscription().awaitCaughtUp(Patience.LIMIT));
          assertThat(receipts.findAll())
              .extracting(row -> row.cents)
              .containsExactlyInAnyOrder(11L, 12L);

          jdbc.update("UPDATE receipt SET cents = 0");
          get(model.rebuild(connection -> receipts.deleteAll()));
          get(model.subscription().awaitCaughtUp(Patience.LIMIT));
          assertThat(receipts.findAll())
              .extracting(row -> row.cents)
              .containsExactlyInAnyOrder(11L, 12L);
        });
  }

  @Test
  void theExampleHasARowForEachEventWhateverItsIds() {
    application
        .withUserConfiguration(JpaReadModels.class)
        .run(context -> {
          pay("1", "a/b", 1);
          pay("1/a", "b", 2);
          pay("2", "b", 3);
          assertThat(receiptsWhenCaughtUp(context)).containsExactlyInAnyOrder(1L, 2L, 3L);

          pay("3".repeat(490), "c".repeat(500), 4);
          assertThat(receiptsWhenCaughtUp(context)).containsExactlyInAnyOrder(1L, 2L, 3L, 4L);
        });
  }

  private void pay(String orderId, String eventId, long cents) throws Exception {
    NewEvent<OrderPaid> event = NewEvent.of(new OrderPaid("Ada", cents)).withId(eventId);
    get(orders.append(orderId, ExpectedVersion.any(), event));
  }

  private List<Long> receiptsWhenCaughtUp(ApplicationContext context) throws Exception {
    get(context.getBean(JdbcReadModel.class).subscription().awaitCaughtUp(Patience.LIMIT));
    return jdbc.queryForList("SELECT cents FROM receipt", Long.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void parksAnEventWhoseEntityHasLostItsRow(int instances) {
    application
        .withUserConfiguration(WithGeneratedIds.class)
        .run(context -> {
          JdbcReadModel model = context.getBean(JdbcReadModel.class);
          get(model.subscription().rescale(instances));
          get(orders.append("1", new OrderPaid("Ada", -1)));
          get(orders.append("2", new OrderPaid("Bo", 2)));
          get(model.subscription().awaitCaughtUp(Patience.LIMIT));

          assertThat(get(model.subscription().parked()))
              .singleElement()
              .satisfies(parked -> assertThat(parked.error()).contains("Voucher", "4711"));
          assertThat(jdbc.queryForList("SELECT cents FROM voucher", Long.class))
              .containsExactly(2L);
        });
  }

  @Test
  void parksOnlyTheEventWhoseEntityIsRefusedAtTheCommit() {
    jdbc.execute("CREATE TABLE calls (nr INT)");
    application
        .withUserConfiguration(Mixed.class)
        .run(context -> {
          JdbcReadModel model = context.getBean(JdbcReadModel.class);
          get(orders.append("1", new OrderPaid("Ada", 1)));
          get(orders.append("2", new OrderPaid("too long".repeat(100), 2)));
          get(orders.append("3", new OrderPaid("Bo", 3)));
          get(model.subscription().awaitCaughtUp(Patience.LIMIT));

          assertThat(get(model.subscription().parked()))
              .extracting(ParkedEvent::streamId)
              .containsExactly("Order|2");
          assertThat(context.getBean(Receipts.class).findAll())
              .extracting(row -> row.customer)
              .containsExactlyInAnyOrder("Ada", "Bo");
          assertThat(jdbc.queryForList("SELECT nr FROM calls")).hasSize(2);
        });
  }
}
