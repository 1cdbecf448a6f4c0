// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.util.function.Consumer;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;

/** Puts an API and the page together, behind the checks of host, origin and token. */
public final class Site extends Responder {
  private final TrustedHosts hosts;
  private final TokenCheck tokens;

  /**
   * @param nodeHost the host at which other nodes reach this one
   */
  public Site(HttpSettings settings, String nodeHost) {
    this.hosts = new TrustedHosts(settings, nodeHost);
    this.tokens = new TokenCheck(settings.token());
  }

  /**
   * All routes.
   *
   * @param api the routes below {@code /api}, which need the token
   * @param files the other routes, which need none
   */
  public Route route(Route api, Route files) {
    // Unknown paths must end here, and not be looked up among the files of the page.
    Route sealed =
        handleRejections(RejectionHandler.defaultHandler(), () -> DotSegments.unescaped(api));
    Route all =
        concat(pathPrefix("api", () -> sameSite(checked(tokens::check, sealed))), headAsGet(files));
    return checked(hosts::checkHost, checked(RequestTarget::check, all));
  }

  /** Refuses the requests of other sites' pages. */
  public Route sameSite(Route route) {
    return checked(hosts::checkSite, route);
  }

  /** Checks requests before a route. The check throws a {@link Problem} to refuse one. */
  private Route checked(Consumer<HttpRequest> check, Route route) {
    return extractRequest(request -> {
      check.accept(request);
      return route;
    });
  }
}
