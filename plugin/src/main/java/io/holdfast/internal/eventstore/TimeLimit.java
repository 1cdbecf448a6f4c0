// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.Refusals.checked;

import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.Clocks;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The time that a view of the store gives to each call.
 *
 * @param limit {@code null} if only the settings limit a call
 */
record TimeLimit(Clocks clocks, @Nullable Duration limit) {
  /** The answer to a query, which changes nothing. */
  <T> CompletionStage<T> answered(String streamId, Supplier<CompletionStage<T>> question) {
    return limited(streamId, checked(question), UnavailableException::new);
  }

  /** Fails a stage that is not complete in time, with {@code late(streamId, message)}. */
  <T> CompletionStage<T> limited(
      String streamId,
      CompletionStage<T> stage,
      BiFunction<String, String, EventStoreException> late) {
    if (limit != null) {
      long limitMillis = TimeUnit.MILLISECONDS.convert(limit);
      clocks.onTimeout(
          stage,
          limit,
          () -> {
            String message =
                String.format(
                    Locale.ROOT, "stream '%s' gave no answer within %,d ms", streamId, limitMillis);
            stage.toCompletableFuture().completeExceptionally(late.apply(streamId, message));
          });
    }
    return stage;
  }
}
