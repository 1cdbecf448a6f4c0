// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.query.QueryUnavailableException;
import io.holdfast.serialization.SerializationException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.http.scaladsl.model.ExceptionWithErrorInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps failures of the event store to HTTP. Its four outcomes stay distinct. */
public final class Failures {
  private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

  private static final Pattern CAUSE =
      Pattern.compile(
          "(cannot be (?:read|stored|serialized)(?: as JSON)?)(?: as \\S+)?: .*", Pattern.DOTALL);

  private Failures() {}

  /**
   * Converts a failure to a problem. An unexpected failure is logged and answered with status 500.
   */
  public static Problem problem(Throwable thrown) {
    Throwable failure = Stages.unwrap(thrown);
    if (failure instanceof Problem problem) {
      return problem;
    } else if (failure instanceof StorageException) {
      return problem(new QueryUnavailableException(String.valueOf(failure.getMessage()), failure));
    } else if (isDamage(failure)) {
      return damaged(failure);
    } else if (failure instanceof UnreadableEventException event) {
      return unreadable(event);
    } else if (failure instanceof EventStoreException known) {
      return ofStore(known);
    } else if (failure instanceof QueryUnavailableException
        || (failure instanceof DriverException && !(failure instanceof QueryValidationException))) {
      LOG.debug("Cassandra did not answer", failure);
      return unavailable();
    } else if (failure instanceof SerializationException unreadable) {
      return unreadable(unreadable);
    } else if (failure instanceof EntityStreamSizeException size) {
      return tooLarge(size.limit());
    } else if (failure instanceof EntityStreamException) {
      return Problem.badRequest("the body cannot be read: " + failure.getMessage());
    } else if (failure instanceof ExceptionWithErrorInfo illegal) {
      return Problem.badRequest(illegal.info().formatPretty());
    } else if (failure instanceof TimeoutException) {
      return unknown("no answer in time");
    }
    LOG.error("A request failed", failure);
    return Problem.of(
        500, "internal", "an error that should not be; the node's log has more about it");
  }

  /** Whether stored events cannot be read, and a retry would fail in the same way. */
  static boolean isLasting(Throwable thrown) {
    Throwable failure = Stages.unwrap(thrown);
    return isDamage(failure) || failure instanceof UnreadableEventException;
  }

  private static boolean isDamage(Throwable failure) {
    return failure instanceof DamagedDataException
        || (failure instanceof QueryUnavailableException query && query.isDamage());
  }

  private static Problem damaged(Throwable failure) {
    LOG.warn("Stored data is damaged: {}", failure.getMessage());
    Problem problem = Problem.rejected(500, "damaged-data", String.valueOf(failure.getMessage()));
    return failure instanceof DamagedDataException damage && !damage.streamId().equals("*")
        ? problem.with("streamId", damage.streamId())
        : problem;
  }

  private static Problem unreadable(UnreadableEventException event) {
    Problem problem =
        Problem.of(422, "unreadable-event", withoutCause(event) + "; to skip it, read on after it")
            .with("streamId", event.streamId())
            .with("version", event.version());
    return event.offset().map(after -> problem.with("offset", after.toString())).orElse(problem);
  }

  static Problem tooLarge(long limit) {
    return Problem.rejected(
            413,
            "body-too-large",
            String.format(Locale.ROOT, "the body has more than %,d bytes; send it in parts", limit))
        .with("limit", limit);
  }

  public static Problem slowBody(String detail) {
    return Problem.rejected(408, "slow-body", detail);
  }

  /** The problem of a body with an unsupported type or encoding. */
  public static Problem unsupported(String detail, String value) {
    return Problem.rejected(415, "unsupported-media-type", detail).with("value", value);
  }

  public static Problem unavailable() {
    return Problem.of(
            503,
            "unavailable",
            "Cassandra or the node that has the stream does not answer; nothing is stored")
        .retryAfter(1);
  }

  /**
   * The problem of a request that may have been carried out.
   *
   * @param reason why this is not known
   */
  static Problem unknown(String reason) {
    return Problem.of(
        504,
        "unknown-outcome",
        reason + "; events may be stored: retry the request with the same event ids");
  }

  /** The failure of a change that is no append, and that can be retried. */
  static <T> CompletionStage<T> ofChange(Throwable failure) {
    return CompletableFuture.failedFuture(
        Stages.unwrap(failure) instanceof UnknownOutcomeException
            ? Problem.of(
                504, "unknown-outcome", "the change may have been made; you can safely retry it")
            : failure);
  }

  /** The problem of an event that was stored and cannot be read. */
  public static Problem unreadable(SerializationException failure) {
    return Problem.of(422, "unreadable-event", withoutCause(failure));
  }

  /** The message without its end, which may name classes of this program. */
  private static String withoutCause(Throwable failure) {
    return CAUSE.matcher(String.valueOf(failure.getMessage())).replaceFirst("$1");
  }

  private static Problem ofStore(EventStoreException failure) {
    String detail = withoutCause(failure);
    AppendOutcome outcome = AppendOutcome.of(failure);
    if (outcome instanceof AppendOutcome.Conflict conflict) {
      return conflict(409, conflict.exception());
    } else if (failure instanceof StreamClosedException) {
      return Problem.rejected(409, "stream-closed", detail);
    } else if (failure.getCause() instanceof ExpiredOffsetException) {
      return Problem.rejected(410, "expired-offset", detail);
    } else if (outcome instanceof AppendOutcome.Rejected) {
      return Problem.rejected(400, "rejected", detail);
    } else if (outcome instanceof AppendOutcome.Overloaded) {
      return Problem.of(429, "overloaded", detail).retryAfter(1);
    }
    LOG.debug("The event store did not answer", failure);
    return outcome instanceof AppendOutcome.Unavailable
        ? unavailable()
        : unknown("the event store gave no certain answer");
  }

  /**
   * The problem of a conflict.
   *
   * @param status 412 if the request had a precondition, otherwise 409
   */
  static Problem conflict(int status, ConcurrencyException failure) {
    Problem problem = Problem.of(status, "conflict", String.valueOf(failure.getMessage()));
    for (Map.Entry<String, JsonNode> version : versions(failure).properties()) {
      problem = problem.with(version.getKey(), version.getValue());
    }
    return problem;
  }

  /** The stream that does not fit, and its versions. */
  public static ObjectNode versions(ConcurrencyException failure) {
    ObjectNode json =
        ApiJson.MAPPER
            .createObjectNode()
            .put("streamId", failure.streamId())
            .put("actualVersion", failure.actualVersion());
    return failure.expectedVersion() < 0
        ? json
        : json.put("expectedVersion", failure.expectedVersion());
  }
}
