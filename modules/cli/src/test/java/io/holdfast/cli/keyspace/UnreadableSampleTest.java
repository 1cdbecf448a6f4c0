// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.internal.cassandra.schema.StreamSample;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.testkit.CassandraExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The check of the write times cannot make all its reads. */
@Tag("slow")
@Tag("cli")
class UnreadableSampleTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  @BeforeEach
  void fill() throws Exception {
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace(), 100_000)) {
      node.append("a", 1);
      node.append("b", 1);
    }
  }

  @Test
  void needsNoQuorum() throws Exception {
    try (KeyspaceReader keyspace = tool.open()) {
      KeyspaceSession opened = keyspace.session();
      SetupRequests requests = new SetupRequests(opened.session(), opened.settings());
      CASSANDRA
          .session()
          .execute(
              "ALTER KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}"
                  .formatted(tool.keyspace()));
      assertThat(get(StreamSample.read(requests, opened.settings())).lostWriteTimes()).isEmpty();
    }
  }

  @Test
  void failsIfItCanReadNoEvent() throws Exception {
    try (KeyspaceReader keyspace = tool.open()) {
      KeyspaceSession opened = keyspace.session();
      SetupRequests requests = new SetupRequests(opened.session(), opened.settings());
      CASSANDRA.session().execute("DROP TABLE " + tool.keyspace() + ".events");
      assertThatThrownBy(() -> get(StreamSample.read(requests, opened.settings())))
          .hasCauseInstanceOf(InvalidQueryException.class);
    }
  }
}
