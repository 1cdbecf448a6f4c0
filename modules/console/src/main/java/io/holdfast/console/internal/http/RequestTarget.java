// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** Checks the text of a request's path and query, which Pekko HTTP decodes leniently. */
public final class RequestTarget {
  private RequestTarget() {}

  /**
   * Refuses a target that is not UTF-8: with lenient decoding, several paths would name the same
   * stream. Also refuses control characters outside the API, where Pekko HTTP logs decoded paths.
   */
  static void check(HttpRequest request) {
    String target = StreamRoutes.header(request, "Raw-Request-URI").orElse("");
    int query = target.indexOf('?');
    String path = decode(query < 0 ? target : target.substring(0, query));
    decode(target);
    if (hasControlCharacter(path) && !request.getUri().getPathString().startsWith("/api/")) {
      throw Problem.badRequest("the path has a control character").with("value", path);
    }
  }

  /** Whether the API creates no such stream. {@code .} and {@code ..} are steps between folders. */
  public static boolean isRefusedId(String streamId) {
    return hasControlCharacter(streamId) || streamId.equals(".") || streamId.equals("..");
  }

  static boolean hasControlCharacter(String text) {
    return text.chars().anyMatch(Character::isISOControl);
  }

  private static String decode(String text) {
    try {
      // Each byte becomes one character, and then again one byte.
      String bytes = URLDecoder.decode(text.replace("+", "%2B"), ISO_8859_1);
      return UTF_8
          .newDecoder()
          .decode(ISO_8859_1.newEncoder().encode(CharBuffer.wrap(bytes)))
          .toString();
    } catch (CharacterCodingException | IllegalArgumentException e) {
      throw Problem.badRequest("the path or the query is no text in UTF-8").with("value", text);
    }
  }
}
