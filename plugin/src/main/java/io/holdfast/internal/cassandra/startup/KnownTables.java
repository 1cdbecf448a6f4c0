// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares the tables of a keyspace, with their ids and columns, among Cassandra nodes.
 *
 * <p>The driver compares schema versions instead. These arrive seconds late by gossip, and also
 * differ for other keyspaces and during an upgrade of Cassandra. It also leaves out the replicas
 * that it does not connect to.
 */
final class KnownTables {
  /** A column's name or the table's id. Options are left out: each release shows other ones. */
  private static final Pattern PART = Pattern.compile("(?m)^ +[a-z]\\w*|ID = [0-9a-f-]+");

  private KnownTables() {}

  /**
   * Empty if all nodes have the same tables. A node that has not answered does not count, so that a
   * start is possible beside a dead one.
   *
   * @param answers of {@link ServerSettings#describeKeyspace}
   * @param expected tables that each node must have
   */
  static Optional<String> difference(List<ServerSettings> answers, Set<String> expected) {
    List<ServerSettings> nodes = answers.stream().filter(KnownTables::hasAnswered).toList();
    Set<String> names = new TreeSet<>(expected);
    nodes.forEach(node -> names.addAll(node.values().keySet()));
    for (String name : names) {
      Map<Set<String>, String> forms = new HashMap<>();
      for (ServerSettings node : nodes) {
        String statement = node.values().get(name);
        if (statement == null) {
          return Optional.of("%s does not know '%s'".formatted(node.address(), name));
        }
        forms.putIfAbsent(parts(statement), node.address());
      }
      if (forms.size() > 1) {
        return Optional.of(
            "'%s' has different ids or columns on %s"
                .formatted(name, new TreeSet<>(forms.values())));
      }
    }
    return Optional.empty();
  }

  /** A node that lacks the keyspace answers with an error. */
  private static boolean hasAnswered(ServerSettings node) {
    return node.failure().map(error -> error.contains("not found in keyspaces")).orElse(true);
  }

  private static Set<String> parts(String statement) {
    return PART.matcher(statement).results().map(MatchResult::group).collect(Collectors.toSet());
  }
}
