// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.fence.WriterSettings;
import io.holdfast.internal.settings.BatchSettings;
import io.holdfast.internal.settings.Section;
import java.time.Duration;

/**
 * The journal's section, and the section {@code advanced.journal} of its store, parsed and checked
 * once. {@code reference.conf} explains their keys.
 *
 * @param maxBatchSizePath the path of the setting that limits the events of a batch
 * @param replayPatience how long a replay waits for memory for its reads; shorter than the timeout
 *     of the actor's recovery
 */
public record JournalSettings(
    WriterSettings writer,
    String maxBatchSizePath,
    int maxBatchBytes,
    String maxBatchBytesPath,
    Duration replayPatience,
    int replayPageSize) {
  private static final int NO_LOG = 0;

  public static JournalSettings of(Section store, Section journal, int partitionSize) {
    Section advanced = store.section("advanced");
    Section advancedJournal = advanced.section("journal");
    int configuredBatchSize = BatchSettings.maxBatchSize(journal);
    int maxOpenLogRows =
        advancedJournal.integer("max-open-log-rows", 1, WriterSettings.MOST_OPEN_LOG_ROWS);
    return new JournalSettings(
        new WriterSettings(
            advancedJournal.integer("max-overlapping-fence-reads", 1, 100),
            journal.flag("feed") ? maxOpenLogRows : NO_LOG,
            // A smaller partition also limits the batches, so users need not change both settings.
            Math.min(configuredBatchSize, partitionSize),
            advancedJournal.integer("max-remembered-streams", 0, 10_000_000),
            /* trustsSeals= */ true,
            advancedJournal.positiveTime("min-void-delay")),
        configuredBatchSize <= partitionSize
            ? journal.pathOf("max-batch-size")
            : store.pathOf("cassandra.partition-size"),
        BatchSettings.maxBatchBytes(journal),
        journal.pathOf("max-batch-bytes"),
        journal.positiveTime("recovery-event-timeout").multipliedBy(3).dividedBy(4),
        advanced.integer("page-size", 1, 10_000));
  }

  public boolean feed() {
    return writer.maxOpenLogRows() > 0;
  }

  int maxBatchSize() {
    return writer.maxBatchSize();
  }
}
