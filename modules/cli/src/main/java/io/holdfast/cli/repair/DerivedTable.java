// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.internal.cassandra.Tables;
import io.holdfast.internal.cassandra.table.TokenRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A table whose rows can be computed from events. After a restore, it may be ahead of the events: a
 * saved state would then stand for other events with the same versions, and no deletion would find
 * a copy.
 */
record DerivedTable(String name, Function<Tables, CompletionStage<Void>> truncation) {
  /** Those that have rows. Blocks. */
  static List<DerivedTable> withRows(Reads reads) {
    TokenRange ring = TokenRange.part(0, 1);
    List<DerivedTable> found = new ArrayList<>();
    if (!reads.get(keyspace -> keyspace.scanCopies(ring).next()).isEmpty()) {
      found.add(new DerivedTable("event_copies", tables -> tables.copies().truncate()));
    }
    if (!reads.get(keyspace -> keyspace.scanStreamSnapshots(ring).next()).isEmpty()) {
      found.add(
          new DerivedTable("stream_snapshots", tables -> tables.streamSnapshots().truncate()));
    }
    return found;
  }

  void empty(WritingNode node) {
    node.change(() -> node.storage().with(truncation));
  }
}
