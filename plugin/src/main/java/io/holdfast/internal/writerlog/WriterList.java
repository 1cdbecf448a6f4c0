// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import io.holdfast.internal.async.Clocks;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The list of all writers. Each writer appends itself, by a {@link Candidacy}. Thread-safe.
 *
 * <p>Plain reads only tell from which number on to try. A conditional update decides whether a
 * number is free, and a writer that tries a number has seen that others have taken all lower ones.
 * So no writer is on the list twice, and no number is left out.
 */
public final class WriterList {
  private final WriterStorage storage;

  public WriterList(WriterStorage storage) {
    this.storage = storage;
  }

  /**
   * Adds a writer at the first free number of the whole list. Registering the same writer again is
   * harmless.
   *
   * @return the writer's number
   */
  public CompletionStage<Long> register(UUID writer, Instant now) {
    return new Candidacy(storage, Clocks.system(), writer, now).run(RegisteredWriter.FIRST_NUMBER);
  }

  /**
   * Ends the log of a writer that has died. The log's rows stay readable, and no more will follow.
   *
   * @param dead an entry without a heartbeat for {@link WriterRegistration#MAX_SILENCE}
   */
  public CompletionStage<Void> end(RegisteredWriter dead, Instant now) {
    return storage
        .readLogEnd(dead.id())
        .thenCompose(end -> storage.retire(dead.id(), dead.number(), end, now))
        .thenApply(isThere -> null);
  }
}
