// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.eventstore.subscription.NotHandledException.Reason;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.LoopActor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.jspecify.annotations.Nullable;

/**
 * The calls of {@code awaitHandled} on this node that wait for one subscription.
 *
 * <p>A query or its answer can be lost, and an instance that moves loses the queries that it has.
 * So each call asks again after an interval, and immediately when the instance has moved.
 */
final class WaitingCalls {
  static final Duration INTERVAL = Duration.ofSeconds(2);

  interface Sender {
    /** Asks an instance, if its node is known. The answer comes to {@link #answered}. */
    void ask(int instance, long callId, AwaitedEvents events, Duration waitTime);
  }

  /** Its result completes when the events are handled, or fails with a NotHandledException. */
  record Call(AwaitedEvents events, Duration timeout, CompletableFuture<Void> result)
      implements LoopActor.Message, NoSerializationVerificationNeeded {}

  private static final class Waiting {
    final Call call;
    EventLoop.Timer deadline = () -> {};
    EventLoop.Timer nextQuery = () -> {};
    HandledAnswer.@Nullable Behind lastReport;

    Waiting(Call call) {
      this.call = call;
    }
  }

  private final String subscription;
  private final EventLoop loop;
  private final Sender sender;
  private final Map<Long, Waiting> calls = new HashMap<>();
  private int instances;
  private long lastCallId;

  WaitingCalls(String subscription, int instances, EventLoop loop, Sender sender) {
    this.subscription = subscription;
    this.instances = instances;
    this.loop = loop;
    this.sender = sender;
  }

  void add(Call call) {
    long callId = ++lastCallId;
    Waiting added = new Waiting(call);
    calls.put(callId, added);
    // A timer of its own: the pauses between queries are all a little late, and that adds up.
    added.deadline = loop.after(call.timeout(), () -> expire(callId, added));
    ask(callId, added);
  }

  private void expire(long callId, Waiting waiting) {
    remove(callId, waiting);
    waiting.call.result().completeExceptionally(timedOut(waiting));
  }

  private void ask(long callId, Waiting waiting) {
    Call call = waiting.call;
    Duration waitTime = call.timeout().compareTo(INTERVAL) < 0 ? call.timeout() : INTERVAL;
    sender.ask(instanceOf(waiting), callId, call.events(), waitTime);
    waiting.nextQuery = loop.after(INTERVAL, () -> ask(callId, waiting));
  }

  private void remove(long callId, Waiting waiting) {
    calls.remove(callId);
    waiting.deadline.cancel();
    waiting.nextQuery.cancel();
  }

  /** An instance runs on another node now. */
  void moved(int instance) {
    calls.forEach((callId, waiting) -> {
      if (instanceOf(waiting) == instance) {
        sender.ask(instance, callId, waiting.call.events(), INTERVAL);
      }
    });
  }

  /** Other instances have the streams now. */
  void rescaled(int newInstances) {
    instances = newInstances;
    calls.forEach((callId, waiting) ->
        sender.ask(instanceOf(waiting), callId, waiting.call.events(), INTERVAL));
  }

  private int instanceOf(Waiting waiting) {
    return InstanceSlices.instanceOf(waiting.call.events().streamId(), instances);
  }

  /** An instance has answered a query, perhaps one that nobody asks any more. */
  void answered(long callId, HandledAnswer answer) {
    Waiting waiting = calls.get(callId);
    if (waiting == null) {
      return;
    }
    if (answer instanceof HandledAnswer.Behind report) {
      waiting.lastReport = report;
      return;
    }
    remove(callId, waiting);
    if (answer instanceof HandledAnswer.Parked parked) {
      waiting.call.result().completeExceptionally(parked(waiting.call.events(), parked));
    } else {
      waiting.call.result().complete(null);
    }
  }

  private NotHandledException parked(AwaitedEvents events, HandledAnswer.Parked parked) {
    return new NotHandledException(
        Reason.PARKED,
        events.streamId(),
        parked.version(),
        "subscription '%s' has parked event %s of stream '%s'; correct the handler, and call replayParked: %s"
            .formatted(subscription, parked.version(), events.streamId(), parked.error()),
        null);
  }

  private NotHandledException timedOut(Waiting waiting) {
    HandledAnswer.Behind report = waiting.lastReport;
    return timedOut(
        subscription,
        waiting.call.events(),
        waiting.call.timeout(),
        report == null ? State.UNKNOWN : report.state(),
        report == null ? null : report.lag(),
        "instance %s %s"
            .formatted(instanceOf(waiting), report == null ? "gave no answer" : text(report)));
  }

  static String text(HandledAnswer.Behind report) {
    Lag lag = report.lag();
    return "is %s%s%s"
        .formatted(
            report.state(),
            lag == null
                ? ""
                : String.format(
                    Locale.ROOT,
                    ", with %s%,d events ahead, the first %,d ms old",
                    lag.atLeast() ? "at least " : "",
                    lag.events(),
                    lag.time().toMillis()),
            report.error() == null ? "" : ": " + report.error());
  }

  static NotHandledException timedOut(
      String subscription,
      AwaitedEvents events,
      Duration timeout,
      State state,
      @Nullable Lag lag,
      String details) {
    return new NotHandledException(
        events.streamId(),
        events.toVersion(),
        state,
        lag,
        String.format(
            Locale.ROOT,
            "subscription '%s' has not handled event %d of stream '%s' within %,d ms: %s",
            subscription,
            events.toVersion(),
            events.streamId(),
            timeout.toMillis(),
            details));
  }
}
