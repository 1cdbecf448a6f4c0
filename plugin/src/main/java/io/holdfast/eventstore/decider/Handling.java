// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.internal.Backoff;
import io.holdfast.internal.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One command in progress, to one stream or to several. Only one step runs at a time, and it starts
 * the next one, so that each step sees the fields that the previous step has written.
 *
 * <p>The first decision may be based on remembered states, although others may have changed the
 * streams since. An append notices this, because it expects exactly the events of these states. If
 * the decision leads to no append, or to one that is refused, it counts for nothing: the command
 * reads the events that it lacks, and is decided again.
 *
 * <p>The reads of several streams take place one after the other, so their states may never have
 * existed together. An append notices this, too, because it checks all streams at one moment. A
 * decision without an append counts only after a read that has found nothing new in any stream:
 * when that read began, all states existed together.
 *
 * @param <R> the type of the result
 */
final class Handling<R> {
  private static final Backoff BACKOFF = Backoff.ofMillis(10, 500);

  private final CompletableFuture<R> result = new CompletableFuture<>();
  private final EventStore store;
  private final int maxAttempts;
  private final Map<String, Folding<?, ?>> streams;
  private final Supplier<Map<String, List<NewEvent<?>>>> decision;
  private final Function<Map<String, AppendBatchResult>, R> answer;

  /** How often this command has read the streams to their ends. */
  private int reads;

  /** Whether all states existed together since the command began. */
  private boolean isCertain;

  /**
   * @param service has the store and the number of attempts
   * @param streams the streams on which the command depends, by their ids
   * @param decision decides on the present states. It returns the new events by stream id
   * @param answer makes the result, after the states have taken in what was appended
   */
  Handling(
      CommandService<?, ?, ?> service,
      Map<String, Folding<?, ?>> streams,
      Supplier<Map<String, List<NewEvent<?>>>> decision,
      Function<Map<String, AppendBatchResult>, R> answer) {
    this.store = service.store;
    this.maxAttempts = service.maxAttempts;
    this.streams = streams;
    this.decision = decision;
    this.answer = answer;
  }

  /** Call this once. */
  CompletionStage<R> start() {
    boolean knowsAll = true;
    for (Folding<?, ?> stream : streams.values()) {
      knowsAll &= stream.recall();
    }
    run(knowsAll ? this::decide : this::read);
    return result;
  }

  private void read() {
    reads++;
    ask(
        this::readAll,
        done -> {
          isCertain =
              streams.size() == 1 || streams.values().stream().noneMatch(Folding::hasChanged);
          decide();
        },
        this::fail);
  }

  private CompletionStage<Void> readAll() {
    CompletionStage<Void> all = CompletableFuture.completedFuture(null);
    for (Folding<?, ?> stream : streams.values()) {
      all = all.thenCombine(stream.read(), (others, done) -> null);
    }
    return all;
  }

  private void decide() {
    Map<String, List<NewEvent<?>>> events = isCertain ? decision.get() : decidedOrNone();
    if (events.values().stream().anyMatch(batch -> !batch.isEmpty())) {
      ask(() -> append(events), this::appended, this::refused);
    } else if (isCertain) {
      complete(answer.apply(Map.of()));
    } else if (reads <= maxAttempts) {
      read();
    } else {
      streams.values().stream()
          .filter(Folding::hasChanged)
          .findFirst()
          .ifPresent(stream -> fail(stream.change()));
    }
  }

  private Map<String, List<NewEvent<?>>> decidedOrNone() {
    try {
      return decision.get();
    } catch (Throwable refusal) { // It may be thrown again after a read.
      return Map.of();
    }
  }

  /** Streams that get no events are checked. */
  private CompletionStage<Map<String, AppendBatchResult>> append(
      Map<String, List<NewEvent<?>>> events) {
    List<AppendBatchInput> batches = new ArrayList<>();
    streams.forEach(
        (id, stream) ->
            batches.add(
                AppendBatchInput.of(id, events.getOrDefault(id, List.of()))
                    .withExpectedVersion(stream.unchanged())));
    if (batches.size() > 1) {
      return store.appendAll(new AppendToStreams(batches, Map.of()));
    }
    AppendBatchInput batch = batches.get(0);
    return store.appendBatch(batch).thenApply(appended -> Map.of(batch.streamId(), appended));
  }

  private void appended(Map<String, AppendBatchResult> appended) {
    streams.forEach(
        (id, stream) -> {
          AppendBatchResult events = appended.get(id);
          if (events != null) {
            stream.append(events);
          }
        });
    complete(answer.apply(appended));
  }

  private void refused(Throwable failure) {
    boolean isConflict = failure instanceof ConcurrencyException;
    if (reads == 0 && (isConflict || failure instanceof RejectedException)) {
      read();
    } else if (isConflict && reads < maxAttempts) {
      long pauseMillis = ThreadLocalRandom.current().nextLong(maxPauseMillis(reads) + 1);
      Stages.after(Duration.ofMillis(pauseMillis)).thenRun(this::read);
    } else {
      fail(failure);
    }
  }

  /**
   * The longest backoff before the next attempt. The actual backoff is random between 0 and this
   * value ("full jitter"), so that commands that collided once do not collide again.
   */
  static long maxPauseMillis(int attempt) {
    return BACKOFF.after(attempt).toMillis();
  }

  /** Calls the store and passes its answer on. */
  private <T> void ask(
      Supplier<CompletionStage<T>> question, Consumer<T> next, Consumer<Throwable> failed) {
    run(
        () ->
            question
                .get()
                .whenComplete(
                    (answer, failure) ->
                        run(
                            () -> {
                              if (failure == null) {
                                next.accept(answer);
                              } else {
                                failed.accept(Stages.unwrap(failure));
                              }
                            })));
  }

  /** Any exception of a step is the result. */
  private void run(Runnable step) {
    try {
      step.run();
    } catch (Throwable thrown) {
      fail(thrown);
    }
  }

  private void complete(R value) {
    streams.values().forEach(Folding::release);
    result.complete(value);
  }

  private void fail(Throwable failure) {
    try {
      streams.values().forEach(Folding::release);
    } finally {
      result.completeExceptionally(failure);
    }
  }
}
