// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.async.ReplyFuture;
import io.holdfast.internal.eventstore.StoreView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call that waits for its decision.
 *
 * @param sources by stream id. The first one's store appends all events
 * @param decision returns the new events by stream id
 * @param tag marks the events of a command that has an id; see {@link CommandIds}
 * @param <S> the type of the state of all its streams
 */
record Command<S>(
    Map<String, Source> sources,
    Scope.Factory<S> newScope,
    Function<Scope<S>, Map<String, ? extends List<?>>> decision,
    @Nullable String tag,
    EventMetadata metadata,
    Reply<S, ?> reply) {

  /** The service of one stream, and the caller's store for it, with its timeout and wrappers. */
  record Source(CommandService<?, ?, ?> service, StoreView view) {
    /** Call it on the caller's thread, to keep its span on other threads. */
    static Source of(CommandService<?, ?, ?> service) {
      return new Source(service, StoreView.of(service.store));
    }

    /** Whether all commands of the service have one state for a stream, and so are rivals. */
    boolean foldsWholeStream() {
      return service.decider instanceof WholeStream<?, ?, ?>;
    }

    private boolean isLike(Source other) {
      return service.decidesLike(other.service) && view.sendsLike(other.view);
    }
  }

  /**
   * Completes the caller's stage. {@code accepted} makes the result from the state and each
   * stream's append. A refusal fails a {@link #throwing} reply, but completes one {@link #asValue}.
   */
  record Reply<S, R>(
      CompletableFuture<R> stage,
      BiFunction<S, Map<String, AppendBatchResult>, R> accepted,
      @Nullable BiFunction<CommandRefusedException, Map<String, Set<String>>, R> refused) {

    static <S, D> Reply<S, D> throwing(BiFunction<S, Map<String, AppendBatchResult>, D> accepted) {
      return new Reply<>(new ReplyFuture<>(), accepted, null);
    }

    static <S, D> Reply<S, CommandResult<D>> asValue(
        BiFunction<S, Map<String, AppendBatchResult>, D> accepted) {
      return asValue(accepted, subjects -> {});
    }

    static <S, D> Reply<S, CommandResult<D>> asValue(
        BiFunction<S, Map<String, AppendBatchResult>, D> accepted,
        Consumer<Map<String, Set<String>>> quotable) {
      return new Reply<>(
          new ReplyFuture<>(),
          accepted.andThen(CommandResult.Accepted::new),
          (reason, subjects) -> {
            quotable.accept(subjects);
            return new CommandResult.Refused<>(reason);
          });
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
    void refuse(Throwable thrown, Map<String, Set<String>> subjects) {
      if (refused != null && thrown instanceof CommandRefusedException reason) {
        try {
          stage.complete(refused.apply(reason, subjects));
        } catch (Throwable ofCaller) {
          fail(ofCaller);
        }
      } else {
        fail(thrown);
      }
    }

    void fail(Throwable failure) {
      stage.completeExceptionally(failure);
    }
  }

  Source source(String streamId) {
    return requireNonNull(sources.get(streamId));
  }

  StoreView view() {
    return sources.values().iterator().next().view();
  }

  int maxAttempts() {
    return sources.values().iterator().next().service().maxAttempts;
  }

  boolean isTransaction() {
    return sources.size() > 1;
  }

  /** False if the failure of a shared commit may concern only another transaction's stream. */
  boolean isHitBy(UnavailableException ofGroup) {
    return !isTransaction() || sources.containsKey(ofGroup.streamId());
  }

  /**
   * Whether two commands that wait for this stream may share an append: options, store and timeout
   * agree.
   */
  boolean fits(Command<?> other, String streamId) {
    return isTransaction() == other.isTransaction()
        && source(streamId).foldsWholeStream()
        && source(streamId).isLike(other.source(streamId))
        && (!isTransaction()
            || (maxAttempts() == other.maxAttempts() && view().sendsLike(other.view())));
  }
}
