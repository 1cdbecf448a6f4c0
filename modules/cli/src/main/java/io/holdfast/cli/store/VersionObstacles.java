// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.WriterState;
import io.holdfast.cli.keyspace.ExclusiveUse;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.schema.NodesTable.NodeRow;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the reasons not to raise the schema version. A script asks right after it has ended the
 * last node of an earlier build, so this may wait for the traces of such a node to disappear.
 *
 * <p>There are two kinds of traces: rows in the table {@code nodes}, and writers with a recent
 * heartbeat. Only a writer's trace is waited for, until it has a new heartbeat, or none for three
 * minutes.
 */
final class VersionObstacles {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private VersionObstacles() {}

  /** Blocks, and returns a sentence for each reason. */
  static List<String> find(ExclusiveUse store, Consumer<String> tell) {
    List<WriterRow> atStart = writing(store);
    if (!atStart.isEmpty()) {
      tell.accept(
          "Checking whether writers of earlier builds still run. If one was killed, this takes three minutes.");
    }
    while (true) {
      List<WriterRow> writers = writing(store);
      List<NodeRow> nodes = store.earlierNodes();
      // A killed writer counts as writing for three minutes. A changed row shows that one is alive.
      if (writers.isEmpty() || !nodes.isEmpty() || !atStart.containsAll(writers)) {
        return Stream.concat(
                nodes.stream().map(VersionObstacles::describe),
                writers.stream().map(VersionObstacles::describe))
            .toList();
      }
      Answers.get(Stages.after(PAUSE));
    }
  }

  private static List<WriterRow> writing(ExclusiveUse store) {
    return store.earlierWriters().stream()
        .filter(writer -> WriterState.of(writer.entry(), Instant.now()) == WriterState.WRITING)
        .toList();
  }

  private static String describe(NodeRow node) {
    return "node %s supports only version %s".formatted(node.address(), node.schemaVersion());
  }

  private static String describe(WriterRow writer) {
    return "writer %s at %s has an earlier build, and was running at %s"
        .formatted(writer.entry().number(), writer.address(), writer.entry().lastHeartbeat());
  }
}
