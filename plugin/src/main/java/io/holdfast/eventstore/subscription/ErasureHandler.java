// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import java.util.concurrent.CompletionStage;

/**
 * Removes the data of an {@linkplain io.holdfast.eventstore.Subjects#erase erased} subject from
 * wherever a subscription has put it. It may block. It must be idempotent and thread-safe: each
 * instance calls it for each subject, even for one without events here.
 */
@FunctionalInterface
public interface ErasureHandler {
  /**
   * Removes all data of a subject, whichever instance has stored it.
   *
   * @return completes with any value when the data is gone. A failure is retried indefinitely
   */
  CompletionStage<?> onErased(String subject) throws Exception;

  /** The same for a {@link TransactionalFeedHandler}. */
  @FunctionalInterface
  interface Transactional {
    /**
     * Removes the data and replaces the offset in one transaction. As in {@link
     * TransactionalFeedHandler#handle}, it must fail if another offset is stored.
     */
    CompletionStage<?> onErased(String subject, FeedBatch.OffsetChange offset) throws Exception;
  }
}
