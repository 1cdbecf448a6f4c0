// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.feature.ReadModelRebuilds.Case;
import io.holdfast.benchmarks.feature.ReadModelRebuilds.Paid;
import io.holdfast.benchmarks.harness.Rounds;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.test.Postgres;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.pekko.stream.javadsl.Source;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the rebuild of a read model in PostgreSQL. */
@Command(
    name = "read-model",
    description =
        "Rebuilds a table in PostgreSQL with holdfast-jdbc and with Pekko Projection's grouped JDBC handler. It starts a server of the installed PostgreSQL.",
    mixinStandardHelpOptions = true)
public final class ReadModelCommand implements Callable<Integer> {
  private static final int IN_FLIGHT = 200;

  @Option(
      names = "--streams",
      paramLabel = "N",
      defaultValue = "2500",
      description = "Streams (default: ${DEFAULT-VALUE}).")
  private int streams;

  @Option(
      names = "--events",
      paramLabel = "N",
      defaultValue = "50",
      description = "Events of each stream (default: ${DEFAULT-VALUE}).")
  private int eventsOfAStream;

  @Option(
      names = "--cases",
      paramLabel = "CASE",
      split = ",",
      description = "Some of ${COMPLETION-CANDIDATES} (default: all).")
  private List<Case> cases = List.of(Case.values());

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Rounds after the one that warms up (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Override
  public Integer call() throws Exception {
    if (streams < 1 || eventsOfAStream < 1 || rounds < 1) {
      throw new IllegalArgumentException(
          "--streams is %s, --events is %s and --rounds is %s; each must be at least 1"
              .formatted(streams, eventsOfAStream, rounds));
    }
    Results results = new Results();
    try (Postgres postgres = new Postgres();
        HikariDataSource pool = new HikariDataSource();
        EmbeddedCassandra cassandra = CassandraNodes.single().start();
        WriterSystem node =
            HoldfastNode.start(
                HoldfastNode.contact(cassandra),
                "read_model",
                WriterSystem.CLUSTER + ReadModelRebuilds.SETTINGS)) {
      pool.setJdbcUrl(postgres.url());
      node.join(node);
      EventStore store = EventStore.of(node.system(), Paid.class);
      Blocking.await(store.ready());
      TypedStreams<Paid> accounts = store.streams("Account", Paid.class);
      int events = Math.multiplyExact(streams, eventsOfAStream);
      // Scattered order costs holdfast-jdbc most: each event of a transaction has another stream.
      Blocking.await(
          Source.range(0, events - 1)
              .mapAsyncUnordered(
                  IN_FLIGHT, i -> accounts.append(Integer.toString(i % streams), new Paid(1)))
              .run(node.system()));
      ReadModelRebuilds rebuilds = new ReadModelRebuilds(node.system(), pool, accounts, events);
      // Holdfast goes first in the even rounds, with which the warm-up begins.
      Rounds.run(
          1,
          rounds,
          round -> {
            for (Case measured : cases) {
              rebuilds.measure(
                  measured, !round.isReversed(), round.isWarmUp() ? new Results() : results);
            }
          });
    }
    System.out.println(Tables.blocks(results));
    results.writeJson(
        RunOptions.folder().resolve("read-model.json"),
        Map.of("rounds", rounds, "streams", streams, "events", eventsOfAStream));
    return 0;
  }
}
