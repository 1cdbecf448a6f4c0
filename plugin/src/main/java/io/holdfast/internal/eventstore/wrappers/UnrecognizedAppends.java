// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.wrappers;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore.Append;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.AppendOutcomes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A command's call to a wrapper, with the appends that reach any store of this JVM meanwhile, and
 * that have no command's condition. Each may be a rival's, or the command's own with a new
 * condition and another stream id. Thread-safe.
 *
 * <p>The wrapper's refusal counts only if none of them has put an event into the command's streams.
 * A read through the same wrapper shows that, whatever it calls the streams.
 *
 * <p>A copy that keeps none of the command's objects looks exactly like a rival's append. With
 * {@code checksRefusals}, all appends are therefore suspects. By default, correct wrappers must
 * keep their outcomes beside rivals: in a stream that the refusal is about, only the appends with
 * the most of the command's objects are suspects. If the read cannot tell, those that resemble the
 * command count.
 */
final class UnrecognizedAppends extends WatchedCall {
  /** Bounds the memory and the work for a wrapper that never answers. */
  private static final int MAX_ARRIVALS = 10_000;

  private static final Set<UnrecognizedAppends> WATCHING = ConcurrentHashMap.newKeySet();

  /** The objects that an append shares with the command. Rivals may share a constant payload. */
  private enum Shared {
    NOTHING,
    METADATA,
    PAYLOAD,
    EVENT
  }

  /**
   * One batch of an append.
   *
   * @param ownRefusal the store's answer, if the append has the command's condition
   */
  private record Arrival(
      String streamId,
      long decidedAt,
      Shared shared,
      List<String> streamsOfAppend,
      CompletionStage<WrittenEvents> written,
      @Nullable EventStoreException ownRefusal) {}

  private final boolean checksRefusals;
  private final Set<Object> ownObjects = Collections.newSetFromMap(new IdentityHashMap<>());

  @GuardedBy("this")
  private final List<Arrival> arrivals = new ArrayList<>();

  /** Whether the command's condition has been seen, so that unrelated appends are no suspects. */
  @GuardedBy("this")
  private boolean isRecognized;

  @GuardedBy("this")
  private boolean hasEnded;

  /** No other append may use the batches' event or metadata objects. */
  UnrecognizedAppends(EventStore store, AppendToStreams call, boolean checksRefusals) {
    super(store, call);
    this.checksRefusals = checksRefusals;
    for (AppendBatchInput batch : call.batches()) {
      for (NewEvent<?> event : batch.events()) {
        Collections.addAll(ownObjects, event, event.payload(), event.metadata());
      }
    }
  }

  @Override
  CompletionStage<AppendAllOutcome> run(Append wrapper) {
    return super.run(own -> {
      watch();
      return AppendOutcomes.outcomeOf(own, wrapper).whenComplete((done, failure) -> end());
    });
  }

  /** Sends an append that has the command's condition. */
  CompletionStage<AppendAllOutcome> sendOwn(Object backend, AppendToStreams input, Append append) {
    recognized();
    Append recorded =
        own -> AppendOutcomes.outcomeOf(own, append).thenApply(outcome -> answered(own, outcome));
    return send(input, recorded, store, backend);
  }

  /** Tells the command, if there is one, that {@code onAppend} has answered without sending. */
  static void notSent(AppendToStreams input) {
    UnrecognizedAppends command = find(input, UnrecognizedAppends.class);
    if (command != null) {
      command.recognized();
      command.watch();
    }
  }

  private synchronized void watch() {
    if (!hasEnded) {
      WATCHING.add(this);
    }
  }

  /** Pauses the watch, so that the usual wrappers cost other appends nothing. */
  private synchronized void recognized() {
    if (!checksRefusals) {
      isRecognized = true;
      WATCHING.remove(this);
    }
  }

  @Override
  synchronized void end() {
    hasEnded = true;
    WATCHING.remove(this);
  }

  static boolean isWatched(NewEvent<?> event) {
    return WATCHING.stream().anyMatch(watcher -> watcher.ownObjects.contains(event.metadata()));
  }

  /** Call it before the append's sender gets the stage. */
  static void arrived(AppendToStreams input, CompletionStage<AppendAllOutcome> outcome) {
    if (!WATCHING.isEmpty()) {
      var written =
          outcome.handle((done, e) -> e == null ? WrittenEvents.by(done) : WrittenEvents.UNKNOWN);
      WATCHING.forEach(watcher -> watcher.add(input, written, /* ownRefusal= */ null));
    }
  }

