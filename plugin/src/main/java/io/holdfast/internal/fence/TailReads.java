// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.writerlog.LogReads;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** The reads of {@link FenceStorage} that tell where a stream ends. */
public interface TailReads extends LogReads {
  /**
   * The stream's row; empty if no writer has ever begun to create the stream. If this read has
   * returned a birth, all reads that begin after its end return it as well.
   */
  CompletionStage<Optional<StreamOwnership>> readOwnership(String persistenceId);

  /**
   * The decision about a transaction. All decisions that were answered before this read began are
   * found.
   */
  CompletionStage<Optional<Decision>> readDecision(UUID transaction);

  /** The last batch after {@code head}, or {@link Tail#NONE}. */
  CompletionStage<Tail> readTail(String persistenceId, long head, long deletedTo);

  /**
   * Reads every row of the batch after {@code deletedTo}, with all columns and from all pages, so
   * that the whole batch stays readable at quorum. If a batch reached too few replicas, an earlier
   * read may have made only some of its rows readable, or only parts of them.
   *
   * @return the batch, with the end that its rows name; empty if some rows were missing or
   *     incomplete. It ends after the tail if a longer batch has replaced that
   */
  CompletionStage<Optional<StoredBatch>> readWholeTail(
      String persistenceId, Tail tail, long deletedTo);

  /**
   * The batch as the headers of its rows describe it, even if no row is complete.
   *
   * @return empty if no header is left
   */
  CompletionStage<Optional<StoredBatch>> readRemains(String persistenceId, Tail tail);
}
