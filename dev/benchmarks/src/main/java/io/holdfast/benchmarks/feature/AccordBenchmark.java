// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.harness.Plan;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.EventWriter;
import io.holdfast.benchmarks.report.Results;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Compares transactions of Cassandra 6, which use the protocol Accord, with the other ways to store
 * a row. Each request has new ids.
 */
final class AccordBenchmark implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int IN_FLIGHT = 32;
  private static final String INSERT =
      "INSERT INTO accord.%s (id, data) VALUES (?, '" + "x".repeat(EventWriter.EVENT_BYTES) + "')";

  private final CqlSession session;
  private final List<Long> servers;
  private final Map<String, PreparedStatement> writes = new LinkedHashMap<>();

  AccordBenchmark(Contact cassandra) {
    servers = cassandra.processes();
    session =
        CqlSession.builder()
            .withConfigLoader(
                DriverConfigLoader.programmaticBuilder()
                    .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, TIMEOUT)
                    .withString(
                        DefaultDriverOption.REQUEST_CONSISTENCY,
                        DefaultConsistencyLevel.QUORUM.name())
                    .build())
            .addContactPoint(new InetSocketAddress(cassandra.host(), cassandra.port()))
            .withLocalDatacenter(cassandra.datacenter())
            .build();
    session.execute(
        "CREATE KEYSPACE accord WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    String table =
        "CREATE TABLE accord.%s (id uuid PRIMARY KEY, data text) WITH transactional_mode = '%s'";
    session.execute(String.format(Locale.ROOT, table, "plain", "off"));
    session.execute(String.format(Locale.ROOT, table, "transactional", "full"));
    // The report has the ratios of the first one to the others.
    prepare("transaction, 1 row", transaction(1));
    prepare("transaction, 2 rows", transaction(2));
    prepare("INSERT, transactional table", String.format(Locale.ROOT, INSERT, "transactional"));
    prepare(
        "INSERT IF NOT EXISTS, Paxos",
        String.format(Locale.ROOT, INSERT, "plain") + " IF NOT EXISTS");
    prepare("INSERT", String.format(Locale.ROOT, INSERT, "plain"));
  }

  /** Stores rows if another one does not exist. */
  private static String transaction(int rows) {
    return "BEGIN TRANSACTION LET owner = (SELECT data FROM accord.transactional WHERE id = ?); IF owner IS NULL THEN "
        + (String.format(Locale.ROOT, INSERT, "transactional") + "; ").repeat(rows)
        + "END IF COMMIT TRANSACTION";
  }

  private void prepare(String name, String write) {
    writes.put(name, session.prepare(write));
  }

  Results run(Plan plan) throws Exception {
    measure(plan.warmUp(), new Results());
    Results results = new Results();
    Rounds.run(plan.rounds(), round -> measure(plan.window(), results));
    return results;
  }

  private void measure(Duration window, Results results) throws Exception {
    for (Map.Entry<String, PreparedStatement> write : writes.entrySet()) {
      Measurement measurement =
          ClosedLoop.measure(
              IN_FLIGHT,
              new Measurement.Recorder(window, servers),
              place -> session.executeAsync(write.getValue().bind(newIds(write.getValue()))));
      String scenario = IN_FLIGHT + " in flight";
      results.add(scenario, "requests/s", write.getKey(), measurement.perSecond());
      results.add(
          scenario,
          "server µs/request",
          write.getKey(),
          measurement.cpu().serverNanos() / 1e3 / measurement.count());
    }
  }

  private static Object[] newIds(PreparedStatement write) {
    return Stream.generate(UUID::randomUUID).limit(write.getVariableDefinitions().size()).toArray();
  }

  @Override
  public void close() {
    session.close();
  }
}
