// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.workflows.common.BoundedMap;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Lanes;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.ProcessState.Queued;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.process.StoredMessages;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.internal.workflows.sending.Outbox;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the open messages of each process as one ordered queue. The feed and the {@code TimingWheel}
 * only wake a process, so the order of their calls does not matter; {@link QueueRun} has that of
 * the messages. Thread-safe.
 *
 * <p>A stage completes with false if its work must wait, and the caller must come back. A
 * <em>horizon</em> is the time up to which the {@code Watermark} lets this process's messages run.
 */
public final class ProcessQueues {
  private final QueueRun.Parts parts;
  private final Outbox outbox;
  private final Lanes byProcess;

  /** By process, the results of the calls of {@link #takeAt} that wait for their turn. */
  private final Map<String, List<CompletableFuture<Boolean>>> arrivals = new ConcurrentHashMap<>();

  public ProcessQueues(
      StoredMessages messages, Outbox outbox, FormerMarks start, InstantSource clock, Host host) {
    this.parts =
        new QueueRun.Parts(
            new SlowSends(host),
            messages,
            outbox,
            start,
            clock,
            BoundedMap.of(100_000),
            this::turnAwayArrivals);
    this.outbox = outbox;
    this.byProcess = new Lanes(1, host.executor());
  }

  /**
   * Runs the queue until the untimed commands up to a version are answered. A later command waits
   * for its own turn in the feed, so it does not overtake the events that were stored before it.
   */
  public CompletionStage<Boolean> sendCommands(
      String id, long upToVersion, long horizonMillis, BooleanSupplier goesOn) {
    return inTurn(
        id,
        goesOn,
        state ->
            state.commands().isEmpty()
                ? outbox.confirm(id)
                : new QueueRun(parts, id, state, Optional.empty(), horizonMillis, goesOn)
                    .sendUpTo(upToVersion));
  }

  /**
   * Runs the queue up to an event that has just arrived, and then lets the caller take it, before
   * this node sends any later command. A failure in the queue is not the event's: the subscription
   * meets it again at the message's envelope.
   *
   * @param take gets the ids of the open commands that follow the event. It must check the turn
   */
  public CompletionStage<Boolean> takeAt(
      String id,
      long eventMillis,
      BooleanSupplier goesOn,
      Function<Set<String>, CompletionStage<Boolean>> take) {
    CompletableFuture<Boolean> turnedAway = new CompletableFuture<>();
    arrivals.merge(
        id, List.of(turnedAway), (all, own) -> Stream.concat(all.stream(), own.stream()).toList());
    Supplier<CompletionStage<Boolean>> turn =
        () -> {
          arrivals.computeIfPresent(id, (any, all) -> without(turnedAway, all));
          return turnedAway.isDone() || !goesOn.getAsBoolean()
              ? completedFuture(false)
              : outbox
                  .load(id)
                  .thenCompose(state ->
                      new QueueRun(parts, id, state, Optional.empty(), Long.MIN_VALUE, goesOn)
                          .upTo(eventMillis))
                  .exceptionally(failure -> Set.of())
                  .thenCompose(take);
        };
    return byProcess.run(id, turn).applyToEither(turnedAway, isTaken -> isTaken);
  }

  /** Completes when the messages of a process take long, unless another stage ends first. */
  public CompletionStage<Void> whenSlow(String id, CompletionStage<?> until) {
    return parts.sends().watch(id, until);
  }

  /** Null if none is left, which removes the process from the map. */
  private static <T> @Nullable List<T> without(T item, List<T> all) {
    List<T> rest = all.stream().filter(it -> !it.equals(item)).toList();
    return rest.isEmpty() ? null : rest;
  }

  /**
   * A turn that follows a chain stops only for an event in the queue, so these must join that now.
   */
  private void turnAwayArrivals(String id) {
    Optional.ofNullable(arrivals.remove(id))
        .ifPresent(all -> all.forEach(it -> it.complete(false)));
  }

  /** Runs the queue until the message of an entry is answered. */
  public CompletionStage<Boolean> wake(DeadlineQueued entry, BooleanSupplier goesOn) {
    String id = entry.processId();
    return inTurn(
        id,
        goesOn,
        state ->
            messageOf(entry, state)
                .thenCompose(found -> {
                  if (found.isPresent()) {
                    return new QueueRun(parts, id, state, found, entry.dueMillis(), goesOn)
                        .toItsEnd();
                  }
                  boolean isEmpty =
                      state.commands().isEmpty() && state.timedToCome().findAny().isEmpty();
                  return new FormerOvertaking(entry)
                      .warnIfDropped(parts.messages().streams(), state)
                      .thenCompose(_ -> isEmpty ? completedFuture(true) : outbox.confirm(id));
                }));
  }

  /**
   * After a restore, another deadline may have the version of a lost one, so its time counts, too.
   */
  private CompletionStage<Optional<StoredMessage>> messageOf(
      DeadlineQueued entry, ProcessState<?> state) {
    List<String> ids =
        state
            .timedToCome()
            .filter(it -> it.dueMillis() == entry.dueMillis())
            .map(Queued::id)
            .toList();
    return ids.isEmpty()
        ? completedFuture(Optional.empty())
        : outbox
            .limited(() -> parts.messages().at(entry.processId(), entry.version()))
            .thenApply(found -> found.filter(it -> ids.contains(it.id())));
  }

  private CompletionStage<Boolean> inTurn(
      String id, BooleanSupplier goesOn, Function<ProcessState<?>, CompletionStage<Boolean>> work) {
    return byProcess.run(
        id,
        () -> goesOn.getAsBoolean() ? outbox.load(id).thenCompose(work) : completedFuture(false));
  }
}
