// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.internal.eventstore.StoreView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call that waits for its decision.
 *
 * @param view the caller's store, with its timeout and wrappers
 * @param decision returns the new events by stream id
 * @param tag marks the events of a command that has an id; see {@link CommandIds}
 * @param <S> the type of the state of all its streams
 */
record Command<S>(
    CommandService<?, ?, ?> service,
    StoreView view,
    Function<S, Map<String, ? extends List<?>>> decision,
    @Nullable String tag,
    EventMetadata metadata,
    Reply<S, ?> reply) {

  /**
   * Completes the caller's stage. {@code accepted} makes the result from the state and each
   * stream's append. A refusal fails a {@link #throwing} reply, but completes one {@link #asValue}.
   */
  record Reply<S, R>(
      CompletableFuture<R> stage,
      BiFunction<S, Map<String, AppendBatchResult>, R> accepted,
      @Nullable Function<CommandRefusedException, R> refused) {

    static <S, D> Reply<S, D> throwing(BiFunction<S, Map<String, AppendBatchResult>, D> accepted) {
      return new Reply<>(new CompletableFuture<>(), accepted, null);
    }

    static <S, D> Reply<S, CommandResult<D>> asValue(
        BiFunction<S, Map<String, AppendBatchResult>, D> accepted) {
      return new Reply<>(
          new CompletableFuture<>(),
          accepted.andThen(CommandResult.Accepted::new),
          CommandResult.Refused::new);
    }

    /** The action that replies. Its result is made now, as later commands may change the state. */
    Runnable accepting(Supplier<S> state, Map<String, AppendBatchResult> streams) {
      try {
        R result = accepted.apply(state.get(), streams);
        return () -> stage.complete(result);
      } catch (Throwable thrown) {
        return () -> fail(thrown);
      }
    }

    /** Passes on what the decision itself has thrown. */
    void refuse(Throwable thrown) {
      if (refused != null && thrown instanceof CommandRefusedException reason) {
        stage.complete(refused.apply(reason));
      } else {
        fail(thrown);
      }
    }

    void fail(Throwable failure) {
      stage.completeExceptionally(failure);
    }
  }

  /** Whether two commands of one queue may share an append: options, store and timeout agree. */
  boolean fits(Command<S> other) {
    return service.decidesLike(other.service) && view.sendsLike(other.view);
  }
}
