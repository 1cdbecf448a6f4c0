// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.fence.WriterListener;
import io.holdfast.internal.writerlog.AdoptionPlace;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Takes streams over, and records the log position at which their unlogged batches were adopted.
 * Without that record, the application's first recovery would log them again. They would then
 * follow the offset that the import prints as the end of the imported events. Thread-safe.
 */
final class Adoptions implements WriterListener {
  private record Adopted(LogEntry batch, long position) {}

  /** The last adopted batch of each stream, until it is recorded. */
  private final Map<String, Adopted> unrecorded = new ConcurrentHashMap<>();

  @Override
  public void logged(LogRow row) {
    for (LogEntry batch : row.adopted()) {
      unrecorded.merge(
          batch.persistenceId(),
          new Adopted(batch, row.position()),
          (known, next) -> known.position() > next.position() ? known : next);
    }
  }

  RecoveredStream recover(WritingNode node, String id) {
    Writer<EventRow> writer = node.writer();
    RecoveredStream stream = Answers.get(writer.recover(id));
    Adopted adopted = unrecorded.get(id);
    if (adopted != null) {
      AdoptionPlace place = new AdoptionPlace(writer.id(), adopted.position());
      Answers.get(
          node.storage()
              .with(tables -> tables.unloggedBatches().recordAdoption(adopted.batch(), place)));
      unrecorded.remove(id, adopted);
    }
    return stream;
  }

  /** Completes the streams at which a request has failed. */
  void finish(WritingNode node) {
    node.writer().doubts().forEach(doubt -> recover(node, doubt.persistenceId()));
    unrecorded.keySet().forEach(id -> recover(node, id));
  }
}
