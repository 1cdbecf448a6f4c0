// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A history that a test makes by hand. Operations have the numbers 1, 2, 3, … */
final class SmallHistory {
  private final List<HistoryRecord> records = new ArrayList<>();
  private long op;

  SmallHistory() {
    this(Map.of());
  }

  SmallHistory(Map<String, String> settings) {
    records.add(new HistoryRecord.Header(0, HistoryRecord.FORMAT, "", 0, settings));
  }

  void add(HistoryRecord record) {
    records.add(record);
  }

  void call(long from, long to, Operation operation, Outcome outcome) {
    op++;
    records.add(new HistoryRecord.Invocation(from, op, "c" + op, operation));
    records.add(new HistoryRecord.Completion(to, op, outcome));
  }

  void call(long from, long to, Operation operation, Result result) {
    call(from, to, operation, Outcome.ok(result));
  }

  /** The last read of a stream, with events from version 1 on. */
  void lastRead(String stream, String... ids) {
    call(
        1000,
        1001,
        Operation.Read.last(stream, 1),
        new Result.Events(ids.length, 0, events(1, ids)));
  }

  /** {@code "a", "b"} from a version on. */
  static List<Event> events(long first, String... ids) {
    List<Event> events = new ArrayList<>();
    for (String id : ids) {
      events.add(new Event(first + events.size(), id));
    }
    return events;
  }

  Report check() {
    return CheckerPropertyTest.check(records);
  }

  void isFine() {
    assertThat(check().violations()).isEmpty();
  }

  /** Asserts that the violation is found, and that these operations show it. */
  void isFound(ViolationKind kind, long... ops) {
    Violation violation =
        check().violations().stream()
            .filter(one -> one.kind() == kind)
            .findFirst()
            .orElseThrow(() -> new AssertionError(kind + " is not in " + check().violations()));
    assertThat(
            violation.evidence().stream()
                .filter(Op.class::isInstance)
                .map(one -> ((Op) one).number()))
        .as(violation.text())
        .containsExactlyInAnyOrderElementsOf(Arrays.stream(ops).boxed().toList());
  }
}
