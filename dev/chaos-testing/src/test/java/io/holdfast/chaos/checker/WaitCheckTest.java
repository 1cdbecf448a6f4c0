// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Consistency;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitCheckTest {
  private static final long SECOND = 1_000_000_000;
  private static final Operation READ = new Operation.GetVersion("s", Consistency.LINEARIZABLE);

  private SmallHistory history = new SmallHistory(Map.of(WaitCheck.LIGHT, "true"));
  private long faults;

  private void fault(String kind, String where, long from, long to) {
    faults++;
    history.add(new HistoryRecord.FaultBegin(from * SECOND, faults, kind, where, ""));
    history.add(new HistoryRecord.FaultEnd(to * SECOND, faults));
  }

  /** Calls that fail after nine seconds, and are repeated a second later. */
  private void fail(long from, long to) {
    for (long at = from; at < to; at += 10) {
      history.call(at * SECOND, (at + 9) * SECOND, READ, new Outcome.Unavailable(""));
    }
  }

  private long longestSeconds() {
    return new WaitCheck(history.check().history()).longest().orElseThrow().nanos() / SECOND;
  }

  @Test
  void aLightRunFailsIfAStreamWaitsOverThirtySecondsAfterTheLastFault() {
    fault("freeze", "app-1", 10, 25);
    fail(10, 60);

    assertThat(longestSeconds()).isEqualTo(34);
    history.isFound(ViolationKind.STILL_WAITING, 2, 5);
  }

  @Test
  void anOverloadedRunOnlyReportsTheWait() {
    history = new SmallHistory();
    fail(10, 60);

    assertThat(longestSeconds()).isEqualTo(49);
    history.isFine();
  }

  @ParameterizedTest
  @CsvSource({
    "kill, app-2, 24",
    "slow, app-2, 24",
    "kill, cassandra-*, 24",
    "clock, app-2, 49",
    "kill, cassandra-2, 49"
  })
  void onlyAFaultThatCouldAffectTheStreamExcusesIt(String kind, String where, long seconds) {
    fault(kind, where, 33, 35);
    fail(10, 60);

    assertThat(longestSeconds()).isEqualTo(seconds);
  }

  @Test
  void twoBrokenReplicasExcuseIt() {
    fault("freeze", "cassandra-1", 30, 34);
    fault("isolate", "cassandra-2", 33, 35);
    fail(10, 60);

    assertThat(longestSeconds()).isEqualTo(24);
    history.isFine();
  }

  @Test
  void anAnswerEndsTheWaitAndSoDoesATimeWithoutCalls() {
    fail(10, 60);
    history.call(34 * SECOND, 35 * SECOND, READ, new Result.Version(0));
    fail(70, 90);

    assertThat(longestSeconds()).isEqualTo(25);
    history.isFine();
  }
}
