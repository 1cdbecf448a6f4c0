// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.HandledAnswer.Behind;
import io.holdfast.internal.subscription.HandledAnswer.Handled;
import io.holdfast.internal.subscription.HandledAnswer.Parked;
import io.holdfast.internal.subscription.instance.MemoryStore.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The answers of an instance to the question whether it has handled an event. */
class HandledQuestionsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Handled HANDLED = new Handled();

  private final MemoryStore store = new MemoryStore();
  private final MemoryFeed feed = new MemoryFeed();

  private TestInstance start() {
    return new TestInstance(store, feed);
  }

  @Test
  void waitsForTheHandlerAndRemembersWhatItHandled() {
    TestInstance instance = start();
    instance.holdCalls();
    feed.append(3);
    List<HandledAnswer> second = instance.ask(2);
    List<HandledAnswer> all = instance.ask(1, 3);
    assertThat(second).isEmpty();
    instance.release();
    assertThat(second).containsExactly(HANDLED);
    assertThat(all).containsExactly(HANDLED);
    assertThat(instance.ask(3)).containsExactly(HANDLED);
    assertThat(feed.looks()).isZero();
  }

  @Test
  void knowsWhatWasHandledBeforeItsStart() {
    feed.append(3);
    start().stop();
    TestInstance next = start();
    List<HandledAnswer> answers = next.ask(2);
    next.pass(SECOND);
    assertThat(answers).containsExactly(HANDLED);
    assertThat(next.ask(2)).as("without another look").containsExactly(HANDLED);
    assertThat(feed.looks()).isEqualTo(1);
  }

  @Test
  void saysThatAnEventIsParkedUntilItIsRemoved() {
    TestInstance instance = start();
    instance.refuse(2);
    feed.append(3);
    List<HandledAnswer> waiting = instance.ask(2);
    List<HandledAnswer> batch = instance.ask(1, 3);
    instance.pass(SECOND);
    Parked parked = new Parked(2, "java.lang.IllegalArgumentException: refused 2");
    assertThat(waiting).last().isEqualTo(parked);
    assertThat(batch).last().isEqualTo(parked);
    assertThat(instance.ask(2)).containsExactly(parked);
    assertThat(instance.ask(1)).containsExactly(HANDLED);
    assertThat(instance.ask(3)).containsExactly(HANDLED);
    instance.stop();

    TestInstance next = start();
    List<HandledAnswer> later = next.ask(2);
    next.pass(SECOND);
    assertThat(later).as("after a move").containsExactly(parked);
    store.parked().clear();
    List<HandledAnswer> removed = next.ask(2);
    next.pass(SECOND);
    assertThat(removed).containsExactly(HANDLED);
  }

  /** A new event says nothing about the events between it and an older one that was asked for. */
  @Test
  void knowsThatAnEventWasParkedBeforeItsStart() {
    TestInstance instance = start();
    instance.refuse(2);
    feed.append(3);
    instance.pass(SECOND);
    instance.stop();

    TestInstance next = start();
    List<HandledAnswer> first = next.ask(1);
    next.pass(SECOND);
    assertThat(first).containsExactly(HANDLED);
    feed.append(1);
    next.run();
    assertThat(next.ask(4)).containsExactly(HANDLED);
    assertThat(next.ask(2)).singleElement().isInstanceOf(Parked.class);
  }

  @Test
  void saysHowFarItIsBehindWhilePaused() {
    TestInstance instance = start();
    store.setPaused(true);
    instance.pass(SECOND);
    feed.append(4);
    List<HandledAnswer> answers = instance.ask(3);
    instance.pass(SECOND);
    assertThat(answers).containsExactly(new Behind(State.PAUSED, null, new Lag(4, false, SECOND)));
    store.setPaused(false);
    instance.pass(SECOND);
    assertThat(answers).last().isEqualTo(HANDLED);
  }

  @Test
  void doesNotWaitForAnEventThatIsNeverDelivered() {
    feed.append(1);
    feed.delete(1);
    TestInstance instance = start();
    List<HandledAnswer> answers = instance.ask(1);
    instance.pass(SECOND);
    assertThat(answers).containsExactly(HANDLED);
  }

  @Test
  void waitsAgainAfterAReset() {
    feed.append(3);
    TestInstance instance = start();
    assertThat(instance.ask(3)).containsExactly(HANDLED);
    instance.holdCalls();
    store.reset();
    instance.pass(SECOND);
    List<HandledAnswer> again = instance.ask(3);
    instance.pass(SECOND);
    assertThat(again).hasSize(1).first().isInstanceOf(Behind.class);
    instance.release();
    assertThat(again).last().isEqualTo(HANDLED);
  }

  /** The result of a look that began before the reset does not count. */
  @Test
  void doesNotMistakeAnEventFromBeforeAResetForAHandledOne() {
    feed.append(3);
    start().stop();
    TestInstance instance = start();
    instance.holdCalls();
    CompletableFuture<Void> looking = feed.delayLook();
    List<HandledAnswer> answers = instance.ask(2);
    instance.pass(Duration.ofMillis(500));
    store.reset();
    instance.pass(SECOND);
    looking.complete(null);
    instance.run();
    assertThat(answers).doesNotContain(HANDLED);
    instance.release();
    assertThat(answers).last().isEqualTo(HANDLED);
  }

  /** The instance has read its definition before the reset, and gets it after the question. */
  @Test
  void doesNotAnswerAsOfBeforeAResetThatTheCallerKnows() {
    feed.append(3);
    start().stop();
    CompletableFuture<Void> reading = store.delayAnswer(Operation.READ);
    TestInstance instance = start();
    instance.holdCalls();
    store.reset();
    AwaitedEvents events = new AwaitedEvents("s", 2, 2, 0, store.generation());
    List<HandledAnswer> answers = instance.ask(events);
    reading.complete(null);
    instance.pass(TestInstance.WAIT_TIME);
    assertThat(answers).doesNotContain(HANDLED);
    List<HandledAnswer> again = instance.ask(events);
    assertThat(again).doesNotContain(HANDLED);
    instance.release();
    assertThat(again).last().isEqualTo(HANDLED);
  }

  /** The caller asks again and again, but no question would outlast a read. */
  @Test
  void answersAlthoughTheReadAheadTakesLongerThanTheQuestionWaits() {
    feed.append(3);
    start().stop();
    TestInstance instance = start();
    CompletableFuture<Void> looking = feed.delayLook();
    List<HandledAnswer> answers = instance.ask(2);
    instance.pass(TestInstance.WAIT_TIME.plus(SECOND));
    looking.complete(null);
    instance.run();
    assertThat(answers).containsExactly(HANDLED);
  }

  @Test
  void answersNobodyWhoWaitsNoLonger() {
    TestInstance instance = start();
    instance.holdCalls();
    feed.append(1);
    List<HandledAnswer> answers = instance.ask(1);
    instance.pass(TestInstance.WAIT_TIME);
    int given = answers.size();
    instance.release();
    assertThat(answers).hasSize(given).doesNotContain(HANDLED);
  }

  @Test
  void keepsQuestionsThatComeBeforeItReads() {
    feed.append(1);
    CompletableFuture<Void> taking = store.delay(Operation.TAKE);
    TestInstance instance = start();
    List<HandledAnswer> answers = instance.ask(1);
    instance.pass(SECOND);
    taking.complete(null);
    instance.run();
    assertThat(answers).containsExactly(HANDLED);
  }

  @Test
  void looksOnceForAllWhoWait() {
    TestInstance instance = start();
    instance.holdCalls();
    feed.append(100);
    for (int version = 1; version <= 100; version++) {
      assertThat(instance.ask(version)).isEmpty();
    }
    instance.pass(TestInstance.WAIT_TIME);
    assertThat(feed.looks()).isEqualTo(1);
  }
}
