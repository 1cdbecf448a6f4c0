// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static java.util.stream.Collectors.joining;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.Version;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The answers of Cassandra's nodes about each {@link UnsafeSetting}. Immutable. */
public final class Durability {
  /**
   * @param values in lower case; empty if the node could not be asked
   * @param hasAnswered a node that has answered without values denies them to this role
   */
  record Server(
      String address, @Nullable Version version, Map<String, String> values, boolean hasAnswered) {
    String mode() {
      return values.getOrDefault(UnsafeSetting.UNSYNCED_LOG.key, UNKNOWN);
    }
  }

  private static final String UNKNOWN = "unknown";

  private final List<Server> servers;

  Durability(List<Server> servers) {
    this.servers = servers.stream().sorted(Comparator.comparing(Server::address)).toList();
  }

  /** Asks the nodes that take part in the requests of a store. Never fails. */
  public static CompletionStage<Durability> read(CqlSession session, CassandraSettings settings) {
    return read(session, settings, List.of(UnsafeSetting.values()));
  }

  /** The same for only some settings. */
  static CompletionStage<Durability> read(
      CqlSession session, CassandraSettings settings, List<UnsafeSetting> asked) {
    List<String> names =
        Stream.concat(asked.stream().map(one -> one.key), Stream.of(UnsafeSetting.DISPOSABLE))
            .toList();
    return Stages.results(
            QuorumNodes.of(session, settings),
            node ->
                ServerSettings.readNamed(session, settings, node, names)
                    .thenApply(answer -> server(answer, node.getCassandraVersion())))
        .thenApply(Durability::new);
  }

  private static Server server(ServerSettings answer, @Nullable Version version) {
    Map<String, String> values = new HashMap<>(answer.values());
    values.replaceAll((name, value) -> value.toLowerCase(Locale.ROOT));
    return new Server(answer.address(), version, values, answer.isKnown());
  }

  /** The {@code commitlog_sync} by the node's address; {@code unknown} if it could not be asked. */
  public SortedMap<String, String> modes() {
    SortedMap<String, String> modes = new TreeMap<>();
    servers.forEach(server -> modes.put(server.address(), server.mode()));
    return modes;
  }

  /** The nodes that could not be asked. */
  List<String> unknown() {
    return servers.stream().filter(one -> one.mode().equals(UNKNOWN)).map(Server::address).toList();
  }

  /** Whether this role must not read a node's settings. */
  boolean isDenied() {
    return servers.stream().anyMatch(one -> one.hasAnswered() && one.mode().equals(UNKNOWN));
  }

  /** Whether a node is known to acknowledge writes before a sync, even a disposable one. */
  boolean isPeriodic() {
    return servers.stream()
        .map(Server::mode)
        .anyMatch(mode -> !mode.equals(UNKNOWN) && !UnsafeSetting.isSynced(mode));
  }

  /** The unsafe settings, their nodes, and what to do; empty if no node is known to have one. */
  public Optional<String> problem() {
    List<String> found = new ArrayList<>();
    for (UnsafeSetting setting : UnsafeSetting.values()) {
      List<String> places = new ArrayList<>();
      for (Server server : servers) {
        setting
            .unsafeValue(server.values(), server.version())
            .ifPresent(value -> places.add(value + " on " + server.address()));
      }
      if (!places.isEmpty()) {
        found.add(setting.explain(places));
      }
    }
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(String.join(". ", found) + " (docs/operations/cassandra.md, Durability)");
  }

  @Override
  public String toString() {
    return servers.stream().map(one -> one.mode() + " on " + one.address()).collect(joining(", "));
  }
}
