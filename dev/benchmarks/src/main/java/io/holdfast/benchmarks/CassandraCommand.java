// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.database.CassandraOptions;
import io.holdfast.benchmarks.database.Contact;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs Cassandra for nodes that {@code HttpCommand} measures. */
@Command(
    name = "cassandra",
    description =
        "Starts Cassandra nodes with a replicated keyspace for the demo, and runs until Ctrl-C.",
    mixinStandardHelpOptions = true)
final class CassandraCommand implements Callable<Integer> {
  @Mixin private final CassandraOptions options = new CassandraOptions();

  @Override
  public Integer call() throws Exception {
    try (CassandraNodes nodes = options.start(Duration.ZERO)) {
      Contact contact = nodes.contact();
      String create =
          "CREATE KEYSPACE holdfast WITH replication = {'class': 'NetworkTopologyStrategy', '%s': %s}"
              .formatted(contact.datacenter(), contact.replicas());
      try (CqlSession session = contact.connect()) {
        session.execute(SimpleStatement.newInstance(create).setTimeout(Duration.ofMinutes(1)));
      }
      System.out.printf(
          "Cassandra runs until Ctrl-C. Start a node on it:%n"
              + "./demo serve --nodes 1 --keyspace holdfast --contact-points %s:%s --local-datacenter %s%n",
          contact.host(), contact.port(), contact.datacenter());
      new CountDownLatch(1).await();
    }
    return 0;
  }
}
