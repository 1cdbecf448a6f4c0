// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.Version;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Cassandra 5.0.0–5.0.4 do not sync a commit log that uses direct I/O (CASSANDRA-20692). */
final class DirectCommitLog {
  static final String SETTING = "commitlog_disk_access_mode";

  /** With {@code auto}, Cassandra chooses direct I/O unless the log is compressed or encrypted. */
  private static final Set<String> MODES = Set.of("direct", "auto");

  private static final int FIRST_FIXED_PATCH = 5;

  private DirectCommitLog() {}

  /** Asks only the nodes of these versions. Never fails. */
  static CompletionStage<Optional<String>> warning(CqlSession session, CassandraSettings settings) {
    List<Node> affected =
        QuorumNodes.of(session, settings).stream()
            .filter(node -> isAffected(node.getCassandraVersion()))
            .toList();
    return affected.isEmpty()
        ? completedFuture(Optional.empty())
        : ServerSettings.readOne(session, settings, affected, SETTING)
            .thenApply(DirectCommitLog::warning);
  }

  static boolean isAffected(@Nullable Version version) {
    return version != null
        && version.getMajor() == 5
        && version.getMinor() == 0
        && version.getPatch() < FIRST_FIXED_PATCH;
  }

  static Optional<String> warning(List<ServerSettings> affected) {
    List<String> unsynced =
        affected.stream()
            .filter(server -> MODES.contains(server.values().getOrDefault(SETTING, "")))
            .map(server -> server.values().get(SETTING) + " on " + server.address())
            .toList();
    return unsynced.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Cassandra has %s = %s. Versions 5.0.0–5.0.4 do not sync a commit log with direct I/O (CASSANDRA-20692), so a power loss can lose acknowledged events. Upgrade to 5.0.5 or later, or set it to legacy"
                .formatted(SETTING, String.join(", ", unsynced)));
  }
}
