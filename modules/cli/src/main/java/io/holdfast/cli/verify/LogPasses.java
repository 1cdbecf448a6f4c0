// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.LogEnds;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.LogReader.Part;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs.Taken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The passes of a {@link Verification} that read the writer logs, in which writers list their
 * batches for the feed. Logs and events are compared through the two Bloom filters of {@link
 * Knowledge}:
 *
 * <ol>
 *   <li>{@link #collect()} and {@link #latest} put each logged batch into the filter {@code
 *       logged}.
 *   <li>{@link EventPasses} scans the events, and puts each whole batch into the filter {@code
 *       stored}.
 *   <li>{@link #compare} reads the logs again. A batch that is neither in {@code stored} nor
 *       deleted is a <em>suspect</em>. Its rows are read, and those that stay missing are reported.
 * </ol>
 */
final class LogPasses {
  private static final int MAX_SUSPECTS = 1_000;

  private static final int MAX_CACHED_DELETIONS = 10_000;

  private final Reads reads;
  private final Knowledge knowledge;
  private final LogReader logs;

  /** The logs up to their ends at the verification's start, in one part for each partition. */
  private final List<Part> parts;

  /** Up to where the batches of each log are collected. */
  private final Map<UUID, Long> collectedTo;

  LogPasses(Reads reads, LogBegins begins, Knowledge knowledge) {
    this.reads = reads;
    this.knowledge = knowledge;
    this.logs = new LogReader(reads, begins);
    this.collectedTo = new HashMap<>(knowledge.logEnds());
    this.parts = new ArrayList<>();
    new TreeMap<>(knowledge.logEnds())
        .forEach((writer, end) -> parts.addAll(Part.of(writer, LogRow.FIRST_POSITION, end)));
  }

  /** Collects all logged batches, and finds missing rows of logs. */
  Pass collect() {
    return new Pass("Writer logs", parts.size(), index -> collectPart(parts.get(index)));
  }

  private void collectPart(Part part) {
    String writer = part.writer().toString();
    LogReader.Batches addToFilter =
        (row, decided) ->
            row.entries().values().forEach(entry -> knowledge.logged().add(KeyFilter.batch(entry)));
    Findings findings = knowledge.findings();
    LogReader.Gaps report =
        (first, last) ->
            findings.add(new Finding(FindingKind.MISSING_LOG_ROWS, writer, first, last));
    logs.read(part, addToFilter, report);
  }

  /** Collects the batches that were in flight when the verification began. */
  Pass latest() {
    return new Pass("Latest log rows", 1, index -> collectLatest());
  }

  /** Collects the batches that were logged since the last call. {@link UnloggedPass} needs them. */
  void collectLatest() {
    LogEnds.read(reads)
        .forEach((writer, end) -> {
          long from = collectedTo.getOrDefault(writer, LogRow.FIRST_POSITION);
          Part.of(writer, from, end).forEach(this::collectPart);
          collectedTo.put(writer, end);
        });
  }

  /** Finds logged batches that have no rows. */
  Pass compare() {
    return new Pass("Logged events", parts.size(), index -> new Comparison().run(parts.get(index)));
  }

  /** Looks for the rows of one part's batches. */
  private final class Comparison {
    private final List<LoggedBatch> suspects = new ArrayList<>();

    /** Up to where the events of streams are deleted. */
    private final Map<String, Long> cachedDeletions = new HashMap<>();

    void run(Part part) {
      logs.read(
          part,
          (row, decided) -> {
            // An undecided batch may never have been acknowledged, so it need not have rows.
            if (decided) {
              collectSuspects(row);
            }
          },
          (first, last) -> {}); // Step 1 has reported the gaps.
      reportSuspects();
    }

    private void collectSuspects(Taken row) {
      List<LoggedBatch> notStored =
          row.entries().entrySet().stream()
              .filter(entry -> !knowledge.stored().mayHave(KeyFilter.batch(entry.getValue())))
              .map(entry -> LoggedBatch.of(row, entry.getKey(), entry.getValue()))
              .toList();
      // A cached deletion stays true. For the other batches, the cache may be empty or outdated.
      readDeletions(
          notStored.stream()
              .filter(batch -> !isDeleted(batch))
              .map(LoggedBatch::persistenceId)
              .distinct()
              .toList());
      notStored.stream().filter(batch -> !isDeleted(batch)).forEach(suspects::add);
      if (suspects.size() >= MAX_SUSPECTS) {
        reportSuspects();
      }
    }

    private boolean isDeleted(LoggedBatch batch) {
      return cachedDeletions.getOrDefault(batch.persistenceId(), 0L) >= batch.lastSequenceNr();
    }

    private void readDeletions(List<String> persistenceIds) {
      if (cachedDeletions.size() > MAX_CACHED_DELETIONS) {
        cachedDeletions.clear();
      }
      if (!persistenceIds.isEmpty()) {
        Map<String, StreamOwnership> owners = reads.owners(persistenceIds);
        persistenceIds.forEach(
            id -> cachedDeletions.put(id, deletedTo(Optional.ofNullable(owners.get(id)))));
      }
    }

    /**
     * A change in flight looks like damage for a moment. So {@code confirm} repeats the check for a
     * while, and returns only the faults that stay.
     */
    private void reportSuspects() {
      for (Missing missing : reads.confirm(suspects, LogPasses.this::findMissing)) {
        knowledge.findings().addAll(missing.findings());
        if (missing.hasNoRows()) {
          Knowledge.addTo(knowledge.lost(), missing.batch()); // A bounded set, for a repair.
        }
      }
      suspects.clear();
    }
  }

  private static long deletedTo(Optional<StreamOwnership> owner) {
    return owner.map(StreamOwnership::deletedTo).orElse(0L);
  }

  /** The missing part of a logged batch. */
  private record Missing(LoggedBatch batch, boolean hasNoRows, List<Finding> findings) {}

  /** The events of an acknowledged batch that are not there and were not deleted. */
  private List<Missing> findMissing(LoggedBatch batch) {
    String id = batch.persistenceId();
    long first = batch.firstSequenceNr();
    long last = batch.lastSequenceNr();
    // A whole batch lies in one partition, which follows from the end of the batch before it.
    long partitionNr = reads.keyspace().partitions().after(first - 1);
    // A row with the epoch 0 has lost its header, and may be of this batch.
    List<StoredEvent> rows =
        reads.get(keyspace -> keyspace.scanEvents(id, partitionNr, first, last).all()).stream()
            .filter(row -> row.epoch() == 0 || row.epoch() == batch.epoch())
            .toList();
    // Read the stream's row after the events: a deletion is recorded there before it removes rows.
    long firstKept = Math.max(first, deletedTo(reads.owner(id)) + 1);
    List<Finding> missing = faultsIn(id, rows, firstKept, last);
    return missing.isEmpty() ? List.of() : List.of(new Missing(batch, rows.isEmpty(), missing));
  }

  /** The gaps and incomplete rows between two sequence numbers, both inclusive. */
  private static List<Finding> faultsIn(String id, List<StoredEvent> rows, long first, long last) {
    List<Finding> missing = new ArrayList<>();
    long next = first;
    FindingKind kind = rows.isEmpty() ? FindingKind.MISSING_EVENTS : FindingKind.PARTIAL_BATCH;
    for (StoredEvent row : rows) {
      if (row.sequenceNr() < next) {
        continue;
      }
      if (row.sequenceNr() > next) {
        missing.add(new Finding(kind, id, next, row.sequenceNr() - 1));
      }
      if (!row.isComplete()) {
        missing.add(PartitionRows.incomplete(row));
      }
      next = row.sequenceNr() + 1;
    }
    if (next <= last) {
      missing.add(new Finding(kind, id, next, last));
    }
    return missing;
  }
}
