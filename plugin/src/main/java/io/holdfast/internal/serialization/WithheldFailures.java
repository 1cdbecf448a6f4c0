// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import com.fasterxml.jackson.databind.JsonMappingException;
import io.holdfast.serialization.SerializationException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes failures without their messages, which may quote the payload of a subject. A message in
 * a log or a table would outlast the subject's erasure. A description has only names from code:
 * classes, fields, and the places of the throws.
 *
 * <p>A {@linkplain SerializationException#summary summary} is kept.
 */
public final class WithheldFailures {
  private static final String EXPLANATION =
      "messages are withheld, because they may quote a subject's data";
  private static final int MAX_CAUSES = 5;
  private static final List<String> LIBRARIES =
      List.of(
          "java.",
          "jdk.",
          "sun.",
          "scala.",
          "com.fasterxml.",
          "tools.jackson.",
          "io.holdfast.internal.");

  private WithheldFailures() {}

  /**
   * Returns the result of a call that gets a subject's payload.
   *
   * @throws SerializationException without a cause, in place of what the call throws
   */
  public static <T> T call(Callable<T> call) {
    try {
      return ErrorsAsExceptions.call(call);
    } catch (Exception e) { // a serializer may throw any exception
      throw replace(e);
    }
  }

  /** An exception that has the description of a failure, and no cause. */
  public static SerializationException replace(Throwable failure) {
    return SerializationException.withSummary(summary(failure), EXPLANATION, null);
  }

  /** The description of a failure and its causes. Never throws. */
  public static String describe(Throwable failure) {
    return summary(failure) + ": " + EXPLANATION;
  }

  private static String summary(Throwable failure) {
    try {
      StringJoiner text = new StringJoiner(", caused by ");
      Throwable next = failure;
      for (int i = 0; next != null && i <= MAX_CAUSES; i++, next = next.getCause()) {
        Optional<String> summary =
            next instanceof SerializationException known ? known.summary() : Optional.empty();
        text.add(
            summary.orElse(next.getClass().getName() + sqlState(next) + field(next) + place(next)));
      }
      return text.toString();
    } catch (RuntimeException | StackOverflowError e) { // an exception may override its methods
      return failure.getClass().getName();
    }
  }

  private static String sqlState(Throwable failure) {
    return failure instanceof SQLException sql
            && String.valueOf(sql.getSQLState()).matches("[0-9A-Z]{5}")
        ? " with SQLState " + sql.getSQLState()
        : "";
  }

  private static String place(Throwable failure) {
    return failure instanceof JsonMappingException
        ? ""
        : Arrays.stream(failure.getStackTrace())
            .filter(frame -> LIBRARIES.stream().noneMatch(frame.getClassName()::startsWith))
            .findFirst()
            .map(frame -> " at " + frame)
            .orElse("");
  }

  /** The last field in Jackson's path that a class declares. Other names, as in maps, are data. */
  private static String field(Throwable failure) {
    String field = "";
    if (failure instanceof JsonMappingException json) {
      for (JsonMappingException.Reference step : json.getPath()) {
        if (declares(step.getFrom(), step.getFieldName())) {
          field = " in field '%s'".formatted(step.getFieldName());
        }
      }
    }
    return field;
  }

  private static boolean declares(@Nullable Object owner, @Nullable String name) {
    if (owner == null) {
      return false;
    }
    Class<?> type = owner instanceof Class<?> given ? given : owner.getClass();
    return Stream.of(type.getDeclaredFields()).anyMatch(field -> field.getName().equals(name));
  }
}
