// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.compare;

import io.holdfast.benchmarks.database.CassandraNodes;
import io.holdfast.benchmarks.harness.RunOptions;
import io.holdfast.benchmarks.report.Results;
import io.holdfast.benchmarks.report.Tables;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.embedded.EmbeddedCassandra;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the cost and the speed of the feed of all events. */
@Command(
    name = "feed",
    description =
        "What the feed's log costs, and how soon events are delivered on the writer's node and on another one.",
    mixinStandardHelpOptions = true)
public final class FeedCommand implements Callable<Integer> {
  /** The possible measurements. */
  enum Part {
    LOG,
    DELIVERY;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final int BACKGROUND_WRITERS = 100;

  @Mixin private final RunOptions options = new RunOptions();

  @Option(
      names = "--delivery-seconds",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "How long to measure each case of the delivery, twice (default: ${DEFAULT-VALUE}).")
  private int deliverySeconds;

  @Option(
      names = "--only",
      paramLabel = "PART",
      split = ",",
      description = "What to measure: any of ${COMPLETION-CANDIDATES} (default: all).")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Override
  public Integer call() throws Exception {
    if (deliverySeconds < 1) {
      throw new IllegalArgumentException(
          "--delivery-seconds is %s; it must be at least 1".formatted(deliverySeconds));
    }

    Results results =
        parts.contains(Part.LOG)
            ? Comparison.ofSwitches(options.plan(), Variant.HOLDFAST_NO_FEED)
            : new Results();
    if (parts.contains(Part.DELIVERY)) {
      measureDelivery(results);
    }
    options.report(
        "feed", results, Tables.blocks(results), Map.of("secondsPerDelivery", deliverySeconds));
    return 0;
  }

  private void measureDelivery(Results results) throws Exception {
    try (EmbeddedCassandra cassandra = CassandraNodes.single().start();
        WriterSystem own =
            HoldfastNode.start(HoldfastNode.contact(cassandra), "delivery", WriterSystem.CLUSTER);
        WriterSystem other =
            HoldfastNode.start(HoldfastNode.contact(cassandra), "delivery", WriterSystem.CLUSTER)) {
      own.join(own);
      other.join(own);
      for (int background : List.of(0, BACKGROUND_WRITERS, 0, BACKGROUND_WRITERS)) {
        for (WriterSystem reader : List.of(own, other)) {
          new Delivery(own, reader)
              .measure(background, Duration.ofSeconds(deliverySeconds))
              .addLatencies(
                  results,
                  background == 0 ? "delivery, idle" : "delivery, loaded",
                  reader.equals(own) ? "own node" : "other node");
        }
      }
    }
  }
}
