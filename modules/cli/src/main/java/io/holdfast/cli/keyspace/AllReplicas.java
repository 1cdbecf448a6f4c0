// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.typesafe.config.Config;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.startup.DriverCheck;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The tool's connection for changes that no replica may miss, in any data centre. It works with
 * missing tables and with any stored settings. All methods block. They throw an {@link
 * IllegalArgumentException} if Cassandra refuses a statement, and a {@link StorageException} if a
 * replica does not answer.
 */
public final class AllReplicas implements AutoCloseable {
  private final CqlSession session;
  private final CassandraSettings settings;

  private AllReplicas(CqlSession session, CassandraSettings settings) {
    this.session = session;
    this.settings = settings;
  }

  /**
   * Connects.
   *
   * @param config an application's configuration
   * @param store the path of the store's sections there
   */
  public static AllReplicas connect(Config config, String store) {
    CassandraSettings settings = CassandraSettings.of(config, store);
    AllReplicas replicas = new AllReplicas(KeyspaceSession.connect(config, settings), settings);
    try {
      // Explains an unknown data centre, in which no request would find a node.
      replicas.localDatacenter();
      replicas.session.setSchemaMetadataEnabled(false);
      return replicas;
    } catch (RuntimeException e) {
      replicas.close();
      throw e;
    }
  }

  public String keyspace() {
    return settings.keyspace();
  }

  CqlSession session() {
    return session;
  }

  CassandraSettings settings() {
    return settings;
  }

  /** See {@link DriverCheck#run}. */
  Optional<String> localDatacenter() {
    return explaining(() -> new DriverCheck(session, settings).run());
  }

  /** The names of the keyspace's tables, and of their columns as {@code table.column}. */
  Set<String> names() {
    Set<String> names = new HashSet<>();
    for (Row row :
        execute(
            "SELECT table_name, column_name FROM system_schema.columns WHERE keyspace_name = ?",
            keyspace())) {
      names.add(String.valueOf(row.getString(0)));
      names.add(row.getString(0) + "." + row.getString(1));
    }
    return names;
  }

  List<Row> execute(String cql, Object... values) {
    return execute(SimpleStatement.newInstance(cql, values));
  }

  List<Row> execute(SimpleStatement given) {
    SimpleStatement statement =
        given
            .setExecutionProfileName(settings.driverProfile())
            .setConsistencyLevel(ConsistencyLevel.ALL)
            .setSerialConsistencyLevel(ConsistencyLevel.SERIAL);
    return explaining(() -> session.execute(statement).all());
  }

  /** Runs the statement, and waits until all replicas have the new schema. */
  void changeSchema(String cql) {
    beginSchemaChange(cql);
    awaitSchema();
  }

  /** Runs the statement on one Cassandra node. Call {@link #awaitSchema} after the last one. */
  void beginSchemaChange(String cql) {
    SetupRequests requests = new SetupRequests(session, settings);
    // The requests have a timeout.
    explaining(() -> requests.runAll(List.of(cql)).toCompletableFuture().join());
  }

  void awaitSchema() {
    new SchemaAgreement(this).await();
  }

  Replication replication() {
    List<Row> rows =
        execute(
            "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = ?", keyspace());
    if (rows.isEmpty()) {
      throw new IllegalArgumentException("there is no keyspace '%s'".formatted(keyspace()));
    }
    return Replication.of(
        requireNonNull(rows.get(0).getMap(0, String.class, String.class), "replication"));
  }

  /** Runs requests of the session, and translates their failures. */
  <T> T explaining(Supplier<T> requests) {
    try {
      return requests.get();
    } catch (RuntimeException e) {
      Throwable cause = Stages.unwrap(e);
      if ((cause instanceof QueryValidationException && !Failures.isUnreadableRole(cause))
          || cause instanceof IllegalStateException) {
        throw new IllegalArgumentException(cause.getMessage(), cause);
      } else if (cause instanceof DriverException) {
        throw new StorageException(
            "This command needs all replicas of keyspace '%s', in all data centres. Start or remove the nodes that `nodetool status` shows as down, and run it again: %s"
                .formatted(keyspace(), cause.getMessage()),
            Effect.UNKNOWN,
            cause);
      }
      throw e;
    }
  }

  @Override
  public void close() {
    session.closeAsync();
  }
}
