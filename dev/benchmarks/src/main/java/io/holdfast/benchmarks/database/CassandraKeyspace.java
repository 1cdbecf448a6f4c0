// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A keyspace of the embedded Cassandra.
 *
 * @param dataFolder of the first node
 */
public record CassandraKeyspace(Contact cassandra, String dataFolder, String name)
    implements Database {
  @Override
  public Duration settle() throws IOException, InterruptedException {
    return cassandra.settle();
  }

  @Override
  public long bytesOnDisk() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(dataFolder, "data", name))) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  @Override
  public List<Long> processes() {
    return cassandra.processes();
  }
}
