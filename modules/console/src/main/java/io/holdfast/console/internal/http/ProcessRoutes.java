// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.eventstore.ManagerViews;
import io.holdfast.internal.eventstore.ReadOnlyStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/** The process managers of a keyspace, their next deadlines, and single processes. */
final class ProcessRoutes extends Responder {
  private static final String SUFFIX = ".process";

  private final ActorSystem<?> system;
  private final EventStore store;
  private final Subscriptions subscriptions;
  private final ManagerViews running;
  private final boolean showsStates;

  ProcessRoutes(
      ActorSystem<?> system,
      EventStore store,
      Subscriptions subscriptions,
      ManagerViews running,
      boolean showsStates) {
    this.system = system;
    this.store = store;
    this.subscriptions = subscriptions;
    this.running = running;
    this.showsStates = showsStates;
  }

  /** The routes below {@code /api}. */
  Route route() {
    return pathPrefix(
        "processes",
        () ->
            concat(
                pathEnd(() -> get(() -> answer(request -> managers()))),
                path(
                    PathMatchers.segment(),
                    manager -> get(() -> answer(request -> deadlines(manager, request), "after"))),
                path(
                    PathMatchers.segment().slash(PathMatchers.segment()),
                    (manager, id) -> get(() -> answer(request -> process(manager, id))))));
  }

  private CompletionStage<HttpResponse> managers() {
    return subscriptions
        .names()
        .thenApply(
            names -> {
              ObjectNode json = ApiJson.MAPPER.createObjectNode();
              ArrayNode managers = json.putArray("managers");
              names.stream()
                  .filter(name -> name.endsWith(SUFFIX))
                  .sorted()
                  .forEach(
                      name -> managers.add(name.substring(0, name.length() - SUFFIX.length())));
              return Answers.ok(json);
            });
  }

  private CompletionStage<HttpResponse> deadlines(String manager, HttpRequest request) {
    int skipped =
        (int) new Parameters(request).number("after", 0, NextDeadlines.MAX_SKIPPED).orElse(0);
    String waitsFor =
        running.find(store.config(), manager).flatMap(view -> view.waitsFor().get()).orElse(null);
    return new NextDeadlines(system, store, manager)
        .page(skipped)
        .thenApply(json -> Answers.ok(json.put("waitsFor", waitsFor)));
  }

  private CompletionStage<HttpResponse> process(String manager, String id) {
    return StoredProcess.answeredSince(store, manager)
        .thenCompose(since -> StoredProcess.read(store, manager, id, since))
        .thenCompose(
            process -> {
              if (process.version() == 0) {
                throw Problem.notFound("this manager has no such process; ids are case-sensitive")
                    .with("value", id);
              }
              // The manager may read the whole stream, so a long one is left alone.
              return showsStates && process.isComplete()
                  ? withState(process, manager, id)
                  : CompletableFuture.completedFuture(process.json());
            })
        .thenApply(Answers::ok);
  }

  private CompletionStage<ObjectNode> withState(StoredProcess process, String manager, String id) {
    ObjectNode json = process.json();
    return running
        .find(store.config(), manager)
        .map(
            view ->
                view.states()
                    .at(ReadOnlyStore.decodingLike(store, view.store()), id, process.version()))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
        .handle(
            (found, failure) -> {
              if (failure != null) {
                return json.put("stateError", Failures.problem(failure).getMessage());
              }
              found.ifPresent(state -> json.set("state", ShownPayloads.ofObject(state)));
              return json;
            });
  }
}
