// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ExpectedVersion.NoneMatching;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.serialization.TypeChange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Sends appends with an {@link UpcastCondition}. A stream knows only stored types, so it reports a
 * conflict for each event that upcasters might turn into a match. Each round sends the append, and
 * checks whether a conflict is real: whether an event matches after upcasting. If none does, the
 * next round's condition leaves the checked events out. After too many rounds, the append is
 * refused as unavailable. Thread-safe.
 *
 * @param changes the conversions of event types that upcasters may make
 * @param timeout for all rounds of an append together
 */
public record UpcastAppends(
    Streams streams,
    EventCodec codec,
    StreamLimits limits,
    List<TypeChange> changes,
    Clocks clocks,
    Duration timeout) {
  /** An append gets these rounds even if the first one has read a long history. */
  private static final int MIN_ROUNDS = 10;

  private static final int MAX_ROUNDS = 100;

  /** Whether upcasters may matter for a condition. */
  public boolean affect(ExpectedVersion expected) {
    return !changes.isEmpty()
        && expected instanceof NoneMatching condition
        && new TypeSelection(changes, condition.query()).isWider();
  }

  public boolean affect(AppendToStreams input) {
    return !changes.isEmpty()
        && (input.batches().stream().anyMatch(batch -> affect(batch.expectedVersion()))
            || input.checks().values().stream().anyMatch(this::affect));
  }

  /** Each round calls {@code send} with its condition and the time that is left. */
  public CompletionStage<AppendOutcome> tryAppend(
      String streamId,
      ExpectedVersion expected,
      BiFunction<ExpectedVersion, Duration, CompletionStage<AppendOutcome>> send) {
    Rounds rounds = new Rounds();
    rounds.add(streamId, expected);
    return rounds.run(
        left -> send.apply(rounds.toSend(streamId, expected), left),
        outcome -> outcome instanceof AppendOutcome.Failed refused ? List.of(refused) : List.of(),
        /* outcomeOf= */ refusals -> refusals.get(0));
  }

  /** The same for a transaction. */
  public CompletionStage<AppendAllOutcome> tryAppendAll(
      AppendToStreams input,
      BiFunction<AppendToStreams, Duration, CompletionStage<AppendAllOutcome>> send) {
    Rounds rounds = new Rounds();
    input.batches().forEach(batch -> rounds.add(batch.streamId(), batch.expectedVersion()));
    input.checks().forEach(rounds::add);
    return rounds.run(
        left -> send.apply(rounds.toSend(input), left),
        outcome ->
            outcome instanceof AppendAllOutcome.Failed refused ? refused.streams() : List.of(),
        SeveralAppends::refused);
  }

  private final class Rounds {
    private final Map<String, UpcastCondition> conditions = new HashMap<>();
    private final Moment began = clocks.now();
    private int round;

    void add(String streamId, ExpectedVersion expected) {
      if (expected instanceof NoneMatching condition && affect(condition)) {
        TypeSelection types = new TypeSelection(changes, condition.query());
        conditions.put(
            streamId, new UpcastCondition(streams, codec, limits, streamId, condition, types));
      }
    }

    ExpectedVersion toSend(String streamId, ExpectedVersion expected) {
      UpcastCondition condition = conditions.get(streamId);
      return condition == null ? expected : condition.toSend();
    }

    AppendToStreams toSend(AppendToStreams input) {
      Map<String, ExpectedVersion> checks = new HashMap<>(input.checks());
      checks.replaceAll(this::toSend);
      return new AppendToStreams(
          input.batches().stream()
              .map(one -> one.withExpectedVersion(toSend(one.streamId(), one.expectedVersion())))
              .toList(),
          checks);
    }

    /** Runs rounds until one has no conflict, or a real one. {@code O} is the outcome. */
    <O> CompletionStage<O> run(
        Function<Duration, CompletionStage<O>> send,
        Function<O, List<AppendOutcome.Failed>> refusalsIn,
        Function<List<AppendOutcome.Failed>, O> outcomeOf) {
      round++;
      return send.apply(round == 1 ? timeout : timeLeft())
          .thenCompose(outcome -> {
            List<AppendOutcome.Failed> reported = refusalsIn.apply(outcome);
            // An outcome's refusals are all of one kind, so the first stands for all.
            if (reported.isEmpty() || !(reported.get(0) instanceof AppendOutcome.Conflict)) {
              return completedFuture(outcome);
            }
            return Stages.results(reported, one -> check(one.exception()))
                .thenApply(this::finalRefusals)
                .thenCompose(refusals ->
                    refusals.isEmpty()
                        ? run(send, refusalsIn, outcomeOf)
                        : completedFuture(outcomeOf.apply(refusals)));
          });
    }

    private Duration timeLeft() {
      return Duration.ofMillis(Math.max(1, clocks.remaining(timeout, began).toMillis()));
    }

    /** The real conflicts, or else the first failure of a check. Empty if a round should follow. */
    private List<AppendOutcome.Failed> finalRefusals(List<Optional<EventStoreException>> checks) {
      List<AppendOutcome.Failed> refusals =
          checks.stream()
              .flatMap(Optional::stream)
              .map(exception -> (AppendOutcome.Failed) AppendOutcome.of(exception))
              .toList();
      List<AppendOutcome.Failed> conflicts =
          refusals.stream().filter(AppendOutcome.Conflict.class::isInstance).toList();
      return conflicts.isEmpty() ? refusals.stream().limit(1).toList() : conflicts;
    }

    /** The final refusal for one stream; empty if its conflict is not real, and rounds are left. */
    private CompletionStage<Optional<EventStoreException>> check(EventStoreException refusal) {
      String streamId = refusal.streamId();
      UpcastCondition condition = conditions.get(streamId);
      if (condition == null || !(refusal instanceof ConcurrencyException conflict)) {
        return completedFuture(Optional.of(refusal));
      }
      CompletableFuture<Optional<EventStoreException>> checked =
          condition
              .check(conflict) // Also leaves the checked events out of the next round.
              .thenApply(real -> real.or(() -> refusalIfLastRound(streamId)))
              .exceptionally(failure -> Optional.of(Refusals.readFailure(streamId, failure)))
              .toCompletableFuture();
      clocks.onTimeout(checked, timeLeft(), () -> checked.complete(Optional.of(late(streamId))));
      return checked;
    }

    /** Beyond the minimum, rounds stop at half time: a late one could have an unknown outcome. */
    private Optional<EventStoreException> refusalIfLastRound(String streamId) {
      boolean hasTime = timeLeft().compareTo(timeout.dividedBy(2)) > 0;
      if (round < MIN_ROUNDS || (hasTime && round < MAX_ROUNDS)) {
        return Optional.empty();
      }
      return Optional.of(
          new UnavailableException(
              streamId,
              "the condition on stream '%s' was checked %s times, and each time the stream had new events that upcasters may turn into matching ones; try again, narrow the condition with tags, or declare only the types that each upcaster can return"
                  .formatted(streamId, round)));
    }

    private EventStoreException late(String streamId) {
      return new UnavailableException(
          streamId,
          String.format(
              Locale.ROOT,
              "the events of stream '%s' that upcasters may turn into matching ones were not read within %,d ms; fewer are read if each upcaster declares only the types that it can return",
              streamId,
              timeout.toMillis()));
    }
  }
}
