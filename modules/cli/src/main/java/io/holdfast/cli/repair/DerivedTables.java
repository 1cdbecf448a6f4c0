// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.util.function.Consumer;

/**
 * The tables whose rows can be computed from events. After a restore, they may be ahead of the
 * events: a saved state would then stand for other events with the same versions, and no deletion
 * would find a copy.
 */
final class DerivedTables {
  private DerivedTables() {}

  /** Empties those that have rows. Blocks. */
  static void empty(Reads reads, Consumer<String> progress) {
    TokenRange ring = TokenRange.part(0, 1);
    boolean hasCopies = !reads.get(keyspace -> keyspace.scanCopies(ring).next()).isEmpty();
    boolean hasStates = !reads.get(keyspace -> keyspace.scanStreamSnapshots(ring).next()).isEmpty();
    if (!hasCopies && !hasStates) {
      return;
    }
    try (WritingNode node = WritingNode.start(reads)) {
      if (hasCopies) {
        progress.accept("Emptying the table event_copies");
        node.change(() -> node.storage().with(tables -> tables.copies().truncate()));
      }
      if (hasStates) {
        progress.accept("Emptying the table stream_snapshots");
        node.change(() -> node.storage().with(tables -> tables.streamSnapshots().truncate()));
      }
    }
  }
}
