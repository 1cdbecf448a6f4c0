// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.internal.cassandra.CassandraStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What an operator, and a platform that starts nodes, do during a restore. */
record RestoreSteps(Config cassandra, Tool tool, Path folder) {
  String[] returnToService(String... options) {
    return Stream.concat(
            Stream.of("return-to-service", "--yes", "--save-to", folder.toString()),
            Stream.of(options))
        .toArray(String[]::new);
  }

  Tool.Result run(int exitCode, String... command) {
    Tool.Result result = tool.run(command);
    assertThat(result.code()).as("%s%s", result.err(), result.out()).isEqualTo(exitCode);
    return result;
  }

  void assertNoNodeStarts(String nextStep) {
    try (Application early = Application.start(cassandra, tool.keyspace())) {
      assertThatThrownBy(() -> get(new CassandraStorage(early.system()).connect()))
          .as("the start of a node")
          .hasMessageContaining(nextStep);
    }
  }

  List<Path> savedFiles() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(it -> it.toString().endsWith(".jsonl")).toList();
    }
  }
}
