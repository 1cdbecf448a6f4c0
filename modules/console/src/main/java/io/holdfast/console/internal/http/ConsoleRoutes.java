// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.ManagerViews;
import io.holdfast.internal.eventstore.ReadOnlyStore;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the console. Each GET request is answered in an actor system that {@linkplain
 * io.holdfast.internal.cassandra.ReadOnlyUse cannot write}, because even the readers of a service
 * revoke writers and take streams over. Actions use the storage of the service. So do the reads of
 * subjects' keys, whose shared cache makes an erasure take effect here, too. The routes of the
 * sample that append, or whose responses have no limit, are left out.
 */
final class ConsoleRoutes extends Responder {
  private final ActorSystem<?> system;
  private final ConsoleSettings settings;
  private final Bodies bodies;

  ConsoleRoutes(ActorSystem<?> system, ConsoleSettings settings) {
    this.system = system;
    this.settings = settings;
    this.bodies = new Bodies(system, settings.http());
  }

  Route route(ActorSystem<?> reading, String path, @Nullable EventStore service) {
    EventStore revealing = settings.showsDecrypted() ? service : null;
    EventStore store =
        ReadOnlyStore.of(reading, path, new ShownPayloads(system, revealing), revealing);
    Route views = views(reading, store);
    Route actions =
        settings.actions() ? routeOf(new StoredSubscriptions(system, path)) : refusalOfActions();
    Route api =
        concat(
            get(() -> views),
            extractMethod(method -> method.equals(HttpMethods.GET) ? reject() : actions));
    return new Site(settings.http(), settings.http().host())
        .route(
            pagedAndUncached(headAsGet(api)),
            new PageFiles(Map.of("actions", settings.actions())).route());
  }

  private Route views(ActorSystem<?> reading, EventStore store) {
    String storePath = Destination.internalsOf(store).config();
    StoredSubscriptions subscriptions = new StoredSubscriptions(reading, storePath);
    FeedParts feed = new FeedParts(reading, store, settings.http().searchTime());
    Route streams =
        concat(
            new StreamList(reading, store, id -> false).route(),
            new StreamRoutes(reading, store, bodies, new AppendPlot(reading)).route(),
            new LifecycleRoutes(store, bodies).route());
    return concat(
        new StoreRoute(reading, store).route(),
        new RecentStreams(feed).route(),
        new RelatedEvents(store, feed).route(),
        new SearchRoute(store).route(),
        new ProcessRoutes(store, subscriptions, ManagerViews.of(system), settings.showsDecrypted())
            .route(),
        pathPrefix("streams", () -> streams),
        routeOf(subscriptions));
  }

  private Route routeOf(Subscriptions subscriptions) {
    Route route = new SubscriptionRoutes(subscriptions, bodies).route();
    return pathPrefix("subscriptions", () -> route);
  }

  private Route refusalOfActions() {
    Problem readOnly =
        Problem.of(
            403,
            "read-only",
            "this console is read-only; start it with --actions, or with holdfast.console.actions = on");
    return answer(request -> bodies.refuse(request, readOnly));
  }

  /** With {@code Accept}, a client could ask for a whole stream in one response. */
  private Route pagedAndUncached(Route api) {
    return mapRequest(
        request -> request.removeHeader("Accept"),
        () -> respondWithHeader(RawHeader.create("Cache-Control", "no-store"), () -> api));
  }
}
