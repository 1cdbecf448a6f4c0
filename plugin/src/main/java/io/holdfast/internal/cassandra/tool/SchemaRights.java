// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.tool;

import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds out whether the role may replace the tables of a keyspace, with statements that change
 * nothing. Cassandra checks the right before it looks for the table. Unlike a list of permissions,
 * this works with any authorizer, and also finds a guardrail that forbids {@code DROP}.
 *
 * <p>Rights on single tables do not count. They end when the table is dropped, so an interrupted
 * command could not be repeated. {@code SELECT} needs no probe: reads come before the first change.
 */
final class SchemaRights {
  /**
   * A statement that needs a right.
   *
   * @param isValid whether it succeeds with the right; otherwise it fails for lack of its table
   */
  private record Probe(String right, String cql, boolean isValid) {
    boolean isDenied(AllReplicas replicas) {
      try {
        replicas.execute(cql);
        return false;
      } catch (IllegalArgumentException refused) {
        if (refused.getCause() instanceof UnauthorizedException) {
          return true;
        } else if (!isValid && refused.getCause() instanceof InvalidQueryException) {
          return false;
        }
        throw new IllegalArgumentException(
            "Nothing was changed, because Cassandra refuses %s TABLE: %s"
                .formatted(right, refused.getMessage()),
            refused);
      }
    }
  }

  private SchemaRights() {}

  /**
   * Blocks.
   *
   * @param existing the name of a table that exists
   * @throws IllegalArgumentException if Cassandra would refuse a step
   */
  static void require(AllReplicas replicas, String existing) {
    String keyspace = replicas.keyspace();
    String absent = keyspace + ".absent_" + UUID.randomUUID().toString().replace("-", "");
    String create = "CREATE TABLE IF NOT EXISTS " + keyspace + "." + existing;
    List<String> grants =
        Stream.of(
                new Probe("CREATE", create + " (id int PRIMARY KEY)", true),
                new Probe("DROP", "DROP TABLE IF EXISTS " + absent, true),
                new Probe("ALTER", "ALTER TABLE " + absent + " WITH comment = ''", false),
                new Probe("MODIFY", "TRUNCATE " + absent, false))
            .filter(probe -> probe.isDenied(replicas))
            .map(probe -> "GRANT %s ON KEYSPACE %s TO <role>".formatted(probe.right(), keyspace))
            .toList();
    if (!grants.isEmpty()) {
      throw new IllegalArgumentException(
          "Nothing was changed, because the role lacks rights on keyspace '%s'. Use another role, or run: %s"
              .formatted(keyspace, String.join("; ", grants)));
    }
  }
}
