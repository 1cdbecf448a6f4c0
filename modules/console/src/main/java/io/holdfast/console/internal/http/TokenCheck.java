// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Asks for the bearer token, and limits how many different wrong tokens a client can try. A client
 * that repeats the same wrong token does not guess. Thread-safe.
 */
public final class TokenCheck {
  private static final String BEARER = "Bearer ";
  private static final int MAX_GUESSES = 20;
  private static final int KEPT_CHARACTERS = 200;
  private static final Duration PERIOD = Duration.ofMinutes(1);

  private final String token;
  private final Map<String, Set<String>> guesses = new HashMap<>();
  private long periodStartNanos = System.nanoTime();

  /**
   * Creates a check.
   *
   * @param token empty if every request is allowed
   */
  TokenCheck(String token) {
    this.token = token;
  }

  /**
   * Checks a request.
   *
   * @throws Problem if it does not have the token, or if its client has tried too many others
   */
  void check(HttpRequest request) {
    Optional<String> given = StreamRoutes.header(request, "Authorization");
    if (!token.isEmpty() && !given.map(it -> isRight(Server.client(request), it)).orElse(false)) {
      throw Problem.of(401, "unauthorized", "send the header Authorization: Bearer <token>");
    }
  }

  private synchronized boolean isRight(String client, String given) {
    if (System.nanoTime() - periodStartNanos > PERIOD.toNanos()) {
      guesses.clear();
      periodStartNanos = System.nanoTime();
    }
    Set<String> wrong = guesses.getOrDefault(client, Set.of());
    // The right token is refused, too. Otherwise the answer would still tell it from wrong ones.
    if (wrong.size() >= MAX_GUESSES) {
      throw Problem.of(429, "too-many-tokens", "this client has tried too many wrong tokens")
          .with("limit", MAX_GUESSES)
          .retryAfter((int) PERIOD.toSeconds());
    }
    // RFC 9110: the name of the scheme is case-insensitive.
    boolean isRight =
        given.regionMatches(true, 0, BEARER, 0, BEARER.length())
            && MessageDigest.isEqual(
                given.substring(BEARER.length()).getBytes(StandardCharsets.UTF_8),
                token.getBytes(StandardCharsets.UTF_8));
    if (!isRight) {
      guesses
          .computeIfAbsent(client, first -> new HashSet<>())
          .add(given.substring(0, Math.min(given.length(), KEPT_CHARACTERS)));
    }
    return isRight;
  }

  /** Adds the token to a request to another node of the same cluster. */
  public static HttpRequest authorized(HttpRequest request, String token) {
    return token.isEmpty()
        ? request
        : request.addHeader(RawHeader.create("Authorization", BEARER + token));
  }
}
