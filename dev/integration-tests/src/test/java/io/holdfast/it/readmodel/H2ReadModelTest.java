// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class H2ReadModelTest extends ReadModelContract {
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

  @Test
  @Tag("slow")
  void refusesKeysThatIgnoreCaseAndShortOffsets() {
    log.execute(
        JdbcReadModel.schema()
            .replace("stream_key VARCHAR", "stream_key VARCHAR_IGNORECASE")
            .replace("feed_offset TEXT", "feed_offset VARCHAR(255)"));
    assertRefusesUntilMended("ALTER TABLE holdfast_streams", "ALTER TABLE holdfast_offsets");
  }

  @Override
  ActorSystem<?> system() {
    return system;
  }

  @Override
  EventStore store() {
    return store;
  }

  @Override
  String newSchema(String schema) {
    return "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=%s"
        .formatted(schema, Patience.LIMIT.toMillis());
  }

  @Override
  String blockedSessions() {
    return "information_schema.sessions WHERE blocker_id IS NOT NULL";
  }
}
