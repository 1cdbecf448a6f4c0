// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.util.regex.Pattern;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;

/**
 * Answers requests that are not valid HTTP, or that exceed its limits, in the same form as all
 * other errors. Public because Pekko HTTP creates it by name; configure it, do not call it.
 */
public final class MalformedRequests extends ParsingErrorHandler {
  /** Parts of Pekko HTTP's messages that name its settings and its own view of the request. */
  private static final Pattern INTERNALS =
      Pattern.compile(
          " from \\S+:\\d+|(?:\\. Increase |: consider setting |: Host header: ).*",
          Pattern.DOTALL);

  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    String detail = INTERNALS.matcher(error.formatPretty()).replaceAll("");
    return Problem.rejected(code(status.intValue()), "malformed-request", detail).response();
  }

  /** An unknown HTTP method or version is an error of the client. */
  private static int code(int status) {
    return status == 501 ? 405 : status >= 500 ? 400 : status;
  }
}
