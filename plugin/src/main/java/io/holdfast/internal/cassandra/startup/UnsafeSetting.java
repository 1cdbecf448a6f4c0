// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import com.datastax.oss.driver.api.core.Version;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A setting of a Cassandra node with which an event can vanish, or a read can be wrong. */
enum UnsafeSetting {
  UNSYNCED_LOG(
      "commitlog_sync",
      "it acknowledges writes before they are on disk, so a crash or a power loss can lose"
          + " acknowledged events. In cassandra.yaml, set `commitlog_sync: group` and"
          + " `commitlog_sync_group_window: 1ms`, and remove commitlog_sync_period"),
  DIRECT_LOG(
      "commitlog_disk_access_mode",
      "versions 5.0.0–5.0.4 do not sync a commit log with direct I/O (CASSANDRA-20692), so a power"
          + " loss can lose acknowledged events. Upgrade to 5.0.5 or later, or set"
          + " `commitlog_disk_access_mode: legacy` in cassandra.yaml"),
  WEAK_PAXOS(
      "paxos_variant",
      "its conditional writes and serial reads are not linearizable, so two nodes could both own a"
          + " stream. Set it to v1 or v2 in cassandra.yaml"),
  DROPPED_REPAIRS(
      "cassandra.drop_oversized_readrepair_mutations",
      "a large event that one read has shown may vanish. Restart it without this system property");

  /**
   * The system property of a node that never starts again, so that no data outlasts a crash. The
   * embedded Cassandra and the test kit's container set it.
   */
  static final String DISPOSABLE = "cassandra.holdfast.disposable";

  private static final Set<String> SYNCED = Set.of("batch", "group");

  /** With {@code auto}, Cassandra chooses direct I/O unless the log is compressed or encrypted. */
  private static final Set<String> DIRECT = Set.of("direct", "auto");

  final String key;
  private final String advice;

  UnsafeSetting(String key, String advice) {
    this.key = key;
    this.advice = advice;
  }

  /**
   * The value of a node, if it is unsafe.
   *
   * @param values the node's settings and system properties, in lower case
   */
  Optional<String> unsafeValue(Map<String, String> values, @Nullable Version version) {
    boolean keepsData = !Boolean.parseBoolean(values.get(DISPOSABLE));
    return Optional.ofNullable(values.get(key))
        .filter(value ->
            switch (this) {
              case UNSYNCED_LOG -> keepsData && !isSynced(value);
              case DIRECT_LOG -> keepsData && DIRECT.contains(value) && skipsDirectSync(version);
              case WEAK_PAXOS -> value.contains("without_linearizable");
              case DROPPED_REPAIRS -> Boolean.parseBoolean(value);
            });
  }

  static boolean isSynced(String commitLogSync) {
    return SYNCED.contains(commitLogSync);
  }

  private static boolean skipsDirectSync(@Nullable Version version) {
    return version != null
        && version.getMajor() == 5
        && version.getMinor() == 0
        && version.getPatch() < 5;
  }

  /**
   * @param places the value and the address of each node that has this setting
   */
  String explain(List<String> places) {
    return "Cassandra has %s = %s: %s".formatted(key, String.join(", ", places), advice);
  }
}
