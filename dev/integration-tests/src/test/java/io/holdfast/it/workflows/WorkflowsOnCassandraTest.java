// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class WorkflowsOnCassandraTest extends WorkflowsContract {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  @Override
  TestCluster.Node start(UnaryOperator<EventStoreBuilder> builder) {
    return TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, "", builder).node(0);
  }
}
