// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Observation;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Result;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An actor has stored two events. Times are seconds, and the feed keeps deletions for 60. */
class RebuildCheckTest {
  private static final long SECOND = 1_000_000_000;

  private final SmallHistory history = new SmallHistory();
  private long delivered;

  RebuildCheckTest() {
    persist(1, 1);
    persist(3, 2);
  }

  private void call(long at, Operation operation, Result result) {
    history.call(at * SECOND, (at + 1) * SECOND, operation, result);
  }

  private void persist(long at, long version) {
    call(
        at,
        new Operation.Persist("s", List.of("e" + version), version - 1),
        new Result.Appended(version, version, false));
  }

  private void deleteFirst() {
    call(10, new Operation.DeleteEvents("s", 1, 60_000), new Result.Stored());
  }

  private void read(long at, long... versions) {
    history.add(new HistoryRecord.ConsumerStart(at * SECOND, "r", "rebuild", "", delivered));
    for (long version : versions) {
      history.add(new HistoryRecord.Delivery(at * SECOND, "r", "s", version, "e" + version));
      delivered++;
    }
  }

  private void finish(long at) {
    history.add(new HistoryRecord.Finished(at * SECOND, "r"));
  }

  private void seeErased(long at) {
    history.add(new HistoryRecord.Observed(at * SECOND, new Observation.Erased("s", 1)));
  }

  private Map<String, Long> reached() {
    return Coverage.of(history.check().history());
  }

  @Test
  void findsARebuildThatEndsEarly() {
    read(10, 1);
    finish(11);
    history.isFound(ViolationKind.DELIVERY_MISSING, 2);
  }

  @Test
  void acceptsDuplicatesOnlyAfterANewStart() {
    read(10, 1, 2);
    read(20, 1, 2);
    finish(21);
    history.isFine();
    assertThat(reached())
        .containsEntry("rebuilds finished", 1L)
        .containsEntry("rebuilds resumed", 1L);
    read(30, 2, 1);
    history.isFound(ViolationKind.DELIVERY_REPEATED);
  }

  @Test
  void anOldOffsetIsRefusedOrGivesAllLaterEvents() {
    read(10, 1, 2);
    persist(11, 3);
    finish(15);
    read(200);
    assertThat(history.check().notices()).anyMatch(notice -> notice.startsWith("rebuild r"));
    history.add(new HistoryRecord.Expired(201 * SECOND, "r"));
    history.isFine();
    assertThat(history.check().notices()).noneMatch(notice -> notice.startsWith("rebuild r"));
    assertThat(reached()).containsEntry("expired offsets refused", 1L);

    read(210);
    finish(211);
    history.isFound(ViolationKind.DELIVERY_MISSING, 3);
  }

  @Test
  void keptEventsReachTheFeedButNoRecovery() {
    deleteFirst();
    read(20, 1, 2);
    call(30, new Operation.Recover("s"), new Result.Recovered(2, 0, SmallHistory.events(2, "e2")));
    history.isFine();
    assertThat(reached()).containsEntry("kept events delivered", 1L);

    call(
        40,
        new Operation.Recover("s"),
        new Result.Recovered(2, 0, SmallHistory.events(1, "e1", "e2")));
    history.isFound(ViolationKind.DELETED_BUT_READ, 3, 5);
  }

  @Test
  void findsAnEarlyErasureUnlessAClockWasWrong() {
    deleteFirst();
    read(60, 2);
    seeErased(61);
    history.isFound(ViolationKind.DELIVERY_GAP, 1);
    history.isFound(ViolationKind.ERASED_TOO_EARLY, 1);

    history.add(new HistoryRecord.FaultBegin(9 * SECOND, 1, "clock", "app-1", ""));
    history.isFine();
  }

  @Test
  void acceptsAnErasureAfterItsTime() {
    deleteFirst();
    seeErased(71);
    read(72, 2);
    finish(73);
    history.isFine();
    assertThat(reached()).containsEntry("kept deletions expired", 1L);
  }

  @Test
  void findsAnErasedEventInALaterRebuild() {
    deleteFirst();
    seeErased(71);
    read(72, 1, 2);
    history.isFound(ViolationKind.DELETED_BUT_READ);
  }
}
