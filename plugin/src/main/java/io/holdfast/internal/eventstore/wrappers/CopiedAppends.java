// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.wrappers;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ForwardingEventStore.Append;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.StoreView;
import io.holdfast.internal.eventstore.StreamPages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * A direct call to a wrapper, which is no command's, with the batches that reach any store of this
 * JVM with one of its objects. The wrapper's refusal counts only if none of them is stored as the
 * call's append. Thread-safe.
 *
 * <p>A copy under the caller's stream id is that append. Under another id, in another store, or
 * beside a copy that a store has refused, it may be an audit entry or a mirror's. A read through
 * the wrapper then shows whether the caller's stream has it.
 *
 * <p>Unlike {@link UnrecognizedAppends}, this class suspects no batch without such an object:
 * direct calls do not take turns, so rivals in their streams are normal.
 */
final class CopiedAppends extends WatchedCall {
  /** Bounds the memory for a wrapper that never answers, while rivals use its constant payload. */
  private static final int MAX_COPIES = 10_000;

  private static final ByContent<CopiedAppends> IN_FLIGHT = new ByContent<>();

  /**
   * @param hasEvents whether it has a payload of the call, or its stream and condition in another
   *     store
   * @param isOwn whether it has the call's condition or metadata, which no rival can have
   * @param backend that of the store which it has reached
   */
  private record Copy(
      String streamId,
      boolean hasEvents,
      boolean isOwn,
      Object backend,
      CompletionStage<AppendAllOutcome> outcome) {
    boolean isWhole() {
      return hasEvents && isOwn;
    }

    /**
     * A correct wrapper may refuse the call after it has recorded that with the caller's metadata,
     * or while a rival stores the same constant.
     */
    boolean isSuspect(boolean refusalIsAboutCall) {
      return isWhole() || !refusalIsAboutCall;
    }
  }

  private record Answer(Copy copy, AppendAllOutcome outcome) {
    boolean isRefused() {
      return outcome.writeStatus() == WriteStatus.NOT_STORED;
    }

    /** Whether a store has given this refusal to the call itself, whichever stream it names. */
    boolean explains(RuntimeException refusal) {
      return copy.isWhole() && outcome.failure().filter(refusal::equals).isPresent();
    }
  }

  private final EventStore wrapper; // The store, bound to the caller.
  private final Class<?> entry;

  @GuardedBy("this")
  private final Set<Object> contents = Collections.newSetFromMap(new IdentityHashMap<>(4));

  @GuardedBy("this")
  private final List<Copy> copies = new ArrayList<>();

  @GuardedBy("this")
  private boolean hasEnded;

  /** Call it on the caller's thread. No rival may use the call's conditions or metadata objects. */
  CopiedAppends(EventStore store, Class<?> entry, AppendToStreams call) {
    super(store, call);
    this.wrapper = forCaller(store);
    this.entry = entry;
  }

  @Override
  CompletionStage<AppendAllOutcome> run(Append toWrapper) {
    for (AppendBatchInput batch : call.batches()) {
      for (NewEvent<?> event : batch.events()) {
        hold(event.payload());
        hold(event.metadata());
        follow(event, batch.expectedVersion());
      }
    }
    return super.run(own -> {
      try {
        return toWrapper.send(own);
      } catch (Throwable thrown) {
        Throwable cause = Stages.unwrap(thrown);
        boolean isRefusal =
            cause instanceof EventStoreException || cause instanceof CommandRefusedException;
        if (!isRefusal || (isEmpty() && !hasSuspects((RuntimeException) cause))) {
          throw thrown;
        }
        return failedFuture(thrown); // A blocking wrapper has refused too late.
      }
    });
  }

  /** An audit stream may reuse the condition, and a mirror in another store the whole input. */
  boolean includes(Object backend, AppendToStreams arrival) {
    return !StoreView.wrapsAnother(store, backend)
        && arrival.batches().stream().anyMatch(this::sharesStreamOrEvents);
  }

  private boolean sharesStreamOrEvents(AppendBatchInput batch) {
    return streamIds.contains(batch.streamId())
        || call.batches().stream().anyMatch(own -> own.events().equals(batch.events()));
  }

  private static EventStore forCaller(EventStore wrapper) {
    try {
      return StoreView.forCaller(wrapper);
    } catch (Throwable unsupported) { // Only command services depend on that method.
      return wrapper;
    }
  }

  /** The successor is a new condition or metadata object that travels with the event. */
  static void follow(NewEvent<?> event, Object successor) {
    IN_FLIGHT.holders(event.metadata()).forEach(holder -> holder.hold(successor));
  }

  private synchronized void hold(Object content) {
    if (!hasEnded && contents.add(content)) {
      IN_FLIGHT.put(content, entry, this);
    }
  }

  @Override
  synchronized void end() {
    hasEnded = true;
    contents.forEach(content -> IN_FLIGHT.remove(content, this));
  }

