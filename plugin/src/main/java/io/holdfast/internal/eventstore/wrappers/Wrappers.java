// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.wrappers;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.ForwardingEventStore.Append;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.AppendOutcomes;
import io.holdfast.internal.eventstore.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Appends through a store that may be a wrapper. Holdfast's own store is called directly. */
public final class Wrappers {
  /** Stands for the null with which a test's stub completes, and which its caller gets. */
  private static final AppendOutcome NO_RESULT = new AppendOutcome.Appended(List.of(), 0);

  private Wrappers() {}

  /**
   * Leads to {@code onAppend}. On both of its sides, refusals are values, and nothing is thrown.
   */
  public static Append around(ForwardingEventStore wrapper, Append next) {
    return input -> {
      SentAppends sent = new SentAppends(input);
      return sent.verified(
          AppendOutcomes.outcomeOf(
                  input, given -> wrapper.onAppend(given, changed -> sent.send(changed, next)))
              .whenComplete((answer, failure) -> {
                if (sent.isEmpty()) {
                  UnrecognizedAppends.notSent(input);
                }
              }));
    };
  }

  /** Appends a command's batches, whose condition objects no other append uses. */
  public static CompletionStage<Map<String, AppendBatchResult>> appendCommand(
      EventStore store, List<AppendBatchInput> decided, boolean checksRefusals) {
    if (!StoreView.isWrapper(store)) {
      return append(store, decided);
    }
    List<AppendBatchInput> batches =
        decided.stream().map(batch -> withOwnMetadata(batch, event -> false)).toList();
    return AppendOutcomes.results(
        new UnrecognizedAppends(store, new AppendToStreams(batches, Map.of()), checksRefusals)
            .run(all -> append(store, batches).thenApply(AppendOutcomes::stored)));
  }

  /** Makes a transaction only for several batches. */
  private static CompletionStage<Map<String, AppendBatchResult>> append(
      EventStore store, List<AppendBatchInput> batches) {
    AppendBatchInput first = batches.get(0);
    return batches.size() > 1
        ? store.appendAll(new AppendToStreams(batches, Map.of()))
        : store.appendBatch(first).thenApply(appended -> Map.of(first.streamId(), appended));
  }

  /** Appends for a caller of {@code entry}, as {@link #send} does. */
  public static CompletionStage<AppendBatchResult> appendBatch(
      EventStore store, Class<?> entry, AppendBatchInput input) {
    return sendOne(
        store,
        entry,
        input,
        store::appendBatch,
        result -> new AppendOutcome.Appended(result.events(), result.currentVersion()),
        done -> new AppendBatchResult(done.orThrow().events(), done.orThrow().currentVersion()));
  }

  /** Like {@link #appendBatch}, with a refusal as a value. */
  public static CompletionStage<AppendOutcome> tryAppend(
      EventStore store, Class<?> entry, AppendBatchInput input) {
    return sendOne(store, entry, input, store::tryAppend, done -> done, done -> done);
  }

  @SuppressWarnings("ReferenceEquality") // An empty append has an outcome that equals NO_RESULT.
  private static <R> CompletionStage<R> sendOne(
      EventStore store,
      Class<?> entry,
      AppendBatchInput input,
      Function<AppendBatchInput, CompletionStage<R>> call,
      Function<R, AppendOutcome> asOutcome,
      Function<AppendOutcome, R> asResult) {
    if (!StoreView.isWrapper(store)) {
      return call.apply(input);
    }
    Append wrapper =
        own ->
            CompletableFuture.completedFuture(call.apply(own.batches().get(0)))
                .thenCompose(stage -> requireNonNull(stage, "the store has returned no stage"))
                .thenApply(result -> result == null ? NO_RESULT : asOutcome.apply(result))
                .thenApply(done -> AppendOutcomes.of(streamOf(done, input), done));
    return Stages.unwrapped(
        send(store, entry, AppendToStreams.of(input), wrapper)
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
   * Makes a direct call. An append that an outer call watches already keeps its conditions.
   *
   * @param entry the class that was called, which tells rivals from nested calls
   */
  public static CompletionStage<AppendAllOutcome> send(
      EventStore store, Class<?> entry, AppendToStreams given, Append wrapper) {
    if (WatchedCall.find(given, WatchedCall.class) != null) {
      return wrapper.send(given);
    }
    List<AppendBatchInput> batches =
        given.batches().stream()
            .map(batch -> withOwnMetadata(batch, Wrappers::isOfOuterCall))
            .map(batch -> batch.withExpectedVersion(copy(batch.expectedVersion())))
            .toList();
    return new CopiedAppends(store, entry, new AppendToStreams(batches, given.checks()))
        .run(wrapper);
  }

  /** Lets the calls of an event recognize it although an inner wrapper replaces its metadata. */
  public static void follow(NewEvent<?> event, EventMetadata successor) {
    CopiedAppends.follow(event, successor);
  }

  private static boolean isOfOuterCall(NewEvent<?> event) {
    return CopiedAppends.isWatched(event) || UnrecognizedAppends.isWatched(event);
  }

  /** A wrapper that converts payloads usually keeps the metadata, so a copy identifies an event. */
  private static AppendBatchInput withOwnMetadata(
      AppendBatchInput batch, Predicate<NewEvent<?>> isKept) {
    List<NewEvent<?>> events = new ArrayList<>(batch.events());
    events.replaceAll(one -> isKept.test(one) ? one : one.withMetadata(copy(one.metadata())));
    return new AppendBatchInput(batch.streamId(), events, batch.expectedVersion());
  }

  private static EventMetadata copy(EventMetadata given) {
    return new EventMetadata(
        given.causationId(), given.correlationId(), given.userId(), given.entries());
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
}
