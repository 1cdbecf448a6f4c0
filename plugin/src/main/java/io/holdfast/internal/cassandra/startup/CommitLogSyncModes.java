// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * The setting {@code commitlog_sync} of Cassandra's nodes, which says whether a node has a write on
 * disk when it acknowledges it.
 *
 * @param byNode by the node's address; {@code unknown} if the node could not be asked
 */
public record CommitLogSyncModes(SortedMap<String, String> byNode) {
  private static final String SETTING = "commitlog_sync";
  private static final String UNKNOWN = "unknown";
  private static final Set<String> DURABLE = Set.of("batch", "group");

  public CommitLogSyncModes {
    byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
  }

  /** Asks the nodes that take part in the requests of a store. Never fails. */
  public static CompletionStage<CommitLogSyncModes> read(
      CqlSession session, CassandraSettings settings) {
    return ServerSettings.readOne(session, settings, QuorumNodes.of(session, settings), SETTING)
        .thenApply(servers -> {
          SortedMap<String, String> modes = new TreeMap<>();
          for (ServerSettings server : servers) {
            String mode = server.values().getOrDefault(SETTING, UNKNOWN);
            modes.put(server.address(), mode.toLowerCase(Locale.ROOT));
          }
          return new CommitLogSyncModes(modes);
        });
  }

  /** The nodes that could not be asked. */
  List<String> unknown() {
    return byNode.keySet().stream().filter(node -> UNKNOWN.equals(byNode.get(node))).toList();
  }

  /** Which nodes may lose acknowledged writes, and what to do; empty if none is known to. */
  public Optional<String> problem() {
    List<String> unsynced =
        byNode.entrySet().stream()
            .filter(node -> !DURABLE.contains(node.getValue()) && !UNKNOWN.equals(node.getValue()))
            .map(CommitLogSyncModes::describe)
            .toList();
    return unsynced.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("Cassandra has commitlog_sync = %s: it acknowledges writes before they are on disk, so a crash or a power"
                    + " loss can lose acknowledged events. Set commitlog_sync to batch or group in cassandra.yaml"
                    + " (docs/operations/cassandra.md, Durability)")
                .formatted(String.join(", ", unsynced)));
  }

  private static String describe(Map.Entry<String, String> node) {
    return node.getValue() + " on " + node.getKey();
  }

  @Override
  public String toString() {
    return String.join(", ", byNode.entrySet().stream().map(CommitLogSyncModes::describe).toList());
  }
}
