// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.writerlog.LogRow;
import org.jspecify.annotations.Nullable;

/**
 * Receives events of a writer, to count them or to report them to operators. The methods are called
 * on any thread, by several threads at a time, and in the middle of the protocol. They must be
 * quick and must not throw.
 */
public interface WriterListener {
  WriterListener NONE = new WriterListener() {};

  /**
   * A fence read has ended.
   *
   * @param requests how many writes and queries shared the read; 0 for a read by an idle writer
   * @param failure why the read failed; null if it did not
   */
  default void fenceRead(int requests, long nanos, @Nullable Throwable failure) {}

  /**
   * A claim has ended.
   *
   * @param previous the owner and epoch from which the claim began; the owner may be this writer
   *     itself
   * @param failure why the claim failed; null if this writer owns the stream now
   */
  default void claimed(
      String persistenceId, StreamOwnership previous, long nanos, @Nullable Throwable failure) {}

  /**
   * A claim begins again, because another writer took the stream meanwhile or because it took too
   * long.
   *
   * @param attempt how many attempts have failed so far
   */
  default void claimRepeated(String persistenceId, int attempt) {}

  /** A request has found that another writer has taken a stream that this one had recovered. */
  default void lost(String persistenceId) {}

  /** A row of the writer's log has been stored. */
  default void logged(LogRow row) {}

  /**
   * A row of the writer's log cannot be stored, so no batch is acknowledged. Called every few
   * seconds while this lasts.
   *
   * @param problem which row, for how long, and why
   */
  default void logStuck(String problem) {}
}
