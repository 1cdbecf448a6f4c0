// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.OverloadedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Commands that are decided in order, each on the state that the earlier ones have left, and whose
 * events are one append. A command with an id puts a tag on its events, by which a retry finds
 * them.
 *
 * <p>All decisions rest on the state before the group, and on each other. So none counts before the
 * append is stored, not even a refusal. If the append fails, so do the commands that have events in
 * it. The others stay undecided, as do those for which the group has no room. If nothing was
 * stored, and a single command may be the cause, all are tried again in smaller groups.
 *
 * <p>For example, an account has 50, and two commands each withdraw 30. The first yields an event,
 * and the second is refused. If the append then fails, the account may still have 50, so the second
 * is decided again in the next group. {@link Handling} calls {@link #decide}, {@link #append}, and
 * then {@link #stored} or {@link #notStored}.
 *
 * <p>A group may instead have transactions, with one stream in common. An append does not check the
 * other streams of a transaction without events, so its decision cannot count there. Such a group
 * therefore takes only the transactions with events, or only those without, as the first one. The
 * others stay undecided.
 */
final class Group {
  /**
   * How a group has ended. Running the replies completes the callers' stages.
   *
   * @param hasProgressed whether its decisions count
   * @param sharedFailure if present, the undecided commands need smaller groups to find its cause
   */
  record End(
      List<Runnable> replies,
      List<Command<?>> undecided,
      boolean hasProgressed,
      @Nullable Throwable sharedFailure) {
    End(List<Runnable> replies, List<Command<?>> undecided) {
      this(replies, undecided, /* hasProgressed= */ false, null);
    }
  }

  private record Member<T>(Command<T> command, Scope<T> scope) {
    Step decide() {
      return Step.decide(command, scope);
    }
  }

  /** The streams of all commands, each with its state and version. */
  final Map<String, Folding<?, ?>> streams = new LinkedHashMap<>();

  final List<Command<?>> commands;
  private final List<Member<?>> members = new ArrayList<>();

  /** The decisions so far, in the order of their commands. */
  private final List<Step> steps = new ArrayList<>();

  /** What wrappers or models have thrown after the append, by the index of the step. */
  private final Map<Integer, Throwable> lateFailures = new ConcurrentHashMap<>();

  private int maxSteps; // how many commands may be decided; halve() lowers it

  /** The thread that runs the deciders at this moment, if any. */
  private volatile @Nullable Thread deciding;

  /** Throws whatever a decider throws when it is asked for its initial state. */
  Group(List<Command<?>> commands) {
    this.commands = commands;
    this.maxSteps = commands.size();
    commands.forEach(this::add);
  }

  private <T> void add(Command<T> command) {
    members.add(new Member<>(command, command.newScope().open(command.sources(), streams)));
  }

  Command<?> first() {
    return commands.get(0);
  }

  /** Whether the caller is one of this group's deciders. */
  boolean isCalling() {
    return Thread.currentThread().equals(deciding);
  }

  List<String> tags() {
    return commands.stream().map(Command::tag).filter(Objects::nonNull).distinct().toList();
  }

  /** Decides the commands anew. Returns whether there are events to append. */
  boolean decide() {
    steps.clear();
    lateFailures.clear();
    streams.values().forEach(Folding::dropDecisions);
    Set<String> tagsInAppend = new HashSet<>();
    deciding = Thread.currentThread();
    try {
      for (Member<?> member : members.subList(0, maxSteps)) {
        String tag = member.command().tag();
        // A retry of a command in this append waits: the next group will find its stored events.
        if (tagsInAppend.contains(tag) || !canDecide(member)) {
          break;
        }
        Runnable undo = member.scope().savepoint();
        Step step = member.decide();
        if (!countsWithFirst(step)) {
          undo.run();
          continue;
        }
        steps.add(step);
        if (tag != null && step.hasEvents()) {
          tagsInAppend.add(tag);
        }
      }
    } finally {
      deciding = null;
    }
    return !stepsWithEvents().isEmpty();
  }

  /**
   * A stream whose events expire allows only one command, because each new event may push another
   * out of the state.
   */
  private boolean canDecide(Member<?> next) {
    return steps.isEmpty()
        || next.scope().streams().entrySet().stream()
            .filter(stream -> first().sources().containsKey(stream.getKey())) // the common one
            .allMatch(stream -> stream.getValue().goesOn());
  }

  private boolean countsWithFirst(Step step) {
    return !first().isTransaction()
        || steps.isEmpty()
        || step.hasEvents() == steps.get(0).hasEvents();
  }

  private List<Step> stepsWithEvents() {
    return steps.stream().filter(Step::hasEvents).toList();
  }

  /** Whether the append has the events of several commands. */
  boolean isShared() {
    return stepsWithEvents().size() > 1;
  }

  /**
   * Leaves the later half of the commands to the next group, unless only one has events. The store
   * rejects a batch as a whole, so halving finds a size that fits, or the command that is invalid.
   */
  boolean halve() {
    if (!isShared()) {
      return false;
    }
    maxSteps = steps.size() / 2;
    return true;
  }

  /**
   * Appends the events if all streams of their commands are unchanged, also those that get none.
   */
  CompletionStage<Map<String, AppendBatchResult>> append() {
    if (!isShared()) {
      Step step = stepsWithEvents().get(0);
      return SharedAppend.append(step.command().view().store(), batchesOf(step));
    }
    SharedAppend shared = new SharedAppend();
    for (int i = 0; i < steps.size(); i++) {
      int index = i;
      Step step = steps.get(i);
      if (step.hasEvents()) {
        shared.add(
            step.command().view(), batchesOf(step), failure -> lateFailures.put(index, failure));
      }
    }
    return shared.send(requireNonNull(first().view().sender()));
  }

  private List<AppendBatchInput> batchesOf(Step step) {
    List<AppendBatchInput> batches = new ArrayList<>();
    for (String id : step.command().sources().keySet()) {
      List<NewEvent<?>> events = step.events().getOrDefault(id, List.of());
      batches.add(new AppendBatchInput(id, events, requireNonNull(streams.get(id)).unchanged()));
    }
    return batches;
  }

  /** Adds stored events to a stream's state. If its model throws, only their commands fail. */
  void fold(String streamId, AppendBatchResult appended) {
    try {
      requireNonNull(streams.get(streamId)).append(appended);
    } catch (Throwable thrown) {
      for (int i = 0; i < steps.size(); i++) {
        if (steps.get(i).events().containsKey(streamId)) {
          lateFailures.putIfAbsent(i, thrown);
        }
      }
    }
  }

  /** Ends a group whose decisions count. Each command gets its share of the appended events. */
  End stored(Map<String, AppendBatchResult> appended) {
    List<Runnable> replies = new ArrayList<>();
    boolean isShared = isShared();
    Map<String, Integer> taken = new HashMap<>(); // by stream, the events of the earlier steps
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      for (var own : step.events().entrySet()) {
        AppendBatchResult whole = requireNonNull(appended.get(own.getKey()));
        int events = own.getValue().size();
        int from = taken.getOrDefault(own.getKey(), 0);
        step.results()
            .put(own.getKey(), isShared ? SharedAppend.shareOf(whole, from, events) : whole);
        taken.put(own.getKey(), from + events);
      }
      Throwable failure = lateFailures.get(i);
      replies.add(
          failure == null ? step.reply().get() : () -> step.command().reply().fail(failure));
    }
    return new End(replies, commandsWithout(steps), /* hasProgressed= */ true, null);
  }

  /** Ends a group whose append has failed. */
  End notStored(Throwable failure) {
    List<Step> sent = stepsWithEvents();
    return new End(
        failing(sent.stream().<Command<?>>map(Step::command).toList(), failure),
        commandsWithout(sent));
  }

  private static List<Runnable> failing(List<Command<?>> commands, Throwable failure) {
    return commands.stream().<Runnable>map(command -> () -> command.reply().fail(failure)).toList();
  }

  private List<Command<?>> commandsWithout(List<Step> answered) {
    Set<Command<?>> done = Collections.newSetFromMap(new IdentityHashMap<>());
    answered.forEach(step -> done.add(step.command()));
    return commands.stream().filter(command -> !done.contains(command)).toList();
  }

  /**
   * Ends a group that has certainly stored nothing. One command may be the cause: only it needs an
   * old event, or the key of a subject. An overload concerns all, and more requests would add to
   * it.
   */
  static End failed(List<Command<?>> commands, Throwable failure) {
    return commands.size() == 1 || failure instanceof OverloadedException
        ? new End(failing(commands, failure), List.of())
        : new End(List.of(), commands, /* hasProgressed= */ false, failure);
  }
}
