// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.util.Collection;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Ends the logs of writers that may be alive. Any node may do this at any time, also several at
 * once.
 *
 * <p>Readers stop at a log's recorded end. But a living writer sends a batch's log row in parallel
 * with its fence read, so it may still acknowledge a batch whose row lands after that end. Such a
 * batch is in its stream before the fence read begins, so the closing finds it there:
 *
 * <ol>
 *   <li>Put a notice into the writer's inbox. Every batch that the writer can still acknowledge is
 *       now stored.
 *   <li>Store the log's present end as its limit. A claim relies only on entries below the limit,
 *       and logs other batches again.
 *   <li>Sweep the streams that the writer owns.
 *   <li>Inspect the streams that it has lost. Their claimers may not have adopted its batches yet.
 *   <li>Read the log's end again, and record it. It includes each row that steps 3 and 4, or a
 *       claim that saw no limit, have relied on.
 * </ol>
 */
public record LogClosing(FenceStorage<?> storage, Clocks clocks) {

  /**
   * Closes the logs. After a failure, begin again.
   *
   * @param sweep passes all streams of these writers to an {@link Adoption}, and finishes it
   * @param lost a new adoption, for step 4
   */
  public CompletionStage<Void> run(
      Collection<RegisteredWriter> writers, Supplier<CompletionStage<Void>> sweep, Adoption lost) {
    return Stages.tryEach(writers, writer -> putNoticeAndLimit(writer.id()))
        .thenCompose(begun -> sweep.get())
        .thenCompose(swept -> Stages.tryEach(writers, writer -> lost.inspectLost(writer.id())))
        .thenCompose(inspected -> lost.finish())
        .thenCompose(adopted -> Stages.tryEach(writers, this::recordEnd));
  }

  private CompletionStage<Void> putNoticeAndLimit(UUID writer) {
    return storage
        .revoke(writer, Map.of()) // A revocation without streams is the notice.
        .thenCompose(told -> storage.readLogEnd(writer))
        .thenCompose(end -> storage.limitLog(writer, end));
  }

  private CompletionStage<Boolean> recordEnd(RegisteredWriter writer) {
    return storage
        .readLogEnd(writer.id())
        .thenCompose(
            end -> storage.closeLog(writer.id(), writer.number(), end, clocks.wall().instant()));
  }
}
