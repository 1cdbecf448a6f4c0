// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.calls;

import static io.holdfast.internal.eventstore.calls.Refusals.checked;

import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.async.Clocks;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of each call, as {@code EventStore.withTimeout} sets it.
 *
 * @param limit {@code null} if only the settings limit a call
 */
public record TimeLimit(Clocks clocks, @Nullable Duration limit) {
  /** Runs a query. It changes nothing, so a timeout means "unavailable", not "unknown". */
  public <T> CompletionStage<T> answered(String streamId, Supplier<CompletionStage<T>> query) {
    CompletionStage<T> answerOrRejection = checked(query);
    return limited(streamId, answerOrRejection, UnavailableException::new);
  }

  /** Fails a stage that is not complete in time, with {@code error(streamId, message)}. */
  public <T> CompletionStage<T> limited(
      String streamId,
      CompletionStage<T> stage,
      BiFunction<String, String, EventStoreException> error) {
    if (limit != null) {
      long limitMillis = TimeUnit.MILLISECONDS.convert(limit);
      clocks.onTimeout(
          stage,
          limit,
          () -> {
            String message =
                String.format(
                    Locale.ROOT, "stream '%s' gave no answer within %,d ms", streamId, limitMillis);
            stage.toCompletableFuture().completeExceptionally(error.apply(streamId, message));
          });
    }
    return stage;
  }
}
