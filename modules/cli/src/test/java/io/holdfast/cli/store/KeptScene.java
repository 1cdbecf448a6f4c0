// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.TestClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * A keyspace that is to be kept, or was loaded, with the means to use it.
 *
 * @param commit of the build that writes the keyspace, or has written it
 */
record KeptScene(CassandraExtension cassandra, Tool tool, Path folder, String commit) {
  /** Loads a file whose name has the commit after its first hyphen, up to a dot. */
  static KeptScene load(CassandraExtension cassandra, Path file, Path folder) throws IOException {
    String name = String.valueOf(file.getFileName());
    KeptScene scene =
        empty(cassandra, folder, name.substring(name.indexOf('-') + 1, name.indexOf('.')));
    KeptKeyspace.load(cassandra.session(), scene.tool().keyspace(), file);
    return scene;
  }

  static KeptScene empty(CassandraExtension cassandra, Path folder, String commit) {
    return new KeptScene(
        cassandra, new Tool(cassandra.contactPoint(), cassandra.newKeyspaceName()), folder, commit);
  }

  Application start(String settings) {
    return Application.start(
        ConfigFactory.parseString(settings).withFallback(cassandra.config()), tool.keyspace());
  }

  Application startWith(TestClock clock) {
    return Application.start(cassandra.config(), tool.keyspace(), 10, clock);
  }

  Application startBehind(TcpRelay relay, String settings) {
    return start(
        "datastax-java-driver.basic.contact-points = [\"127.0.0.1:%s\"]\n%s"
            .formatted(relay.port(), settings));
  }

  /** Cutting the relay makes a node reconnect, and look for its latest writes. */
  TcpRelay startRelay() {
    return TcpRelay.start(tool.cassandra(), TcpRelay.Connection::plain);
  }

  /** Runs a command that must succeed. */
  Tool.Result run(String... command) {
    Tool.Result result = tool.run(command);
    assertThat(result.code()).as(result.toString()).isEqualTo(ExitCode.FINE);
    return result;
  }

  /** {@code KS} stands for the keyspace. */
  List<Row> execute(String statement) {
    return cassandra.session().execute(statement.replace("KS.", tool.keyspace() + ".")).all();
  }

  /** The rows of a table, as JSON. */
  String rows(String table) {
    return execute("SELECT JSON * FROM KS." + table).stream()
        .map(row -> row.getString(0))
        .toList()
        .toString();
  }

  void awaitIn(String table, String text) {
    await().untilAsserted(() -> assertThat(rows(table)).contains(text));
  }

  void assertNoNodeServes(String reason) {
    try (Application node = start("")) {
      assertThatThrownBy(() -> get(node.store().getStreamVersion("Other|1")))
          .hasMessageContaining(reason);
    }
  }

  /** The versions of a stream's events, which the feed must have, too. */
  static List<Long> versions(Application node, String stream) throws Exception {
    List<Long> versions =
        get(node.store().readStream(stream)).events().stream()
            .map(StreamDomainEvent::version)
            .toList();
    FeedFilter filter = FeedFilter.all().entityType(stream.substring(0, stream.indexOf('|')));
    assertThat(
            get(
                node.store()
                    .readAll(filter, FeedOffset.beginning())
                    .filter(item -> item.event().streamId().equals(stream))
                    .map(item -> item.event().version())
                    .runWith(Sink.seq(), node.system())))
        .as("feed of " + stream)
        .containsExactlyElementsOf(versions);
    return versions;
  }
}
