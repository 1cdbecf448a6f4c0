// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.datastax.oss.driver.api.core.cql.Row;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.schema.SchemaSetup;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** A keyspace with default settings, and an operator's means to damage it. */
final class Scene {
  private final CassandraExtension cassandra;
  final Tool tool;

  Scene(CassandraExtension cassandra) {
    this.cassandra = cassandra;
    this.tool = new Tool(cassandra.contactPoint(), cassandra.newKeyspaceName());
  }

  Application start() {
    return start(100_000);
  }

  Application start(int partitionSize) {
    return Application.start(cassandra.config(), tool.keyspace(), partitionSize);
  }

  /** Cutting the relay makes the node reconnect, and look for its latest writes. */
  Application startBehind(TcpRelay relay) {

    return Application.start(
        ConfigFactory.parseString(
                "datastax-java-driver.basic.contact-points = [\"127.0.0.1:%s\"]"
                    .formatted(relay.port()))
            .withFallback(cassandra.config()),
        tool.keyspace(),
        100_000);
  }

  /** A copy is stored after the acknowledgement, and is lost if the connection ends first. */
  void awaitCopy(String stream, long lastVersion) {
    try (KeyspaceReader keyspace = tool.open()) {
      await()
          .until(() ->
              get(keyspace.scanCopies(TokenRange.part(0, 1)).all()).stream()
                  .flatMap(List::stream)
                  .anyMatch(batch ->
                      batch.persistenceId().equals(stream)
                          && batch.lastSequenceNr() == lastVersion));
    }
  }

  boolean isRefused(Application node, String stream) throws Exception {
    return get(
        node.store()
            .getStreamVersion(stream)
            .handle((version, failure) -> String.valueOf(failure).contains("has lost writes")));
  }

  boolean hasRecordedLoss() {
    return rows("settings").toString().contains("lost;");
  }

  /** Stores the events 1–2 and 3–5 in each stream, and stops the node. */
  void fill(String... streams) throws Exception {
    try (Application node = start()) {
      for (String stream : streams) {
        node.append(stream, 2);
        node.append(stream, 3);
      }
    }
  }

  List<Row> execute(String cql, Object... values) {
    return cassandra.session().execute(cql.replace("KS", tool.keyspace()), values).all();
  }

  List<String> rows(String table) {
    return execute("SELECT JSON * FROM KS." + table).stream().map(row -> row.getString(0)).toList();
  }

  /** Writes rows again as {@code COPY FROM} does: with the present as their write time. */
  void loseWriteTimes(String table, String where) {
    rows(table + " " + where)
        .forEach(row -> execute("INSERT INTO KS." + table + " JSON ? DEFAULT UNSET", row));
  }

  /** Replaces a table with an empty one, as a restore does before the files are loaded. */
  void replace(String table) {
    String create = execute("DESCRIBE TABLE KS." + table).get(0).getString("create_statement");
    execute("DROP TABLE KS." + table);
    execute(create);
  }

  /** Runs a command line, and checks its exit code. */
  Tool.Result run(int code, String line) {
    String pause = line.matches("(repair|verify).*") ? " --pause=1" : "";
    Tool.Result result = tool.run((line + pause).split(" ", -1));
    assertThat(result.code()).as("%s: %s", line, result).isEqualTo(code);
    return result;
  }

  List<String> warningsOfStart() throws Exception {
    return warningsOf(this::start);
  }

  static List<String> warningsOf(Supplier<Application> start) throws Exception {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger log = (Logger) LoggerFactory.getLogger(SchemaSetup.class);
    log.setLevel(Level.WARN);
    log.addAppender(lines);
    try (Application node = start.get()) {
      get(node.store().ready());
    } finally {
      log.detachAppender(lines);
      log.setLevel(null);
    }
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  static void assertRefused(Application starting, String... reasons) {
    try (starting) {
      assertThatThrownBy(() -> get(starting.store().ready())).hasMessageContainingAll(reasons);
    }
  }
}
