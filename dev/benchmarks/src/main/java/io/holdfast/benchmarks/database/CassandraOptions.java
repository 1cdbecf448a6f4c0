// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe the embedded Cassandra. */
public final class CassandraOptions {
  @Option(
      names = "--replicas",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Cassandra nodes, each of which has all data: 1 to 9 (default: ${DEFAULT-VALUE}).")
  private int replicas;

  @Option(
      names = "--cassandra-setting",
      paramLabel = "NAME=VALUE",
      description =
          "One more setting of Cassandra, as in cassandra.yaml, with its value on one line.")
  private Map<String, String> settings = Map.of();

  public int replicas() {
    return replicas;
  }

  /**
   * Starts the nodes.
   *
   * @param roundTrip as {@link CassandraNodes} takes it
   */
  public CassandraNodes start(Duration roundTrip) {
    return new CassandraNodes(replicas, roundTrip, settings);
  }

  /**
   * Starts the nodes. Durable ones have the manual's settings by default.
   *
   * @param sync the {@code commitlog_sync}, unless a setting names another one that is as durable
   */
  public CassandraNodes start(String sync, @Nullable Path javaHome, List<String> jvmOptions) {
    return new CassandraNodes(replicas, Duration.ZERO, allSettings(sync), javaHome, jvmOptions);
  }

  /** The same for three nodes in three racks, at first without a delay. Clients are in rack1. */
  public CassandraNodes startInZones(
      String sync, @Nullable Path javaHome, List<String> jvmOptions) {
    return new CassandraNodes(
        3, Duration.ZERO, /* hasZones= */ true, allSettings(sync), javaHome, jvmOptions);
  }

  private Map<String, String> allSettings(String sync) {
    boolean isDurable = !sync.equals("periodic");
    String mode = settings.getOrDefault("commitlog_sync", sync);
    if (mode.equals("periodic") == isDurable) {
      throw new IllegalArgumentException(
          "--cassandra-setting has commitlog_sync=%s, but the run needs %s; leave it out, or use job --sync"
              .formatted(mode, sync));
    }
    Map<String, String> all = settingsOf(mode);
    all.putAll(settings);
    return all;
  }

  /** The manual's settings for a value of {@code commitlog_sync}. */
  public static Map<String, String> settingsOf(String mode) {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("commitlog_sync", mode);
    if (mode.equals("group")) {
      all.put("commitlog_sync_group_window", "1ms");
    }
    if (!mode.equals("periodic")) {
      all.put("concurrent_writes", "128");
    }
    return all;
  }
}
