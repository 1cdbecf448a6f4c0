// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Consistency;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.lock.Holder;
import io.holdfast.internal.lock.LockState;
import io.holdfast.internal.lock.NodeAdmission;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code store_lock}, as one node uses it. One row has the {@link LockState}. Each node
 * registers its writers in a partition of its own, so that a command that locks the store can stop
 * them; see {@link NodeAdmission}. A restore keeps this table. Thread-safe.
 */
public final class StoreLockTable implements NodeAdmission.Storage {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "store_lock",
          """
          CREATE TABLE IF NOT EXISTS %s.store_lock (
            node_id uuid,
            writer_id uuid,
            schema_version int,
            generation uuid,
            holder text,
            PRIMARY KEY (node_id, writer_id))
          WITH read_repair = 'BLOCKING'\
          """);

  /** Both keys of the row with the lock's state. */
  public static final UUID STATE = new UUID(0, 0);

  private static final String COLUMNS = "node_id, writer_id, schema_version, generation, holder";

  public static final TableStatement SELECT_STATE =
      DEFINITION.statement("SELECT " + COLUMNS + " FROM %s.store_lock WHERE node_id = " + STATE);

  // Only the tool sends these two. Nodes prepare no statement that is added as a scan.
  public static final TableStatement SCAN =
      DEFINITION.scan("SELECT " + COLUMNS + " FROM %s.store_lock");
  public static final TableStatement REPLACE_STATE =
      DEFINITION.scan(
          "UPDATE %s.store_lock SET generation = ?, holder = ?, schema_version = ?"
              + " WHERE node_id = ? AND writer_id = ?"
              + " IF generation = ? AND holder = ? AND schema_version = ?");

  private static final TableStatement REGISTER =
      DEFINITION.statement(
          "INSERT INTO %s.store_lock (node_id, writer_id, schema_version) VALUES (?, ?, ?)");
  private static final TableStatement DELETE_NODE =
      DEFINITION.statement("DELETE FROM %s.store_lock WHERE node_id = ?");

  private final UUID node = UUID.randomUUID();
  private final CqlSession session;
  private final CassandraSettings settings;
  private final Requests requests;
  private final Statements statements;
  private volatile boolean hasRegistered;

  public StoreLockTable(
      CqlSession session, CassandraSettings settings, Requests requests, Statements statements) {
    this.session = session;
    this.settings = settings;
    this.requests = requests;
    this.statements = statements;
  }

  /** Reads the state before any statement is prepared. */
  public static CompletionStage<LockState> readAtStart(SetupRequests requests, String keyspace) {
    return requests
        .rows(String.format(Locale.ROOT, SELECT_STATE.cql(), keyspace))
        .thenApply(rows -> state(rows.isEmpty() ? null : rows.get(0)));
  }

  /** The state in the result of {@link #SELECT_STATE}. */
  public static LockState state(@Nullable Row row) {
    if (row == null) {
      return LockState.NEVER_LOCKED;
    }
    String holder = row.getString("holder");
    return new LockState(
        row.getUuid("generation"),
        holder == null ? null : Holder.decode(holder),
        row.getInt("schema_version"));
  }

  @Override
  public CompletionStage<LockState> readLock() {
    return requests
        .send(statements.get(SELECT_STATE).bind(), "read the lock of the store")
        .thenApply(read -> state(read.one()));
  }

  @Override
  public CompletionStage<Void> register(UUID writer) {
    hasRegistered = true;
    return requests
        .send(
            statements.get(REGISTER).bind(node, writer, Schema.VERSION),
            "register writer %s",
            writer)
        .thenApply(stored -> null);
  }

  @Override
  public boolean hasOtherQuorums() {
    return settings.consistency() != Consistency.QUORUM
        && session.getMetadata().getNodes().values().stream()
                .map(Node::getDatacenter)
                .distinct()
                .count()
            > 1;
  }

  /** Deletes this node's registrations, after its last request. A failure does no harm. */
  public CompletionStage<Void> leave() {
    return hasRegistered
        ? requests
            .send(statements.get(DELETE_NODE).bind(node), "delete the registrations of this node")
            .handle((deleted, failure) -> null)
        : completedFuture(null);
  }
}
