// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import io.holdfast.internal.async.WaitingWork;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * Waits for results, for virtual threads and other threads that may block. One method is enough for
 * all calls: those of {@link EventStore}, {@link TypedStreams}, {@link
 * io.holdfast.eventstore.decider.CommandService} and {@link
 * io.holdfast.eventstore.subscription.DurableSubscription}.
 *
 * <pre>{@code
 * import static io.holdfast.eventstore.Blocking.await;
 *
 * TypedEvents<OrderEvent> order = await(orders.read("17"));
 * await(orders.append("17", order.version(), new OrderShipped("bike")));
 * }</pre>
 *
 * <p>Do not wait on threads of the actor system: the stages complete there. A wait in a callback
 * returns, but holds such a thread, and lets later replies of the stream overtake the callback. Use
 * {@code thenCompose} there.
 */
public final class Blocking {
  private Blocking() {}

  /**
   * Waits until a call has completed, and returns its result. {@link EventStore#withTimeout} limits
   * how long a call may take.
   *
   * @throws RuntimeException if the call fails. This is the exception of the call itself, such as a
   *     {@link ConcurrencyException}
   * @throws CancellationException if the thread is interrupted while it waits, and remains
   *     interrupted. The call continues, so an append may still be stored
   * @throws java.util.concurrent.RejectedExecutionException if too many threads of a {@code
   *     ForkJoinPool} wait at once: over 256 in Java's common pool, which {@code supplyAsync} uses
   *     by default. The call continues here, too. Use virtual threads for so many waits
   */
  public static <T> T await(CompletionStage<T> call) {
    CompletableFuture<T> result = call.toCompletableFuture();
    WaitingWork.handOverFor(result);
    try {
      return result.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (CancellationException)
          new CancellationException("interrupted while waiting for a call, which continues")
              .initCause(e);
    } catch (ExecutionException e) {
      Throwable failure = e.getCause();
      if (failure instanceof RuntimeException exception) {
        throw exception;
      } else if (failure instanceof Error error) {
        throw error;
      }
      throw new CompletionException(failure);
    }
  }
}
