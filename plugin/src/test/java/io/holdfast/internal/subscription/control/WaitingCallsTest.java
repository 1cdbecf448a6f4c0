// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.ManualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Calls of {@code awaitHandled} whose questions and answers may get lost. */
class WaitingCallsTest {
  private record Asked(int instance, long number) {}

  private final ManualLoop loop = new ManualLoop();
  private final List<Asked> asked = new ArrayList<>();
  private final WaitingCalls calls =
      new WaitingCalls(
          "orders",
          8,
          loop,
          (instance, number, events, waitTime) -> asked.add(new Asked(instance, number)));

  private static String streamOf(int instance) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "Order|" + i)
        .filter(stream -> InstanceSlices.instanceOf(stream, 8) == instance)
        .findFirst()
        .orElseThrow();
  }

  private CompletableFuture<Void> call(int instance, Duration timeout) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    calls.add(
        new WaitingCalls.Call(new AwaitedEvents(streamOf(instance), 8, 9, 0), timeout, result));
    return result;
  }

  private static NotHandledException failure(CompletableFuture<Void> call) {
    assertThat(call).isCompletedExceptionally();
    return (NotHandledException) call.handle((done, failure) -> failure).join();
  }

  @Test
  void askAgainUntilThereIsAnAnswer() {
    CompletableFuture<Void> call = call(3, Duration.ofSeconds(60));
    loop.pass(WaitingCalls.INTERVAL.multipliedBy(2));
    assertThat(asked).containsExactly(new Asked(3, 1), new Asked(3, 1), new Asked(3, 1));
    calls.answered(1, new HandledAnswer.Handled());
    assertThat(call).isCompleted();
    calls.answered(1, new HandledAnswer.Handled());
    loop.pass(Duration.ofSeconds(60));
    assertThat(asked).hasSize(3);
  }

  @Test
  void askAgainWhenTheInstanceHasMoved() {
    List<CompletableFuture<Void>> waiting =
        List.of(call(3, Duration.ofSeconds(60)), call(4, Duration.ofSeconds(60)));
    calls.moved(4);
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    assertThat(asked).containsExactly(new Asked(3, 1), new Asked(4, 2), new Asked(4, 2));
  }

  @Test
  void failInTimeAndSayHowFarTheInstanceIsBehind() {
    CompletableFuture<Void> call = call(3, Duration.ofSeconds(5));
    Lag lag = new Lag(1_203, true, Duration.ofSeconds(12));
    calls.answered(1, new HandledAnswer.Behind(State.RUNNING, null, null));
    calls.answered(1, new HandledAnswer.Behind(State.RETRYING, "no table", lag));
    loop.pass(Duration.ofMillis(4_999));
    assertThat(call).isNotDone();
    loop.pass(Duration.ofMillis(1));
    NotHandledException timedOut = failure(call);
    assertThat(timedOut.reason()).isEqualTo(Reason.TIMED_OUT);
    assertThat(timedOut.state()).isEqualTo(State.RETRYING);
    assertThat(timedOut.lag()).contains(lag);
    assertThat(timedOut)
        .hasMessage(
            "subscription 'orders' has not handled event 9 of stream '%s' within 5,000 ms:"
                + " instance 3 is RETRYING, with at least 1,203 events ahead, the first 12,000 ms"
                + " old: no table",
            streamOf(3));
  }

  @Test
  void failInTimeAlthoughEachTimerIsLate() {
    Duration late = Duration.ofMillis(20);
    loop.delayTimers(late);
    CompletableFuture<Void> call = call(3, Duration.ofMinutes(10));
    loop.pass(Duration.ofMinutes(10).plus(late));
    assertThat(failure(call).reason()).isEqualTo(Reason.TIMED_OUT);
    int questions = asked.size();
    loop.pass(Duration.ofMinutes(1));
    assertThat(asked).hasSize(questions);
  }

  @Test
  void sayThatNoInstanceAnswers() {
    CompletableFuture<Void> call = call(3, Duration.ofMillis(10));
    loop.pass(Duration.ofMillis(10));
    assertThat(failure(call)).hasMessageContaining("instance 3 gave no answer");
    assertThat(failure(call).state()).isEqualTo(State.UNKNOWN);
    assertThat(failure(call).lag()).isEmpty();
  }

  @Test
  void failAtAParkedEvent() {
    CompletableFuture<Void> call = call(3, Duration.ofSeconds(60));
    calls.answered(1, new HandledAnswer.Parked(8, "no table"));
    assertThat(failure(call).reason()).isEqualTo(Reason.PARKED);
    assertThat(failure(call).version()).isEqualTo(8);
    assertThat(failure(call)).hasMessageContainingAll("event 8", "replayParked", "no table");
  }
}
