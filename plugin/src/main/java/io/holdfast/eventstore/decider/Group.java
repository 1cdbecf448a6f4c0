// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.StoreView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commands that are decided in order, each on the state that the earlier ones have left, and whose
 * events are one append. A transaction is a group of one command. A command with an id puts a
 * <em>tag</em> on its events, by which a retry finds them.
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
 */
final class Group<S> {
  /**
   * How a group has ended. Running the replies completes the callers' stages.
   *
   * @param hasProgressed whether its decisions count
   * @param sharedFailure if present, the undecided commands need smaller groups to find its cause
   */
  record End<S>(
      List<Runnable> replies,
      List<Command<S>> undecided,
      boolean hasProgressed,
      @Nullable Throwable sharedFailure) {
    End(List<Runnable> replies, List<Command<S>> undecided) {
      this(replies, undecided, /* hasProgressed= */ false, null);
    }
  }

  /**
   * The decision on one command.
   *
   * @param events its new events by stream id; no list is empty
   * @param results by stream id, for the reply; {@link Group#stored} puts the new events in
   * @param state gives the state just after this command, which {@link Scope#mark} has captured
   * @param errorReply passes on what the decider has thrown; {@code null} if it has not
   */
  private record Step<S>(
      Command<S> command,
      Map<String, List<NewEvent<?>>> events,
      Map<String, AppendBatchResult> results,
      Supplier<S> state,
      @Nullable Runnable errorReply) {}

  final Scope<S> scope; // the streams, each with the Folding that holds its state and version
  private final List<Command<S>> commands;

  /** The decisions so far: step i belongs to command i. Later commands are undecided. */
  private final List<Step<S>> steps = new ArrayList<>();

  /** The failures of the wrappers in a shared append, by the index of the step. */
  private final Map<Integer, Throwable> wrapperFailures = new ConcurrentHashMap<>();

  private int maxSteps; // how many commands may be decided; halve() lowers it

  /** The thread that runs the deciders at this moment, if any. */
  private volatile @Nullable Thread deciding;

  Group(Scope<S> scope, List<Command<S>> commands) {
    this.scope = scope;
    this.commands = commands;
    this.maxSteps = commands.size();
  }

  Command<S> first() {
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
    wrapperFailures.clear();
    scope.streams().values().forEach(Folding::dropDecisions);
    Set<String> tagsInAppend = new HashSet<>();
    deciding = Thread.currentThread();
    try {
      for (Command<S> command : commands.subList(0, maxSteps)) {
        // A retry of a command in this append waits: the next group will find its stored events.
        if (tagsInAppend.contains(command.tag()) || !canDecideMore()) {
          break;
        }
        Step<S> step = decideOne(command);
        steps.add(step);
        if (command.tag() != null && !step.events().isEmpty()) {
          tagsInAppend.add(command.tag());
        }
      }
    } finally {
      deciding = null;
    }
    return !stepsWithEvents().isEmpty();
  }

  /**
   * A mutable state allows only one command, because it cannot undo just one of several. So does a
   * stream whose events expire, because each new event may push another out of the state.
   */
  private boolean canDecideMore() {
    return steps.isEmpty() || scope.streams().values().stream().allMatch(Folding::goesOn);
  }

  private Step<S> decideOne(Command<S> command) {
    Map<String, AppendBatchResult> results = new HashMap<>();
    Map<String, ? extends List<?>> decided;
    try {
      scope.streams().forEach((id, stream) -> results.put(id, earlierResult(command, stream)));
      // shown() lends the present state to the decider.
      decided = isRetry(command) ? Map.of() : scope.shown().to(command.decision());
    } catch (Throwable thrown) {
      return failedStep(command, () -> command.reply().refuse(thrown));
    }
    try {
      Map<String, List<NewEvent<?>>> events = applyToState(command, decided);
      return new Step<>(command, events, results, scope.mark().get(), /* errorReply= */ null);
    } catch (Throwable thrown) { // The decision itself has not thrown it, so it is no refusal.
      return failedStep(command, () -> command.reply().fail(thrown));
    }
  }

  private boolean isRetry(Command<S> command) {
    String tag = command.tag();
    return tag != null
        && scope.streams().values().stream().anyMatch(stream -> !stream.earlierCall(tag).isEmpty());
  }

  /** The events that an earlier call of the command has stored in the stream; usually none. */
  private AppendBatchResult earlierResult(Command<S> command, Folding<?, ?> stream) {
    String tag = command.tag();
    return tag == null || stream.earlierCall(tag).isEmpty()
        ? stream.noEvents()
        : EarlierCalls.result(stream.earlierCall(tag), tag, scope.streams().keySet());
  }

  private Step<S> failedStep(Command<S> command, Runnable errorReply) {
    return new Step<>(command, Map.of(), Map.of(), scope.mark().get(), errorReply);
  }

