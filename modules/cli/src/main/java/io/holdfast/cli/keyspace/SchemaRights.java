// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.cassandra.startup.ServerSettings;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Checks that the Cassandra role may drop and create the tables of a keyspace. {@link
 * RestorePreparation} asks first, so that it does not drop tables and then fail to create them.
 *
 * <ol>
 *   <li>For each right, send a <em>probe</em>: a statement that changes nothing, such as {@code
 *       TRUNCATE} of a table that does not exist. Cassandra checks the right before it looks for
 *       the table. Unlike a list of permissions, this works with any authorizer, and also finds a
 *       guardrail that forbids {@code DROP}.
 *   <li>If the role lacks a right on the keyspace, list its rights on the single tables; no
 *       statement can probe {@code DROP} on a table that exists. A right on each of them is enough,
 *       because a role gets all rights on the tables that it creates.
 * </ol>
 *
 * <p>{@code SELECT} needs no probe: reads come before the first change.
 */
final class SchemaRights {
  private static final String DROP_GUARDRAIL = "drop_truncate_table_enabled";

  /**
   * A statement that needs a right.
   *
   * @param succeedsIfAllowed false if it fails even with the right, because its table is absent
   */
  private record Probe(String right, String cql, boolean succeedsIfAllowed) {
    boolean isDenied(AllReplicas replicas) {
      try {
        replicas.execute(cql);
        return false;
      } catch (IllegalArgumentException refused) {
        // AllReplicas wraps each refusal of a statement; the cause is the driver's exception.
        if (refused.getCause() instanceof UnauthorizedException) {
          return true;
        } else if (!succeedsIfAllowed && refused.getCause() instanceof InvalidQueryException) {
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
   * Requires all rights, and that no guardrail forbids {@code DROP}. Blocks the calling thread.
   *
   * @param existing the name of a table that exists
   * @param dropped the tables that exist, and will be dropped; at least one
   * @throws IllegalArgumentException if Cassandra would refuse a step
   */
  static void require(AllReplicas replicas, String existing, List<String> dropped) {
    String keyspace = replicas.keyspace();
    List<String> denied = rightsDeniedOnKeyspace(replicas, existing);
    List<String> missingGrants =
        denied.stream()
            .filter(right -> !tablesWith(replicas, right).containsAll(dropped))
            .map(right -> "GRANT %s ON KEYSPACE %s TO <role>".formatted(right, keyspace))
            .toList();
    if (!missingGrants.isEmpty()) {
      throw new IllegalArgumentException(
          "Nothing was changed, because the role lacks rights on keyspace '%s'. Use another role, or run: %s"
              .formatted(keyspace, String.join("; ", missingGrants)));
    }
    // A probe that is denied does not get as far as the guardrail.
    if (denied.contains("DROP") && isDropForbidden(replicas)) {
      throw new IllegalArgumentException(
          "Nothing was changed, because Cassandra has %s = false. Set it to true, or use a superuser"
              .formatted(DROP_GUARDRAIL));
    }
  }

  private static List<String> rightsDeniedOnKeyspace(AllReplicas replicas, String existing) {
    String keyspace = replicas.keyspace();
    String absent = keyspace + ".absent_" + UUID.randomUUID().toString().replace("-", "");
    String create = "CREATE TABLE IF NOT EXISTS " + keyspace + "." + existing;
    String alter = "ALTER TABLE " + absent + " WITH comment = ''";
    return Stream.of(
            new Probe("CREATE", create + " (id int PRIMARY KEY)", /* succeedsIfAllowed= */ true),
            new Probe("DROP", "DROP TABLE IF EXISTS " + absent, /* succeedsIfAllowed= */ true),
            new Probe("ALTER", alter, /* succeedsIfAllowed= */ false),
            new Probe("MODIFY", "TRUNCATE " + absent, /* succeedsIfAllowed= */ false))
        .filter(probe -> probe.isDenied(replicas))
        .map(Probe::right)
        .toList();
  }

  /** The keyspace's tables on which the role has a right; none if Cassandra does not list them. */
  private static List<String> tablesWith(AllReplicas replicas, String right) {
    String role =
        replicas
            .session()
            .getContext()
            .getConfig()
            .getDefaultProfile()
            .getString(DefaultDriverOption.AUTH_PROVIDER_USER_NAME, "");
    String list = "LIST %s OF %s".formatted(right, TypeCodecs.TEXT.format(role));
    String prefix = "<table " + replicas.keyspace() + ".";
    try {
      return replicas.execute(list).stream()
          .map(row -> String.valueOf(row.getString("resource")))
          .filter(resource -> resource.startsWith(prefix))
          .map(resource -> resource.substring(prefix.length(), resource.length() - 1))
          .toList();
    } catch (IllegalArgumentException refused) {
      return List.of();
    }
  }

  private static boolean isDropForbidden(AllReplicas replicas) {
    // The requests have a timeout, so join() needs none.
    List<ServerSettings> servers =
        ServerSettings.readAll(replicas.session(), replicas.settings())
            .toCompletableFuture()
            .join();
    return servers.stream()
        .filter(ServerSettings::coordinates)
        .anyMatch(server -> "false".equals(server.guardrails().get(DROP_GUARDRAIL)));
  }
}
