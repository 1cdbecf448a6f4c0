// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.wrappers;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.ForwardingEventStore.Append;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.writing.AppendOutcomes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The appends that a wrapper has sent on for one call. Its answer is checked against their
 * outcomes, so that a refusal always means that nothing is stored, now or later. Thread-safe.
 *
 * <p>For example, a wrapper sends a command's events on, and then appends to an audit stream. If
 * the conflict of that second append reached the command, it would be decided and stored again.
 */
public final class SentAppends {
  private static final Logger LOG = LoggerFactory.getLogger(SentAppends.class);

  private final List<String> streamIds;
  private final AppendToStreams call;

  /** An outcome is empty if its append has failed with an exception of the application. */
  @GuardedBy("this")
  private final List<CompletionStage<Optional<AppendAllOutcome>>> sent = new ArrayList<>();

  @GuardedBy("this")
  private boolean isRefused;

  /** Whether a sent append lacks the events of a stream, so that its outcome is not the call's. */
  @GuardedBy("this")
  private boolean isDiverted;

  /** Whether a sent append has fewer events than the call. The refusal may be that of the rest. */
  @GuardedBy("this")
  private boolean isPartial;

  private SentAppends(AppendToStreams call) {
    this.streamIds = call.batches().stream().map(AppendBatchInput::streamId).toList();
    this.call = call;
  }

  /**
   * Leads to {@code onAppend}. On both of its sides, refusals are values, and nothing is thrown.
   */
  public static Append around(ForwardingEventStore wrapper, Append next) {
    return input -> {
      SentAppends sent = new SentAppends(input);
      return sent.verified(
          AppendOutcomes.outcomeOf(
              input, given -> wrapper.onAppend(given, changed -> sent.send(changed, next))));
    };
  }

  private static int eventsOf(AppendToStreams input, String streamId) {
    return input.batches().stream()
        .filter(batch -> batch.streamId().equals(streamId))
        .mapToInt(batch -> batch.events().size())
        .sum();
  }

  private String streamId() {
    return streamIds.isEmpty() ? Refusals.ALL_STREAMS : streamIds.get(0);
  }

  /** Sends an append, unless the wrapper has refused the call. */
  private CompletionStage<AppendAllOutcome> send(AppendToStreams input, Append next) {
    CompletableFuture<Optional<AppendAllOutcome>> written = new CompletableFuture<>();
    synchronized (this) {
      if (isRefused) {
        return completedFuture(
            AppendOutcomes.failed(
                new RejectedException(
                    streamId(),
                    "a wrapper has already refused this append to stream '%s'; send it on before answering"
                        .formatted(streamId()))));
      }
      sent.add(written);
      for (AppendBatchInput own : call.batches()) {
        int events = eventsOf(input, own.streamId());
        isPartial |= events < own.events().size();
        isDiverted |= events == 0 && !own.events().isEmpty();
      }
    }
    CompletionStage<AppendAllOutcome> outcome = AppendOutcomes.outcomeOf(input, next);
    outcome.whenComplete((done, failure) -> written.complete(Optional.ofNullable(done)));
    return Stages.unwrapped(outcome); // A copy, because the wrapper may complete it with a timeout.
  }

  private static boolean mayHaveWritten(AppendAllOutcome outcome) {
    return outcome instanceof AppendAllOutcome.Stored stored
        ? stored.streams().values().stream().anyMatch(stream -> !stream.events().isEmpty())
        : outcome.writeStatus() == WriteStatus.UNKNOWN;
  }

  /** The wrapper's answer, unless the outcomes of the sent appends contradict it. */
  private CompletionStage<AppendAllOutcome> verified(CompletionStage<AppendAllOutcome> answer) {
    CompletionStage<AppendAllOutcome> own =
        answer.thenCompose(outcome ->
            outcome instanceof AppendAllOutcome.Stored stored ? verifyStored(stored) : answer);
    return Stages.unwrapped(ifRefused(own, refusal -> verifyRefusal(own, refusal)));
  }

