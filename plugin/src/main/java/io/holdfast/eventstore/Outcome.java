// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.async.ReplyFuture;
import io.holdfast.internal.async.Stages;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The outcome of an operation as a value: a result or a {@link #failure}. Appends have their own
 * outcome type, {@link AppendOutcome}.
 *
 * <pre>{@code
 * Outcome.of(store.deleteStream("Order|17", ExpectedVersion.exactly(5)))
 *     .thenApply(outcome -> switch (outcome.writeStatus()) {
 *       case STORED -> "deleted";
 *       case NOT_STORED -> "not deleted";
 *       case UNKNOWN -> "perhaps deleted";
 *     });
 * }</pre>
 */
public sealed interface Outcome<T> extends HasWriteStatus {
  /** The operation has succeeded. */
  record Done<T>(T result) implements Outcome<T> {}

  /**
   * The operation was refused, or its outcome is unknown, so that it may be stored.
   *
   * @param exception the exception with which the operation would have failed. Its class identifies
   *     the outcome and indicates what to do
   */
  record Failed<T>(EventStoreException exception) implements Outcome<T> {
    public Failed {
      requireNonNull(exception, "exception");
    }
  }

  /**
   * The outcome of any operation of an event store.
   *
   * @param operation for example {@code store.truncateStream("Order|17", 4)}
   * @return fails only if something is wrong with the store itself
   */
  static <T> CompletionStage<Outcome<T>> of(CompletionStage<T> operation) {
    CompletableFuture<Outcome<T>> outcome = new ReplyFuture<>();
    operation.whenComplete((result, failure) -> {
      if (failure == null) {
        outcome.complete(new Done<>(result));
      } else if (Stages.unwrap(failure) instanceof EventStoreException exception) {
        outcome.complete(new Failed<>(exception));
      } else {
        outcome.completeExceptionally(Stages.unwrap(failure));
      }
    });
    return outcome;
  }

  /**
   * Whether the change is stored. If the result is itself an outcome, as with {@code tryHandle},
   * this is its status. For a read, which stores nothing, use {@link #failure}.
   */
  @Override
  default WriteStatus writeStatus() {
    if (this instanceof Done<T> done && done.result() instanceof HasWriteStatus inner) {
      return inner.writeStatus();
    }
    return failure().map(EventStoreException::writeStatus).orElse(WriteStatus.STORED);
  }

  /**
   * The exception that {@link #orThrow} throws; empty after a success. A failed call {@linkplain
   * #writeStatus may be stored}.
   */
  default Optional<EventStoreException> failure() {
    return this instanceof Failed<T> failed ? Optional.of(failed.exception()) : Optional.empty();
  }

  /** Returns the result, or throws the {@link #failure}. */
  default T orThrow() {
    if (this instanceof Failed<T> failed) {
      throw failed.exception();
    }
    return ((Done<T>) this).result();
  }
}
