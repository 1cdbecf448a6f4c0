// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.eventstore.ReadOnlyStore;
import io.holdfast.workflows.Workflows;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the console. They read streams through a {@link ReadOnlyStore}, because a stream's
 * actor would take the stream over, which is a write. The routes of {@link StoreApi} that append,
 * or whose responses have no limit, are left out.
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

  Route route(String path, @Nullable EventStore service, @Nullable Workflows workflows) {
    EventStore revealing = settings.showsDecrypted() ? service : null;
    EventStore store =
        ReadOnlyStore.of(system, path, new ShownPayloads(system, revealing), revealing);
    StoredSubscriptions subscriptions = new StoredSubscriptions(system, path);
    FeedParts feed = new FeedParts(system, store, settings.http().searchTime());
    Route streams =
        concat(
            new StreamList(system, path, id -> false).route(),
            new StreamRoutes(system, store, bodies, new AppendPlot(system)).route(),
            new LifecycleRoutes(store, bodies).route());
    // Only the manager can compute a state. It reads through the stream's actor, and decrypts.
    boolean showsStates = settings.actions() && settings.showsDecrypted();
    Route reads =
        concat(
            new RecentStreams(feed).route(),
            new RelatedEvents(store, feed).route(),
            new SearchRoute(store).route(),
            new ProcessRoutes(system, store, subscriptions, workflows, showsStates).route(),
            pathPrefix("streams", () -> streams));
    Route ofSubscriptions = new SubscriptionRoutes(subscriptions, bodies).route();
    Route api =
        concat(
            refusalOfActions(),
            get(() -> reads),
            pathPrefix("subscriptions", () -> ofSubscriptions));
    return new Site(settings.http(), settings.http().host())
        .route(
            pagedAndUncached(headAsGet(api)),
            new PageFiles(Map.of("actions", settings.actions())).route());
  }

  private Route refusalOfActions() {
    Problem readOnly =
        Problem.of(
            403,
            "read-only",
            "this console is read-only; start it with --actions, or with holdfast.console.actions = on");
    return extractMethod(
        method ->
            settings.actions() || method.equals(HttpMethods.GET)
                ? reject()
                : answer(request -> bodies.refuse(request, readOnly)));
  }

  /** With {@code Accept}, a client could ask for a whole stream in one response. */
  private Route pagedAndUncached(Route api) {
    return mapRequest(
        request -> request.removeHeader("Accept"),
        () -> respondWithHeader(RawHeader.create("Cache-Control", "no-store"), () -> api));
  }
}
