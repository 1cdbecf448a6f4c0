// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import io.holdfast.console.internal.http.Bodies;
import io.holdfast.console.internal.http.Problem;
import io.holdfast.console.internal.http.RequestTarget;
import io.holdfast.console.internal.http.Responder;
import io.holdfast.eventstore.EventStore;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Refuses requests that would create a stream whose id has a control character, or is {@code .} or
 * {@code ..}. Such a stream can be read and changed if the Java API or an earlier release has
 * stored it.
 */
public final class ControlCharacterIds extends Responder {
  private final EventStore store;
  private final Bodies bodies;

  ControlCharacterIds(EventStore store, Bodies bodies) {
    this.store = store;
    this.bodies = bodies;
  }

  /** A route below {@code /api}, which leaves all other requests to the routes after it. */
  Route route() {
    return posts(
        "streams",
        id ->
            onSuccess(store.getStreamVersion(id), version -> version > 0 ? reject() : refuse(id)));
  }

  /** Takes the POST requests below a collection that have such an id. */
  public Route posts(String collection, Function<String, Route> route) {
    return pathPrefix(
        PathMatchers.segment(collection).slash(PathMatchers.segment()),
        id -> RequestTarget.isRefusedId(id) ? post(() -> route.apply(id)) : reject());
  }

  public Route refuse(String id) {
    Problem problem =
        Problem.badRequest(
                "the id of a new stream has a control character, or is '.' or '..'; choose another id")
            .with("value", id);
    return answer(request -> bodies.refuse(request, problem));
  }
}
