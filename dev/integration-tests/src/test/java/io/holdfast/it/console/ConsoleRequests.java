// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.console;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Calls the API of the console that has a given link. */
final class ConsoleRequests {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private ConsoleRequests() {}

  static HttpRequest.Builder request(URI link, String path) {
    return HttpRequest.newBuilder(link.resolve("/api" + path))
        .header("Authorization", link.getFragment().replace("token=", "Bearer "));
  }

  static HttpResponse<String> send(HttpRequest.Builder request) {
    return get(HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()));
  }

  static String read(URI link, String path) {
    HttpResponse<String> response = send(request(link, path));
    assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
    return response.body();
  }

  static int post(URI link, String path) {
    return send(request(link, path)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{}")))
        .statusCode();
  }
}
