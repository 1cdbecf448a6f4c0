// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.util.List;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Query;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Lets a path name the ids {@code .} and {@code ..}, which browsers and Pekko HTTP resolve even if
 * they are percent-encoded. With the parameter {@code dots=escaped}, each segment that consists of
 * tildes and one or two dots loses a tilde.
 */
final class DotSegments {
  private static final Pattern ESCAPE = Pattern.compile("(?<=/)~(?=~*\\.\\.?(/|$))");

  private DotSegments() {}

  static Route unescaped(Route route) {
    Route unescaping =
        Directives.mapUnmatchedPath(
            path -> ESCAPE.matcher(path).replaceAll(""),
            () -> Directives.mapRequest(DotSegments::withoutParameter, () -> route));
    return Directives.extractUri(uri -> isEscaped(uri) ? unescaping : route);
  }

  private static boolean isEscaped(Uri uri) {
    return List.of(uri.rawQueryString().orElse("").split("&", -1)).contains("dots=escaped");
  }

  private static HttpRequest withoutParameter(HttpRequest request) {
    Uri uri = request.getUri();
    var others = uri.query().toList().stream().filter(it -> !it.first().equals("dots")).toList();
    return request.withUri(uri.query(Query.create(others)));
  }
}
