// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Applies the rule of {@link SentAppends} to a command's append through wrappers that do not use
 * {@code onAppend}, such as proxies. Thread-safe.
 *
 * <p>Each attempt of a command has new objects as its conditions. Wrappers pass these on even if
 * they change threads or events, so the store recognizes the append by their identity. {@link
 * UnrecognizedAppends} covers wrappers that replace them.
 */
public final class WatchedAppends {
  private static final ByCondition<Attempt> IN_FLIGHT = new ByCondition<>();

  private record Attempt(EventStore store, SentAppends sent, UnrecognizedAppends others) {
    CompletionStage<AppendAllOutcome> send(
        Object backend, AppendToStreams input, ForwardingEventStore.Append append) {
      others.recognized();
      ForwardingEventStore.Append recorded =
          given ->
              AppendOutcomes.outcomeOf(given, append)
                  .thenApply(
                      outcome -> {
                        others.answered(given, outcome);
                        return outcome;
                      });
      return sent.send(input, recorded, store, backend);
    }
  }

  private WatchedAppends() {}

  /** Appends batches whose condition objects no other append uses. */
  public static CompletionStage<Map<String, AppendBatchResult>> send(
      EventStore store, List<AppendBatchInput> decided, boolean checksRefusals) {
    if (store instanceof StreamEventStore) {
      return append(store, decided);
    }
    List<AppendBatchInput> batches =
        decided.stream().map(batch -> withOwnMetadata(batch, event -> false)).toList();
    AppendToStreams input = new AppendToStreams(batches, Map.of());
    Attempt attempt =
        new Attempt(
            store, new SentAppends(input), new UnrecognizedAppends(store, batches, checksRefusals));
    IN_FLIGHT.put(input, attempt);
    attempt.others().watch();
    var answer =
        AppendOutcomes.outcomeOf(
            input, all -> append(store, batches).thenApply(AppendOutcomes::stored));
    return AppendOutcomes.results(
        attempt
            .sent()
            .verified(
                answer.whenComplete((done, failure) -> attempt.others().end()),
                attempt.others()::mayHaveStoredCommand)
            .whenComplete((done, failure) -> IN_FLIGHT.remove(input)));
  }

  /**
   * A wrapper that converts payloads usually keeps the metadata, so a copy identifies the events.
   *
   * @param isKept selects the events that stay as they are
   */
  static AppendBatchInput withOwnMetadata(AppendBatchInput batch, Predicate<NewEvent<?>> isKept) {
    List<NewEvent<?>> events = new ArrayList<>();
    for (NewEvent<?> event : batch.events()) {
      EventMetadata given = event.metadata();
      events.add(
          isKept.test(event)
              ? event
              : event.withMetadata(
                  new EventMetadata(
                      given.causationId(),
                      given.correlationId(),
                      given.userId(),
                      given.entries())));
    }
    return new AppendBatchInput(batch.streamId(), events, batch.expectedVersion());
  }

  /** Makes a transaction only for several batches. */
  private static CompletionStage<Map<String, AppendBatchResult>> append(
      EventStore store, List<AppendBatchInput> batches) {
    AppendBatchInput first = batches.get(0);
    return batches.size() > 1
        ? store.appendAll(new AppendToStreams(batches, Map.of()))
        : store.appendBatch(first).thenApply(appended -> Map.of(first.streamId(), appended));
  }

  /**
   * Runs an append that has arrived at the store, and tells its command the outcome, if it has one.
   * Another store's outcome may be that of a mirror, so it does not count as the command's.
   */
  static CompletionStage<AppendAllOutcome> arrived(
      Object backend, AppendToStreams input, ForwardingEventStore.Append append) {
    Attempt attempt = IN_FLIGHT.get(input);
    if (attempt != null && !StoreView.wrapsAnother(attempt.store(), backend)) {
      return attempt.send(backend, input, append);
    }
    CompletionStage<AppendAllOutcome> outcome = DirectAppends.arrived(backend, input, append);
    UnrecognizedAppends.arrived(input, outcome);
    return Stages.unwrapped(outcome); // A copy, because a wrapper may complete it.
  }

  /** The same for one stream. */
  static CompletionStage<AppendOutcome> arrived(
      Object backend,
      AppendBatchInput input,
      Function<AppendBatchInput, CompletionStage<AppendOutcome>> append) {
    if (IN_FLIGHT.isEmpty() && DirectAppends.isIdle()) {
      return append.apply(input);
    }
    Function<AppendOutcome, AppendAllOutcome> widened =
        done -> AppendOutcomes.of(input.streamId(), done);
    return Stages.unwrapped(
        arrived(backend, AppendToStreams.of(input), all -> append.apply(input).thenApply(widened))
            .thenApply(AppendOutcomes::ofOnlyStream));
  }

  /** Tells the command, if there is one, that {@code onAppend} has answered without sending. */
  static void notSent(AppendToStreams input) {
    Attempt attempt = IN_FLIGHT.get(input);
    if (attempt != null) {
      attempt.others().recognized();
      attempt.others().watch();
    }
  }

  static boolean isOfCommand(AppendToStreams input) {
    return IN_FLIGHT.get(input) != null;
  }
}
