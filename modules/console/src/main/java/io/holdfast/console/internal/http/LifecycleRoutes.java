// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/** Which events a stream keeps: truncates, deletes, closes and limits streams. */
public final class LifecycleRoutes extends Responder {
  private static final String BEFORE_VERSION = "beforeVersion";
  private static final String MAX_COUNT = "maxCount";
  private static final String MAX_AGE_MILLIS = "maxAgeMillis";

  private final EventStore store;
  private final Bodies bodies;

  public LifecycleRoutes(EventStore store, Bodies bodies) {
    this.store = store;
    this.bodies = bodies;
  }

  /** The routes below {@code /api/streams}. */
  public Route route() {
    return pathPrefix(
        PathMatchers.segment(),
        id ->
            concat(
                path("info", () -> get(() -> answer(request -> info(store.getStreamInfo(id))))),
                path(
                    "truncate",
                    () ->
                        changing(
                            List.of(BEFORE_VERSION),
                            (request, body) -> truncate(id, request, body))),
                path(
                    "limits",
                    () ->
                        changing(
                            List.of(MAX_COUNT, MAX_AGE_MILLIS),
                            (request, body) -> limit(id, request, body))),
                path(
                    "close",
                    () ->
                        changing(
                            List.of(),
                            (request, body) -> store.closeStream(id, expected(request)))),
                path(
                    "delete",
                    () ->
                        changing(
                            List.of(),
                            (request, body) -> store.deleteStream(id, expected(request))))));
  }

  private Route changing(
      List<String> members, BiFunction<HttpRequest, JsonNode, CompletionStage<StreamInfo>> change) {
    return post(() ->
        answer(request ->
            bodies.withJson(
                request,
                body ->
                    info(change.apply(request, ApiJson.readObject(body, members)))
                        .exceptionallyCompose(LifecycleRoutes::failed))));
  }

  private CompletionStage<StreamInfo> truncate(String id, HttpRequest request, JsonNode body) {
    Preconditions.requireNone(request);
    long before =
        number(body, BEFORE_VERSION)
            .orElseThrow(() -> Problem.badRequest(BEFORE_VERSION + " is missing"));
    return store.truncateStream(id, before);
  }

  private CompletionStage<StreamInfo> limit(String id, HttpRequest request, JsonNode body) {
    Preconditions.requireNone(request);
    return store.setStreamMetadata(id, limits(body));
  }

  private static ExpectedVersion expected(HttpRequest request) {
    return Preconditions.expectedVersion(
        StreamRoutes.header(request, "If-Match"), StreamRoutes.header(request, "If-None-Match"));
  }

  private static StreamMetadata limits(JsonNode body) {
    StreamMetadata limits = StreamMetadata.none();
    OptionalLong maxCount = number(body, MAX_COUNT);
    if (maxCount.isPresent()) {
      limits = limits.withMaxCount(maxCount.getAsLong());
    }
    OptionalLong maxAgeMillis = number(body, MAX_AGE_MILLIS);
    return maxAgeMillis.isPresent()
        ? limits.withMaxAge(Duration.ofMillis(maxAgeMillis.getAsLong()))
        : limits;
  }

  /** A whole number from 1; empty if it is missing or null. */
  private static OptionalLong number(JsonNode body, String name) {
    JsonNode value = body.path(name);
    if (value.isMissingNode() || value.isNull()) {
      return OptionalLong.empty();
    } else if (!value.isIntegralNumber() || !value.canConvertToLong() || value.longValue() < 1) {
      throw Problem.badRequest(name + " is no whole number from 1").with("value", value);
    }
    return OptionalLong.of(value.longValue());
  }

  private static CompletionStage<HttpResponse> info(CompletionStage<StreamInfo> stream) {
    return stream.thenApply(info -> Answers.at(info.version(), Answers.ok(json(info))));
  }

  private static ObjectNode json(StreamInfo stream) {
    OptionalLong maxCount = stream.metadata().maxCount();
    return ApiJson.MAPPER
        .createObjectNode()
        .put("streamId", stream.streamId())
        .put("version", stream.version())
        .put("firstVersion", stream.firstVersion())
        .put("exists", stream.exists())
        .put("closed", stream.closed())
        .put(MAX_COUNT, maxCount.isPresent() ? maxCount.getAsLong() : null)
        .put(MAX_AGE_MILLIS, stream.metadata().maxAge().map(Duration::toMillis).orElse(null));
  }

  private static CompletionStage<HttpResponse> failed(Throwable failure) {
    return Stages.unwrap(failure) instanceof ConcurrencyException conflict
        ? CompletableFuture.failedFuture(Failures.conflict(412, conflict))
        : Failures.ofChange(failure);
  }
}
