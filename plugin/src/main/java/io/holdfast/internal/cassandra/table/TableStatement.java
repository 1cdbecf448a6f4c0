// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.util.Locale;

/**
 * A statement of a {@link TableDefinition}.
 *
 * @param cql the statement's text, with {@code %s} for the keyspace
 */
public record TableStatement(String cql) {
  /**
   * Whether the statement has a condition. The driver must not retry such a statement, because the
   * second attempt would see the effect of the first one.
   */
  public boolean isConditional() {
    return cql.contains(" IF ");
  }

  /** The statement for a store. All statements of a store have the same consistency. */
  public SimpleStatement with(CassandraSettings settings) {
    return SimpleStatement.newInstance(String.format(Locale.ROOT, cql, settings.keyspace()))
        .setExecutionProfileName(settings.driverProfile())
        .setConsistencyLevel(settings.consistency().level)
        .setSerialConsistencyLevel(settings.consistency().serial)
        .setIdempotent(!isConditional());
  }
}
