// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.tool;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.Config;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.log.WritersTable;
import io.holdfast.internal.cassandra.schema.NodesTable;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SchemaVersion;
import io.holdfast.internal.cassandra.schema.SettingsTable;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import io.holdfast.internal.cassandra.schema.StoredSettings;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.DriverCheck;
import io.holdfast.internal.cassandra.session.Failures;
import io.holdfast.internal.cassandra.session.SetupRequests;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.lock.StoreLock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds the running nodes of a store, and keeps nodes out with its {@link StoreLock}. Methods
 * block. They throw an {@link IllegalArgumentException} for a refusal, and a {@link
 * io.holdfast.internal.StorageException} if Cassandra does not answer.
 *
 * <p>A keyspace of an earlier build has no table for the lock. Nothing is locked there: each node
 * that knows the lock needs this table to start.
 */
public final class ExclusiveUse {
  private final LockRequests requests;
  private final StoreLock lock;

  private ExclusiveUse(LockRequests requests) {
    this.requests = requests;
    this.lock = new StoreLock(requests, requests.settings().keyspace());
  }

  /** Reaches the nodes of all data centres. */
  public static ExclusiveUse of(AllReplicas replicas) {
    return new ExclusiveUse(new LockRequests(replicas.settings(), replicas::execute));
  }

  /** Reaches the nodes that use the reader's quorum. */
  public static ExclusiveUse of(KeyspaceReader keyspace) {
    return atQuorum(keyspace.session().session(), keyspace.session().settings());
  }

  private static ExclusiveUse atQuorum(CqlSession session, CassandraSettings settings) {
    return new ExclusiveUse(new LockRequests(settings, statement -> execute(session, statement)));
  }

  private static List<Row> execute(CqlSession session, SimpleStatement statement) {
    try {
      return session.execute(statement).all();
    } catch (DriverException e) {
      throw Failures.translate("use the lock of the store", e, Failures.Sent.PLAIN);
    }
  }

  /**
   * Connects, and {@linkplain StoreLock#withdraw withdraws} an interrupted command. It needs only a
   * quorum, and none of the other tables.
   *
   * @param store the path of the store's sections in the configuration
   * @return whether there was anything to withdraw
   */
  public static boolean withdraw(Config config, String store) {
    CassandraSettings given = CassandraSettings.of(config, store);
    CqlSession session = KeyspaceSession.connect(config, given);
    try {
      // Explains an unknown data centre, in which no request would find a node.
      new DriverCheck(session, given).run();
      LockRequests requests = atQuorum(session, given).requests;
      if (!requests.has(StoreLockTable.DEFINITION)) {
        throw new IllegalArgumentException(
            "keyspace '%s' has no table store_lock, so no command can have locked it. Check --keyspace"
                .formatted(given.keyspace()));
      }
      Map<String, String> stored =
          requests.has(SettingsTable.DEFINITION)
              ? new StoredSettings(new SetupRequests(session, given), given)
                  .read()
                  .toCompletableFuture()
                  .join() // The request has a timeout.
              : Map.of();
      return atQuorum(
              session, CassandraSettings.of(KeyspaceSession.agreeing(config, store, stored), store))
          .lock
          .withdraw(SchemaVersion.of(stored).number());
    } catch (RuntimeException e) {
      throw KeyspaceSession.explained(given, Stages.unwrap(e));
    } finally {
      session.closeAsync();
    }
  }

  /** The addresses of the nodes that have renewed their record in the last minute. */
  public List<String> recordedNodes() {
    return scan(NodesTable.DEFINITION, NodesTable.SCAN).stream()
        .map(row -> NodesTable.node(row).address())
        .toList();
  }

  /** The writers of builds that do not know the lock. Some may have ended or died. */
  public List<WriterRow> earlierWriters() {
    return scan(WritersTable.DEFINITION, WritersTable.SCAN).stream()
        .filter(row -> !new SchemaVersion(WritersTable.schemaVersion(row)).hasLock())
        .map(WritersTable::listed)
        .flatMap(Optional::stream)
        .toList();
  }

  private List<Row> scan(TableDefinition table, TableStatement all) {
    return requests.has(table) ? requests.run(all) : List.of();
  }

  /** See {@link StoreLock#lock}. */
  public boolean lock(String command, UUID generation) {
    return requests.has(StoreLockTable.DEFINITION) && lock.lock(command, generation);
  }

  /** See {@link StoreLock#stopWriters}. */
  void stopWriters() {
    withTable(lock::stopWriters);
  }

  /** See {@link StoreLock#unlock}. */
  public void unlock(UUID generation) {
    withTable(() -> lock.unlock(generation));
  }

  /** Shuts out the nodes that do not support this build's schema version. */
  public void requireLatestVersion() {
    withTable(() -> lock.requireSchemaVersion(Schema.VERSION));
  }

  private void withTable(Runnable change) {
    if (requests.has(StoreLockTable.DEFINITION)) {
      change.run();
    }
  }
}
