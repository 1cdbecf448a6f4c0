// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.internal.Stages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The batches that reach any store of this JVM with an object of one {@linkplain DirectAppends
 * direct call}. The wrapper's refusal counts only if none of them is stored as the call's append.
 * Thread-safe.
 *
 * <p>A copy under the caller's stream id is that append, in whichever store. Under another id, or
 * beside a copy that a store has refused, it may be an audit entry or a mirror's. A read through
 * the wrapper then shows whether the caller's stream has it.
 *
 * <p>Unlike {@link UnrecognizedAppends}, this class suspects no batch without such an object:
 * direct calls do not take turns, so rivals in their streams are normal.
 */
final class CopiedAppends {
  /** Bounds the memory for a wrapper that never answers, while rivals use its constant payload. */
  private static final int MAX_COPIES = 10_000;

  private static final ByContent<CopiedAppends> IN_FLIGHT = new ByContent<>();

  /**
   * @param hasEvents whether it has a payload of the call, or both its stream and its condition
   * @param isOwn whether it has the call's condition or metadata, which no rival can have
   */
  private record Copy(
      String streamId,
      boolean hasEvents,
      boolean isOwn,
      CompletionStage<AppendAllOutcome> outcome) {}

  private record Answer(Copy copy, AppendAllOutcome outcome) {
    boolean isRefused() {
      return outcome.writeStatus() == WriteStatus.NOT_STORED;
    }
  }

  private final EventStore wrapper;
  private final List<String> streamIds = new ArrayList<>();
  private final Set<Object> contents = Collections.newSetFromMap(new IdentityHashMap<>(2));

  @GuardedBy("this")
  private final List<Copy> copies = new ArrayList<>();

  /** No rival may use the input's metadata objects. */
  CopiedAppends(EventStore wrapper, AppendToStreams input) {
    this.wrapper = wrapper;
    for (AppendBatchInput batch : input.batches()) {
      streamIds.add(batch.streamId());
      batch
          .events()
          .forEach(event -> Collections.addAll(contents, event.payload(), event.metadata()));
    }
  }

  void watch(Class<?> entry) {
    contents.forEach(content -> IN_FLIGHT.put(content, entry, this));
  }

  void end() {
    contents.forEach(content -> IN_FLIGHT.remove(content, this));
  }

  static boolean isWatched(NewEvent<?> event) {
    return !IN_FLIGHT.holders(event.metadata()).isEmpty();
  }

  /** Call it before the append's sender gets the stage. */
  static void arrived(
      AppendToStreams input,
      CompletionStage<AppendAllOutcome> outcome,
      @Nullable CopiedAppends byCondition) {
    for (AppendBatchInput batch : input.batches()) {
      Set<CopiedAppends> calls = new HashSet<>();
      for (NewEvent<?> event : batch.events()) {
        calls.addAll(IN_FLIGHT.holders(event.metadata()));
        calls.addAll(IN_FLIGHT.holdersWithoutRivals(event.payload()));
        if (byCondition != null) {
          calls.add(byCondition);
        }
      }
      calls.forEach(call -> call.add(batch, outcome, call.equals(byCondition)));
    }
  }

  private synchronized void add(
      AppendBatchInput batch, CompletionStage<AppendAllOutcome> outcome, boolean hasCondition) {
    boolean hasEvents = hasCondition && streamIds.contains(batch.streamId());
    boolean isOwn = hasCondition;
    for (NewEvent<?> event : batch.events()) {
      hasEvents |= contents.contains(event.payload());
      isOwn |= contents.contains(event.metadata());
    }
    if (isOwn || copies.size() < MAX_COPIES) {
      copies.add(new Copy(batch.streamId(), hasEvents, isOwn, outcome));
    }
  }

  /** A wrapper that refuses the call's stream may first record that, with the caller's metadata. */
  private boolean isSuspect(Copy copy, RuntimeException refusal) {
    return copy.hasEvents() || !SentAppends.isAbout(refusal, streamIds);
  }

  boolean hasSuspects(RuntimeException refusal) {
    return copies().stream().anyMatch(copy -> isSuspect(copy, refusal));
  }

  private synchronized List<Copy> copies() {
    return List.copyOf(copies);
  }

  /** Whether the call may be stored, although the wrapper has refused it. Never fails. */
  CompletionStage<Boolean> mayHaveStoredCall(RuntimeException refusal) {
    if (!hasSuspects(refusal)) {
      return completedFuture(false);
    }
    return Stages.results(
            copies(), copy -> copy.outcome().thenApply(done -> new Answer(copy, done)))
        .thenCompose(
            answers -> {
              Set<String> refused = new HashSet<>();
              answers.stream()
                  .filter(Answer::isRefused)
                  .forEach(one -> refused.add(one.copy().streamId()));
              return Stages.results(
                  answers, one -> mayBeCall(one, refused.contains(one.copy().streamId()), refusal));
            })
        .handle((found, failure) -> failure != null || found.contains(true));
  }

  private CompletionStage<Boolean> mayBeCall(
      Answer answer, boolean hasRefusedTwin, RuntimeException refusal) {
    Copy copy = answer.copy();
    boolean isWinningRival =
        !copy.isOwn()
            && hasRefusedTwin
            && (SentAppends.isAbout(refusal, streamIds)
                || SentAppends.isAbout(refusal, List.of(copy.streamId())));
    if (answer.isRefused() || isWinningRival || !isSuspect(copy, refusal)) {
      return completedFuture(false);
    }
    boolean hasStreamId = streamIds.contains(copy.streamId());
    boolean resemblesCall = hasStreamId || copy.hasEvents();
    if ((hasStreamId && !hasRefusedTwin)
        || !(answer.outcome() instanceof AppendAllOutcome.Stored stored)) {
      return completedFuture(resemblesCall);
    }
    return completedFuture(Objects.requireNonNull(stored.streams().get(copy.streamId())))
        .thenCompose(batch -> Stages.results(streamIds, id -> has(id, batch.events().get(0))))
        .handle((found, unreadable) -> unreadable == null ? found.contains(true) : resemblesCall);
  }

  private CompletionStage<Boolean> has(String streamId, StreamDomainEvent<?> event) {
    ReadStreamOptions only = ReadStreamOptions.all().fromVersion(event.version()).limit(1);
    return wrapper
        .readStream(streamId, only, StreamPages.PAGE_BYTES)
        .thenApply(page -> page.events().stream().anyMatch(read -> read.id().equals(event.id())));
  }
}
