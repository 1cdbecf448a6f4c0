// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import io.holdfast.eventstore.EventStore;
import io.holdfast.sample.metrics.NodeMetrics;
import io.holdfast.sample.orders.OrderExpiry;
import io.holdfast.sample.orders.OrderView;
import io.holdfast.sample.orders.Orders;
import io.holdfast.workflows.WorkflowMetrics;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.util.ByteString;

/** All routes of a node: the API, its description, and the web page. */
public final class Api extends Responder {
  /** The page may only run scripts that this node serves as files. */
  private static final List<HttpHeader> PAGE_HEADERS =
      List.of(
          RawHeader.create(
              "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                  + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                  + " frame-ancestors 'none'"),
          RawHeader.create("X-Content-Type-Options", "nosniff"),
          RawHeader.create("Referrer-Policy", "no-referrer"));

  private final TrustedHosts hosts;
  private final TokenCheck tokens;
  private final ControlCharacterIds newIds;
  private final StreamRoutes streams;
  private final LifecycleRoutes lifecycle;
  private final LiveRoutes live;
  private final ClusterRoutes cluster;
  private final StreamList list;
  private final AppendAllRoute appendAll;
  private final TransferRoutes transfer;
  private final RecentStreams recent;
  private final LatestEvents latest;
  private final RelatedEvents related;
  private final OrderRoutes orders;
  private final SubscriptionRoutes subscriptions;
  private final NodeMetrics metrics;

  private Api(
      ActorSystem<?> system, EventStore store, NodeDirectory directory, HttpSettings settings) {
    Bodies bodies = new Bodies(system, settings);
    AppendPlot plot = new AppendPlot(system);
    this.hosts = new TrustedHosts(settings, directory.host());
    this.tokens = new TokenCheck(settings.token());
    this.newIds = new ControlCharacterIds(store, bodies);
    this.streams = new StreamRoutes(system, store, bodies, plot);
    this.lifecycle = new LifecycleRoutes(store, bodies);
    this.list = new StreamList(system);
    this.appendAll = new AppendAllRoute(store, bodies, plot);
    this.transfer = new TransferRoutes(system, store, bodies, list, plot, settings);
    FeedParts feed = new FeedParts(system, store, settings.searchTime());
    this.recent = new RecentStreams(feed);
    this.latest = new LatestEvents(feed);
    this.related = new RelatedEvents(store, feed);
    OrderView view = OrderView.start(system, store);
    OrderExpiry expiry = OrderExpiry.start(system);
    this.orders = new OrderRoutes(Orders.start(system), view, expiry, bodies);
    this.subscriptions =
        new SubscriptionRoutes(system, List.of(view.subscription(), expiry.subscription()), bodies);
    EventStreams eventStreams = new EventStreams(settings);
    this.live = new LiveRoutes(store, eventStreams);
    this.metrics = NodeMetrics.start(system);
    WorkflowMetrics.of(expiry.workflows()).bindTo(metrics.registry());
    this.cluster = new ClusterRoutes(system, directory, bodies, plot, eventStreams, settings);
  }

  /** The routes of a node. */
  public static Route create(
      ActorSystem<?> system, EventStore store, NodeDirectory directory, HttpSettings settings) {
    return new Api(system, store, directory, settings).route();
  }

  private Route route() {
    Route api = checked(hosts::checkSite, checked(tokens::check, api()));
    Route page =
        get(
            () ->
                respondWithHeaders(
                    PAGE_HEADERS,
                    () ->
                        concat(
                            pathSingleSlash(() -> getFromResource("page/index.html")),
                            getFromResourceDirectory("page"))));
    Route all =
        concat(
            pathPrefix("api", () -> api),
            headAsGet(
                concat(
                    path(
                        "metrics", () -> checked(hosts::checkSite, get(() -> complete(metrics())))),
                    path("openapi.yaml", () -> get(() -> getFromResource("openapi.yaml"))),
                    page)));
    return checked(hosts::checkHost, checked(RequestTarget::check, all));
  }

  /** Checks requests before a route. The check throws a {@link Problem} to refuse one. */
  private Route checked(Consumer<HttpRequest> check, Route route) {
    return extractRequest(
        request -> {
          check.accept(request);
          return route;
        });
  }

  /** Answers {@code HEAD} like {@code GET}. Pekko HTTP sends no body then. */
  private Route headAsGet(Route route) {
    return mapRequest(
        request ->
            request.method().equals(HttpMethods.HEAD)
                ? request.withMethod(HttpMethods.GET)
                : request,
        () -> route);
  }

  private HttpResponse metrics() {
    return HttpResponse.create()
        .withEntity(
            ContentTypes.parse(NodeMetrics.CONTENT_TYPE), ByteString.fromString(metrics.scrape()));
  }

  private Route api() {
    Route routes =
        concat(
            newIds.route(),
            live.route(),
            recent.route(),
            latest.route(),
            related.route(),
            transfer.route(),
            pathPrefix(
                "streams",
                () -> concat(list.route(), appendAll.route(), streams.route(), lifecycle.route())),
            pathPrefix("orders", orders::route),
            pathPrefix("subscriptions", subscriptions::route),
            pathPrefix("cluster", cluster::route));
    // Unknown paths must end here, and not be looked up among the files of the page.
    return handleRejections(
        RejectionHandler.defaultHandler(),
        () -> concat(pathPrefix("streams", streams::existence), headAsGet(routes)));
  }
}
