// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.fence.ModelEvents.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Reads the stream's events, and then asks {@link ScannedStreams} how far they are settled.
 *
 * @param storage has the planted bugs of readers
 */
record ModelScanner(ModelStorage.View view, FenceStorage<?> storage, Fault fault)
    implements ScannedStreams.Checks {
  record Found(SettledStream settled, List<Row> rows) {}

  CompletionStage<Found> read() {
    return view.readOwnership(World.STREAM)
        .thenApply(Optional::orElseThrow)
        .thenCompose(
            before -> view.scan(before.deletedTo()).thenCompose(rows -> settle(before, rows)));
  }

  private CompletionStage<Found> settle(StreamOwnership before, List<Row> rows) {
    List<ScannedStreams.Row> scanned = new ArrayList<>();
    boolean isOwners = fault == Fault.READER_TRUSTS_LATE_ROWS;
    for (Row row : rows) {
      long next = before.deletedTo() + scanned.size() + 1;
      long first = fault == Fault.READER_TAKES_TAIL_FOR_WHOLE ? next : row.sequenceNr();
      for (long sequenceNr = first; sequenceNr <= row.sequenceNr(); sequenceNr++) {
        scanned.add(
            new ScannedStreams.Row(
                sequenceNr,
                isOwners ? before.epoch() : row.epoch(),
                row.batchFirst(),
                row.batchLast(),
                isOwners ? before.owner() : row.writer(),
                row.transaction()));
      }
    }
    List<Row> all = new ArrayList<>();
    while (all.size() < before.deletedTo()) {
      all.add(new Row(all.size() + 1, 0, ModelStorage.DELETED, 0, 0, before.owner(), 0, null));
    }
    all.addAll(rows);
    return ScannedStreams.findSettled(
            List.of(new ScannedStreams.Scan(World.STREAM, before, scanned, true)), this)
        .thenApply(settled -> new Found(settled.get(0), all));
  }

  @Override
  public CompletionStage<Optional<Decision>> readDecision(UUID transaction) {
    return storage.readDecision(transaction);
  }

  @Override
  public CompletionStage<List<Revocation>> readRevocations(Map<String, UUID> writers) {
    return storage.readRevocations(writers.values().iterator().next(), World.STREAM);
  }

  @Override
  public CompletionStage<Map<String, StreamOwnership>> readOwnerships() {
    return storage
        .readOwnership(World.STREAM)
        .thenApply(row -> row.map(found -> Map.of(World.STREAM, found)).orElse(Map.of()));
  }
}
