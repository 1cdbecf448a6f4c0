// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import java.util.List;

/** Makes nodes look as they do after a freeze of a minute. */
public final class UnseenNodes {
  private UnseenNodes() {}

  /** Deletes the records of the running nodes, and hides their renewals. */
  public static void hide(CqlSession session, String keyspace) {
    for (Row node : awaitRecords(session, keyspace)) {
      execute(
          session,
          "DELETE FROM %s.nodes USING TIMESTAMP %s WHERE node_id = %s"
              .formatted(keyspace, Long.MAX_VALUE - 1, node.getUuid(0)));
    }
  }

  /** Waits for the record of a node. A start waits only two seconds for it. */
  static List<Row> awaitRecords(CqlSession session, String keyspace) {
    return await()
        .until(
            () -> execute(session, "SELECT node_id FROM %s.nodes".formatted(keyspace)),
            nodes -> !nodes.isEmpty());
  }

  /** Runs a statement on all replicas. */
  static List<Row> execute(CqlSession session, String cql) {
    return session
        .execute(SimpleStatement.newInstance(cql).setConsistencyLevel(ConsistencyLevel.ALL))
        .all();
  }
}
