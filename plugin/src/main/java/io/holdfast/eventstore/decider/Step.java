// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.eventstore.Destination;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The decision on one command of a {@link Group}. Making it adds its events to the states that the
 * next command is shown: to those of all its streams, or of none.
 *
 * @param events its new events by stream id; no list is empty
 * @param results by stream id, for the reply; {@link Group#stored} puts the new events in
 * @param reply makes the action that answers the caller, once the decision counts
 */
record Step(
    Command<?> command,
    Map<String, List<NewEvent<?>>> events,
    Map<String, AppendBatchResult> results,
    Supplier<Runnable> reply) {

  static <S> Step decide(Command<S> command, Scope<S> scope) {
    Map<String, AppendBatchResult> results = new HashMap<>();
    Map<String, ? extends List<?>> decided;
    try {
      scope.streams().forEach((id, stream) -> results.put(id, earlierResult(command, stream)));
      decided = isRetry(command, scope) ? Map.of() : command.decision().apply(scope);
    } catch (Throwable thrown) {
      Map<String, Set<String>> subjects = new HashMap<>();
      scope.streams().forEach((id, stream) -> subjects.put(id, stream.subjects()));
      return failed(command, () -> command.reply().refuse(thrown, subjects));
    }
    Runnable undo = scope.savepoint();
    try {
      Map<String, List<NewEvent<?>>> events = applyToState(command, scope, decided);
      Supplier<S> state = scope.capture().get();
      return new Step(command, events, results, () -> command.reply().accepting(state, results));
    } catch (Throwable thrown) { // The decision itself has not thrown it, so it is no refusal.
      undo.run();
      return failed(command, () -> command.reply().fail(thrown));
    }
  }

  boolean hasEvents() {
    return !events.isEmpty();
  }

  private static Step failed(Command<?> command, Runnable errorReply) {
    return new Step(command, Map.of(), Map.of(), () -> errorReply);
  }

  private static boolean isRetry(Command<?> command, Scope<?> scope) {
    String tag = command.tag();
    return tag != null
        && scope.streams().values().stream().anyMatch(stream -> !stream.earlierCall(tag).isEmpty());
  }

  /** The events that an earlier call of the command has stored in the stream; usually none. */
  private static AppendBatchResult earlierResult(Command<?> command, Folding<?, ?> stream) {
    String tag = command.tag();
    return tag == null || stream.earlierCall(tag).isEmpty()
        ? stream.noEvents()
        : EarlierCalls.result(stream.earlierCall(tag), tag, command.sources().keySet());
  }

  /** Adds decided events to the next command's state. Returns them with tags and metadata. */
  private static Map<String, List<NewEvent<?>>> applyToState(
      Command<?> command, Scope<?> scope, Map<String, ? extends List<?>> decided) {
    Map<String, List<NewEvent<?>>> events = new HashMap<>();
    Set<String> tags =
        command.tag() == null ? Set.of() : CommandIds.tags(command.tag(), scope.streams().keySet());
    decided.forEach((id, ofStream) -> {
      Folding<?, ?> stream = requireNonNull(scope.streams().get(id));
      if (!ofStream.isEmpty()) {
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
}
