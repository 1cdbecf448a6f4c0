// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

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
    List<Row> nodes = execute(session, "SELECT node_id FROM %s.nodes".formatted(keyspace));
    assertThat(nodes).isNotEmpty();
    for (Row node : nodes) {
      execute(
          session,
          "DELETE FROM %s.nodes USING TIMESTAMP %s WHERE node_id = %s"
              .formatted(keyspace, Long.MAX_VALUE - 1, node.getUuid(0)));
    }
  }

  /** Runs a statement on all replicas. */
  static List<Row> execute(CqlSession session, String cql) {
    return session
        .execute(SimpleStatement.newInstance(cql).setConsistencyLevel(ConsistencyLevel.ALL))
        .all();
  }
}
