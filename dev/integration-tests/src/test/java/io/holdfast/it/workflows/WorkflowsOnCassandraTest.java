// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.Workflows;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class WorkflowsOnCassandraTest extends WorkflowsContract {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private String keyspace;

  @Override
  TestCluster.Node start(UnaryOperator<EventStoreBuilder> builder) {
    keyspace = KEYSPACES.empty();
    return TestCluster.start(CASSANDRA, keyspace, 1, "", builder).node(0);
  }

  @Test
  void aDamagedTargetParksOnlyItsProcess() {
    String damaged = name + "damaged";
    List.of(false, true, false).forEach(isLocked -> lock(damaged, isLocked));
    CASSANDRA
        .session()
        .execute(
            "DELETE FROM %s.events WHERE persistence_id = 'Door|%s' AND partition_nr = 0 AND seq_nr = 2"
                .formatted(keyspace, damaged));
    Workflows workflows = run(onRing((step, rang) -> step.send(rang.who(), new Visit("a"))));
    ring("1", damaged);
    ring("2", name);

    assertThat(visitorsAfter(workflows, Duration.ZERO)).containsExactly("a");
    assertThat(get(workflows.subscription(name).parked()))
        .singleElement()
        .satisfies(parked -> {
          assertThat(parked.streamId()).isEqualTo(name + ".process|1");
          assertThat(parked.error()).contains("DamagedDataException", "Door|" + damaged);
        });
  }

  /** At a high rate, each batch is full, so the partitions have only records of offers. */
  @Test
  void aPartitionOfTheProgressLogStaysBelow100Megabytes() {
    int inputs = 100;
    int keyColumns = 3;
    int recordsPerPartition = 100_000;
    int overheadPerRecord = 60; // Cassandra's clustering key, flags, lengths and timestamp.
    Workflows workflows = run(onRing((step, rang) -> step));
    visitorsAfterPause(
        workflows,
        () ->
            get(
                store.appendBatch(
                    AppendBatchInput.of(
                        name + "|" + UUID.randomUUID(),
                        Collections.nCopies(inputs, NewEvent.of(new Rang("a")))))));

    IntSummaryStatistics bytes = new IntSummaryStatistics();
    for (Row row :
        CASSANDRA
            .session()
            .execute(
                "SELECT * FROM %s.events WHERE persistence_id = '%s.progress|log' AND partition_nr = 0"
                    .formatted(keyspace, name))) {
      bytes.accept(
          overheadPerRecord
              + IntStream.range(keyColumns, row.size())
                  .mapToObj(row::getBytesUnsafe)
                  .filter(Objects::nonNull)
                  .mapToInt(ByteBuffer::remaining)
                  .sum());
    }

    System.out.println("The records of the progress log, in bytes: " + bytes);
    assertThat((long) bytes.getMax() * recordsPerPartition).isLessThan(100_000_000);
    assertThat(bytes.getSum() / inputs).as("bytes per input").isBetween(100L, 300L);
  }
}
