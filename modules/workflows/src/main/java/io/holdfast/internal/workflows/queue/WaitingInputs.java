// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import static io.holdfast.internal.workflows.common.WarningSummary.LOG;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.ProcessStreams;
import io.holdfast.internal.workflows.process.Routing;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.process.VirtualTime;
import io.holdfast.internal.workflows.progress.Offer;
import io.holdfast.workflows.Input;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stores and delivers the events that wait in the queue of their process; see {@code Arrivals}.
 * Thread-safe.
 *
 * <p>Such an event is stored as a command without a target, whose {@link InputNote} says where the
 * event is. So it is woken, retried, parked and restored as a command is, and no subscription gets
 * the event twice. Release 37a8bd50 fails to send it, and so keeps it parked during a rollback.
 *
 * <p>Both calls take <em>followers</em>: the next events of the same process. These are passed to
 * the command service together, so that they share appends. The decision for each checks that it is
 * still its turn. A follower that is refused or fails is left to a later call, in which it is the
 * first.
 */
public record WaitingInputs(
    Routing routing, ProcessStreams processes, InputCopies copies, VirtualTime times) {
  /** Reading this many events in vain is cheaper than a further request. */
  private static final int MAX_GAP = 20;

  /**
   * A waiting event, as it is found at its turn.
   *
   * @param input empty if the application has asked that the process does not get it
   * @param isPersonal whether the text of a failure must not quote it
   */
  private record Found(StoredMessage waiting, Optional<Input.Event> input, boolean isPersonal) {}

  private CompletionStage<List<StreamDomainEvent<?>>> read(String streamId, long from, long to) {
    return Reads.all(routing.processes().store(), streamId, Reads.versions(from, to));
  }

  /**
   * This is an event's step, so the event is not added twice. Completes with the events that wait.
   *
   * @param events of one stream, in order: the first, and its followers
   * @param isSplit whether an upcaster has split one of them. A batch may lack some of its parts
   */
  public CompletionStage<List<StreamDomainEvent<?>>> add(
      String processId,
      ProcessStreams.Seen seen,
      List<StreamDomainEvent<?>> events,
      boolean isSplit) {
    StreamDomainEvent<?> first = events.get(0);
    CompletionStage<List<StreamDomainEvent<?>>> allParts =
        isSplit
            ? read(first.streamId(), first.version(), events.get(events.size() - 1).version())
            : completedFuture(events);
    return allParts
        .thenApply(stored ->
            stored.stream()
                .collect(Collectors.groupingBy(StreamDomainEvent::version, Collectors.counting())))
        .thenCompose(parts ->
            postpone(processId, first, parts, seen::requireNear)
                .thenCompose(waits ->
                    waits
                        ? addFollowers(processId, seen, events, parts)
                        : completedFuture(List.of())));
  }

  private CompletionStage<List<StreamDomainEvent<?>>> addFollowers(
      String processId,
      ProcessStreams.Seen seen,
      List<StreamDomainEvent<?>> events,
      Map<Long, Long> parts) {
    List<CompletionStage<Boolean>> calls = new ArrayList<>(List.of(completedFuture(true)));
    for (int i = 1; i < events.size(); i++) {
      String before = processes.envelopeId(processId, Offer.idOf(events.get(i - 1)));
      Consumer<ProcessState<?>> check =
          state -> {
            seen.requireNear(state);
            OutOfTurnException.unless(state.awaits(before));
          };
      calls.add(postpone(processId, events.get(i), parts, check));
    }
    return successful(events, calls);
  }

  private CompletionStage<Boolean> postpone(
      String processId,
      StreamDomainEvent<?> event,
      Map<Long, Long> parts,
      Consumer<ProcessState<?>> check) {
    InputNote note = InputNote.about(event, parts.getOrDefault(event.version(), 1L));
    return processes.postpone(
        processId, note.inputId(), note.addTo(ProcessStreams.metadataOfStep(event)), check);
  }

  /** Waits for all calls, and completes with the items whose calls have completed with true. */
  private static <T> CompletionStage<List<T>> successful(
      List<T> items, List<CompletionStage<Boolean>> calls) {
    List<CompletableFuture<Boolean>> ends =
        calls.stream().map(it -> it.exceptionally(failure -> false).toCompletableFuture()).toList();
    return Loop.together(ends, it -> it)
        .thenApply(done ->
            IntStream.range(0, ends.size())
                .filter(i -> ends.get(i).getNow(false))
                .mapToObj(items::get)
                .toList());
  }

  /**
   * Gives an event to its process, and as many followers as possible. Fails only if the first does.
   *
   * @param knownLength the messages that the process has declared up to this length hold back no
   *     follower
   */
  public CompletionStage<Boolean> deliver(
      StoredMessage first, List<StoredMessage> followers, long knownLength) {
    List<StoredMessage> all =
        Stream.concat(Stream.of(first), followers.stream().map(times::begin)).toList();
    Map<InputNote, CompletionStage<List<StreamDomainEvent<?>>>> ranges = readRanges(all);
    List<CompletableFuture<Found>> prepared =
        all.stream()
            .map(it ->
                requireNonNull(ranges.get(InputNote.of(it)))
                    .thenCompose(range -> prepare(it, range))
                    .toCompletableFuture())
            .toList();
    List<Found> found = new ArrayList<>();
    return Loop.allPass(
            prepared,
            it ->
                it.handle(
                    (one, failure) -> failure == null && one.input().isPresent() && found.add(one)))
        .thenCompose(done -> prepared.get(0))
        .thenCompose(done ->
            found.isEmpty()
                ? giveUp(
                    first,
                    "it is erased without a redacted form, or an upcaster drops it, or the process has ended")
                : resumeAll(found, knownLength));
  }

  /** By note, a read that includes its event. Close versions of a stream share one. */
  private Map<InputNote, CompletionStage<List<StreamDomainEvent<?>>>> readRanges(
      List<StoredMessage> all) {
    List<InputNote> notes =
        all.stream()
            .map(InputNote::of)
            .sorted(Comparator.comparing(InputNote::streamId).thenComparingLong(InputNote::version))
            .toList();
    Map<InputNote, CompletionStage<List<StreamDomainEvent<?>>>> reads = new HashMap<>();
    int from = 0;
    for (int to = 1; to <= notes.size(); to++) {
      InputNote last = notes.get(to - 1);
      if (to == notes.size()
          || !notes.get(to).streamId().equals(last.streamId())
          || notes.get(to).version() - last.version() > MAX_GAP) {
        var range = read(last.streamId(), notes.get(from).version(), last.version());
        notes.subList(from, to).forEach(it -> reads.put(it, unlessFailed(range, it)));
        from = to;
      }
    }
    return reads;
  }

  /** Another event of the range may be unreadable. */
  private CompletionStage<List<StreamDomainEvent<?>>> unlessFailed(
      CompletionStage<List<StreamDomainEvent<?>>> range, InputNote note) {
    return range.exceptionallyCompose(failure ->
        StageFailures.isOutage(failure)
            ? failedFuture(failure)
            : read(note.streamId(), note.version(), note.version()));
  }

  /** After a restore, another event may have the version of a lost one, so its id counts, too. */
  private CompletionStage<Found> prepare(StoredMessage waiting, List<StreamDomainEvent<?>> range) {
    InputNote note = InputNote.of(waiting);
    List<StreamDomainEvent<?>> parts =
        range.stream().filter(it -> it.version() == note.version()).toList();
    Optional<StreamDomainEvent<?>> found =
        parts.stream().filter(it -> Offer.idOf(it).equals(note.inputId())).findAny();
    if (found.isEmpty()) {
      return copies
          .read(waiting.processId(), note)
          .thenCompose(copy ->
              copy.isPresent()
                  ? watched(
                      waiting,
                      routing.inputOf(note.streamId(), copy.get().payload()),
                      copy.get().isPersonal())
                  : withoutCopy(waiting, /* isVersionEmpty= */ parts.isEmpty()));
    } else if (parts.size() > note.parts()) {
      throw new ParkEventException(
          "an upcaster has split event %s of stream '%s' into %s parts while it waited as %s, so the process would miss some; replay it with a build that does not split it, or discard it"
              .formatted(note.version(), note.streamId(), parts.size(), note.parts()));
    }
    return found.get().payload() instanceof ErasedPayload
        ? completedFuture(nothing(waiting))
        : watched(waiting, routing.inputOf(found.get()), found.get().subject() != null);
  }

  private static Found nothing(StoredMessage waiting) {
    return new Found(waiting, Optional.empty(), /* isPersonal= */ false);
  }

  private CompletionStage<Found> watched(
      StoredMessage waiting, Optional<Input.Event> input, boolean isPersonal) {
    return input.isPresent()
        ? completedFuture(new Found(waiting, input, isPersonal))
        : park(
            waiting,
            "this build does not watch its entity type; replay it with one that does, or discard it");
  }

  /** If its stream still has the version, but a read returns nothing, an upcaster drops it. */
  private CompletionStage<Found> withoutCopy(StoredMessage waiting, boolean isVersionEmpty) {
    InputNote note = InputNote.of(waiting);
    return routing
        .processes()
        .store()
        .getStreamInfo(note.streamId())
        .thenApply(stream ->
            isVersionEmpty
                && stream.firstVersion() <= note.version()
                && note.version() <= stream.version()
                && stream.metadata().maxAge().isEmpty())
        .thenCombine(copies.isErased(waiting.processId(), note), Boolean::logicalOr)
        .thenCompose(isAskedFor ->
            isAskedFor
                ? completedFuture(nothing(waiting))
                : park(
                    waiting,
                    "it is deleted or lost, and has no copy, as after a restore; if it is still owed, append it again. Then discard this"));
  }

  /** A process that no longer runs would ignore the event anyway. */
  private CompletionStage<Found> park(StoredMessage waiting, String reason) {
    InputNote note = InputNote.of(waiting);
    return processes
        .load(waiting.processId())
        .thenApply(state -> {
          if (state.isRunning() && state.awaits(waiting.id())) {
            throw new ParkEventException(
                "event %s of stream '%s' has waited for this process, but %s"
                    .formatted(note.version(), note.streamId(), reason));
          }
          return nothing(waiting);
        });
  }

  private CompletionStage<Boolean> resumeAll(List<Found> events, long knownLength) {
    List<StoredMessage> tried = events.stream().map(Found::waiting).toList();
    List<CompletionStage<Boolean>> steps =
        new ArrayList<>(List.of(resume(events.get(0), state -> {})));
    for (int i = 1; i < events.size(); i++) {
      steps.add(resume(events.get(i), turnAfter(tried.get(i - 1), tried.get(i), knownLength)));
    }
    return successful(tried, steps)
        .thenCompose(this::deleteCopies)
        .thenCompose(done -> steps.get(0));
  }

  /** The step gets the metadata that it would have had without the wait. */
  private CompletionStage<Boolean> resume(Found event, Consumer<ProcessState<?>> check) {
    StoredMessage waiting = event.waiting();
    EventMetadata metadata =
        waiting.withTiming(InputNote.removeFrom(waiting.envelope().metadata()));
    Supplier<CompletionStage<Boolean>> take =
        () ->
            processes.resume(
                waiting,
                InputNote.of(waiting).inputId(),
                event.input().orElseThrow(),
                metadata,
                check);
    return event.isPersonal() ? StageFailures.withheld(take) : take.get();
  }

  /** An earlier step of the same append may have declared a message that comes first. */
  private static Consumer<ProcessState<?>> turnAfter(
      StoredMessage before, StoredMessage own, long knownLength) {
    long time = own.inputMillis().orElseThrow();
    return state ->
        OutOfTurnException.unless(
            !state.awaits(before.id()) && !state.hasDeclaredSince(knownLength, time));
  }

  /** After a failure, the {@link CopySweep} deletes them. */
  private CompletionStage<Void> deleteCopies(List<StoredMessage> done) {
    return done.isEmpty()
        ? completedFuture(null)
        : copies
            .delete(
                done.get(0).processId(),
                done.stream().<StreamDomainEvent<?>>map(StoredMessage::envelope).toList())
            .exceptionally(failure -> null);
  }

  public CompletionStage<Boolean> giveUp(StoredMessage waiting, String reason) {
    InputNote note = InputNote.of(waiting);
    LOG.warn(
        "'{}' never gets event {} of stream '{}', which has waited for earlier messages: {}",
        waiting.envelope().streamId(),
        note.version(),
        note.streamId(),
        reason);
    return processes
        .drop(waiting)
        .thenCompose(isDone -> deleteCopies(List.of(waiting)).thenApply(deleted -> isDone));
  }
}
