// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static io.holdfast.eventstore.Blocking.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.ConfigFactory;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraBuilder;
import io.holdfast.embedded.EmbeddedSingleNode;
import io.holdfast.eventstore.SingleNode;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.test.Jmx;
import io.holdfast.test.Patience;
import java.nio.file.Path;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's example dies with its Cassandra while it creates its tables. */
@Tag("slow")
@Tag("alone")
@Tag("replicas")
class KilledFirstStartTest {
  record OrderPlaced(String item) {}

  private final Jmx jmx = new Jmx();

  @TempDir private Path folder;

  @Test
  void theSecondStartWorks() throws Exception {
    killWhileATableIsOnlyInTheCommitLog();

    try (SingleNode node = EmbeddedSingleNode.start(folder.toString(), "shop", OrderPlaced.class)) {
      var orders = node.store().streams("Order", OrderPlaced.class);
      await(orders.append("17", new OrderPlaced("book")));

      assertThat(await(orders.read("17")).payloads()).containsExactly(new OrderPlaced("book"));
    }
  }

  /** Cassandra flushes each change of the schema. Here the test does that, except for the last. */
  private void killWhileATableIsOnlyInTheCommitLog() throws Exception {
    String settings =
        "holdfast.cassandra { keyspace = shop, schema.replication.replication_factor = 1 }";
    var config = ConfigFactory.load(ConfigFactory.parseString(settings));
    String[] schema = Schema.script(config, "holdfast").split(";\n\n", -1);
    EmbeddedCassandraBuilder builder =
        EmbeddedCassandra.builder()
            .dataFolder(folder.resolve("embedded-cassandra"))
            .jvmOption("-XX:TieredStopAtLevel=1")
            .jvmOption("-Dcassandra.test.flush_local_schema_changes=false");
    jmx.jvmOptions().forEach(builder::jvmOption);
    try (EmbeddedCassandra cassandra = builder.start();
        CqlSession session =
            CqlSession.builder()
                .addContactPoint(cassandra.contactPoint())
                .withLocalDatacenter(cassandra.datacenter())
                .build()) {
      execute(session, schema[0]);
      execute(session, schema[1]);
      flushSchema(cassandra);
      execute(session, schema[2]);
      cassandra.kill();
    }
  }

  private static void execute(CqlSession session, String cql) {
    session.execute(SimpleStatement.newInstance(cql).setTimeout(Patience.LIMIT));
  }

  private void flushSchema(EmbeddedCassandra cassandra) throws Exception {
    try (JMXConnector connector = jmx.connect(cassandra.contactPoint().getAddress())) {
      connector
          .getMBeanServerConnection()
          .invoke(
              new ObjectName("org.apache.cassandra.db:type=StorageService"),
              "forceKeyspaceFlush",
              new Object[] {"system_schema", new String[0]},
              new String[] {String.class.getName(), String[].class.getName()});
    }
  }
}
