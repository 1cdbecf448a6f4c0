// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * All storage operations on the logs: those that writers need, and those that read and delete rows
 * of any log.
 */
public interface LogStorage extends WriterStorage, LogReads {

  /**
   * Lets a log begin at a position, unless it begins later. Does nothing if the row before that is
   * missing.
   */
  CompletionStage<Void> beginLogAt(UUID writer, long position);

  /** Deletes the rows below {@code to}, which is at most the log's {@link #readLogBegin}. */
  CompletionStage<Void> deleteLog(UUID writer, long to);

  /** Stores the limit of a log that is being closed, unless it has a lower one. */
  CompletionStage<Void> limitLog(UUID writer, long position);

  /**
   * The first position whose row readers may never take, because the log is being closed; {@link
   * Long#MAX_VALUE} if it is not. The answer holds only for rows that were read before this call.
   */
  CompletionStage<Long> readLogLimit(UUID writer);

  /** Stores a writer's seal, for ever. Only the writer itself may do so. */
  CompletionStage<Void> insertSeal(UUID writer, Seal seal);

  /** Where a claim has adopted the stream's last batch of the same epoch, if this is recorded. */
  default CompletionStage<Optional<AdoptionPlace>> readAdoption(LogEntry batch) {
    return completedFuture(Optional.empty());
  }
}
