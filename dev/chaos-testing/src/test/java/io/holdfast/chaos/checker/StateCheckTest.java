// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import org.junit.jupiter.api.Test;

class StateCheckTest {
  private final SmallHistory history = new SmallHistory();

  private void put(long at, long revision, String value, Outcome outcome) {
    history.call(at, at + 5, new Operation.PutState("s", revision, value), outcome);
  }

  private void put(long at, long revision, String value) {
    put(at, revision, value, Outcome.ok(new Result.Stored()));
  }

  private void get(long at, long revision, String value) {
    history.call(
        at, at + 5, new Operation.GetState("s", at >= 100), new Result.State(revision, value));
  }

  private void follow(Event... changes) {
    history.add(new HistoryRecord.ConsumerStart(0, "r", "changes", "s", 0));
    for (Event change : changes) {
      history.add(new HistoryRecord.Delivery(90, "r", "s", change.version(), change.id()));
    }
    history.add(new HistoryRecord.CaughtUp(200, "r"));
  }

  @Test
  void acceptsARaceALateWriteADeletionAndSkippedChanges() {
    get(0, 0, "");
    put(10, 1, "a");
    put(10, 1, "b", new Outcome.Conflict(1));
    put(20, 2, "c", new Outcome.Unknown(""));
    get(30, 1, "a");
    get(40, 2, "c");
    put(50, 3, "");
    get(100, 3, "");
    follow(new Event(1, "a"), new Event(3, ""));
    history.isFine();
    assertThat(history.check().notices()).isEmpty();
    assertThat(Coverage.of(history.check().history())).containsEntry("state revisions stored", 2L);
  }

  @Test
  void findsTwoWinnersOfARevision() {
    put(0, 1, "a");
    put(0, 1, "b");
    history.isFound(ViolationKind.REPLACED, 1, 2);
  }

  @Test
  void findsAStaleReadAndALostWrite() {
    put(0, 1, "a");
    put(10, 2, "b");
    get(20, 1, "a");
    history.isFound(ViolationKind.STALE_READ, 2, 3);
    get(100, 1, "a");
    history.isFound(ViolationKind.LOST, 2, 4);
  }

  @Test
  void findsValuesThatNoWriteExplains() {
    put(0, 1, "a", new Outcome.Unavailable(""));
    get(10, 1, "a");
    history.isFound(ViolationKind.REFUSED_BUT_STORED, 1, 2);
    get(20, 2, "x");
    history.isFound(ViolationKind.PHANTOM, 3);
  }

  @Test
  void findsAConflictOfTheNextRevision() {
    put(0, 1, "a", new Outcome.Conflict(0));
    history.isFound(ViolationKind.UNEXPLAINED_CONFLICT, 1);
  }

  @Test
  void findsAReaderThatGoesBackAndMissesTheLastChange() {
    put(0, 1, "a");
    put(10, 2, "b");
    put(20, 3, "c");
    follow(new Event(2, "b"), new Event(1, "a"));
    history.isFound(ViolationKind.DELIVERY_REPEATED);
    history.isFound(ViolationKind.DELIVERY_MISSING, 3);
  }
}
