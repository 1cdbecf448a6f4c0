// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import io.holdfast.internal.cassandra.Tables;
import io.holdfast.internal.cassandra.log.LogPage;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fence.Tail;
import io.holdfast.internal.fence.TailReads;
import io.holdfast.internal.writerlog.LogBegin;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.Seal;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** Lets the tool judge the end of a stream with the code of nodes, without an actor system. */
record TableTailReads(Tables tables) implements TailReads {
  @Override
  public CompletionStage<Optional<StreamOwnership>> readOwnership(String persistenceId) {
    return tables.streams().read(persistenceId);
  }

  @Override
  public CompletionStage<Optional<Decision>> readDecision(UUID transaction) {
    return tables.transactions().read(transaction);
  }

  @Override
  public CompletionStage<Tail> readTail(String persistenceId, long head, long deletedTo) {
    return tables.events().batches().readTail(persistenceId, head, deletedTo);
  }

  @Override
  public CompletionStage<Optional<StoredBatch>> readWholeTail(
      String persistenceId, Tail tail, long deletedTo) {
    return tables.events().batches().readWholeTail(persistenceId, tail, deletedTo);
  }

  @Override
  public CompletionStage<Optional<StoredBatch>> readRemains(String persistenceId, Tail tail) {
    return tables.events().batches().readRemains(persistenceId, tail);
  }

  @Override
  public CompletionStage<Optional<StoredBatch>> readBatch(
      String persistenceId, long lastSequenceNr) {
    return tables.events().batches().readBatch(persistenceId, lastSequenceNr);
  }

  @Override
  public CompletionStage<List<LogRow>> readLog(UUID writer, long from) {
    return tables.commitLog().read(writer, from).thenApply(LogPage::rows);
  }

  @Override
  public CompletionStage<List<LogRow>> readLog(UUID writer, long from, int maxRows) {
    return tables.commitLog().readAtMost(writer, from, maxRows);
  }

  @Override
  public CompletionStage<LogBegin> readLogBegin(UUID writer) {
    return tables.commitLog().readBegin(writer);
  }

  @Override
  public CompletionStage<Optional<Seal>> readSeal(UUID writer) {
    return tables.commitLog().readSeal(writer);
  }

  @Override
  public CompletionStage<Boolean> isUnlogged(LogEntry batch) {
    return tables.unloggedBatches().contains(batch);
  }
}
