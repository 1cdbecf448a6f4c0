// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.writing;

import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.attempt.Call;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The retry loop of one write: it resends a request to a stream until the outcome is certain or the
 * time is up. The request must be idempotent. {@link #onReply} decides after each attempt.
 *
 * <p>For example, "unavailable" as the first reply is final: nothing was stored. But if attempt 1
 * times out and attempt 2 gets "unavailable", attempt 1 may still be stored. So the retries
 * continue until a reply such as "appended" or "conflict" covers both attempts. If none comes, the
 * outcome is "unknown".
 *
 * <p>No retry starts after {@link RetryWindow#timeout}. A caller that has set its own timeout gets
 * its answer at that moment. Any other caller also waits for the reply to the last attempt.
 */
final class RetryUntilCertain<R extends StreamReply> {
  private static final String NOT_REACHED =
      "the request was not sent, because this node has not reached the cluster's streams ";

  /** The final reply, and the call's record of earlier attempts that may have taken effect. */
  record Answer<R>(R reply, Call call) {}

  @FunctionalInterface
  interface Request<R> {
    CompletionStage<R> send(Call call, boolean isRetry);
  }

  private final String streamId;
  private final Request<R> request;
  private final Function<StreamReply.Unknown, R> unknown;
  private final RetryWindow window;
  private final Clocks clocks;
  private final Moment began;
  private final Call call = new Call();
  private final CompletableFuture<Answer<R>> result = new CompletableFuture<>();

  private RetryUntilCertain(
      String streamId,
      Request<R> request,
      Function<StreamReply.Unknown, R> unknown,
      RetryWindow window) {
    this.streamId = streamId;
    this.request = request;
    this.unknown = unknown;
    this.window = window;
    this.clocks = window.clocks();
    this.began = clocks.now();
  }

  /**
   * Waits for a slot in the node's queue of calls, and makes attempts in the remaining time.
   *
   * @param bytes the size of the request's events
   * @param unknown converts an unknown outcome to an answer
   * @param unsent converts a refusal to an answer, for a request that was never sent
   */
  static <R extends StreamReply> CompletionStage<Answer<R>> ask(
      String streamId,
      long bytes,
      Request<R> request,
      Function<StreamReply.Unknown, R> unknown,
      Function<StreamReply.ToAny, R> unsent,
      RetryWindow window) {
    Moment called = window.clocks().now();
    Supplier<CompletionStage<Answer<R>>> inTurn =
        () -> {
          RetryWindow remaining = window.since(called);
          return new RetryUntilCertain<>(streamId, request, unknown, remaining).begin(unsent);
        };
    Function<StreamReply.ToAny, Answer<R>> ifRefused =
        refusal -> new Answer<>(unsent.apply(refusal), new Call());
    return window.streams().calls().run(bytes, window.timeout(), inTurn, ifRefused);
  }

  private CompletionStage<Answer<R>> begin(Function<StreamReply.ToAny, R> unsent) {
    Duration callersLimit = window.limit(); // The caller's own timeout, if any.
    if (callersLimit == null) {
      send(/* attempt= */ 1);
    } else {
      sendInTime(unsent, callersLimit.toMillis());
    }
    return result;
  }

  /**
   * Sends the request as soon as the cluster can be reached, and answers by the timeout at the
   * latest. A request that is still unsent at the timeout is never sent.
   */
  private void sendInTime(Function<StreamReply.ToAny, R> unsent, long limitMillis) {
    CompletableFuture<Void> maySend = window.streams().reachable().toCompletableFuture().copy();
    clocks.onTimeout(
        result,
        window.timeout(),
        () -> {
          String within = String.format(Locale.ROOT, "within %,d ms", limitMillis);
          boolean isUnsent = maySend.cancel(false); // False if the request was sent.
          R late =
              isUnsent
                  ? unsent.apply(new StreamReply.Unavailable(NOT_REACHED + within))
                  : unknown.apply(new StreamReply.Unknown("no answer came " + within));
          call.end(); // No further attempt or commit may start.
          result.complete(new Answer<>(late, call));
        });
    var _ = maySend.thenRun(() -> send(/* attempt= */ 1));
  }

  private void send(int attempt) {
    CompletionStage<R> sent;
    try {
      sent = request.send(call, attempt > 1);
    } catch (RuntimeException e) {
      sent = CompletableFuture.failedFuture(e);
    }
    sent.whenComplete((reply, failure) -> onReply(attempt, reply, failure));
  }

  private void onReply(int attempt, @Nullable R reply, @Nullable Throwable failure) {
    if (call.hasEnded()) {
      return;
    }
    boolean isRefusal =
        reply instanceof StreamReply.Unavailable || reply instanceof StreamReply.Overloaded;
    // The refusal of a retry says nothing about the earlier attempts.
    boolean leavesDoubt = reply instanceof StreamReply.Unknown || (attempt > 1 && isRefusal);
    if (reply instanceof StreamReply.Rejected rejected && call.mayHaveActed()) {
      // The earlier attempt may have reached a node with other limits, which accepted it.
      String reason = "an answer is missing, and now the request is rejected: " + rejected.reason();
      giveUp(new StreamReply.Unknown(reason));
    } else if (reply != null && !leavesDoubt) {
      result.complete(new Answer<>(reply, call));
    } else if (reply instanceof StreamReply.Unavailable refused && refused.isDamage()) {
      // The stream is damaged, so no retry can find out what the earlier attempt did.
      giveUp(new StreamReply.Unknown(refused.reason()));
    } else {
      retryIfUseful(attempt, reply, failure);
    }
  }

  /** Retries after a backoff, unless the time is up or no retry could make the outcome certain. */
  private void retryIfUseful(int attempt, @Nullable R reply, @Nullable Throwable failure) {
    Duration backoff = Backoff.OF_WRITES.jittered(attempt);
    boolean isTimeOver = clocks.remaining(window.timeout(), began).compareTo(backoff) <= 0;
    if (isTimeOver || call.isUntraceable() || window.streams().hasEnded()) {
      giveUp(whyUnknown(reply, failure));
      return;
    }
    clocks.pause(backoff).thenRun(() -> send(attempt + 1));
  }

  private void giveUp(StreamReply.Unknown reason) {
    result.complete(new Answer<>(unknown.apply(reason), call));
  }

  private StreamReply.Unknown whyUnknown(@Nullable R reply, @Nullable Throwable failure) {
    if (reply instanceof StreamReply.Unknown said) {
      return said;
    } else if (reply instanceof StreamReply.Unavailable refused) {
      return new StreamReply.Unknown(
          "an answer is missing, and now the stream is unavailable: " + refused.reason());
    } else if (reply instanceof StreamReply.Overloaded refused) {
      return new StreamReply.Unknown(
          "an answer is missing, and now the stream is overloaded: " + refused.reason());
    }
    Throwable cause = failure == null ? null : Stages.unwrap(failure);
    return new StreamReply.Unknown(
        cause instanceof TimeoutException
            ? "stream '%s' gave no answer in time".formatted(streamId)
            : "stream '%s' gave no answer: %s"
                .formatted(streamId, cause == null ? "no reason" : cause.getMessage()));
  }
}
