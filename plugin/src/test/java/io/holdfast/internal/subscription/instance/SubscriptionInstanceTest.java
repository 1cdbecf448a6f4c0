// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static io.holdfast.internal.subscription.instance.MemoryFeed.after;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.handler.HandlerException;
import io.holdfast.internal.subscription.instance.MemoryStore.Operation;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Orders of events that a real Cassandra would seldom show. */
class SubscriptionInstanceTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final MemoryStore store = new MemoryStore();
  private final MemoryFeed feed = new MemoryFeed();

  private TestInstance start() {
    return new TestInstance(store, feed);
  }

  @Test
  void storesTheOffsetAfterAnIntervalAndAtTheEnd() {
    feed.append(3);
    TestInstance instance = start();
    assertThat(instance.calls()).containsExactly(1L, 2L, 3L);
    instance.pass(SECOND);
    assertThat(store.offset()).isEqualTo(after(3));

    feed.append(1);
    instance.run();
    instance.stop();
    assertThat(instance.hasEnded()).isTrue();
    assertThat(store.offset()).isEqualTo(after(4));
    assertThat(store.last().state()).isEqualTo("STOPPED");
    assertThat(start().calls()).isEmpty();
  }

  @Test
  void reportsThatItIsIdleOnlyAfterAnIntervalWithoutEvents() {
    TestInstance instance = start();
    assertThat(store.last().attempts()).isZero();
    instance.pass(SECOND.multipliedBy(6));
    assertThat(store.last().attempts()).isEqualTo(Progress.IDLE);

    feed.append(1);
    instance.run();
    instance.pass(SECOND);
    assertThat(store.last().attempts()).isZero();
  }

  @Test
  void leavesItsReportsToThePulseWhileItIsIdle() {
    TestInstance instance = start();
    instance.pass(SECOND.multipliedBy(61));
    assertThat(store.written()).hasSize(2);
    assertThat(store.last().pulse()).isNotNull();
    assertThat(store.beats()).isEqualTo(11);

    instance.holdCalls();
    feed.append(1);
    instance.pass(SECOND.multipliedBy(6));
    assertThat(store.last().pulse()).isNull();
  }

  @Test
  void noticesItsSuccessorWhileItIsIdle() {
    TestInstance old = start();
    old.pass(SECOND.multipliedBy(6));
    assertThat(new TestInstance(store, new MemoryFeed()).hasEnded()).isFalse();
    old.pass(SECOND.multipliedBy(15));
    assertThat(old.hasEnded()).isTrue();
  }

  @Test
  void doesNotReportThatItRunsWhileItsHandlerHangs() {
    TestInstance instance = start();
    instance.holdCalls();
    feed.append(1);
    instance.pass(SECOND.multipliedBy(31));
    assertThat(store.last().state()).isEqualTo("RETRYING");
    assertThat(store.last().error())
        .isEqualTo("its handler has not completed event 1 of stream 's'");
    instance.release();
    assertThat(store.last().state()).isEqualTo("RUNNING");
  }

  /** The other logs deliver events meanwhile. */
  @Test
  void doesNotReportThatItRunsWhileItsFeedWaits() {
    TestInstance instance = start();
    feed.waits("row 7 cannot be read");
    instance.pass(SECOND);
    int before = store.written().size() - 1;
    for (int i = 0; i < 30; i++) {
      feed.waits("row 7 cannot be read");
      feed.append(i % 2);
      instance.pass(SECOND);
    }
    assertThat(instance.handled()).hasSize(15);
    assertThat(
            store.written().stream().skip(before).map(last -> last.state() + ": " + last.error()))
        .containsOnly("RETRYING: row 7 cannot be read");

    instance.pass(SECOND.multipliedBy(11));
    assertThat(store.last().state()).isEqualTo("RUNNING");
  }

  @Test
  void handlesNoMoreEventsThanItsSettingWhileNoOffsetCanBeStored() {
    TestInstance instance = start();
    store.fail(Operation.CHECKPOINT, 6);
    feed.append(20);
    instance.run();
    assertThat(instance.calls()).hasSize(5);
    // A feed that is opened again delivers an event, which must wait like the others.
    feed.fail();
    instance.pass(SECOND);
    assertThat(feed.openings()).isEqualTo(2);
    assertThat(instance.calls()).hasSize(5);

    instance.pass(SECOND.multipliedBy(10));
    assertThat(instance.calls()).hasSize(20).isSorted().doesNotHaveDuplicates();
    assertThat(store.offset()).isEqualTo(after(20));
  }

  /** The first report takes 50 ms, and the first of 20 events takes the given time. */
  private TestInstance startWithCallOf(Duration time) {
    CompletableFuture<Void> firstReport = store.delay(Operation.CHECKPOINT);
    TestInstance instance = start();
    instance.pass(Duration.ofMillis(50));
    firstReport.complete(null);
    instance.holdCalls();
    feed.append(20);
    instance.pass(time);
    return instance;
  }

  @Test
  void storesTheOffsetWhileHandlingGoesOnUpToTheBound() {
    TestInstance instance = startWithCallOf(Duration.ofMillis(100));
    CompletableFuture<Void> early = store.delay(Operation.CHECKPOINT);
    CompletableFuture<Void> next = store.delay(Operation.CHECKPOINT);
    instance.release();
    assertThat(instance.calls()).hasSize(5);

    early.complete(null);
    instance.run();
    assertThat(store.offset()).isEqualTo(after(3));
    assertThat(instance.calls()).hasSize(3 + 5);

    next.complete(null);
    instance.run();
    assertThat(instance.calls()).hasSize(20).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void writesOncePerBoundIfWritesAreSlowerThanTheHandler() {
    startWithCallOf(Duration.ofMillis(10)).release();
    assertThat(store.written())
        .extracting(Progress::offset)
        .endsWith(after(5), after(10), after(15), after(20))
        .hasSize(5);
  }

  @Test
  void failsAtAnEventThenParksItAndContinues() {
    TestInstance instance = start();
    instance.refuse(2);
    store.fail(Operation.PARK, 3);
    feed.append(3);
    // The handler has two backoffs, of 100 and 200 ms. Those of parking go on from 400 ms.
    instance.pass(Duration.ofMillis(600));
    assertThat(instance.calls()).containsExactly(1L, 2L, 2L, 2L);
    assertThat(store.last().state()).isEqualTo("RETRYING");
    assertThat(store.last().error()).contains("refused 2");
    assertThat(store.parked()).isEmpty();

    instance.pass(Duration.ofMillis(2_600));
    assertThat(store.parked()).extracting(ParkedEvent::version).containsExactly(2L);
    assertThat(store.parked()).extracting(ParkedEvent::attempts).containsExactly(3);
    assertThat(instance.calls()).containsExactly(1L, 2L, 2L, 2L, 3L);
    assertThat(store.last().state()).isEqualTo("RUNNING");
  }

  @Test
  void parksAnEventImmediatelyIfTheHandlerDemandsIt() {
    TestInstance instance = start();
    instance.refuse(1, HandlerException.of(new ParkEventException("no amount")));
    feed.append(2);
    instance.run();
    assertThat(instance.calls()).containsExactly(1L, 2L);
    assertThat(store.parked())
        .singleElement()
        .satisfies(parked -> {
          assertThat(parked.attempts()).isEqualTo(1);
          assertThat(parked.error()).endsWith("no amount");
        });
  }

  @Test
  void reportsWhileASlowHandlerWorksAndCallsItOnce() {
    TestInstance instance = start();
    instance.holdCalls();
    feed.append(2);
    instance.pass(SECOND.multipliedBy(60));
    assertThat(instance.calls()).containsExactly(1L);
    assertThat(store.last().at()).isEqualTo("1970-01-01T00:01:00Z");
    assertThat(store.offset()).isEqualTo(FeedOffset.beginning());
    instance.release();
    assertThat(instance.handled()).containsExactly(1L, 2L);
  }

  @Test
  void saysWhichEventHoldsItUp() {
    TestInstance instance = start();
    feed.append(1);
    instance.pass(Duration.ofMinutes(10));
    instance.holdCalls();
    feed.append(1);
    instance.pass(Duration.ofMinutes(4));
    assertThat(instance.stuck()).isEmpty();
    instance.pass(Duration.ofMinutes(1));
    assertThat(instance.stuck())
        .isNotEmpty()
        .containsOnly(
            "Instance 0 of subscription 'test' has made no progress for 5 minutes: its handler has"
                + " not completed event 2 of stream 's'");

    int reports = instance.stuck().size();
    instance.release();
    instance.pass(Duration.ofMinutes(10));
    assertThat(instance.stuck()).hasSize(reports);
  }

  @Test
  void saysWhyItCannotRead() {
    TestInstance instance = start();
    for (int i = 0; i < 400; i++) {
      feed.fail();
      instance.pass(SECOND);
    }
    assertThat(instance.stuck()).anyMatch(problem -> problem.endsWith("the feed is cut"));
  }

  @Test
  void countsTheFailuresOfAFeedThatFailsSomeTimeAfterEachOpening() {
    TestInstance instance = start();
    for (int i = 0; i < 4; i++) {
      feed.fail();
      instance.pass(SECOND.multipliedBy(4));
    }
    assertThat(store.last().attempts()).isEqualTo(4);
    instance.pass(SECOND.multipliedBy(10));
    assertThat(store.last().state()).isEqualTo("RUNNING");
  }

  @Test
  void storesTheTextOfAFailureAsUnicodeOfLimitedLength() {
    TestInstance instance = start();
    instance.refuse(1, new IllegalStateException("half \uD83D of a pair"));
    instance.refuse(2, new IllegalStateException("\uD83D\uDE00".repeat(1_000)));
    instance.refuse(3, new IllegalStateException("x" + "\uD83D\uDE00".repeat(1_000)));
    feed.append(3);
    instance.pass(SECOND);
    assertThat(store.parked())
        .extracting(ParkedEvent::error)
        .satisfiesExactly(
            half -> assertThat(half).endsWith("half ? of a pair"),
            even -> assertThat(even).endsWith("\uD83D\uDE00").hasSizeBetween(999, 1_000),
            odd -> assertThat(odd).endsWith("\uD83D\uDE00").hasSizeBetween(999, 1_000));
  }

  @Test
  void parksAnUnreadableEventAndReadsOnAfterIt() {
    feed.append(1);
    feed.appendUnreadable();
    feed.append(1);
    TestInstance instance = start();
    instance.pass(SECOND);
    assertThat(instance.calls()).containsExactly(1L, 3L);
    assertThat(store.parked()).extracting(ParkedEvent::version).containsExactly(2L);
    instance.pass(SECOND);
    assertThat(store.offset()).isEqualTo(after(3));
  }

  @Test
  void stopsAfterTheCallInProgressThoughAWriteFailsMeanwhile() {
    TestInstance instance = start();
    feed.append(1);
    instance.run();
    instance.holdCalls();
    CompletableFuture<Void> write = store.delay(Operation.CHECKPOINT);
    feed.append(1);
    instance.pass(SECOND);
    instance.stop();
    write.completeExceptionally(new IllegalStateException("no quorum"));
    instance.run();
    assertThat(instance.hasEnded()).as("during a call of the handler").isFalse();

    instance.release();
    assertThat(instance.hasEnded()).isTrue();
    assertThat(store.offset()).isEqualTo(after(2));
  }

  @Test
  void storesTheLastOffsetThoughTheWriteBeforeItFails() {
    TestInstance instance = start();
    CompletableFuture<Void> write = store.delay(Operation.CHECKPOINT);
    feed.append(1);
    instance.pass(SECOND);
    feed.append(1);
    instance.run();
    instance.stop();
    assertThat(instance.hasEnded()).isFalse();
    write.completeExceptionally(new IllegalStateException("no quorum"));
    instance.run();
    assertThat(instance.hasEnded()).isTrue();
    assertThat(store.offset()).isEqualTo(after(2));
  }

  @Test
  void countsAnEventThatIsParkedDuringTheStop() {
    TestInstance instance = start();
    instance.refuse(1);
    CompletableFuture<Void> parking = store.delay(Operation.PARK);
    feed.append(2);
    instance.pass(SECOND);
    instance.stop();
    assertThat(instance.hasEnded()).isFalse();
    parking.complete(null);
    instance.run();
    assertThat(instance.hasEnded()).isTrue();
    assertThat(store.offset()).isEqualTo(after(1));
    assertThat(start().calls()).containsExactly(2L);
  }

  @Test
  void stopsThoughNothingCanBeStored() {
    TestInstance instance = start();
    instance.refuse(1);
    feed.append(1);
    store.fail(Operation.PARK, 100);
    instance.pass(SECOND);
    store.fail(Operation.CHECKPOINT, 100);
    instance.stop();
    assertThat(instance.hasEnded()).isTrue();
  }

  /** The next instance starts when this one has ended, and must not lose its row to it. */
  @Test
  void doesNotEndWhileItTakesOver() {
    CompletableFuture<Void> taking = store.delay(Operation.TAKE);
    TestInstance first = start();
    first.stop();
    assertThat(first.hasEnded()).isFalse();
    taking.complete(null);
    first.run();
    assertThat(first.hasEnded()).isTrue();
    assertThat(feed.openings()).isZero();
  }

  @Test
  void startsWhenCassandraAnswersAgain() {
    feed.append(1);
    store.fail(Operation.TAKE, 2);
    store.fail(Operation.READ, 1);
    TestInstance instance = start();
    assertThat(instance.calls()).isEmpty();
    instance.pass(SECOND);
    assertThat(instance.calls()).containsExactly(1L);

    store.fail(Operation.TAKE, 1);
    TestInstance waiting = start();
    waiting.stop();
    assertThat(waiting.hasEnded()).isTrue();
  }

  private static List<String> warnings(Runnable action) {
    Logger logger = (Logger) LoggerFactory.getLogger(InstanceWatch.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.WARN); // logback-test.xml silences it.
    try {
      action.run();
    } finally {
      logger.setLevel(null);
      logger.detachAppender(log);
    }
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  /** The pauses between the attempts are 0.1, 0.2, 0.4, 0.8, 1.6, 3.2, 6.4 and 10 seconds. */
  @Test
  void warnsOfRetriesAtMostEveryTenSeconds() {
    store.fail(Operation.TAKE, 8);
    String warning = "Instance 0 of subscription 'test' cannot start yet, and tries again";
    String cause = ": java.lang.IllegalStateException: no quorum";
    assertThat(warnings(() -> start().pass(SECOND.multipliedBy(30))))
        .containsExactly(warning + cause, warning + " (failure 7 since the last warning)" + cause);
  }

  /** Such as a feed that refuses the stored offset: the status alone would say so. */
  @Test
  void warnsOfAFeedThatEnds() {
    TestInstance instance = start();
    assertThat(
            warnings(() -> {
              feed.fail();
              instance.pass(SECOND);
            }))
        .containsExactly(
            "Instance 0 of subscription 'test' cannot read the feed yet, and tries again:"
                + " java.lang.IllegalStateException: the feed is cut");
  }

  @Test
  void stopsWhenAnotherInstanceHasTakenOver() {
    feed.append(2);
    TestInstance old = start();
    old.pass(SECOND);
    MemoryFeed feedOfOther = new MemoryFeed();
    feedOfOther.append(4);
    TestInstance next = new TestInstance(store, feedOfOther);
    assertThat(next.calls()).containsExactly(3L, 4L);
    next.pass(SECOND);

    feed.append(1);
    old.pass(SECOND);
    assertThat(old.hasEnded()).isTrue();
    assertThat(store.offset()).isEqualTo(after(4));
  }

  @Test
  void opensTheFeedAgainAfterGrowingPausesAndTheCallInProgress() {
    TestInstance instance = start();
    feed.fail();
    instance.run();
    assertThat(store.last().error()).contains("the feed is cut");
    instance.pass(Duration.ofMillis(100));
    feed.fail();
    instance.pass(Duration.ofMillis(199));
    assertThat(feed.isOpen()).isFalse();
    assertThat(store.last().attempts()).isEqualTo(2);
    instance.pass(Duration.ofMillis(1));
    assertThat(feed.isOpen()).isTrue();

    instance.holdCalls();
    feed.append(2);
    instance.run();
    feed.fail();
    instance.pass(SECOND);
    assertThat(feed.isOpen()).as("during a call of the handler").isFalse();
    instance.release();
    instance.pass(Duration.ofMillis(100));
    assertThat(instance.calls()).containsExactly(1L, 2L);
    assertThat(store.last().state()).isEqualTo("RUNNING");
  }

  @Test
  void pausesAfterTheCallInProgress() {
    TestInstance instance = start();
    instance.holdCalls();
    feed.append(2);
    instance.run();
    store.setPaused(true);
    instance.pass(SECOND);
    assertThat(store.last().state()).isEqualTo("RUNNING");
    instance.release();
    assertThat(store.last().state()).isEqualTo("PAUSED");
    assertThat(store.offset()).isEqualTo(after(1));

    store.setPaused(false);
    instance.pass(SECOND);
    assertThat(instance.calls()).containsExactly(1L, 2L);
  }

  @Test
  void retriesAHandoverAtIntervalsAndEndsWhenItIsWithdrawn() {
    TestInstance instance = start();
    store.setNextInstances(2);
    instance.pass(SECOND.multipliedBy(5));
    assertThat(store.readsOfReports()).isEqualTo(5);
    assertThat(store.last().state()).isEqualTo("STOPPED");

    store.setNextInstances(0);
    instance.pass(SECOND.multipliedBy(2));
    assertThat(instance.hasEnded()).isTrue();
  }

  @Test
  void doesNotCountACallFromBeforeAReset() {
    feed.append(3);
    TestInstance instance = start();
    instance.holdCalls();
    feed.append(1);
    instance.run();
    store.reset();
    instance.pass(SECOND);
    assertThat(instance.calls()).containsExactly(1L, 2L, 3L, 4L);
    instance.release();
    assertThat(instance.calls()).containsExactly(1L, 2L, 3L, 4L, 1L, 2L, 3L, 4L);
    instance.pass(SECOND);
    assertThat(store.written())
        .filteredOn(progress -> progress.generation().equals(store.last().generation()))
        .extracting(Progress::offset)
        .last()
        .isEqualTo(after(4));
  }

  @Test
  void passesTheEventsThatHaveArrivedTogether() {
    MemoryFeed batches = new MemoryFeed(3);
    TestInstance instance = new TestInstance(store, batches);
    instance.holdCalls();
    batches.append(1);
    instance.run();
    batches.append(4);
    instance.release();
    assertThat(instance.batches()).containsExactly(List.of(1L), List.of(2L, 3L, 4L), List.of(5L));
    instance.pass(SECOND);
    assertThat(store.offset()).isEqualTo(after(5));
  }

  @Test
  void parksOnlyTheEventsOfABatchAtWhichTheHandlerFails() {
    MemoryFeed batches = new MemoryFeed(4);
    batches.append(1);
    TestInstance instance = new TestInstance(store, batches);
    instance.refuse(3);
    instance.holdCalls();
    batches.append(1);
    instance.run();
    batches.append(2);
    batches.appendUnreadable();
    batches.append(1);
    instance.release();
    instance.pass(SECOND);
    assertThat(instance.batches())
        .containsExactly(
            List.of(1L),
            List.of(2L),
            List.of(3L, 4L),
            List.of(3L),
            List.of(3L),
            List.of(3L),
            List.of(4L),
            List.of(6L));
    assertThat(store.parked()).extracting(ParkedEvent::version).containsExactly(3L, 5L);
    instance.pass(SECOND);
    assertThat(store.offset()).isEqualTo(after(6));
  }

  @Test
  void readsABatchAgainWhenItIsPausedInTheMiddle() {
    MemoryFeed batches = new MemoryFeed(4);
    TestInstance instance = new TestInstance(store, batches);
    instance.refuse(2);
    instance.holdCalls();
    batches.append(1);
    instance.run();
    batches.append(3);
    instance.release();
    assertThat(instance.batches()).containsExactly(List.of(1L), List.of(2L, 3L, 4L), List.of(2L));
    instance.holdCalls();
    store.setPaused(true);
    instance.pass(SECOND);
    instance.release();
    assertThat(store.last().state()).isEqualTo("PAUSED");
    assertThat(instance.handled()).containsExactly(1L);

    store.setPaused(false);
    instance.pass(SECOND.multipliedBy(2));
    assertThat(instance.handled()).containsExactly(1L, 3L, 4L);
    assertThat(store.parked()).extracting(ParkedEvent::version).containsExactly(2L);
  }

  /** Otherwise a restart would read all logs since the last event, and no row could be deleted. */
  @Test
  void movesItsOffsetOnWhenNoEventComes() {
    feed.append(3);
    List.of(1L, 2L, 3L).forEach(feed::delete);
    TestInstance instance = start();
    instance.pass(TestInstance.SETTINGS.idleTime());
    assertThat(store.offset()).isEqualTo(FeedOffset.beginning());
    instance.pass(TestInstance.SETTINGS.idleTime().plus(SECOND.multipliedBy(10)));
    assertThat(store.offset()).isEqualTo(after(3));
    feed.append(1);
    instance.run();
    assertThat(instance.calls()).containsExactly(4L);
  }

  @Test
  void doesNotMoveItsOffsetPastAnEventThatIsBeingHandled() {
    feed.append(1);
    TestInstance instance = start();
    instance.holdCalls();
    feed.append(2);
    instance.run();
    instance.pass(TestInstance.SETTINGS.idleTime().multipliedBy(4));
    assertThat(store.offset()).isEqualTo(after(1));
    instance.release();
    assertThat(instance.handled()).containsExactly(1L, 2L, 3L);
  }
}
