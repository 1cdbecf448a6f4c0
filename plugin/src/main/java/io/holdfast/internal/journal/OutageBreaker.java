// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.FailureKind;
import io.holdfast.internal.settings.Section;
import io.holdfast.serialization.SerializationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.pattern.CircuitBreaker;
import scala.concurrent.ExecutionContext;
import scala.jdk.javaapi.DurationConverters;

/**
 * A circuit breaker that does not count the failures of a single id: an invalid id, damaged rows,
 * or a snapshot that its serializer cannot read. Pekko's own would count them, and a few actors
 * that restart with a backoff would then stop all others. Thread-safe.
 */
public final class OutageBreaker {
  private final CircuitBreaker breaker;

  /**
   * @param section a plugin's section {@code circuit-breaker}
   */
  public OutageBreaker(Section section, Scheduler scheduler) {
    this.breaker = configured(section, scheduler);
  }

  static CircuitBreaker configured(Section section, Scheduler scheduler) {
    return new CircuitBreaker(
        scheduler,
        section.integer("max-failures", 1, Integer.MAX_VALUE),
        DurationConverters.toScala(section.positiveTime("call-timeout")),
        DurationConverters.toScala(section.positiveTime("reset-timeout")),
        ExecutionContext.parasitic$.MODULE$);
  }

  /** Makes the call unless the breaker is open, and fails it after the breaker's timeout. */
  public <T> CompletionStage<T> guarded(Supplier<CompletionStage<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    breaker
        .withCircuitBreaker(() -> ScalaFutures.of(withOnlyOutages(call)))
        .onComplete(
            outcome ->
                outcome.fold(
                    result::completeExceptionally,
                    made -> made.whenComplete((value, e) -> Stages.complete(result, value, e))),
            ExecutionContext.parasitic$.MODULE$);
    return result;
  }

  /** The outer stage fails for an outage, and the inner one for any other reason. */
  private static <T> CompletionStage<CompletionStage<T>> withOnlyOutages(
      Supplier<CompletionStage<T>> call) {
    CompletionStage<T> made = completedFuture(call).thenCompose(Supplier::get);
    return made.thenApply(value -> made)
        .exceptionallyCompose(
            failure -> concernsOneId(failure) ? completedFuture(made) : failedFuture(failure));
  }

  private static boolean concernsOneId(Throwable failure) {
    return Stages.unwrap(failure) instanceof SerializationException
        || FailureKind.of(failure).isFinal();
  }
}