  /** Replaces an answer that claims that nothing is stored. */
  private static CompletionStage<AppendAllOutcome> ifRefused(
      CompletionStage<AppendAllOutcome> answer,
      Function<RuntimeException, CompletionStage<AppendAllOutcome>> replace) {
    return answer
        .handle((outcome, failure) -> {
          if (failure != null) {
            return Stages.unwrap(failure) instanceof CommandRefusedException refusal
                ? replace.apply(refusal)
                : answer;
          }
          return outcome.writeStatus() == WriteStatus.NOT_STORED
              ? replace.apply(outcome.failure().orElseThrow())
              : answer;
        })
        .thenCompose(stage -> stage);
  }

  private CompletionStage<AppendAllOutcome> verifyRefusal(
      CompletionStage<AppendAllOutcome> answer, RuntimeException refusal) {
    boolean isSentOnce;
    synchronized (this) {
      isRefused = true;
      isSentOnce = sent.size() == 1 && !isPartial;
    }
    return outcomes()
        .thenApply(SentAppends::writes)
        .thenCompose(writes -> {
          if (writes.isEmpty()) {
            return answer;
          } else if (isSentOnce) {
            LOG.error(
                "A wrapper has failed after it sent an append to stream '{}'. The caller gets the append's own outcome, {}. Handle the failure in the wrapper, or move that work to a durable subscription",
                streamId(),
                writes.get(0).writeStatus(),
                refusal);
            return completedFuture(writes.get(0));
          }
          return completedFuture(
              AppendOutcomes.failed(
                  new UnknownOutcomeException(
                      streamId(),
                      "a wrapper has refused an append to stream '%s' after it sent it more than once, in part, or to other streams, and events may be stored; let it refuse before it sends"
                          .formatted(streamId()),
                      refusal)));
        });
  }

  /**
   * A wrapper may return the outcome of its own, second append by mistake. That would also
   * acknowledge a call which the store has refused. But it may store the call's events elsewhere.
   */
  private CompletionStage<AppendAllOutcome> verifyStored(AppendAllOutcome.Stored answer) {
    if (streamIds.containsAll(answer.streams().keySet()) || isDiverted()) {
      return completedFuture(answer);
    }
    return outcomes().thenApply(all -> all.isEmpty() ? answer : insteadOf(answer, all));
  }

  private AppendAllOutcome insteadOf(AppendAllOutcome.Stored answer, List<AppendAllOutcome> all) {
    Set<String> answered = answer.streams().keySet();
    List<AppendAllOutcome> writes = writes(all);
    AppendAllOutcome own = writes.isEmpty() ? all.get(all.size() - 1) : writes.get(0);
    if (own instanceof AppendAllOutcome.Stored stored) {
      return writes.size() == 1 && Collections.disjoint(answered, stored.streams().keySet())
          ? own
          : answer;
    }
    return !Collections.disjoint(answered, streamIds) || hasPayloadOfCall(answer) ? answer : own;
  }

  private boolean hasPayloadOfCall(AppendAllOutcome.Stored answer) {
    List<Object> payloads = new ArrayList<>();
    call.batches().forEach(batch -> batch.events().forEach(event -> payloads.add(event.payload())));
    return answer.streams().values().stream()
        .flatMap(stream -> stream.events().stream())
        .anyMatch(event -> payloads.contains(event.payload()));
  }

  private static List<AppendAllOutcome> writes(List<AppendAllOutcome> outcomes) {
    return outcomes.stream().filter(SentAppends::mayHaveWritten).toList();
  }

  private synchronized boolean isDiverted() {
    return isDiverted;
  }

  private synchronized List<CompletionStage<Optional<AppendAllOutcome>>> sent() {
    return List.copyOf(sent);
  }

  /** Waits for the appends in flight. */
  private CompletionStage<List<AppendAllOutcome>> outcomes() {
    return Stages.results(sent(), outcome -> outcome)
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }
}
