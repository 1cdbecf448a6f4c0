// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.test.Postgres;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The contract on PostgreSQL, with the events and the subscription in Cassandra. */
@Tag("slow")
@EnabledIf("io.holdfast.test.Postgres#canTest")
class PostgresReadModelTest extends ReadModelContract {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static Postgres postgres;
  private static TestCluster cluster;

  @BeforeAll
  static void startServers() throws IOException {
    postgres = new Postgres();
    cluster =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            1,
            SETTINGS + "holdfast.subscription.max-backoff = 400 ms\n",
            ReadModelContract::configured);
  }

  @AfterAll
  static void stop() {
    cluster.close();
    postgres.close();
  }

  @Test
  void aTimeoutEndsAStatementThatHangs() {
    assertATimeoutEnds("SELECT pg_sleep(3600)");
  }

  @Override
  ActorSystem<?> system() {
    return cluster.node(0).system();
  }

  @Override
  EventStore store() {
    return cluster.store(0);
  }

  @Override
  String newSchema(String schema) {
    new EffectLog(new DriverManagerDataSource(postgres.url())).execute("CREATE SCHEMA " + schema);
    return postgres.url() + "&currentSchema=" + schema;
  }

  @Override
  String blockedSessions() {
    return "pg_locks WHERE NOT granted";
  }
}
