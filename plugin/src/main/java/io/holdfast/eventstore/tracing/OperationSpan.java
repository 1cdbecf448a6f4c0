// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.tracing;

import io.holdfast.internal.async.ReplyFuture;
import io.holdfast.internal.async.Stages;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.context.Context;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Runs an asynchronous operation within its own span. */
final class OperationSpan {
  private OperationSpan() {}

  /**
   * Starts the span and the operation, and ends the span before the stage completes. The span is
   * current only on the caller's thread, while the operation is being started.
   *
   * @param operation receives the context that contains the span
   * @param describe adds the result of the operation to the span
   * @return fails with the operation's own exception, unwrapped
   */
  static <T> CompletionStage<T> traced(
      SpanBuilder builder,
      Context parent,
      Function<Context, CompletionStage<T>> operation,
      BiConsumer<T, Span> describe) {
    Span span = builder.setParent(parent).startSpan();
    Context context = parent.with(span);
    CompletionStage<T> started;
    try {
      started = context.wrapSupplier(() -> operation.apply(context)).get();
    } catch (RuntimeException | Error e) {
      SpanOutcome.describeFailure(span, e);
      span.end();
      throw e;
    }
    CompletableFuture<T> result = new ReplyFuture<>();
    started.whenComplete((value, failure) -> {
      Throwable cause = failure == null ? null : Stages.unwrap(failure);
      try {
        if (cause == null) {
          describe.accept(value, span);
        } else {
          SpanOutcome.describeFailure(span, cause);
        }
        span.end();
      } finally {
        Stages.complete(result, value, cause);
      }
    });
    return result;
  }
}
