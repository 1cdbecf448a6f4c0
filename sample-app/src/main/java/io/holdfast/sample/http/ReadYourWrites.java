// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import io.holdfast.console.internal.http.Failures;
import io.holdfast.console.internal.http.Problem;
import io.holdfast.console.internal.http.StreamRoutes;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.NotHandledException;
import io.holdfast.sample.common.Stages;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Lets a request for a read model wait until the read model has certain events. The header {@code
 * Prefer: wait=10} of <a href="https://www.rfc-editor.org/rfc/rfc7240">RFC 7240</a> says for how
 * many seconds.
 */
final class ReadYourWrites {
  private static final int DEFAULT_SECONDS = 5;

  /** Less than the server's request-timeout. */
  private static final int MAX_SECONDS = 30;

  private static final Pattern WAIT =
      Pattern.compile(
          "(?:^|,)\\s*wait\\s*=\\s*\"?([1-9]\\d{0,8})\"?\\s*(?:[,;]|$)", Pattern.CASE_INSENSITIVE);

  private ReadYourWrites() {}

  /** The seconds that a request prefers to wait; empty if it says nothing, or nothing valid. */
  static OptionalInt preferredSeconds(HttpRequest request) {
    Matcher wait = WAIT.matcher(StreamRoutes.header(request, "Prefer").orElse(""));
    return wait.find()
        ? OptionalInt.of(Math.min(Integer.parseInt(wait.group(1)), MAX_SECONDS))
        : OptionalInt.empty();
  }

  /**
   * Waits for the events, and then reads.
   *
   * @param await waits for at most the given time, as a {@link
   *     io.holdfast.eventstore.subscription.DurableSubscription} does
   */
  static CompletionStage<HttpResponse> read(
      HttpRequest request,
      Function<Duration, CompletionStage<Void>> await,
      Supplier<CompletionStage<HttpResponse>> read) {
    OptionalInt preferred = preferredSeconds(request);
    return await
        .apply(Duration.ofSeconds(preferred.orElse(DEFAULT_SECONDS)))
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                Stages.unwrap(failure) instanceof NotHandledException late
                    ? problem(late)
                    : failure))
        .thenCompose(handled -> read.get())
        .thenApply(response ->
            preferred.isEmpty()
                ? response
                : response.addHeader(
                    RawHeader.create("Preference-Applied", "wait=" + preferred.getAsInt())));
  }

  private static Problem problem(NotHandledException late) {
    return switch (late.reason()) {
      case TIMED_OUT -> {
        Problem behind =
            Problem.of(
                    503,
                    "read-model-behind",
                    "the events are stored, but the read model does not have them yet; read again, or let the request wait for up to %s s with the header Prefer: wait=%s"
                        .formatted(MAX_SECONDS, MAX_SECONDS))
                .retryAfter(1)
                .with("state", late.state().name());
        yield late.lag().map(lag -> behind.with("eventsBehind", lag.events())).orElse(behind);
      }
      case PARKED ->
          Problem.rejected(
                  422,
                  "parked-event",
                  "the read model lacks an event that its subscription could not handle and has parked")
              .with("streamId", late.streamId())
              .with("version", late.version());
      case NOT_STORED ->
          Problem.notFound("the stream has no event with this version yet")
              .with("value", late.version());
      case TOO_MANY_CALLS ->
          Problem.of(429, "overloaded", "too many requests wait for the read model").retryAfter(1);
      case UNAVAILABLE ->
          late.getCause() instanceof RejectedException refused
              ? Failures.problem(refused)
              : Failures.unavailable();
    };
  }
}
