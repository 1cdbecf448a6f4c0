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
 * Takes streams over for an import, so that no imported batch reaches the feed again after the
 * import. A new owner <em>adopts</em> a batch that the previous owner has stored but not logged: it
 * puts the batch into its own writer log. Thread-safe.
 *
 * <p>Without this class:
 *
 * <ol>
 *   <li>Run 1 stores the events 1–50, and is killed before it logs them.
 *   <li>Run 2 takes the stream over, and adopts the batch. It prints the feed's offset after all
 *       imported events.
 *   <li>The application recovers the stream. The log of run 1 lacks the batch, so it adopts it
 *       again.
 *   <li>A projection that begins at the printed offset gets the old events 1–50.
 * </ol>
 *
 * <p>So this class listens to the import's writer, and stores the log position of each adoption.
 * Step 3 finds that record.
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

  /** Takes a stream over. If the writer adopts a batch, it calls {@link #logged} meanwhile. */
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

  /**
   * Before the log ends, recovers each stream whose write or whose record of adoption has failed.
   */
  void finish(WritingNode node) {
    node.writer().doubts().forEach(doubt -> recover(node, doubt.persistenceId()));
    unrecorded.keySet().forEach(id -> recover(node, id));
  }
}
