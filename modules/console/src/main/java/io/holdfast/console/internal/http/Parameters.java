// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Query;

/** The query parameters of a request. Each may be given once. */
public final class Parameters {
  private static final Instant END_OF_TIMES = Instant.parse("9999-12-31T00:00:00Z");

  private final Map<String, String> values = new HashMap<>();

  /**
   * @throws Problem if a parameter is given twice
   */
  public Parameters(HttpRequest request) {
    Query query = request.getUri().query();
    query
        .toList()
        .forEach(parameter -> {
          if (values.putIfAbsent(parameter.first(), parameter.second()) != null) {
            throw Problem.badRequest("parameter %s twice".formatted(parameter.first()))
                .with("value", parameter.second());
          }
        });
  }

  /**
   * Refuses all other parameters than these.
   *
   * @throws Problem if there is another one
   */
  void requireOnly(Set<String> known) {
    for (String name : values.keySet()) {
      if (!known.contains(name)) {
        throw Problem.badRequest(
                known.isEmpty()
                    ? "this request has no parameters"
                    : "a parameter is not known; these are: "
                        + String.join(", ", known.stream().sorted().toList()))
            .with("value", name);
      }
    }
  }

  /** A string parameter; empty if it is not given. */
  public String text(String name) {
    return values.getOrDefault(name, "");
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  /** A whole number from {@code min} to {@code max}. */
  public OptionalLong number(String name, long min, long max) {
    String value = values.get(name);
    if (value == null) {
      return OptionalLong.empty();
    }
    try {
      long number = Long.parseLong(value);
      if (number >= min && number <= max) {
        return OptionalLong.of(number);
      }
    } catch (NumberFormatException e) {
      // The check below refuses this like a number that is out of bounds.
    }
    throw Problem.badRequest(
            String.format(Locale.ROOT, "%s is no whole number from %,d to %,d", name, min, max))
        .with("value", value)
        .with("min", min)
        .with("limit", max);
  }

  /** A time in ISO 8601, from 1970 to 9999. */
  Optional<Instant> time(String name) {
    if (!has(name)) {
      return Optional.empty();
    }
    try {
      Instant time = Instant.parse(text(name));
      if (!time.isBefore(Instant.EPOCH) && time.isBefore(END_OF_TIMES)) {
        return Optional.of(time);
      }
    } catch (DateTimeParseException e) {
      // The problem below says what is right.
    }
    throw Problem.badRequest(
            name + " is not a time from 1970 to 9999, such as 2026-01-31T12:00:00Z")
        .with("value", text(name));
  }

  public boolean flag(String name) {
    String value = text(name);
    if (!value.isEmpty() && !value.equals("true") && !value.equals("false")) {
      throw Problem.badRequest("%s is neither true nor false".formatted(name)).with("value", value);
    }
    return value.equals("true");
  }
}
