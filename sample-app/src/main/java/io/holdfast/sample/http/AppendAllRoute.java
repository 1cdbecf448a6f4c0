// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.http.Answers;
import io.holdfast.console.internal.http.ApiJson;
import io.holdfast.console.internal.http.AppendPlot;
import io.holdfast.console.internal.http.Bodies;
import io.holdfast.console.internal.http.EventJson;
import io.holdfast.console.internal.http.Failures;
import io.holdfast.console.internal.http.Preconditions;
import io.holdfast.console.internal.http.Problem;
import io.holdfast.console.internal.http.RequestTarget;
import io.holdfast.console.internal.http.Responder;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;

/** The append to several streams, all or none. */
final class AppendAllRoute extends Responder {
  private static final List<String> NAMES =
      List.of("streamId", "ifMatch", "ifNoneMatch", "noneMatching", "events");

  private final EventStore store;
  private final Bodies bodies;
  private final AppendPlot plot;

  AppendAllRoute(EventStore store, Bodies bodies, AppendPlot plot) {
    this.store = store;
    this.bodies = bodies;
    this.plot = plot;
  }

  /** The route {@code /api/streams}. */
  Route route() {
    return pathEnd(() -> post(() -> answer(this::appendAll)));
  }

  private CompletionStage<HttpResponse> appendAll(HttpRequest request) {
    Preconditions.requireNone(request);
    return bodies.withJson(
        request,
        body -> {
          AppendToStreams input = read(ApiJson.read(body));
          return plot.measure(store.tryAppendAll(input))
              .thenApply(outcome -> appended(input, outcome));
        });
  }

  private static AppendToStreams read(JsonNode body) {
    JsonNode streams = body.path("streams");
    if (!streams.isArray()) {
      throw Problem.badRequest(
          "the body must be {\"streams\": [{\"streamId\", \"ifMatch\"?, \"ifNoneMatch\"?, \"noneMatching\"?, \"events\"?}]}");
    }
    ApiJson.requireOnly(List.of("streams"), body, "the body");
    List<AppendBatchInput> batches = new ArrayList<>();
    for (JsonNode stream : streams) {
      batches.add(readStream(stream, "streams[%s]".formatted(batches.size())));
    }
    return new AppendToStreams(batches, Map.of());
  }

  /** A batch without events is a check. */
  private static AppendBatchInput readStream(JsonNode json, String path) {
    JsonNode id = json.path("streamId");
    if (!id.isTextual()) {
      throw Problem.badRequest(path + " has no streamId, or one that is not a string");
    } else if (RequestTarget.isRefusedId(id.textValue())) {
      throw Problem.badRequest(path + ": the streamId has a control character, or is . or ..")
          .with("value", id);
    }
    try {
      ApiJson.requireOnly(NAMES, json, path);
      List<NewEvent<JsonNode>> events =
          json.hasNonNull("events") ? EventJson.read(json.get("events")) : List.of();
      return AppendBatchInput.of(id.textValue(), events)
          .withExpectedVersion(Preconditions.expectedVersion(json));
    } catch (Problem wrong) {
      throw wrong.with("streamId", id);
    }
  }

  private static HttpResponse appended(AppendToStreams input, AppendAllOutcome outcome) {
    if (outcome.failure().orElse(null) instanceof ConcurrencyException) {
      return conflict(outcome).response();
    }
    Map<String, AppendOutcome.Stored> stored = outcome.orThrow().streams();
    boolean repeated =
        stored.values().stream().anyMatch(AppendOutcome.AlreadyAppended.class::isInstance);
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    ArrayNode streams = json.putArray("streams");
    for (AppendBatchInput batch : input.batches()) {
      AppendOutcome.Stored events = stored.get(batch.streamId());
      if (events != null) {
        streams.add(EventJson.stored(batch.streamId(), events));
      }
    }
    json.put("repeated", repeated);
    return Answers.json(repeated || stored.isEmpty() ? 200 : 201, json);
  }

  /** Names all streams that do not fit. */
  private static Problem conflict(AppendAllOutcome refused) {
    ArrayNode streams = ApiJson.MAPPER.createArrayNode();
    boolean precondition = false;
    for (EventStoreException failure : refused.streamFailures()) {
      if (failure instanceof ConcurrencyException conflict) {
        streams.add(Failures.versions(conflict));
        precondition |= !(conflict.expected() instanceof ExpectedVersion.Any);
      }
    }
    return Problem.of(
            precondition ? 412 : 409,
            "conflict",
            String.valueOf(refused.failure().orElseThrow().getMessage()))
        .with("streams", streams);
  }
}
