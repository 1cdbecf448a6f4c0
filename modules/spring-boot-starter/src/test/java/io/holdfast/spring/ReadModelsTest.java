// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static io.holdfast.test.Patience.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

class ReadModelsTest {
  record Greeted(String name) {}

  private final EventStore store = InMemoryEventStore.create(Greeted.class);
  private final TypedStreams<Greeted> people = store.streams("Person", Greeted.class);
  private final DataSource database =
      new DriverManagerDataSource("jdbc:h2:mem:greetings;DB_CLOSE_DELAY=-1");
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
          .withBean(EventStore.class, () -> store)
          .withPropertyValues(
              "holdfast.spring.store=memory", "holdfast.subscription.min-backoff=10ms");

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
              transactional.executeWithoutResult(
                  status -> {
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
        .run(
            context -> {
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

  @Test
  void subscriptionsBelongToTheApplication() {
    application
        .withPropertyValues("spring.application.name=shop")
        .run(
            context ->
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
    FeedOffset foreign = get(InMemoryEventStore.create().findOffset(FeedOffset.now()));
    application
        .withBean(
            JdbcReadModel.class,
            () ->
                JdbcReadModel.builder(database, "foreign")
                    .from(foreign)
                    .build(people, (connection, event) -> {}))
        .run(
            context ->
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
    application
        .withBean(EventSubscription.class, () -> hanging)
        .withPropertyValues("holdfast.subscription.max-attempts=1")
        .run(
            context -> {
              DurableSubscription subscription =
                  context.getBean(DurableSubscriptions.class).get("hanging");
              get(people.append("1", new Greeted("Ada"), new Greeted("Bo")));
              get(subscription.awaitCaughtUp(Patience.LIMIT));
              assertThat(get(subscription.parked()))
                  .extracting(ParkedEvent::attempts)
                  .containsExactly(1, 0);
            });
  }
}