  static boolean isWatched(NewEvent<?> event) {
    return !IN_FLIGHT.holders(event.metadata()).isEmpty();
  }

  /** Call it before the append's sender gets the stage. */
  static void arrived(
      Object backend, AppendToStreams input, CompletionStage<AppendAllOutcome> outcome) {
    for (AppendBatchInput batch : input.batches()) {
      Set<CopiedAppends> calls = new HashSet<>();
      for (NewEvent<?> event : batch.events()) {
        calls.addAll(IN_FLIGHT.holders(event.metadata()));
        calls.addAll(IN_FLIGHT.holdersWithoutRivals(event.payload()));
      }
      if (!batch.events().isEmpty()) {
        calls.addAll(IN_FLIGHT.holders(batch.expectedVersion()));
      }
      calls.forEach(holder -> holder.add(batch, backend, outcome));
    }
  }

  private synchronized void add(
      AppendBatchInput batch, Object backend, CompletionStage<AppendAllOutcome> outcome) {
    boolean isElsewhere = StoreView.wrapsAnother(wrapper, backend);
    boolean isOwn = contents.contains(batch.expectedVersion());
    boolean hasEvents = isOwn && isElsewhere && streamIds.contains(batch.streamId());
    for (NewEvent<?> event : batch.events()) {
      hasEvents |= contents.contains(event.payload());
      isOwn |= contents.contains(event.metadata());
    }
    if (isOwn || copies.size() < MAX_COPIES) {
      copies.add(new Copy(batch.streamId(), hasEvents, isOwn, backend, outcome));
    }
  }

  private boolean hasSuspects(RuntimeException refusal) {
    boolean namesCall = isAbout(refusal, streamIds);
    return copies().stream().anyMatch(copy -> copy.isSuspect(namesCall));
  }

  private synchronized List<Copy> copies() {
    return List.copyOf(copies);
  }

  @Override
  CompletionStage<Boolean> mayBeStored(RuntimeException refusal) {
    if (!hasSuspects(refusal)) {
      return completedFuture(false);
    }
    return Stages.results(
            copies(), copy -> copy.outcome().thenApply(done -> new Answer(copy, done)))
        .thenCompose(answers -> {
          Set<String> refused = new HashSet<>();
          answers.stream()
              .filter(Answer::isRefused)
              .forEach(one -> refused.add(one.copy().streamId()));
          boolean isPassedOn = answers.stream().anyMatch(one -> one.explains(refusal));
          return Stages.results(
              answers,
              one -> mayBeCall(one, refused.contains(one.copy().streamId()), refusal, isPassedOn));
        })
        .handle((found, failure) -> failure != null || found.contains(true));
  }

  private CompletionStage<Boolean> mayBeCall(
      Answer answer, boolean hasRefusedTwin, RuntimeException refusal, boolean isPassedOn) {
    Copy copy = answer.copy();
    boolean namesCall = isAbout(refusal, streamIds);
    boolean isAboutCall = namesCall || isPassedOn;
    boolean isWinningRival =
        !copy.isOwn() && hasRefusedTwin && isAbout(refusal, List.of(copy.streamId()));
    if (answer.isRefused() || isWinningRival || !copy.isSuspect(isAboutCall)) {
      return completedFuture(false);
    }
    boolean hasStreamId = streamIds.contains(copy.streamId());
    if (!(answer.outcome() instanceof AppendAllOutcome.Stored stored)) {
      return completedFuture(hasStreamId || copy.hasEvents());
    } else if (hasStreamId && !hasRefusedTwin && !(isAboutCall && isElsewhere(copy))) {
      return completedFuture(true);
    }
    // A wrapper that denies access to the stream refuses the read, too.
    boolean ifUnreadable = hasStreamId || (copy.hasEvents() && !namesCall);
    return completedFuture(Objects.requireNonNull(stored.streams().get(copy.streamId())))
        .thenCompose(batch -> Stages.results(streamIds, id -> has(id, batch.events().get(0))))
        .handle((found, unreadable) -> unreadable == null ? found.contains(true) : ifUnreadable);
  }

  private boolean isElsewhere(Copy copy) {
    return StoreView.wrapsAnother(wrapper, copy.backend())
        || new Destination(wrapper, copy.streamId()).isOutside(copy.backend());
  }

  /** Makes both forms of read, because a wrapper may redirect only the one that its callers use. */
  private CompletionStage<Boolean> has(String streamId, StreamDomainEvent<?> event) {
    ReadStreamOptions only = ReadStreamOptions.all().fromVersion(event.version()).limit(1);
    return wrapper
        .readStream(streamId, only, StreamPages.PAGE_BYTES)
        .thenCombine(
            wrapper.readStream(streamId, only),
            (one, other) ->
                Stream.concat(one.events().stream(), other.events().stream())
                    .anyMatch(read -> read.id().equals(event.id())));
  }
}