  /** Adds decided events to the next command's state. Returns them with tags and metadata. */
  private Map<String, List<NewEvent<?>>> applyToState(
      Command<S> command, Map<String, ? extends List<?>> decided) {
    Map<String, List<NewEvent<?>>> events = new HashMap<>();
    Set<String> tags =
        command.tag() == null ? Set.of() : CommandIds.tags(command.tag(), scope.streams().keySet());
    decided.forEach(
        (id, ofStream) -> {
          Folding<?, ?> stream = scope.streams().get(id);
          if (stream == null) {
            throw new IllegalArgumentException(
                "a decision has events for stream '%s', but depends only on %s; use one of these full ids, or add the stream"
                    .formatted(id, scope.streams().keySet()));
          } else if (!ofStream.isEmpty()) {
            List<NewEvent<?>> batch = stream.decided(ofStream, command.metadata(), tags);
            if (scope.streams().size() > 1) { // The first stream's store writes all batches.
              Destination writer = scope.streams().values().iterator().next().destination;
              stream.destination.requireEncryptedBy(writer, batch);
            }
            events.put(id, batch);
          }
        });
    return events;
  }

  private List<Step<S>> stepsWithEvents() {
    return steps.stream().filter(step -> !step.events().isEmpty()).toList();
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
   * Appends the events if all streams are unchanged, also those that get none. Only a group with
   * one stream can have several steps, so the first step has all batches of a transaction.
   */
  CompletionStage<Map<String, AppendBatchResult>> append() {
    Step<S> step = stepsWithEvents().get(0);
    List<AppendBatchInput> batches = new ArrayList<>();
    for (var stream : scope.streams().entrySet()) {
      List<NewEvent<?>> events = step.events().getOrDefault(stream.getKey(), List.of());
      batches.add(new AppendBatchInput(stream.getKey(), events, stream.getValue().unchanged()));
    }
    StoreView view = step.command().view(); // the caller's store, with its timeout and its wrappers
    if (batches.size() > 1) {
      return view.store().appendAll(new AppendToStreams(batches, Map.of()));
    }
    AppendBatchInput batch = batches.get(0);
    return (isShared() ? appendTogether(batch) : view.store().appendBatch(batch))
        .thenApply(appended -> Map.of(batch.streamId(), appended));
  }

  private CompletionStage<AppendBatchResult> appendTogether(AppendBatchInput ofFirst) {
    SharedAppend shared = new SharedAppend(ofFirst.streamId(), ofFirst.expectedVersion());
    for (int i = 0; i < steps.size(); i++) {
      int index = i;
      List<NewEvent<?>> own = steps.get(i).events().get(ofFirst.streamId());
      if (own != null) {
        shared.add(commands.get(i).view(), own, failure -> wrapperFailures.put(index, failure));
      }
    }
    return shared.send(requireNonNull(first().view().sender()));
  }

  /** Ends a group whose decisions count. Each command gets its share of the appended events. */
  End<S> stored(Map<String, AppendBatchResult> appended) {
    List<Runnable> replies = new ArrayList<>();
    boolean isShared = isShared();
    int from = 0; // the index in the shared batch
    for (int i = 0; i < steps.size(); i++) {
      Step<S> step = steps.get(i);
      for (var own : step.events().entrySet()) {
        AppendBatchResult whole = requireNonNull(appended.get(own.getKey()));
        int events = own.getValue().size();
        step.results()
            .put(own.getKey(), isShared ? SharedAppend.shareOf(whole, from, events) : whole);
        from += events;
      }
      Throwable failure = wrapperFailures.get(i);
      Runnable error =
          failure == null ? step.errorReply() : () -> step.command().reply().fail(failure);
      replies.add(
          error != null ? error : step.command().reply().accepting(step.state(), step.results()));
    }
    return new End<>(
        replies, commands.subList(steps.size(), commands.size()), /* hasProgressed= */ true, null);
  }

  /** Ends a group whose append has failed. */
  End<S> notStored(Throwable failure) {
    End<S> end = new End<>(new ArrayList<>(), new ArrayList<>());
    for (int i = 0; i < commands.size(); i++) {
      Command<S> command = commands.get(i);
      if (i < steps.size() && !steps.get(i).events().isEmpty()) {
        end.replies().add(() -> command.reply().fail(failure));
      } else {
        end.undecided().add(command);
      }
    }
    return end;
  }

  /**
   * Ends a group that has certainly stored nothing. One command may be the cause: only it needs an
   * old event, or the key of a subject. An overload concerns all, and more requests would add to
   * it.
   */
  End<S> failed(Throwable failure) {
    return commands.size() == 1 || failure instanceof OverloadedException
        ? failed(commands, failure)
        : new End<>(List.of(), commands, /* hasProgressed= */ false, failure);
  }

  static <S> End<S> failed(List<Command<S>> commands, Throwable failure) {
    return new End<>(
        List.of(() -> commands.forEach(command -> command.reply().fail(failure))), List.of());
  }
}
