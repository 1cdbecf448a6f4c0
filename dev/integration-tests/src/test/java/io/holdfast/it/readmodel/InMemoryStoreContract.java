// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.testkit.InMemoryEventStore;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;

/** The contract with the events and the subscription in memory. */
abstract class InMemoryStoreContract extends ReadModelContract {
  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "memory",
          ConfigFactory.parseString(SETTINGS + "pekko.actor.provider = local")
              .withFallback(TestConfig.PATIENT)
              .withFallback(ConfigFactory.load()));
  private final EventStore store = configured(InMemoryEventStore.builder()).start();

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
