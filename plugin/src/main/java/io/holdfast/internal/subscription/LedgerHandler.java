// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A transactional handler whose database records, beside the offsets, which events it has and which
 * are parked. The module {@code holdfast-jdbc} implements it. Its offsets always name their number
 * of instances.
 *
 * <p>A rebuild or a restore may change them at any time, so {@link #offset} is called often, also
 * during a transaction.
 */
public interface LedgerHandler extends TransactionalFeedHandler {
  /** A transaction has failed, and its events are not the reason. */
  final class DatabaseException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DatabaseException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** Is called once, before all other methods. */
  void attach(LocalSubscription local);

  /** Moves the offset past events that the subscription has parked, in one transaction. */
  CompletionStage<?> park(OffsetChange change, List<Delivery> parked) throws Exception;
}
