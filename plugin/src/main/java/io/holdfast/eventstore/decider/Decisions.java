// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Decides the commands of one commit. After a conflict, a command whose own streams have not
 * changed keeps its decision. Otherwise a slow decider would never finish beside a busy stream.
 */
final class Decisions {
  /**
   * @param basis the models of the command's streams. A model is replaced whenever its state is
   * @param events throws if the command was refused
   */
  private record Made(List<?> basis, Supplier<Map<String, List<?>>> events) {}

  private final List<SeveralStreams<Map<String, List<?>>>> commands;

  /** By the index of the command. */
  private final Map<Integer, Made> made = new ConcurrentHashMap<>();

  Decisions(List<SeveralStreams<Map<String, List<?>>>> commands) {
    this.commands = commands;
  }

  /** The new events by stream id. The scope has the streams of all commands, in their order. */
  Map<String, List<?>> on(Scope<List<Object>> scope) {
    List<Object> states = scope.present().get();
    if (commands.size() == 1) {
      return commands.getFirst().combine(states);
    }

    Map<String, List<?>> events = new HashMap<>();
    for (int i = 0, from = 0; i < commands.size(); i++) {
      List<String> ids = commands.get(i).ids();
      List<?> basis =
          ids.stream().map(id -> requireNonNull(scope.streams().get(id)).model()).toList();
      Made decision = made.get(i);
      if (decision == null || !decision.basis().equals(basis)) {
        decision = decide(commands.get(i), states.subList(from, from + ids.size()), basis);
        made.put(i, decision);
      }
      events.putAll(decision.events().get());
      from += ids.size();
    }
    return events;
  }

  private static Made decide(
      SeveralStreams<Map<String, List<?>>> command, List<Object> states, List<?> basis) {
    try {
      Map<String, List<?>> events = command.combine(states);
      return new Made(basis, () -> events);
    } catch (CommandRefusedException refusal) {
      return new Made(
          basis,
          () -> {
            throw refusal;
          });
    }
  }
}
