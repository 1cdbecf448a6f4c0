// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Observation;
import java.util.List;
import java.util.stream.Stream;

/** Judges the run's observations of tables and processes. */
final class ObservationCheck {
  private ObservationCheck() {}

  /** Kept events are erased only after their time, and a rebuild that begins later gets none. */
  static void checkErasures(RecordedHistory history, StreamModel model) {
    for (HistoryRecord.Observed observed : history.observations()) {
      if (observed.observation() instanceof Observation.Erased erased
          && erased.stream().equals(model.history().id())) {
        checkErasure(model, erased.to(), observed.at());
      }
    }
  }

  private static void checkErasure(StreamModel model, long to, long at) {
    if (to >= model.erasedBelow(at)) {
      model.findings.add(
          ViolationKind.ERASED_TOO_EARLY,
          "version %s is erased, and no deletion of it has expired".formatted(to),
          model.order().witness(to));
    }
    model.history().deliveries().values().stream()
        .flatMap(List::stream)
        .filter(one -> one.version() <= to && one.consumer().starts().get(0).at() > at)
        .forEach(one ->
            model.findings.add(
                ViolationKind.DELETED_BUT_READ,
                one.text() + ", which was erased before it began",
                one));
  }

  /** These violations name a log or an application instead of a stream, and have no evidence. */
  static List<Violation> checkLogsAndStops(RecordedHistory history) {
    return Stream.concat(
            history.observed(Observation.Log.class).flatMap(log -> check(log).stream()),
            history
                .observed(Observation.Stop.class)
                .filter(stop -> !stop.inTime())
                .map(stop ->
                    new Violation(
                        ViolationKind.STOP_HANGS,
                        stop.application(),
                        "the run had to kill it",
                        List.of(),
                        1)))
        .toList();
  }

  private static List<Violation> check(Observation.Log log) {
    Findings findings = new Findings("log of writer " + log.writer());
    if (log.missingRow() > 0) {
      findings.add(
          ViolationKind.LOG_ROW_MISSING, "position %s has no row".formatted(log.missingRow()));
    }
    if (log.earlyMillis() > 0) {
      findings.add(
          ViolationKind.LOG_DELETED_TOO_EARLY,
          "a row had to stay for at least %s ms more".formatted(log.earlyMillis()));
    }
    if (log.state() == Observation.LogState.OVERDUE) {
      findings.add(ViolationKind.LOG_NOT_CLOSED, "the applications' logs may say why sweeps fail");
    }
    return findings.all();
  }
}
