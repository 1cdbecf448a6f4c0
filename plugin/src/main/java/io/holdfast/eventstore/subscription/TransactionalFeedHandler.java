// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Handles the events of a durable subscription, and stores the subscription's offset together with
 * the effects, in one transaction of the application's database. Each event therefore takes effect
 * exactly once, no matter which node fails. The subscription asks the handler for the offset, and
 * relies on no other one.
 *
 * <p>For a SQL database, use {@code JdbcReadModel} from the {@code holdfast-jdbc} module instead.
 *
 * <p>{@link #offset} and {@link #handle} are called on their own threads, and may block. A node
 * makes one call at a time per instance, so the handler may keep one connection for each. A call
 * lasts until its stage has completed. After a {@linkplain
 * DurableSubscriptionBuilder#handlerTimeout timeout} or an {@linkplain
 * DurableSubscription#interrupt interrupt}, it lasts until its method has returned. The replay of a
 * parked event counts as a call of the instance that has the event's stream. If that instance is
 * busy on another node, the replay may lose the race for the offset, and count as failed: pause the
 * subscription, and replay again.
 *
 * <p>A transaction that exceeds the timeout parks nothing. It is retried with half as many events.
 *
 * <p>To rebuild, pause the subscription, wait until all instances are {@code PAUSED}, delete data
 * and offsets in one transaction, and resume. If retention has deleted log rows, set each offset to
 * the result of {@code store.findOffset(FeedOffset.streamsFirst())} instead.
 */
public interface TransactionalFeedHandler {
  /**
   * Reads the offset that the last committed transaction of an instance has stored. An instance
   * asks before it begins to read the feed, including after a pause or a failure. To notice a
   * restored database, it asks again in each poll interval. {@code status} and the waits of the
   * subscription ask, too.
   *
   * <p>After a restore, the subscription redelivers the lost events. That includes events which
   * were parked or set aside at the time of the backup, because the offset names them. Rebuild
   * instead in two cases: the backup is older than a rescale; or a release that did not name parked
   * events wrote its offsets, and one of those events has been handled since.
   *
   * @param instance the number of the instance, from 0
   * @return empty if none is stored: the instance then begins where the subscription began. If the
   *     stage fails, the instance asks again, without a limit
   * @throws Exception has the same effect as a failed stage
   */
  CompletionStage<Optional<String>> offset(int instance) throws Exception;

  /**
   * Carries out one transaction: changes the stored offset as {@link FeedBatch#offset} says, and
   * stores the effects of the events.
   *
   * <p>The transaction must fail if the stored offset is not the one that is to be replaced. While
   * two nodes each believe that the other is dead, both may run the same instance; this comparison
   * lets only one of them commit. Compare and replace in one statement, or lock the row first.
   *
   * @return completes with any value when the transaction is committed. After a failure, the
   *     instance reads the offset: it shows whether the transaction was committed anyway
   * @throws Exception has the same effect as a failed stage
   */
  CompletionStage<?> handle(FeedBatch batch) throws Exception;

  /**
   * Whether the number of instances may {@linkplain DurableSubscription#rescale change}. The
   * subscription then replaces the offsets in transactions without events. Return false if the data
   * is stored by the number of the instance.
   */
  default boolean allowsRescaling() {
    return true;
  }

  /**
   * Whether calls for one instance may overlap; by default they never do. Return true if each call
   * has its own connection. Reads of the offset and replays then do not wait for a transaction, and
   * no call waits for one that ignores its timeout. The subscription asks once, when it starts.
   *
   * <p>Without overlapping calls, {@code status} waits up to one poll interval for its read of the
   * offset, and then uses the offset that the instance has last reported.
   */
  default boolean allowsOverlappingCalls() {
    return false;
  }
}
