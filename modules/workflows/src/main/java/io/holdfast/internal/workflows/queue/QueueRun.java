// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.ProcessState.Queued;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.process.StoredMessages;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.internal.workflows.sending.Outbox;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One turn of a process's queue. Each step completes with whether another follows.
 *
 * <p>Timed messages run in the order of their times, and then of their declaration. Untimed
 * commands go before them, together with the commands that follow from their answers. But the
 * command for an event has that event's time, so it waits for a timed command that was due by then.
 *
 * <p>One of the {@link WaitingInputs} follows the timed messages that were due before its time, and
 * the untimed commands that precede it. Later commands wait for it, unless it is behind a timed
 * message: that one lets their chain end first.
 */
final class QueueRun {
  /**
   * The parts that all turns share.
   *
   * @param hasFiredUnseen by message id, whether release 186bd455 may have delivered it. Only its
   *     own entry then does
   * @param beginsRound gets the process before each round of commands after which the turn goes on
   */
  record Parts(
      SlowSends sends,
      StoredMessages messages,
      Outbox outbox,
      FormerMarks start,
      InstantSource clock,
      Map<String, Boolean> hasFiredUnseen,
      Consumer<String> beginsRound) {}

  /**
   * No rule can tell a long chain of commands from an endless one. So a due message waits for a
   * limited number of rounds, and for fewer if they have refusals, as retries do.
   */
  private static final int MAX_ROUNDS = 1_000;

  private static final int MAX_REFUSED_ROUNDS = 100;

  private final Parts parts;
  private final Outbox outbox;
  private final String id;
  private final Optional<StoredMessage> goal;
  private final long horizonMillis;
  private final BooleanSupplier goesOn;
  private final long firstLength;

  /** Timed messages and inputs that have had their turn. They stay open in a closed process. */
  private final Set<String> passed = new HashSet<>();

  private final InputQueue inputs = new InputQueue();

  private ProcessState<?> state;
  private boolean isDone;
  private long reachedMillis = Long.MIN_VALUE;
  private long lastVersionToSend = Long.MAX_VALUE;
  private int rounds;
  private int refusedRounds;

  QueueRun(
      Parts parts,
      String id,
      ProcessState<?> state,
      Optional<StoredMessage> goal,
      long horizonMillis,
      BooleanSupplier goesOn) {
    this.parts = parts;
    this.outbox = parts.outbox();
    this.id = id;
    this.state = state;
    this.goal = goal;
    this.horizonMillis = horizonMillis;
    this.goesOn = goesOn;
    this.firstLength = state.length();
  }

  CompletionStage<Boolean> toItsEnd() {
    return repeat(this::step).thenApply(end -> isDone);
  }

  /** A turn without a goal. Its last round leaves out the commands after a version. */
  CompletionStage<Boolean> sendUpTo(long version) {
    lastVersionToSend = version;
    return toItsEnd();
  }

  /**
   * Delivers all that precedes an event which is not in the queue, until a message must wait or has
   * failed. Completes with the ids of the open commands that follow the event.
   */
  CompletionStage<Set<String>> upTo(long eventMillis) {
    Set<String> later = new HashSet<>();
    return repeat(() -> openCommands().thenCompose(open -> stepTo(eventMillis, open, later)))
        .thenApply(end -> later);
  }

  private CompletionStage<Void> repeat(Supplier<CompletionStage<Boolean>> step) {

    Supplier<CompletionStage<Boolean>> stepAndReload =
        () ->
            step.get()
                .thenCompose(
                    more -> more && goesOn.getAsBoolean() ? reload() : completedFuture(false));
    return parts
        .start()
        .marks()
        .thenCompose(this::passUnanswered)
        .thenCompose(done -> Loop.whileTrue(stepAndReload));
  }

  private CompletionStage<Void> passUnanswered(FormerMarks.Marks marks) {
    Map<String, Boolean> hasFiredUnseen = parts.hasFiredUnseen();
    List<String> old =
        waiting().filter(it -> it.dueMillis() < marks.firstMillis()).map(Queued::id).toList();
    return parts
        .messages()
        .withIds(id, old.stream().filter(it -> !hasFiredUnseen.containsKey(it)).toList())
        .thenAccept(found -> {
          found.forEach(it -> hasFiredUnseen.put(it.id(), marks.hasFiredUnseen(it.envelope())));
          old.stream().filter(it -> hasFiredUnseen.getOrDefault(it, true)).forEach(passed::add);
          goal.ifPresent(it -> passed.remove(it.id()));
        });
  }

  private CompletionStage<Boolean> reload() {
    return outbox
        .load(id)
        .thenApply(now -> {
          refusedRounds += !state.commands().isEmpty() && now.refusedAt() > state.length() ? 1 : 0;
          state = now;
          return true;
        });
  }

  private boolean isLooping() {
    return rounds >= MAX_ROUNDS || refusedRounds >= MAX_REFUSED_ROUNDS;
  }

  private CompletionStage<Boolean> step() {
    if (goal.map(it -> !state.isToCome(it.id())).orElse(state.commands().isEmpty())) {
      return outbox.confirm(id).thenApply(this::end);
    }
    return openCommands()
        .thenCompose(open -> {
          List<Outbox.Open> ready = readyAmong(open);
          return goal.isEmpty() && inputs.isEmpty() && ready.size() == open.size()
              ? sendLastRound(ready).thenApply(this::end)
              : advance(ready);
        });
  }

  private CompletionStage<Boolean> sendLastRound(List<Outbox.Open> ready) {
    List<Outbox.Open> round =
        ready.stream()
            .filter(it -> it.command().envelope().version() <= lastVersionToSend)
            .toList();
    // The others must reach the feed, even if their writer has crashed.
    return round.isEmpty() ? outbox.confirm(id) : send(round);
  }

