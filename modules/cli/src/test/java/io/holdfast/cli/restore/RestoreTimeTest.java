// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.cli.Application;
import io.holdfast.cli.Nodetool;
import io.holdfast.cli.RunbookTest;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.NewEvent;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints how long {@code return-to-service} takes for a real snapshot, and how many reads it makes.
 * Each stream has 50 events in five batches, and the last 1,000 events are removed. {@code
 * -Dholdfast.test.events} sets the size of the store.
 */
@Tag("exhaustive")
@Tag("alone")
class RestoreTimeTest {
  private static final int EVENTS = Integer.getInteger("holdfast.test.events", 100_000);
  private static final int BATCH = 10;
  private static final int STREAMS = EVENTS / BATCH / 5;

  @Test
  void readsInProportionToTheStore(@TempDir Path folder) throws Exception {
    Nodetool nodetool = new Nodetool();
    var builder = EmbeddedCassandra.builder().heap("1g");
    nodetool.jvmOptions().forEach(builder::jvmOption);
    try (EmbeddedCassandra cassandra = builder.start();
        CqlSession session = RunbookTest.connect(cassandra)) {
      Tool tool = new Tool(cassandra.contactPoint(), "shop");
      Instant time;
      try (Application node =
          Application.start(RunbookTest.config(List.of(cassandra)), "shop", 1_000)) {
        append(node, EVENTS / BATCH);
        time = LiveCopy.nextMillisecond();
        append(node, 100);
        nodetool.run(cassandra, List.of("snapshot", "-t", "monday", "shop"));
      }
      RunbookTest.copy(cassandra, "shop", folder);
      assertThat(tool.run("prepare-restore", "--yes").code()).isEqualTo(ExitCode.FINE);
      RunbookTest.load(nodetool, cassandra, "shop", folder);

      long readsBefore = reads(session);
      long began = System.nanoTime();
      Tool.Result result =
          tool.run(
              "return-to-service",
              "--as-of",
              time.toString(),
              "--save-to",
              folder.toString(),
              "--yes",
              "--json");
      long reads = reads(session) - readsBefore;
      System.out.printf(
          Locale.ROOT,
          "%s%,d events: %.1f s, %,d reads%n",
          result.err(),
          EVENTS,
          (System.nanoTime() - began) / 1e9,
          reads);
      assertThat(result.code()).as(result.err()).isEqualTo(ExitCode.FINE);
      assertThat(result.json().get("removedEvents").asInt()).isEqualTo(100 * BATCH);
      assertThat(result.json().at("/verified/events").asInt()).isEqualTo(EVENTS);
      assertThat(reads).isBetween(1L, 20_000L + EVENTS / 5);
    }
  }

  private static void append(Application node, int batches) throws Exception {
    Deque<CompletionStage<?>> inFlight = new ArrayDeque<>();
    for (int i = 0; i < batches; i++) {
      List<NewEvent<String>> events =
          Collections.nCopies(BATCH, NewEvent.of("Counted", "x".repeat(100)));
      inFlight.add(node.store().appendBatch(AppendBatchInput.of("Order|" + i % STREAMS, events)));
      if (inFlight.size() >= 200) {
        get(inFlight.remove());
      }
    }
    for (CompletionStage<?> append : inFlight) {
      get(append);
    }
  }

  private static long reads(CqlSession session) {
    return Stream.of("coordinator_read_latency", "coordinator_scan_latency")
        .flatMap(table ->
            session
                .execute("SELECT keyspace_name, count FROM system_views." + table)
                .all()
                .stream())
        .filter(row -> "shop".equals(row.getString(0)))
        .mapToLong(row -> row.getLong(1))
        .sum();
  }
}
