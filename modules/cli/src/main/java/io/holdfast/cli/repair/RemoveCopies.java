// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.verify.Finding;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes the batches of some streams from {@code event_copies}, the feed's cache. The rows of
 * their events may be gone, so this searches the whole table. It is safe at any time: a reader that
 * finds no copy reads the stream.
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
    TokenRange wholeRing = TokenRange.part(0, 1);
    TableScan<List<LogEntry>> copies = node.reads().keyspace().scanCopies(wholeRing);
    node.reads().forEachPage(copies, page -> remove(node, streams, page));
    return Optional.empty();
  }

  private static void remove(WritingNode node, Set<String> streams, List<List<LogEntry>> page) {
    List<LogEntry> batches =
        page.stream()
            .flatMap(List::stream)
            .filter(batch -> streams.contains(batch.persistenceId()))
            .toList();
    node.change(() -> node.storage().with(tables -> tables.copies().remove(batches)));
    // Cassandra also acknowledges a deletion that has no effect, so read it back.
    for (LogEntry batch : batches) {
      if (node.reads().get(keyspace -> keyspace.hasCopy(batch))) {
        throw new HiddenChangeException(
            "event %s of '%s' still has a copy"
                .formatted(batch.firstSequenceNr(), batch.persistenceId()));
      }
    }
  }
}
