// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.copy.Batches;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code search} and {@code stream state}. */
@Tag("slow")
@Tag("cli")
class QuestionsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  record Paid(long cents) {}

  static final class Sum implements StreamDecider<Paid, Long, Paid> {
    @Override
    public StatePolicy<Long> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public List<Paid> decide(Paid command, Long sum) {
      return List.of(command);
    }

    @Override
    public Long evolve(Long sum, Paid event) {
      return sum + event.cents();
    }
  }

  static final class Payments implements Consumer<EventStoreBuilder> {
    @Override
    public void accept(EventStoreBuilder store) {
      store.serializer(JsonEventSerializer.of(Paid.class));
    }
  }

  private static Instant paidAt;
  private static Tool tool;

  /** A keyspace of a month ago, into which the tool imports two events of ten days ago. */
  @BeforeAll
  static void fill() throws Exception {
    paidAt = Instant.now().minus(Duration.ofDays(10));
    tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      for (int i = 0; i < 110; i++) {
        node.append("Today|1", 10);
      }
    }
    String table = tool.keyspace() + ".settings";
    List<Row> settings = CASSANDRA.session().execute("SELECT name, value FROM " + table).all();
    CASSANDRA.session().execute("TRUNCATE " + table);
    for (Row row : settings) {
      CASSANDRA
          .session()
          .execute(
              "INSERT INTO " + table + " (name, value) VALUES (?, ?) USING TIMESTAMP ?",
              row.getString(0),
              row.getString(1),
              paidAt.minus(Duration.ofDays(20)).toEpochMilli() * 1_000);
    }
    try (KeyspaceReader keyspace = tool.open();
        WritingNode node = WritingNode.start(new Reads(keyspace))) {
      get(
          node.writer()
              .write("Order|1", completedFuture(Batches.of(List.of(paid(1), paid(2)), 0, 1))));
    }
  }

  private static EventRow paid(int version) {
    Set<String> tags = Set.of("t" + version);
    EventData data =
        new EventData(
            "e" + version,
            "Paid",
            JsonEventSerializer.of(Paid.class).serialize("Paid", new Paid(50)),
            "{\"correlationId\":\"c%s\"}".formatted(version),
            tags);
    return new EventRow(
        "Order|1",
        version,
        paidAt.plusSeconds(version).toEpochMilli(),
        "",
        "",
        tags,
        new EventRow.StreamEvent(data),
        null);
  }

  @Test
  void findsImportedEventsByTheirOwnTimes() throws Exception {
    Tool.Result result = tool.run("search", "--from=11d", "--to=9d", "--correlation-id=c2");

    assertThat(result.err()).contains("1 found, 2 read").doesNotContain("all streams");
    assertThat(result.json().path("id").asText()).isEqualTo("e2");
    assertThat(tool.run("search", "--from=99d", "--type=Paid", "--tag=t1").err())
        .contains("Reading all streams", "1 found");
  }

  @Test
  void showsProgressAndRefusesWrongTimes() {
    Tool.Result result = tool.run("search", "--from=1h");

    assertThat(result.out()).hasLineCount(1_100);
    assertThat(result.err()).contains("%, up to ", "Searched from");
    assertThat(tool.run("search", "--from=noon").err()).contains("'noon' is not a time");
    assertThat(tool.run("search", "--from=1h", "--to=2h").code()).isEqualTo(2);
    assertThat(tool.run("search", "--from=1h", "--continue=x").code()).isEqualTo(2);
  }

  @Test
  void showsAPastState() {
    String events = "--events=" + Paid.class.getName();

    assertThat(state(events, "2").out()).contains("Order|1 at version 2: 100");
    assertThat(state("--setup=" + Payments.class.getName(), paidAt.plusSeconds(1).toString()).out())
        .contains("at version 1: 50");
    assertThat(state(events, "3").err()).contains("has no version 3");
    assertThat(state("--events=Missing", "1").err()).contains("Check --class-path");
  }

  @Test
  void loadsTheDeciderFromAClassPath(@TempDir Path sources, @TempDir Path classes)
      throws Exception {
    Path source =
        Files.writeString(
            sources.resolve("Till.java"),
            """
            import io.holdfast.eventstore.decider.*;
            import java.time.Instant;
            import java.util.*;
            record Paid(long cents) {}
            record Total(long cents, Optional<Instant> since) {}
            class Till implements StreamDecider<Paid, Total, Paid> {
              public StatePolicy<Total> statePolicy() { return StatePolicy.immutable(); }
              public Total initialState() { return new Total(0, Optional.of(Instant.EPOCH)); }
              public List<Paid> decide(Paid command, Total sum) { return List.of(); }
              public Total evolve(Total sum, Paid paid) {
                return new Total(sum.cents() + paid.cents(), sum.since());
              }
            }
            """);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", classes.toString(), source.toString()))
        .isZero();
    String path = "--class-path=" + sources + File.pathSeparator + classes;

    Tool.Result result =
        tool.run("stream", "state", "Order|1", "--decider=Till", "--events=Paid", path, "--json");

    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.json().at("/state/cents").asInt()).isEqualTo(100);
  }

  private static Tool.Result state(String serializer, String at) {
    return tool.run(
        "stream", "state", "Order|1", "--decider", Sum.class.getName(), serializer, "--at", at);
  }
}
