// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static io.holdfast.internal.cassandra.schema.StoreLockTable.STATE;
import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.internal.cassandra.events.RevocationsTable;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SettingsTable;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import io.holdfast.internal.cassandra.schema.StoredSettings;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Consistency;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.lock.Holder;
import io.holdfast.internal.lock.LockState;
import io.holdfast.internal.lock.StoreLock;
import io.holdfast.internal.lock.StoreLock.Registration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The CQL behind {@link StoreLock}, with which a command keeps the application's nodes out. The
 * table {@code store_lock} has the lock's state in one row with the fixed key {@code STATE}. Its
 * other rows register the nodes' writers, so that a command can stop them.
 *
 * <p>{@link ExclusiveUse} chooses whether requests go to a quorum or to all replicas. Tables may be
 * missing, as during a restore.
 *
 * @param execute blocks, and returns all rows
 */
record LockRequests(CassandraSettings settings, Function<SimpleStatement, List<Row>> execute)
    implements StoreLock.Storage {

  boolean has(TableDefinition table) {
    return !execute
        .apply(
            SimpleStatement.newInstance(
                    "SELECT id FROM system_schema.tables WHERE keyspace_name = ? AND table_name = ?",
                    settings.keyspace(),
                    table.name())
                .setExecutionProfileName(settings.driverProfile()))
        .isEmpty();
  }

  /** The rows of the table {@code settings}, by name. Fails without that table. */
  Map<String, String> readSettings() {
    return StoredSettings.of(run(new TableStatement(SettingsTable.selectAll(settings.keyspace()))));
  }

  List<Row> run(TableStatement statement, @Nullable Object... values) {
    return execute.apply(statement.with(settings).setPositionalValues(Arrays.asList(values)));
  }

  @Override
  public LockState readLock() {
    List<Row> rows = run(StoreLockTable.SELECT_STATE);
    return StoreLockTable.state(rows.isEmpty() ? null : rows.get(0));
  }

  /** The read afterwards brings the state to each replica that this command must reach. */
  @Override
  public boolean replace(LockState expected, LockState next) {
    run(
        StoreLockTable.REPLACE_STATE,
        // SET
        next.generation(),
        encode(next.holder()),
        nullIfZero(next.minSchemaVersion()),
        // WHERE node_id, writer_id
        STATE,
        STATE,
        // IF
        expected.generation(),
        encode(expected.holder()),
        nullIfZero(expected.minSchemaVersion()));
    return readLock().equals(next);
  }

  private static @Nullable String encode(@Nullable Holder holder) {
    return holder == null ? null : holder.encode();
  }

  /** Null stands for "no minimum", so that the condition also holds before the row exists. */
  private static @Nullable Integer nullIfZero(int minSchemaVersion) {
    return minSchemaVersion == 0 ? null : minSchemaVersion;
  }

  @Override
  public List<Registration> readRegistrations() {
    return run(StoreLockTable.SCAN).stream()
        .filter(row -> !STATE.equals(row.getUuid("node_id")))
        .map(row ->
            new Registration(
                requireNonNull(row.getUuid("writer_id"), "writer_id"),
                row.getInt("schema_version")))
        .toList();
  }

  /**
   * Confirms with a conditional write, because a plain read may be overtaken:
   *
   * <ol>
   *   <li>{@code schema migrate} shuts out builds below version 10, begins the conditional write
   *       from 9 to 10, and is killed.
   *   <li>{@code unlock} reads version 9, and would let those builds in again.
   *   <li>A later round of Paxos completes the write of step 1.
   * </ol>
   *
   * <p>Writing "9 if it is 9" makes Paxos decide the interrupted write first. This works only in
   * the quorum that the nodes use.
   */
  @Override
  public boolean confirmSchemaVersion(int version) {
    if (!has(SettingsTable.DEFINITION) || !usesSameQuorumAsNodes()) {
      return false;
    }
    String value = Integer.toString(version);
    String same = SettingsTable.change(settings.keyspace(), Schema.SCHEMA_VERSION, value, value);
    return run(new TableStatement(same)).get(0).getBoolean("[applied]");
  }

  /**
   * False if this command uses the local quorum of another data centre than the one that the nodes
   * have recorded. Only nodes with local quorums record theirs.
   */
  private boolean usesSameQuorumAsNodes() {
    String nodesDatacenter = readSettings().get(Schema.LOCAL_DATACENTER);
    TableStatement ownDatacenter = new TableStatement("SELECT data_center FROM system.local");
    return settings.consistency() == Consistency.QUORUM
        || nodesDatacenter == null
        || nodesDatacenter.equals(run(ownDatacenter).get(0).getString(0));
  }

  /** Puts a notice into the writer's inbox. Without that table, its fence reads fail anyway. */
  @Override
  public void stop(UUID writer) {
    if (has(RevocationsTable.DEFINITION)) {
      var _ = execute.apply(RevocationsTable.notice(settings, writer));
    }
  }
}