  /**
   * Records the recognized append, in case it has reached another store. After a refusal, the watch
   * resumes, because the wrapper may send it again.
   */
  private AppendAllOutcome answered(AppendToStreams input, AppendAllOutcome outcome) {
    boolean isRefused = outcome.writeStatus() == WriteStatus.NOT_STORED;
    add(
        input,
        completedFuture(WrittenEvents.by(outcome)),
        isRefused ? outcome.failure().orElseThrow() : null);
    if (isRefused) {
      watch();
    }
    return outcome;
  }

  private synchronized void add(
      AppendToStreams input,
      CompletionStage<WrittenEvents> written,
      @Nullable EventStoreException ownRefusal) {
    List<String> streams = input.batches().stream().map(AppendBatchInput::streamId).toList();
    for (AppendBatchInput batch : input.batches()) {
      if (!batch.events().isEmpty()) {
        Shared most = Collections.max(batch.events().stream().map(this::sharedWith).toList());
        arrivals.add(
            new Arrival(batch.streamId(), decidedAt(batch), most, streams, written, ownRefusal));
      }
    }
    if (arrivals.size() >= MAX_ARRIVALS) {
      end();
    }
  }

  private Shared sharedWith(NewEvent<?> event) {
    if (ownObjects.contains(event)) {
      return Shared.EVENT;
    } else if (ownObjects.contains(event.payload())) {
      return Shared.PAYLOAD;
    }
    return ownObjects.contains(event.metadata()) ? Shared.METADATA : Shared.NOTHING;
  }

  @Override
  CompletionStage<Boolean> mayBeStored(RuntimeException refusal) {
    List<Arrival> suspects = suspects(refusal);
    return writtenBy(suspects.stream().filter(this::resemblesCommand).toList())
        .thenCompose(alike ->
            alike.isUnknown() // It may be stored after a read.
                ? completedFuture(true)
                : writtenBy(suspects)
                    .thenCompose(
                        all -> isInStreams(hasMissedArrivals() ? WrittenEvents.UNKNOWN : all))
                    .exceptionally(unreadable -> !alike.isEmpty() || hasMissedArrivals()));
  }

  private static CompletionStage<WrittenEvents> writtenBy(List<Arrival> arrivals) {
    return Stages.results(arrivals, Arrival::written).thenApply(WrittenEvents::union);
  }

  private synchronized boolean hasMissedArrivals() {
    return !isRecognized && arrivals.size() >= MAX_ARRIVALS;
  }

  private synchronized List<Arrival> suspects(RuntimeException refusal) {
    if (checksRefusals) {
      return List.copyOf(arrivals);
    }
    boolean isAboutCommand = isAbout(refusal, streamIds);
    boolean isPassedOn = arrivals.stream().anyMatch(one -> refusal.equals(one.ownRefusal()));
    Shared leastSharedByOwnAppend = isRecognized ? Shared.PAYLOAD : Shared.METADATA;
    Shared least = isAboutCommand || isPassedOn ? leastSharedByOwnAppend : Shared.NOTHING;
    BinaryOperator<Shared> more = BinaryOperator.maxBy(Comparator.<Shared>naturalOrder());
    Map<String, Shared> most = new HashMap<>();
    for (Arrival one : arrivals) {
      if (refusal.equals(one.ownRefusal())) {
        most.put(one.streamId(), Shared.EVENT);
      } else if (isAboutCommand || isAbout(refusal, one.streamsOfAppend())) {
        most.merge(one.streamId(), more.apply(leastSharedByOwnAppend, one.shared()), more);
      }
    }
    return arrivals.stream()
        .filter(one -> one.shared().compareTo(most.getOrDefault(one.streamId(), least)) >= 0)
        .toList();
  }

  private boolean resemblesCommand(Arrival one) {
    return checksRefusals
        || one.shared() != Shared.NOTHING
        || call.batches().stream()
            .anyMatch(
                own -> own.streamId().equals(one.streamId()) || decidedAt(own) == one.decidedAt());
  }

  private CompletionStage<Boolean> isInStreams(WrittenEvents written) {
    if (written.isEmpty()) {
      return completedFuture(false);
    }
    return Stages.results(
            call.batches().stream().filter(batch -> !batch.events().isEmpty()).toList(),
            batch -> written.mayBeIn(store, batch.streamId(), decidedAt(batch) + 1))
        .thenApply(found -> found.contains(true));
  }

  /** The version in the condition, or -1. A command's condition always has one. */
  private static long decidedAt(AppendBatchInput batch) {
    if (batch.expectedVersion() instanceof ExpectedVersion.NoneMatching condition) {
      return condition.afterVersion();
    } else if (batch.expectedVersion() instanceof ExpectedVersion.Exactly exactly) {
      return exactly.version();
    }
    return batch.expectedVersion() instanceof ExpectedVersion.NoStream ? 0 : -1;
  }
}
