// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.writerlog.LogDeletion;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Rows of the commit logs that {@code feed.retention} has deleted are not missing. */
@Tag("slow")
@Tag("cli")
class DeletedLogRowsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  private Report verify() {
    try (KeyspaceReader reader = tool.open()) {
      return new Verification(
              reader,
              new Verification.Settings(
                  2, 1_000_000, Duration.ofMinutes(1), 1 << 20, Optional.empty()),
              line -> {})
          .run();
    }
  }

  @Test
  void areNoDamage() throws Exception {
    try (Application first = Application.start(CASSANDRA.config(), tool.keyspace())) {
      for (int i = 0; i < 50; i++) {
        first.append("Order|" + i % 7, 1 + i % 3);
      }
    }
    try (Application second = Application.start(CASSANDRA.config(), tool.keyspace())) {
      second.append("Order|1", 2);
      CassandraStorage storage = new CassandraStorage(second.system());
      RegisteredWriter writer = get(storage.readWriters(RegisteredWriter.FIRST_NUMBER)).get(0);
      LogDeletion deletion = new LogDeletion(storage);
      long begin = get(deletion.moveBegin(writer.id(), Long.MAX_VALUE, Instant.MAX)).position();
      assertThat(begin).isGreaterThan(10);
      get(deletion.delete(writer.id(), begin, Long.MAX_VALUE));
      second.append("Order|2", 2);
      second.append("Order|new", 1);
      assertThat(verify().findings()).isEmpty();
    }
  }

  @Test
  void areNoDamageIfTheyHadABatchOfAKilledNode() throws Exception {
    try (Application first = Application.start(CASSANDRA.config(), tool.keyspace())) {
      first.append("Adopted", 1);
    }
    try (KeyspaceReader reader = tool.open()) {
      new Damages(CASSANDRA.session(), reader).forgetLogged("Adopted", 1);
    }
    try (Application second = Application.start(CASSANDRA.config(), tool.keyspace())) {
      for (int i = 0; i < 5; i++) {
        second.append("Adopted", 1);
      }
      CassandraStorage storage = new CassandraStorage(second.system());
      RegisteredWriter writer = get(storage.readWriters(RegisteredWriter.FIRST_NUMBER)).get(1);
      LogDeletion deletion = new LogDeletion(storage);
      long begin = get(deletion.moveBegin(writer.id(), Long.MAX_VALUE, Instant.MAX)).position();
      assertThat(begin).isGreaterThan(2);
      get(deletion.delete(writer.id(), begin, Long.MAX_VALUE));
      assertThat(verify().findings()).isEmpty();
    }
  }
}
