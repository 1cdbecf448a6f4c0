// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.Config;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.DriverCheck;
import io.holdfast.internal.errors.StorageException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A session of the command-line tool with a cluster that may have no Holdfast tables. Thread-safe.
 * Methods block, and fail with a {@link StorageException}.
 */
public final class ToolSession implements AutoCloseable {
  private final CqlSession session;
  private final CassandraSettings settings;

  private ToolSession(CqlSession session, CassandraSettings settings) {
    this.session = session;
    this.settings = settings;
  }

  /**
   * Connects.
   *
   * @param store the path of the store's sections in the configuration
   * @throws IllegalArgumentException if the configuration is wrong
   */
  public static ToolSession connect(Config config, String store) {
    CassandraSettings settings = CassandraSettings.of(config, store);
    return new ToolSession(KeyspaceSession.connect(config, settings), settings);
  }

  /**
   * Checks the server and the driver's settings, as a node does. A cluster that is only read needs
   * no such check.
   *
   * @throws IllegalArgumentException if a node would refuse them
   */
  public void requireFitForStore() {
    try {
      new DriverCheck(session, settings).run();
    } catch (IllegalStateException e) {
      throw KeyspaceSession.explained(settings, e);
    }
  }

  public CqlSession session() {
    return session;
  }

  /** The driver's execution profile for all requests. */
  public String profile() {
    return settings.driverProfile();
  }

  /** The store's keyspace, which need not exist. */
  public String keyspace() {
    return settings.keyspace();
  }

  /** The names of the columns of a keyspace, by table; empty if it does not exist. */
  public Map<String, Set<String>> columns(String keyspace) {
    Map<String, Set<String>> tables = new HashMap<>();
    for (Row row :
        read(
            "SELECT table_name, column_name FROM system_schema.columns WHERE keyspace_name = ?",
            keyspace)) {
      tables.computeIfAbsent(row.getString(0), table -> new HashSet<>()).add(row.getString(1));
    }
    return tables;
  }

  /** Whether a node has been started on the store. Needs the table {@code settings}. */
  public boolean hasStoreId() {
    String query = "SELECT value FROM \"%s\".settings WHERE name = ?".formatted(keyspace());
    return !read(query, Schema.STORE_ID).isEmpty();
  }

  private List<Row> read(String query, String value) {
    try {
      return session
          .execute(
              SimpleStatement.newInstance(query, value)
                  .setExecutionProfileName(profile())
                  .setConsistencyLevel(settings.consistency().level))
          .all();
    } catch (DriverException e) {
      throw Failures.translate("read the schema", e, Failures.Sent.PLAIN);
    }
  }

  /** Does not wait for the driver's threads. */
  @Override
  public void close() {
    session.closeAsync();
  }
}
