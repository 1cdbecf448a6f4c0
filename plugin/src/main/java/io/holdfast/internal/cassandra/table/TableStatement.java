// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A statement of a {@link TableDefinition}.
 *
 * @param cql the statement's text, with {@code %s} for the keyspace
 */
public record TableStatement(String cql) {
  /** A write, up to the place of its options. */
  private static final Pattern WRITE =
      Pattern.compile("(UPDATE \\S+|VALUES \\([^)]*\\)(?: IF NOT EXISTS)?)( USING TTL| USING)?");

  /**
   * Whether the statement has a condition. The driver must not retry such a statement, because the
   * second attempt would see the effect of the first one.
   */
  public boolean isConditional() {
    return cql.contains(" IF ");
  }

  /** The statement for a store. All statements of a store have the same consistency. */
  public SimpleStatement with(CassandraSettings settings) {
    return SimpleStatement.newInstance(
            withOwnTimeToLive(String.format(Locale.ROOT, cql, settings.keyspace())))
        .setExecutionProfileName(settings.driverProfile())
        .setConsistencyLevel(settings.consistency().level)
        .setSerialConsistencyLevel(settings.consistency().serial)
        .setIdempotent(!isConditional());
  }

  /**
   * Gives each write a time to live, so that a table's {@code default_time_to_live} expires
   * nothing.
   */
  private static String withOwnTimeToLive(String statement) {
    return WRITE
        .matcher(statement)
        .replaceAll(write -> {
          String options = write.group(2);
          if (options == null) {
            return "$1 USING TTL 0";
          }
          return options.endsWith("TTL") ? "$1$2" : "$1 USING TTL 0 AND";
        });
  }
}
