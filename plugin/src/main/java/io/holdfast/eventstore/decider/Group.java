// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.Stages;
import io.holdfast.internal.eventstore.StoreView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commands that are decided in order, each on the state that the earlier ones have left, and whose
 * events are one append. A transaction is a group of one command. A command with an id puts a
 * <em>tag</em> on its events, by which a retry finds them.
 *
 * <p>All decisions rest on the state before the group, and on each other. So none counts before the
 * append is stored, not even a refusal. If the append fails, so do the commands that have events in
 * it. The others stay undecided, as do those for which the group has no room.
 *
 * <p>For example, an account has 50, and two commands each withdraw 30. The first yields an event,
 * and the second is refused. If the append then fails, the account may still have 50, so the second
 * is decided again in the next group. {@link Handling} calls {@link #decide}, {@link #append}, and
 * then {@link #stored} or {@link #notStored}.
 */
final class Group<S> {
  /** How a group has ended. Running the replies completes the callers' stages. */
  record End<S>(List<Runnable> replies, List<Command<S>> undecided) {}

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
    return stepsWithEvents() > 0;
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
              stream.requireEncryptedBy(command.view(), batch);
            }
            events.put(id, batch);
          }
        });
    return events;
  }

  private long stepsWithEvents() {
    return steps.stream().filter(step -> !step.events().isEmpty()).count();
  }

  /**
   * Leaves the later half of the commands to the next group, unless only one has events. The store
   * rejects a batch as a whole, so halving finds a size that fits, or the command that is invalid.
   */
  boolean halve() {
    if (stepsWithEvents() < 2) {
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
    List<AppendBatchInput> batches = new ArrayList<>();
    for (var stream : scope.streams().entrySet()) {
      List<NewEvent<?>> events = steps.get(0).events().getOrDefault(stream.getKey(), List.of());
      batches.add(new AppendBatchInput(stream.getKey(), events, stream.getValue().unchanged()));
    }
    StoreView view = first().view(); // the caller's store, with its timeout and its tracing
    if (batches.size() > 1) {
      return view.store().appendAll(new AppendToStreams(batches, Map.of()));
    }
    AppendBatchInput batch = batches.get(0);
    return (steps.size() == 1 ? view.store().appendBatch(batch) : appendTogether(batch))
        .thenApply(appended -> Map.of(batch.streamId(), appended));
  }

  /**
   * Sends the events of all commands as one batch. Each command keeps its own span: its tracing
   * wraps {@code collect}, which sends nothing. The sender, which has no tracing, then sends all.
   */
  private CompletionStage<AppendBatchResult> appendTogether(AppendBatchInput ofFirst) {
    String streamId = ofFirst.streamId();
    List<NewEvent<?>> allEvents = new ArrayList<>();
    CompletableFuture<AppendBatchResult> whole = new CompletableFuture<>();
    StoreView.Append collect =
        own -> {
          int from = allEvents.size();
          allEvents.addAll(own.events());
          return whole.thenApply(stored -> shareOf(stored, from, own.events().size()));
        };
    for (Step<S> step : steps) {
      List<NewEvent<?>> own = step.events().get(streamId);
      if (own != null) {
        StoreView.Append traced = step.command().view().tracing().apply(collect);
        var unused = traced.apply(new AppendBatchInput(streamId, own, ofFirst.expectedVersion()));
      }
    }
    var sender = first().view().sender();
    return sender
        .appendBatch(new AppendBatchInput(streamId, allEvents, ofFirst.expectedVersion()))
        .whenComplete((stored, failure) -> Stages.complete(whole, stored, failure));
  }

  private static AppendBatchResult shareOf(AppendBatchResult whole, int from, int events) {
    long versionAfter = whole.currentVersion() - (whole.events().size() - from - events);
    return new AppendBatchResult(whole.events().subList(from, from + events), versionAfter);
  }

  /** Ends a group whose decisions count. Each command gets its share of the appended events. */
  End<S> stored(Map<String, AppendBatchResult> appended) {
    List<Runnable> replies = new ArrayList<>();
    int from = 0; // the index in the shared batch; a single step has each batch to itself
    for (Step<S> step : steps) {
      for (var own : step.events().entrySet()) {
        AppendBatchResult whole = requireNonNull(appended.get(own.getKey()));
        int events = own.getValue().size();
        step.results().put(own.getKey(), steps.size() == 1 ? whole : shareOf(whole, from, events));
        from += events;
      }
      replies.add(
          step.errorReply() != null
              ? step.errorReply()
              : step.command().reply().accepting(step.state(), step.results()));
    }
    return new End<>(replies, commands.subList(steps.size(), commands.size()));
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

  /** Ends commands whose streams could not be read. */
  End<S> failed(Throwable failure) {
    return failed(commands, failure);
  }

  static <S> End<S> failed(List<Command<S>> commands, Throwable failure) {
    return new End<>(
        List.of(() -> commands.forEach(command -> command.reply().fail(failure))), List.of());
  }
}
