// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.holdfast.cli.common.ConnectionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class OldSettingsTest {
  @TempDir private Path folder;

  private List<String> advice(String settings) throws IOException {
    Path file = Files.writeString(folder.resolve("application.conf"), settings);
    Config config =
        CommandLine.populateCommand(new ConnectionOptions(), "--config", file.toString()).config();
    return new OldSettings(config, "holdfast")
        .advice(config).stream().map(one -> one.path() + ": " + one.action()).toList();
  }

  @Test
  void findsEachValueThatNamesTheOldPlugin() throws IOException {
    assertThat(
            advice(
                """
                pekko.persistence.journal.auto-start-journals = ["other", "pekko.persistence.cassandra.journal"]
                pekko.projection.cassandra.session-config-path = "pekko.persistence.cassandra"
                holdfast.journal.plugin-dispatcher = "pekko.persistence.cassandra.default-dispatcher"
                """))
        .containsExactly(
            "holdfast.journal.plugin-dispatcher: it names the old plugin; use the default, or one of your own",
            "pekko.persistence.journal.auto-start-journals: it names the old plugin; use holdfast.journal",
            "pekko.projection.cassandra.session-config-path: it names the old plugin; use the default, or one of your own");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pekko", "akka"})
  void followsCopiesOfTheOldSection(String library) throws IOException {
    assertThat(
            advice(
                """
                shop.orders = ${%s.persistence.cassandra}
                shop.orders.journal.event-adapters.one = "shop.One"
                pekko.persistence.journal.plugin = "shop.orders.journal"
                shop.orders-archive.journal.keyspace = "unrelated"
                """
                    .formatted(library)))
        .containsExactly(
            "pekko.persistence.journal.plugin: it names the old plugin; use holdfast.journal",
            "shop.orders.journal.event-adapters: move it to holdfast.journal.event-adapters");
  }

  @Test
  void namesTheOptionsForRenamedTables() throws IOException {
    assertThat(
            advice(
                "pekko.persistence.cassandra { journal { table = a, metadata-table = b }, snapshot.table = c }"))
        .map(line -> line.substring(line.indexOf("--")))
        .containsExactly("--metadata-table", "--messages-table", "--snapshots-table");
  }

  @Test
  void hasNoAdviceForANewConfiguration() throws IOException {
    assertThat(advice("pekko.persistence.journal.plugin = holdfast.journal")).isEmpty();
  }
}