  /** After it has tried a command, the next step finds its answer or its memo. */
  private CompletionStage<Boolean> stepTo(
      long eventMillis, List<Outbox.Open> open, Set<String> later) {
    if (Stream.concat(open.stream(), inputs.stream()).anyMatch(it -> it.memo() > 0)) {
      return completedFuture(false);
    } else if (!inputs.isEmpty()) {
      return advance(readyAmong(open));
    }
    List<Outbox.Open> earlier = before(eventMillis, readyAmong(open));
    if (!earlier.isEmpty()) {
      return send(earlier).thenApply(areSent -> true);
    }
    open.stream()
        .filter(it -> !it.precedes(eventMillis))
        .forEach(it -> later.add(it.command().id()));
    return completedFuture(false);
  }

  /** Sends a round of commands, or else delivers the next input or timed message. */
  private CompletionStage<Boolean> advance(List<Outbox.Open> ready) {
    long firstDue = firstDue();
    Optional<Outbox.Open> next = inputs.next(it -> timeOf(it).orElseThrow() <= firstDue);
    List<Outbox.Open> round =
        next.map(input -> before(timeOf(input).orElseThrow(), ready)).orElse(ready);
    if (round.isEmpty() || isLooping()) {
      return next.map(input -> take(input, ready)).orElseGet(this::deliverNext);
    }
    rounds++;
    parts.beginsRound().accept(id);
    return send(round);
  }

  /** Commands keep their order, so these are all up to the last one that precedes the event. */
  private static List<Outbox.Open> before(long eventMillis, List<Outbox.Open> commands) {
    int end = commands.size();
    while (end > 0 && !commands.get(end - 1).precedes(eventMillis)) {
      end--;
    }
    return commands.subList(0, end);
  }

  /** Also brings the {@link #inputs} up to date. */
  private CompletionStage<List<Outbox.Open>> openCommands() {
    inputs.removeAnswered(state);
    List<String> unread =
        state.commandIds().stream()
            .filter(it -> !inputs.contains(it) && !passed.contains(it))
            .toList();
    return outbox
        .open(id, unread)
        .thenApply(open -> {
          open.stream().filter(it -> it.command().isWaitingInput()).forEach(inputs::add);
          return open.stream().filter(it -> !it.command().isWaitingInput()).toList();
        });
  }

  private long firstDue() {
    return deliverable().mapToLong(Queued::dueMillis).min().orElse(Long.MAX_VALUE);
  }

  /** An endless loop is found out once, and not for each input. */
  private CompletionStage<Boolean> take(Outbox.Open input, List<Outbox.Open> ready) {
    long firstDue = firstDue();
    List<StoredMessage> followers =
        inputs.takeWithFollowers(
            input,
            it ->
                timeOf(it)
                    .filter(time -> time <= firstDue && before(time, ready).isEmpty())
                    .isPresent());
    passed.add(input.command().id());
    if (!isLooping()) {
      rounds = 0;
      refusedRounds = 0;
    }
    return outbox.take(input, followers, state.length());
  }

  private Optional<Long> timeOf(Outbox.Open open) {
    return open.command().inputMillis().map(millis -> Math.min(millis, parts.clock().millis()));
  }

  private boolean end(boolean hasSucceeded) {
    isDone = hasSucceeded;
    return false;
  }

  private Stream<Queued> waiting() {
    return state.timedToCome().filter(it -> !passed.contains(it.id()));
  }

  private List<Outbox.Open> readyAmong(List<Outbox.Open> open) {
    List<Outbox.Open> ready = new ArrayList<>();
    boolean eventsWait =
        false; // The commands for events keep their order, whatever their clocks say.
    for (Outbox.Open it : open) {
      Optional<Long> time = timeOf(it);
      long declared = state.commands().apply(it.command().id()).declared();
      eventsWait |=
          time.isPresent()
              && waiting()
                  .anyMatch(timed ->
                      timed.isCommand()
                          && timed.declared() < declared
                          && timed.dueMillis() < time.get());
      if (time.isEmpty() || !eventsWait) {
        ready.add(it);
      }
    }
    return ready;
  }

  /** Deadlines that schedule each other without a delay are rounds, too. */
  private boolean isRound(Queued timed) {
    return timed.declared() >= firstLength && timed.dueMillis() <= reachedMillis;
  }

  private Stream<Queued> deliverable() {
    return waiting().filter(it -> !(isLooping() && isRound(it)));
  }

  private CompletionStage<Boolean> deliverNext() {
    Optional<Queued> first =
        deliverable().filter(it -> it.dueMillis() <= horizonMillis).min(Queued.ORDER);
    if (first.isEmpty()) {
      return completedFuture(false);
    }
    Queued next = first.get();
    if (goal.isPresent() && goal.get().id().equals(next.id())) {
      return deliver(goal.get()).thenApply(this::end);
    } else if (isRound(next)) {
      rounds++;
    } else {
      reachedMillis = Math.max(reachedMillis, next.dueMillis());
      rounds = 0;
      refusedRounds = 0;
    }
    passed.add(next.id());
    return deliverEarlier(next);
  }

  private CompletionStage<Boolean> send(List<Outbox.Open> round) {
    return parts.sends().run(id, () -> outbox.send(round, goesOn));
  }

  private CompletionStage<Boolean> deliver(StoredMessage timed) {
    return parts.sends().run(id, () -> outbox.deliverTimed(timed, goesOn));
  }

  /** If it fails, so does this turn: no message overtakes another. */
  private CompletionStage<Boolean> deliverEarlier(Queued message) {
    return outbox
        .limited(() -> parts.messages().withIds(id, List.of(message.id())))
        .thenCompose(found -> Loop.allPass(found, this::deliver));
  }
}
