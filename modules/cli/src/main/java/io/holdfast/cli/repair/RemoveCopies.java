// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.verify.Finding;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes the copies of streams that have deleted events. Their rows may be gone, so it searches
 * the whole table. This is safe at any time: readers take the streams instead.
 */
record RemoveCopies(List<Finding> findings) implements Mend {
  @Override
  public String change() {
    return "remove the copies of events of " + Plural.of(streams().size(), "stream");
  }

  private Set<String> streams() {
    return findings.stream().map(Finding::subject).collect(Collectors.toSet());
  }

  @Override
  public Optional<String> apply(WritingNode node) {
    Set<String> streams = streams();
    node.reads()
        .forEachPage(
            node.reads().keyspace().scanCopies(TokenRange.part(0, 1)),
            page ->
                remove(
                    node,
                    page.stream()
                        .flatMap(List::stream)
                        .filter(batch -> streams.contains(batch.persistenceId()))
                        .toList()));
    return Optional.empty();
  }

  private static void remove(WritingNode node, List<LogEntry> batches) {
    node.change(() -> node.storage().with(tables -> tables.copies().remove(batches)));
    for (LogEntry batch : batches) {
      if (node.reads().get(keyspace -> keyspace.hasCopy(batch))) {
        throw new HiddenChangeException(
            "event %s of '%s' still has a copy"
                .formatted(batch.firstSequenceNr(), batch.persistenceId()));
      }
    }
  }
}
