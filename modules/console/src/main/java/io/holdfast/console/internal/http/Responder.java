// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** A group of routes that answer asynchronously. */
public abstract class Responder extends AllDirectives {
  /**
   * Responds with the result of the stage. If the stage fails or the handler throws, the response
   * is a problem.
   *
   * @param parameters the names of all query parameters that the request may have
   */
  public final Route answer(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler, String... parameters) {
    return extractRequest(
        request -> completeWithFuture(respond(request, handler, Set.of(parameters))));
  }

  /** Answers {@code HEAD} like {@code GET}. Pekko HTTP sends no body then. */
  protected final Route headAsGet(Route route) {
    return mapRequest(
        request ->
            request.method().equals(HttpMethods.HEAD)
                ? request.withMethod(HttpMethods.GET)
                : request,
        () -> route);
  }

  private static CompletionStage<HttpResponse> respond(
      HttpRequest request,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler,
      Set<String> parameters) {
    CompletionStage<HttpResponse> response;
    try {
      Preconditions.requireMeaning(request);
      new Parameters(request).requireOnly(parameters);
      response = handler.apply(request);
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    return response.exceptionally(failure -> Failures.problem(failure).response());
  }
}
