// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Observation;
import io.holdfast.chaos.history.Observation.LogState;
import org.junit.jupiter.api.Test;

class ObservationCheckTest {
  private static Report check(Observation... observations) {
    SmallHistory history = new SmallHistory();
    history.lastRead("s");
    for (Observation one : observations) {
      history.add(new HistoryRecord.Observed(2_000, one));
    }
    return history.check();
  }

  @Test
  void countsWhatWasReachedAndWhatWasNot() {
    Report report =
        check(
            new Observation.Log(1, LogState.CLOSED, 7, 0, 0),
            new Observation.Log(2, LogState.OPEN, 5, 0, 0),
            new Observation.Stop("app-1", true),
            new Observation.RollingRestart(3));

    assertThat(report.violations()).isEmpty();
    assertThat(Coverage.of(report.history()))
        .containsEntry("logs closed", 1L)
        .containsEntry("log rows deleted", 12L)
        .containsEntry("rolling restarts finished", 1L)
        .containsEntry("logs closed under a live writer", 0L);
  }

  @Test
  void findsBrokenLogsAndAStopThatHangs() {
    Report report =
        check(
            new Observation.Log(1, LogState.CLOSED, 7, 9, 0),
            new Observation.Log(2, LogState.ENDED, 7, 0, 500),
            new Observation.Log(3, LogState.OVERDUE, 0, 0, 0),
            new Observation.Stop("app-1", false));

    assertThat(report.violations())
        .extracting(Violation::kind)
        .containsExactly(
            ViolationKind.LOG_ROW_MISSING,
            ViolationKind.LOG_DELETED_TOO_EARLY,
            ViolationKind.LOG_NOT_CLOSED,
            ViolationKind.STOP_HANGS);
  }
}
