// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore.Append;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.internal.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Applies the rule of {@link SentAppends} to a call that is no command's, if a wrapper sends its
 * input on without the {@code next} of {@code onAppend}. {@link CopiedAppends} covers wrappers that
 * build a new input, or choose another store. Thread-safe.
 */
public final class DirectAppends {
  private static final ByCondition<Call> IN_FLIGHT = new ByCondition<>();

  /** Stands for the null with which a test's stub completes, and which its caller gets. */
  private static final AppendOutcome NO_RESULT = new AppendOutcome.Appended(List.of(), 0);

  private record Call(EventStore store, AppendToStreams input, SentAppends sent) {
    /** An audit stream may reuse the condition, and a mirror in another store the whole input. */
    boolean includes(Object backend, AppendToStreams arrival) {
      return !StoreView.wrapsAnother(store, backend)
          && arrival.batches().stream().anyMatch(this::sharesStreamOrEvents);
    }

    private boolean sharesStreamOrEvents(AppendBatchInput batch) {
      return input.batches().stream()
          .anyMatch(
              own ->
                  own.streamId().equals(batch.streamId()) || own.events().equals(batch.events()));
    }
  }

  private DirectAppends() {}

  /** Appends for a caller of typed streams, whose store may be any wrapper. */
  public static CompletionStage<AppendBatchResult> appendBatch(
      EventStore store, AppendBatchInput input) {
    return sendOne(
        store,
        input,
        store::appendBatch,
        result -> new AppendOutcome.Appended(result.events(), result.currentVersion()),
        done -> new AppendBatchResult(done.orThrow().events(), done.orThrow().currentVersion()));
  }

  /** Like {@link #appendBatch}, with a refusal as a value. */
  public static CompletionStage<AppendOutcome> tryAppend(EventStore store, AppendBatchInput input) {
    return sendOne(store, input, store::tryAppend, done -> done, done -> done);
  }

  @SuppressWarnings("ReferenceEquality") // An empty append has an outcome that equals NO_RESULT.
  private static <R> CompletionStage<R> sendOne(
      EventStore store,
      AppendBatchInput input,
      Function<AppendBatchInput, CompletionStage<R>> call,
      Function<R, AppendOutcome> asOutcome,
      Function<AppendOutcome, R> asResult) {
    if (store instanceof StreamEventStore) {
      return call.apply(input);
    }
    Append wrapper =
        own ->
            CompletableFuture.completedFuture(call.apply(own.batches().get(0)))
                .thenCompose(stage -> requireNonNull(stage, "the store has returned no stage"))
                .thenApply(result -> result == null ? NO_RESULT : asOutcome.apply(result))
                .thenApply(done -> AppendOutcomes.of(streamOf(done, input), done));
    return Stages.unwrapped(
        send(store, TypedStreams.class, AppendToStreams.of(input), wrapper)
            .thenApply(AppendOutcomes::ofOnlyStream)
            .thenApply(done -> done == NO_RESULT ? null : asResult.apply(done)));
  }

  /** A wrapper may return the result of its own, second append by mistake. */
  private static String streamOf(AppendOutcome answer, AppendBatchInput input) {
    return answer instanceof AppendOutcome.Stored stored && !stored.events().isEmpty()
        ? stored.events().get(0).streamId()
        : input.streamId();
  }

  /**
   * Calls a wrapper. An append that an outer call watches already keeps its conditions.
   *
   * @param entry the class that was called, which tells rivals from nested calls
   */
  public static CompletionStage<AppendAllOutcome> send(
      EventStore store, Class<?> entry, AppendToStreams given, Append wrapper) {
    if (WatchedAppends.isOfCommand(given) || IN_FLIGHT.get(given) != null) {
      return wrapper.send(given);
    }
    List<AppendBatchInput> batches =
        given.batches().stream()
            .map(batch -> WatchedAppends.withOwnMetadata(batch, DirectAppends::isOfOuterCall))
            .map(batch -> batch.withExpectedVersion(copy(batch.expectedVersion())))
            .toList();
    AppendToStreams input = new AppendToStreams(batches, given.checks());
    SentAppends sent = new SentAppends(input);
    CopiedAppends copies = CopiedAppends.watch(store, entry, input);
    IN_FLIGHT.put(input, new Call(store, input, sent));
    CompletionStage<AppendAllOutcome> answer;
    try {
      answer = wrapper.send(input);
    } catch (Throwable thrown) {
      Throwable cause = Stages.unwrap(thrown);
      boolean isRefusal =
          cause instanceof EventStoreException || cause instanceof CommandRefusedException;
      if (!isRefusal || (sent.isEmpty() && !copies.hasSuspects((RuntimeException) cause))) {
        copies.end();
        IN_FLIGHT.remove(input);
        throw thrown;
      }
      answer = CompletableFuture.failedFuture(thrown); // A blocking wrapper has refused too late.
    }
    return Stages.unwrapped(
        sent.verified(
                answer.exceptionallyCompose(AppendOutcomes::refused), copies::mayHaveStoredCall)
            .whenComplete(
                (done, e) -> {
                  copies.end();
                  IN_FLIGHT.remove(input);
                }));
  }

  private static boolean isOfOuterCall(NewEvent<?> event) {
    return CopiedAppends.isWatched(event) || UnrecognizedAppends.isWatched(event);
  }

  /** Callers may share a condition, so only a copy identifies a call. */
  private static ExpectedVersion copy(ExpectedVersion given) {
    if (given instanceof ExpectedVersion.Exactly exactly) {
      return new ExpectedVersion.Exactly(exactly.version(), exactly.firstVersion());
    } else if (given instanceof ExpectedVersion.NoneMatching condition) {
      return new ExpectedVersion.NoneMatching(condition.query(), condition.afterVersion());
    } else if (given instanceof ExpectedVersion.NoStream) {
      return new ExpectedVersion.NoStream();
    } else if (given instanceof ExpectedVersion.StreamExists) {
      return new ExpectedVersion.StreamExists();
    }
    assert given instanceof ExpectedVersion.Any : "each kind of condition has a case";
    return new ExpectedVersion.Any();
  }

  static boolean isIdle() {
    return IN_FLIGHT.isEmpty();
  }

  /** Runs an append that has arrived at the store with this backend. */
  static CompletionStage<AppendAllOutcome> arrived(
      Object backend, AppendToStreams input, Append append) {
    Call call = IN_FLIGHT.get(input);
    CompletionStage<AppendAllOutcome> outcome =
        call != null && call.includes(backend, input)
            ? call.sent().send(input, append, call.store(), backend)
            : append.send(input);
    CopiedAppends.arrived(backend, input, outcome);
    return outcome;
  }
}
