// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.testkit.SurvivingStores;
import java.sql.Connection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract with the events and the subscription in memory. */
abstract class InMemoryStoreContract extends ReadModelContract {
  private ActorSystem<Void> system = newSystem("");
  private final EventStore store = configured(SurvivingStores.builder(this::system)).start();

  private static ActorSystem<Void> newSystem(String settings) {
    return ActorSystem.create(
        Behaviors.empty(),
        "memory",
        ConfigFactory.parseString(SETTINGS + "pekko.actor.provider = local\n" + settings)
            .withFallback(TestConfig.PATIENT)
            .withFallback(ConfigFactory.load()));
  }

  /** The next node remembers nothing. */
  void replaceNode(String settings) {
    stop();
    system = newSystem(settings);
  }

  /** The backoff is so long that the instance does not wait even for the first. */
  @Test
  @Tag("slow")
  void retriesAnEventThatIsSetAsideAtTheIsolationLevelOfThePool() {
    replaceNode("holdfast.subscription { min-backoff = 1001 ms, max-backoff = 1001 ms }");
    Set<Integer> levels = ConcurrentHashMap.newKeySet();
    then =
        (connection, event) -> {
          levels.add(connection.getTransactionIsolation());
          if (calls.get() == 1) {
            throw new IllegalStateException("not yet");
          }
        };
    try (HikariDataSource strict = secondPool()) {
      strict.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
      builder = named(strict, name).onFailure(FailurePolicy.parkStream());
      builder.batchSize(1).instances(2);
      append("a", new Booked(1), new Booked(2));
      JdbcReadModel model = start();
      assertComplete(model);
      append("a", new Booked(3));
      assertComplete(model);
    }
    assertThat(levels).containsExactly(Connection.TRANSACTION_SERIALIZABLE);
  }

  @AfterEach
  void stop() {
    Stages.end(system);
  }

  @Override
  ActorSystem<?> system() {
    return system;
  }

  @Override
  EventStore store() {
    return store;
  }
}
