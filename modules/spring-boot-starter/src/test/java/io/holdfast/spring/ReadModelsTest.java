// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static io.holdfast.test.Patience.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("sql")
class ReadModelsTest {
  record Greeted(String name) {}

  private final EventStore store =
      OwnStores.withSubscriptionSettings("min-backoff = 10 ms", Greeted.class);
  private final TypedStreams<Greeted> people = store.streams("Person", Greeted.class);
  private final DataSource database =
      new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
          .withBean(EventStore.class, () -> store)
          .withPropertyValues("holdfast.spring.store=memory");

  @Test
  void jdbcTemplateAndTransactionalCodeJoinTheTransaction() {
    JdbcTemplate jdbc = new JdbcTemplate(database);
    TransactionTemplate transactional =
        new TransactionTemplate(new DataSourceTransactionManager(database));
    jdbc.execute("CREATE TABLE calls (nr INT)");
    AtomicInteger calls = new AtomicInteger();
    JdbcReadModel model =
        JdbcReadModel.of(
            database,
            "greetings",
            people,
            (connection, event) -> {
              int call = calls.incrementAndGet();
              jdbc.update("INSERT INTO calls VALUES (?)", call);
              transactional.executeWithoutResult(status -> {
                jdbc.update("INSERT INTO calls VALUES (?)", call);
                if (call == 2) {
                  status.setRollbackOnly();
                }
              });
              if (call == 1) {
                throw new IllegalStateException("not handled, on purpose");
              }
            });
    application
        .withBean(JdbcReadModel.class, () -> model)
        .run(context -> {
          DurableSubscription subscription =
              context.getBean(DurableSubscriptions.class).get("greetings");
          get(
              subscription.awaitHandled(
                  get(people.append("1", new Greeted("Ada"))), Patience.LIMIT));
          assertThat(jdbc.queryForList("SELECT nr FROM calls", Integer.class))
              .containsExactly(3, 3);

          get(model.rebuild(connection -> jdbc.update("DELETE FROM calls")));
          get(subscription.awaitCaughtUp(Patience.LIMIT));
          assertThat(jdbc.queryForList("SELECT nr FROM calls", Integer.class))
              .containsExactly(4, 4);
        });
  }

  static class Listener {
    final List<String> names = new CopyOnWriteArrayList<>();

    @TransactionalEventListener
    void committed(Greeted event) {
      names.add(event.name());
    }
  }

  @Test
  @Tag("slow")
  void callbacksRunAfterEachCommitAndAfterNoRollback() {
    AtomicInteger calls = new AtomicInteger();
    List<Integer> committed = new CopyOnWriteArrayList<>();
    CompletableFuture<ApplicationEventPublisher> events = new CompletableFuture<>();
    DataSourceTransactionManager own = new DataSourceTransactionManager(database);
    JdbcReadModel model =
        JdbcReadModel.of(
            database,
            "greetings",
            people,
            (connection, event) -> {
              int call = calls.incrementAndGet();
              get(events).publishEvent(event.payload());
              new TransactionTemplate(own)
                  .executeWithoutResult(status ->
                      TransactionSynchronizationManager.registerSynchronization(
                          new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                              committed.add(call);
                            }
                          }));
              if (call <= 3) {
                throw new IllegalStateException("not handled, on purpose");
              }
            });
    application
        .withBean(JdbcReadModel.class, () -> model)
        .withBean(Listener.class)
        .withBean(TransactionalEventListenerFactory.class)
        .withBean("own", PlatformTransactionManager.class, () -> own)
        .withBean(
            "ofAnotherDatabase",
            PlatformTransactionManager.class,
            () -> new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")),
            bean -> bean.setPrimary(true))
        .run(context -> {
          events.complete(context);
          List<String> names = List.of("a", "b", "c", "d", "e");
          for (String name : names) {
            get(
                model
                    .subscription()
                    .awaitHandled(get(people.append("1", new Greeted(name))), Patience.LIMIT));
          }
          await().until(() -> committed.contains(8));
          assertThat(committed).containsExactly(4, 5, 6, 7, 8);
          await()
              .untilAsserted(
                  () -> assertThat(context.getBean(Listener.class).names).isEqualTo(names));
        });
  }

  @Test
  @Tag("slow")
  void anInterruptionEndsAStatementOfAJdbcTemplate() {
    JdbcTemplate jdbc = new JdbcTemplate(database);
    String endless = "SELECT MAX(RAND()) FROM SYSTEM_RANGE(1, 1000000000000)";
    String running = "SELECT 1 FROM information_schema.sessions WHERE executing_statement = ?";
    AtomicInteger calls = new AtomicInteger();
    JdbcReadModel model =
        JdbcReadModel.of(
            database,
            "greetings",
            people,
            (connection, event) ->
                jdbc.execute(calls.incrementAndGet() == 1 ? endless : "SELECT 1"));
    application
        .withBean(JdbcReadModel.class, () -> model)
        .run(context -> {
          get(people.append("1", new Greeted("Ada")));
          await().until(() -> !jdbc.queryForList(running, endless).isEmpty());
          get(model.subscription().interrupt());
          get(model.subscription().awaitCaughtUp(Patience.LIMIT));
          await().until(() -> jdbc.queryForList(running, endless).isEmpty());
        });
  }

  @Test
  void subscriptionsBelongToTheApplication() {
    application
        .withPropertyValues("spring.application.name=shop")
        .run(context ->
            assertThat(
                    context
                        .getBean(ActorSystem.class)
                        .settings()
                        .config()
                        .getString("holdfast.subscription.service"))
                .isEqualTo("shop"));
  }

  @Test
  void aRefusedStartFailsTheApplication() throws Exception {
    FeedOffset foreign = get(InMemoryEventStore.of().findOffset(FeedOffset.now()));
    application
        .withBean(
            JdbcReadModel.class,
            () ->
                JdbcReadModel.builder(database, "foreign")
                    .from(foreign)
                    .build(people, (connection, event) -> {}))
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("a subscription is not started"));
  }

  @Test
  void aSubscriptionHasThePolicyAndTimeoutOfItsBean() {
    EventSubscription hanging =
        new EventSubscription() {
          @Override
          public String name() {
            return "hanging";
          }

          @Override
          public FailurePolicy onFailure() {
            return FailurePolicy.parkStream();
          }

          @Override
          public Optional<Duration> handlerTimeout() {
            return Optional.of(Duration.ofMillis(20));
          }

          @Override
          public CompletionStage<?> handle(FeedEvent event) {
            return new CompletableFuture<>();
          }
        };
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
        .withBean(EventSerializer.class, () -> JsonEventSerializer.of(Greeted.class))
        .withBean(EventSubscription.class, () -> hanging)
        .withPropertyValues(
            "holdfast.spring.store=memory",
            "holdfast.subscription.min-backoff=10ms",
            "holdfast.subscription.max-attempts=1")
        .run(context -> {
          DurableSubscription subscription =
              context.getBean(DurableSubscriptions.class).get("hanging");
          get(
              context
                  .getBean(EventStore.class)
                  .streams("Person", Greeted.class)
                  .append("1", new Greeted("Ada"), new Greeted("Bo")));
          get(subscription.awaitCaughtUp(Patience.LIMIT));
          assertThat(get(subscription.parked()))
              .extracting(ParkedEvent::attempts)
              .containsExactly(1, 0);
        });
  }
}
