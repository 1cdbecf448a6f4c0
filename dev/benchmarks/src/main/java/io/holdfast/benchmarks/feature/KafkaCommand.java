// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.harness.ClassPaths;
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
import io.holdfast.test.KafkaBroker;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Source;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how fast stored events reach Kafka. */
@Command(
    name = "kafka",
    description =
        "Publishes stored events with holdfast-kafka, and the same records with Kafka's bare producer. It starts a broker.",
    mixinStandardHelpOptions = true)
public final class KafkaCommand implements Callable<Integer> {
  private static final int IN_FLIGHT = 100;
  private static final int EVENTS_OF_AN_APPEND = 10;
  private static final int WARM_UP_ROUNDS = 3;

  record ItemAdded(String customer, String sku, String name, int quantity, long cents) {}

  @Option(
      names = "--streams",
      paramLabel = "N",
      defaultValue = "2500",
      description = "Streams (default: ${DEFAULT-VALUE}).")
  private int streams;

  @Option(
      names = "--appends",
      paramLabel = "N",
      defaultValue = "8",
      description = "Appends to each stream, of ten events each (default: ${DEFAULT-VALUE}).")
  private int appendsOfAStream;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Rounds after the three that warm up (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Override
  public Integer call() throws Exception {
    if (streams < 1 || appendsOfAStream < 1 || rounds < 1) {
      throw new IllegalArgumentException(
          "--streams is %s, --appends is %s and --rounds is %s; each must be at least 1"
              .formatted(streams, appendsOfAStream, rounds));
    }
    int appends = Math.multiplyExact(streams, appendsOfAStream);
    int events = Math.multiplyExact(appends, EVENTS_OF_AN_APPEND);
    Results results = new Results();
    String libraries = ClassPaths.of(ClassPaths.self(), "peer-lib");
    try (KafkaBroker broker = new KafkaBroker(libraries, "-Xmx1g", "-XX:+UseParallelGC");
        EmbeddedCassandra cassandra = CassandraNodes.single().start();
        WriterSystem node =
            HoldfastNode.start(HoldfastNode.contact(cassandra), "kafka", WriterSystem.CLUSTER)) {
      node.join(node);
      EventStore store = EventStore.of(node.system(), ItemAdded.class);
      Blocking.await(store.ready());
      TypedStreams<ItemAdded> orders = store.streams("Order", ItemAdded.class);
      Blocking.await(
          Source.range(0, appends - 1)
              .mapAsyncUnordered(IN_FLIGHT, i -> orders.append("" + (i % streams), items(i)))
              .run(node.system()));
      KafkaRuns runs = new KafkaRuns(store, broker.address(), events);
      // The publisher goes first in the even rounds, with which the warm-up begins.
      Rounds.run(
          WARM_UP_ROUNDS,
          rounds,
          round -> runs.measure(!round.isReversed(), round.isWarmUp() ? new Results() : results));
    }
    System.out.println(Tables.blocks(results));
    results.writeJson(
        RunOptions.folder().resolve("kafka.json"),
        Map.of("rounds", rounds, "streams", streams, "events", events));
    return 0;
  }

  private static ItemAdded[] items(int append) {
    return IntStream.range(0, EVENTS_OF_AN_APPEND)
        .mapToObj(
            i -> new ItemAdded("customer-" + append, "sku-" + i, "A book in hardcover", i, 1999))
        .toArray(ItemAdded[]::new);
  }
}
