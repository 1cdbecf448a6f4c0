// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.Config;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.log.WritersTable;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.schema.NodesTable;
import io.holdfast.internal.cassandra.schema.NodesTable.NodeRow;
import io.holdfast.internal.cassandra.schema.RestoreCheck;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SettingsTable;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.DriverCheck;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.lock.Holder;
import io.holdfast.internal.lock.LockState;
import io.holdfast.internal.lock.StoreLock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the running nodes of a store, and keeps nodes out with its {@link StoreLock}. Methods
 * block. They throw an {@link IllegalArgumentException} for a refusal, and a {@link
 * io.holdfast.internal.errors.StorageException} if Cassandra does not answer.
 *
 * <p>It sends its requests to {@linkplain #of(AllReplicas) all replicas}, or at quorum: through
 * {@linkplain #of(KeyspaceReader) a reader}, or in a session that a static method opens for itself.
 *
 * <p>A keyspace of an earlier build has no table for the lock, and locking it does nothing. No node
 * that knows the lock can run there, because it needs this table to start.
 *
 * <p>Commands such as {@code prepare-restore} and {@code repair --stopped} use it through {@link
 * io.holdfast.cli.common.StoppedNodes}. A <em>node</em> is a process of the application, unless it
 * is called a Cassandra node.
 */
public final class ExclusiveUse {
  /** The first schema version whose builds know the lock. */
  private static final int LOCK_VERSION = 10;

  private final LockRequests requests;
  private final StoreLock lock;

  /** Whether the table of the lock is known to exist, whatever a Cassandra node says later. */
  private final boolean isLockTableKnown;

  private ExclusiveUse(LockRequests requests, boolean isLockTableKnown) {
    this.requests = requests;
    this.lock = new StoreLock(requests, requests.settings().keyspace());
    this.isLockTableKnown = isLockTableKnown;
  }

  /** Reaches the nodes of all data centres. Waits until their schemas agree. */
  public static ExclusiveUse of(AllReplicas replicas) {
    replicas.awaitSchema();
    LockRequests requests = new LockRequests(replicas.settings(), replicas::execute);
    boolean isLockTableKnown = requests.has(StoreLockTable.DEFINITION);
    // The table also seems to be missing if the schema of a Cassandra node lags. Locking would then
    // do nothing, and the command would change an unlocked store.
    if (!isLockTableKnown && !mayLackLockTable(requests, replicas.names())) {
      throw new IllegalArgumentException(
          ("a Cassandra node does not know the table store_lock of keyspace '%s'. Run the command"
                  + " again when `nodetool describecluster` shows one schema version. If the table"
                  + " was dropped, create it as `holdfast schema print` shows")
              .formatted(replicas.keyspace()));
    }
    return new ExclusiveUse(requests, isLockTableKnown);
  }

  /** Whether the keyspace is of a schema version that has no lock. */
  private static boolean mayLackLockTable(LockRequests requests, Set<String> tablesAndColumns) {
    if (tablesAndColumns.contains(SettingsTable.DEFINITION.name())) {
      return Schema.versionOf(requests.readSettings()) < LOCK_VERSION;
    }
    // The version cannot be read. Accept that if an interrupted prepare-restore has left its plan:
    // that command had passed this check before it dropped the settings.
    return tablesAndColumns.contains(RestoreCheck.PLAN);
  }

  /**
   * Reaches the nodes that use the reader's quorum. The lock's table exists, because a reader
   * cannot be opened without it.
   */
  public static ExclusiveUse of(KeyspaceReader keyspace) {
    return new ExclusiveUse(
        atQuorum(keyspace.session().session(), keyspace.session().settings()),
        /* isLockTableKnown= */ true);
  }

  /** Ends the recorded losses of these streams. */
  public static void acceptLoss(KeyspaceReader keyspace, Set<String> streams) {
    keyspace
        .damage()
        .remove(one -> one.isLoss() && streams.contains(one.subject()))
        .toCompletableFuture()
        .join();
  }

  private static LockRequests atQuorum(CqlSession session, CassandraSettings settings) {
    return new LockRequests(settings, statement -> execute(session, statement));
  }

  private static List<Row> execute(CqlSession session, SimpleStatement statement) {
    try {
      return session.execute(statement).all();
    } catch (DriverException e) {
      throw Failures.translate("use the lock of the store", e, Failures.Sent.PLAIN);
    }
  }

  /**
   * Connects, and {@linkplain StoreLock#withdraw removes} the lock or the required schema version
   * that an interrupted command has left. It needs only a quorum, and none of the other tables.
   *
   * @param store the path of the store's sections in the configuration
   * @return whether there was anything to withdraw
   */
  public static boolean withdraw(Config config, String store) {
    return atAnyVersion(config, store, ExclusiveUse::withdrawLeftovers);
  }

  private boolean withdrawLeftovers() {
    if (!hasLockTable()) {
      throw new IllegalArgumentException(
          ("keyspace '%s' has no table store_lock, so no command can have locked it. Check"
                  + " --keyspace, and that `nodetool describecluster` shows one schema version")
              .formatted(lock.keyspace()));
    }
    return lock.withdraw(schemaVersion());
  }

  /**
   * Connects, and runs a task at the stored consistency. Unlike a reader, this needs no table, and
   * no particular schema version.
   */
  public static <T> T atAnyVersion(Config config, String store, Function<ExclusiveUse, T> task) {
    CassandraSettings given = CassandraSettings.of(config, store);
    CqlSession session = KeyspaceSession.connect(config, given);
    try {
      // Explains an unknown data centre, in which no request would find a node.
      new DriverCheck(session, given).run();
      Map<String, String> stored = settingsIn(atQuorum(session, given));
      // The keyspace's stored settings, such as its consistency, replace the configured ones.
      CassandraSettings agreed =
          CassandraSettings.of(KeyspaceSession.agreeing(config, store, stored), store);
      ExclusiveUse use = new ExclusiveUse(atQuorum(session, agreed), /* isLockTableKnown= */ false);
      return task.apply(use);
    } catch (RuntimeException e) {
      throw KeyspaceSession.explained(given, Stages.unwrap(e));
    } finally {
      session.closeAsync();
    }
  }

  private static Map<String, String> settingsIn(LockRequests requests) {
    return requests.has(SettingsTable.DEFINITION) ? requests.readSettings() : Map.of();
  }

  /** The keyspace's schema version; 0 if no settings are found. */
  public int schemaVersion() {
    return Schema.versionOf(settingsIn(requests));
  }

  /** The addresses of the nodes that have renewed their record in the last minute. */
  public List<String> recordedNodes() {
    return scan(NodesTable.DEFINITION, NodesTable.SCAN).stream()
        .map(row -> NodesTable.node(row).address())
        .toList();
  }

  /** The recorded nodes whose builds do not support this build's schema version. */
  public List<NodeRow> earlierNodes() {
    return scan(NodesTable.DEFINITION, NodesTable.SCAN).stream()
        .map(NodesTable::node)
        .filter(node -> node.schemaVersion() < Schema.VERSION)
        .toList();
  }

  /** The writers of builds that do not know the lock. Some may have ended or died. */
  public List<WriterRow> earlierWriters() {
    return scan(WritersTable.DEFINITION, WritersTable.SCAN).stream()
        .filter(row -> WritersTable.schemaVersion(row) < LOCK_VERSION)
        .map(WritersTable::listed)
        .flatMap(Optional::stream)
        .toList();
  }

  private List<Row> scan(TableDefinition table, TableStatement all) {
    return requests.has(table) ? requests.run(all) : List.of();
  }

  public LockState state() {
    return requests.readLock();
  }

  /** Locks the store, and returns the state before; see {@link StoreLock#lock}. */
  public LockState lock(String command, UUID generation) {
    return hasLockTable() ? lock.lock(command, generation) : LockState.NEVER_LOCKED;
  }

  /** Tells all registered writers again to stop; see {@link StoreLock#stopWriters}. */
  void stopWriters() {
    ifLockExists(lock::stopWriters);
  }

  /** See {@link StoreLock#pass}. */
  public void pass(UUID generation, @Nullable Holder holder) {
    ifLockExists(() -> {
      if (holder != null && state().generation() == null) {
        var _ = lock.lock(holder.command(), generation); // The command has created the table.
      }
      lock.pass(generation, holder);
    });
  }

  /** Shuts out the nodes that do not support this build's schema version. Needs the lock. */
  public void requireLatestVersion() {
    lock.requireSchemaVersion(Schema.VERSION);
  }

  private void ifLockExists(Runnable change) {
    if (hasLockTable()) {
      change.run();
    }
  }

  private boolean hasLockTable() {
    return isLockTableKnown || requests.has(StoreLockTable.DEFINITION);
  }
}
