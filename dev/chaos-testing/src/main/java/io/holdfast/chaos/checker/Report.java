// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The findings of a check.
 *
 * @param operations how many there are, by operation and outcome
 * @param deliveries how many each consumer was given
 * @param faults how many there were, by kind
 * @param violations those that people want to know of first come first
 * @param notices what could not be checked
 */
public record Report(
    RecordedHistory history,
    Map<String, Map<String, Long>> operations,
    Map<String, Long> deliveries,
    Map<String, Long> faults,
    List<Violation> violations,
    List<String> notices) {
  static Report of(RecordedHistory history, List<Violation> violations) {
    Map<String, Map<String, Long>> operations = new TreeMap<>();
    history
        .operations()
        .forEach(op ->
            operations
                .computeIfAbsent(op.kind(), kind -> new TreeMap<>())
                .merge(op.outcomeKind(), 1L, Long::sum));
    Map<String, Long> deliveries = new TreeMap<>();
    List<String> notices = new ArrayList<>();
    if (history.cutOff()) {
      notices.add("The history was cut off in its last line.");
    }
    for (Step step : Step.scheduledIn(history.header())) {
      if (history.observations().stream().noneMatch(one -> step.isShownBy(one.observation()))) {
        notices.add(
            "The run has missed its scheduled %s. If the machine was overloaded, use fewer --clients or more --minutes."
                .formatted(step.description()));
      }
    }
    notice(
            history,
            stream -> !stream.hasLastRead(),
            "read",
            "their acknowledged events are there in the end")
        .ifPresent(notices::add);
    notice(
            history,
            stream -> stream.lacksLastAnswer(Operation.Recover.class),
            "recovery",
            "their actors can recover")
        .ifPresent(notices::add);
    notice(
            history,
            stream -> stream.lacksLastAnswer(Operation.GetBalance.class),
            "balance",
            "all balances add up to 0")
        .ifPresent(notices::add);
    notice(
            history,
            stream -> stream.lacksLastAnswer(Operation.Query.class),
            "query with an answer",
            "they can be read without their actors")
        .ifPresent(notices::add);
    for (Consumer consumer : history.consumers()) {
      deliveries.put("%s %s".formatted(consumer.kind(), consumer.name()), consumer.deliveries());
      if (!consumer.isDone()) {
        notices.add(
            "%s %s has not come to the end: whether it is given all events could not be checked."
                .formatted(consumer.kind(), consumer.name()));
      }
    }
    Map<String, Long> faults = new TreeMap<>();
    history.faults().forEach(fault -> faults.merge(fault.kind(), 1L, Long::sum));
    return new Report(history, operations, deliveries, faults, violations, notices);
  }

  private static Optional<String> notice(
      RecordedHistory history, Predicate<StreamHistory> lacks, String what, String property) {
    List<StreamHistory> streams = history.streams().stream().filter(lacks).toList();
    return streams.stream()
        .findFirst()
        .map(example ->
            String.format(
                Locale.ROOT,
                "%,d of %,d streams have no last %s, such as '%s': whether %s could not be checked.",
                streams.size(),
                history.streams().size(),
                what,
                example.id(),
                property));
  }

  /** How many operations there are, or how many with an outcome such as {@code ok}. */
  public long total(String... outcome) {
    return operations.values().stream()
        .flatMap(outcomes -> outcomes.entrySet().stream())
        .filter(entry -> outcome.length == 0 || List.of(outcome).contains(entry.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
