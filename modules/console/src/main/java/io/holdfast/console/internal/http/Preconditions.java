// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.eventstore.ExpectedVersion;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Converts {@code If-Match} and {@code If-None-Match} to expected versions. An ETag is a version in
 * quotes.
 */
public final class Preconditions {
  private static final Pattern ETAG = Pattern.compile("\"(0|[1-9]\\d{0,17})\"");

  private Preconditions() {}

  /**
   * The expected version of a request.
   *
   * @throws Problem if a header cannot be understood
   */
  static ExpectedVersion expectedVersion(Optional<String> ifMatch, Optional<String> ifNoneMatch) {
    if (ifMatch.isPresent() && ifNoneMatch.isPresent()) {
      throw Problem.badRequest("If-Match and If-None-Match together; send one of them");
    } else if (ifNoneMatch.isPresent()) {
      if (!ifNoneMatch.get().strip().equals("*")) {
        throw Problem.badRequest("If-None-Match is not *, which says that the stream must be new")
            .with("value", ifNoneMatch.get());
      }
      return ExpectedVersion.noStream();
    }
    return ifMatch.map(Preconditions::ofIfMatch).orElseGet(ExpectedVersion::any);
  }

  /**
   * The expected version of one stream in a body. The members {@code ifMatch} and {@code
   * ifNoneMatch} mean what the headers mean; a version is a number.
   *
   * @throws Problem if a member cannot be understood
   */
  public static ExpectedVersion expectedVersion(JsonNode stream) {
    return orNoneMatching(
        expectedVersion(header(stream, "ifMatch"), header(stream, "ifNoneMatch")), stream);
  }

  /**
   * The condition {@code noneMatching} of a body, or the expected version if it has none.
   *
   * @throws Problem if there are both, or if the condition cannot be understood
   */
  static ExpectedVersion orNoneMatching(ExpectedVersion expected, JsonNode body) {
    if (!body.hasNonNull("noneMatching")) {
      return expected;
    } else if (!(expected instanceof ExpectedVersion.Any)) {
      throw Problem.badRequest("noneMatching together with another condition; send one of them");
    }
    return QueryJson.noneMatching(body.get("noneMatching"));
  }

  private static Optional<String> header(JsonNode stream, String name) {
    JsonNode value = stream.path(name);
    if (value.isMissingNode() || value.isNull()) {
      return Optional.empty();
    }
    if (ApiJson.isVersion(value)) {
      return Optional.of("\"%s\"".formatted(value.longValue()));
    } else if (!"*".equals(value.textValue())) {
      throw Problem.badRequest("%s is neither a version, such as 3, nor \"*\"".formatted(name))
          .with("value", value);
    }
    return Optional.of("*");
  }

  /**
   * Refuses conditions on a request that has none, so that they are not ignored.
   *
   * @throws Problem if the request has one
   */
  public static void requireNone(HttpRequest request) {
    for (String name : List.of("If-Match", "If-None-Match")) {
      if (StreamRoutes.header(request, name).isPresent()) {
        throw Problem.badRequest(
            name + " is possible for appends and reads only, and to delete or close a stream");
      }
    }
  }

  /**
   * Refuses {@code If-Match} on a read, which would ignore it.
   *
   * @throws Problem if the request is a read with this condition
   */
  static void requireMeaning(HttpRequest request) {
    if (!request.method().equals(HttpMethods.POST)
        && StreamRoutes.header(request, "If-Match").isPresent()) {
      throw Problem.badRequest("If-Match is for changes; a read can have If-None-Match");
    }
  }

  /** Whether the client of a read has this version already, as {@code If-None-Match} says. */
  static boolean isKnown(HttpRequest request, long version) {
    String etags = StreamRoutes.header(request, "If-None-Match").orElse("");
    return Arrays.stream(etags.split(",", -1))
        .map(etag -> etag.strip().replaceFirst("^W/", ""))
        .anyMatch(
            etag -> etag.equals("\"%s\"".formatted(version)) || (etag.equals("*") && version > 0));
  }

  private static ExpectedVersion ofIfMatch(String header) {
    String value = header.strip();
    if (value.equals("*")) {
      return ExpectedVersion.streamExists();
    }
    var etag = ETAG.matcher(value);
    if (!etag.matches()) {
      throw Problem.badRequest(
              "If-Match is not a version in quotes, such as \"3\", nor *, which says that the stream must exist")
          .with("value", header);
    }
    return ExpectedVersion.exactly(Long.parseLong(etag.group(1)));
  }
}
