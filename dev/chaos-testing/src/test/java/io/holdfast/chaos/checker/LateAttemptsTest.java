// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import static io.holdfast.chaos.checker.SmallHistory.events;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Consistency;
import io.holdfast.chaos.history.Expected;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A call takes effect at most once, and never if it was refused. Deletions are no excuse. */
class LateAttemptsTest {
  private static final String STREAM = "s";

  private final SmallHistory history = new SmallHistory();

  private static Operation appending(String id) {
    return new Operation.Append(STREAM, List.of(id), Expected.any());
  }

  private void append(long at, String id, long version) {
    history.call(at, at + 1, appending(id), new Result.Appended(version, version, false));
  }

  private void keepOneEvent() {
    history.call(0, 1, new Operation.SetMaxCount(STREAM, 1), new Result.Info(0, 1, false, 1));
  }

  private void lastRead(long version, String... ids) {
    history.call(
        1000,
        1001,
        Operation.Read.last(STREAM, 1),
        new Result.Events(version, 0, events(version, ids)));
  }

  @Test
  void findsACallThatStoredItsDeletedEventAgain() {
    keepOneEvent();
    append(10, "a", 1);
    append(20, "b", 2);
    lastRead(3, "a");
    history.isFound(ViolationKind.DOUBLED, 2, 4);
  }

  @Test
  void letsASecondCallStoreADeletedEventAgain() {
    keepOneEvent();
    history.call(10, 11, appending("a"), new Outcome.Unknown(""));
    history.call(
        12,
        13,
        Operation.Read.all(STREAM, Consistency.LINEARIZABLE),
        new Result.Events(1, 0, events(1, "a")));
    append(20, "b", 2);
    append(30, "a", 3);
    lastRead(3, "a");
    history.isFine();
  }

  @Test
  void findsASurplusEventThatNobodySaw() {
    keepOneEvent();
    append(10, "a", 1);
    append(20, "b", 3);
    lastRead(3, "b");
    assertThat(history.check().violations())
        .extracting(violation -> violation.kind().name())
        .containsExactly("TOO_MANY_EVENTS");

    history.call(12, 13, appending("c"), new Outcome.Unknown(""));
    history.isFine();
  }

  @Test
  void findsARefusedEventThatWasDeletedBeforeTheRefusal() {
    keepOneEvent();
    history.call(10, 50, appending("a"), new Outcome.Unavailable(""));
    history.call(
        12,
        13,
        Operation.Read.all(STREAM, Consistency.LINEARIZABLE),
        new Result.Events(1, 0, events(1, "a")));
    append(20, "b", 2);
    lastRead(2, "b");
    history.isFound(ViolationKind.REFUSED_BUT_STORED, 2, 3);
  }

  @Test
  void findsARefusedDeletionThatTookEffect() {
    history.call(0, 1, new Operation.Delete(STREAM, Expected.exactly(1)), new Outcome.Conflict(0));
    append(10, "a", 1);
    lastRead(1);
    assertThat(history.check().violations())
        .extracting(Violation::kind)
        .contains(ViolationKind.LOST);
  }

  @Test
  void findsARefusedCloseThatTookEffect() {
    history.call(0, 1, new Operation.Close(STREAM, Expected.exactly(1)), new Outcome.Conflict(0));
    append(10, "a", 1);
    history.call(
        20,
        21,
        new Operation.GetInfo(STREAM, Consistency.LINEARIZABLE),
        new Result.Info(1, 1, true, 0));
    lastRead(1, "a");
    assertThat(history.check().violations())
        .extracting(Violation::kind)
        .contains(ViolationKind.UNEXPLAINED_ANSWER);
  }
}
