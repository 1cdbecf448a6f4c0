// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** The statements of all tables, each prepared once for a session. */
public final class Statements {
  private final Map<TableStatement, PreparedStatement> prepared;

  private Statements(Map<TableStatement, PreparedStatement> prepared) {
    this.prepared = prepared;
  }

  public static CompletionStage<Statements> prepare(
      CqlSession session, CassandraSettings settings, List<TableDefinition> tables) {
    return prepare(session, settings, tables, /* scans= */ false);
  }

  /** With {@code scans}, also prepares the statements of {@code KeyspaceReader}. */
  public static CompletionStage<Statements> prepare(
      CqlSession session, CassandraSettings settings, List<TableDefinition> tables, boolean scans) {
    Map<TableStatement, PreparedStatement> prepared = new ConcurrentHashMap<>();
    List<TableStatement> needed = new ArrayList<>();
    for (TableDefinition table : tables) {
      needed.addAll(table.statements());
      if (scans) {
        needed.addAll(table.scans());
      }
    }
    // Each Cassandra node stores a new statement, and may wait for its disk. They share that wait.
    return Stages.atATime(
            settings.setupConcurrency(),
            needed,
            statement ->
                session
                    .prepareAsync(statement.with(settings))
                    .thenAccept(answer -> prepared.put(statement, answer)))
        .thenApply(done -> new Statements(prepared));
  }

  public PreparedStatement get(TableStatement statement) {
    PreparedStatement found = prepared.get(statement);
    if (found == null) {
      throw new IllegalStateException(
          "'%s' was not prepared: add the definition of its table to Schema.TABLES"
              .formatted(statement.cql()));
    }
    return found;
  }
}
