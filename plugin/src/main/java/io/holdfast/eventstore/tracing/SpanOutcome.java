// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.tracing;

import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.EventStoreException;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;

/** The outcome of an operation, as an attribute of its span. */
enum SpanOutcome {
  SUCCESS("success", false),
  APPENDED("appended", false),
  ALREADY_APPENDED("already_appended", false),
  CONFLICT("conflict", false),
  REJECTED("rejected", false),
  OVERLOADED("overloaded", true),
  UNAVAILABLE("unavailable", true),
  UNKNOWN("unknown", true),
  /** The source was cancelled before its end. */
  CANCELLED("cancelled", false),
  /** The exception is not one of the event store's, which means a defect. */
  FAILED("failed", true);

  private final String text;
  private final boolean error;

  SpanOutcome(String text, boolean error) {
    this.text = text;
    this.error = error;
  }

  private static SpanOutcome of(AppendOutcome outcome) {
    return switch (outcome) {
      case AppendOutcome.Appended _ -> APPENDED;
      case AppendOutcome.AlreadyAppended _ -> ALREADY_APPENDED;
      case AppendOutcome.Conflict _ -> CONFLICT;
      case AppendOutcome.Rejected _ -> REJECTED;
      case AppendOutcome.Overloaded _ -> OVERLOADED;
      case AppendOutcome.Unavailable _ -> UNAVAILABLE;
      case AppendOutcome.Unknown _ -> UNKNOWN;
    };
  }

  private static SpanOutcome of(Throwable failure) {
    return failure instanceof EventStoreException known ? of(AppendOutcome.of(known)) : FAILED;
  }

  /** Adds this outcome to a span. */
  void describe(Span span) {
    span.setAttribute(SpanAttributes.OUTCOME, text);
  }

  /**
   * Adds the outcome of a failed operation to its span. The span gets the status of an error only
   * if the outcome is one.
   */
  static void describeFailure(Span span, Throwable failure) {
    SpanOutcome outcome = of(failure);
    outcome.describe(span);
    if (outcome.error) {
      span.setAttribute(SpanAttributes.ERROR_TYPE, failure.getClass().getName());
      span.setStatus(StatusCode.ERROR, String.valueOf(failure.getMessage()));
    }
  }
}
