// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamInfo;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/** The stream operations: append, read, version, exists. */
public final class StreamRoutes extends Responder {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 1_000;

  private final ActorSystem<?> system;
  private final EventStore store;
  private final Bodies bodies;
  private final AppendPlot plot;

  public StreamRoutes(ActorSystem<?> system, EventStore store, Bodies bodies, AppendPlot plot) {
    this.system = system;
    this.store = store;
    this.bodies = bodies;
    this.plot = plot;
  }

  /** The routes below {@code /api/streams}. */
  public Route route() {
    return pathPrefix(
        PathMatchers.segment(),
        id ->
            concat(
                pathEnd(() ->
                    concat(
                        get(() ->
                            answer(
                                request -> read(id, request),
                                "fromVersion",
                                "toVersion",
                                "limit",
                                "reverse",
                                "type",
                                "query")),
                        post(() -> answer(request -> append(id, request))))),
                path("version", () -> get(() -> answer(request -> version(id, request)))),
                path("exists", () -> get(() -> answer(request -> exists(id))))));
  }

  /** {@code HEAD} of a stream, which tells whether it exists. */
  public Route existence() {
    return path(PathMatchers.segment(), id -> head(() -> answer(request -> head(id, request))));
  }

  private CompletionStage<HttpResponse> append(String id, HttpRequest request) {
    ExpectedVersion ofHeaders =
        Preconditions.expectedVersion(
            header(request, "If-Match"), header(request, "If-None-Match"));
    return bodies.withJson(
        request,
        body -> {
          AppendBatchInput input = input(id, ApiJson.read(body), ofHeaders);
          boolean precondition = !(input.expectedVersion() instanceof ExpectedVersion.Any);
          return plot.measure(store.tryAppend(input))
              .thenApply(outcome -> appended(id, outcome, precondition));
        });
  }

  /** The body has the events alone, or as a member beside a condition. */
  private static AppendBatchInput input(String id, JsonNode body, ExpectedVersion ofHeaders) {
    boolean isObject = body.has("events");
    if (isObject) {
      ApiJson.requireOnly(List.of("events", "noneMatching"), body, "the body");
    }
    return AppendBatchInput.of(id, EventJson.read(isObject ? body.get("events") : body))
        .withExpectedVersion(Preconditions.orNoneMatching(ofHeaders, body));
  }

  private static HttpResponse appended(String id, AppendOutcome outcome, boolean precondition) {
    if (outcome instanceof AppendOutcome.Conflict conflict) {
      return Failures.conflict(precondition ? 412 : 409, conflict.exception()).response();
    }
    AppendOutcome.Stored stored = outcome.orThrow();
    boolean repeated = stored instanceof AppendOutcome.AlreadyAppended;
    ObjectNode json = EventJson.stored(id, stored).put("repeated", repeated);
    boolean nothingNew = repeated || stored.events().isEmpty();
    return Answers.at(stored.currentVersion(), Answers.json(nothingNew ? 200 : 201, json));
  }

  private CompletionStage<HttpResponse> read(String id, HttpRequest request) {
    Parameters parameters = new Parameters(request);
    ReadStreamOptions range =
        ReadStreamOptions.all()
            .fromVersion(parameters.number("fromVersion", 1, Long.MAX_VALUE).orElse(1))
            .toVersion(parameters.number("toVersion", 0, Long.MAX_VALUE).orElse(Long.MAX_VALUE));
    if (parameters.flag("reverse")) {
      range = range.reversed();
    }
    ReadStreamOptions wanted = range.matching(query(parameters));
    boolean asLines = header(request, "Accept").orElse("").contains("application/x-ndjson");
    int limit =
        (int)
            parameters
                .number("limit", 1, asLines ? Integer.MAX_VALUE : MAX_LIMIT)
                .orElse(asLines ? Integer.MAX_VALUE : DEFAULT_LIMIT);
    return store
        .getStreamInfo(id)
        .thenCompose(stream -> {
          if (hasAllEvents(stream) && Preconditions.isKnown(request, stream.version())) {
            return CompletableFuture.completedFuture(Answers.notModified(stream.version()));
          }
          return asLines
              ? lines(stream, wanted.limit(limit))
              : StreamResponse.read(system, store, stream, wanted, limit);
        })
        .thenApply(response -> response.addHeader(RawHeader.create("Vary", "Accept")));
  }

  private static EventQuery query(Parameters parameters) {
    String type = parameters.text("type");
    if (!parameters.has("query")) {
      return type.isEmpty() ? EventQuery.all() : EventQuery.types(type);
    } else if (!type.isEmpty()) {
      throw Problem.badRequest("type and query together; name the type in the query");
    }
    byte[] query = parameters.text("query").getBytes(StandardCharsets.UTF_8);
    return QueryJson.read(ApiJson.read(query, "the query"));
  }

  /** Whether no event was deleted. A deletion does not change the version. */
  private static boolean hasAllEvents(StreamInfo stream) {
    return stream.firstVersion() <= 1 && stream.metadata().maxAge().isEmpty();
  }

  /** All events, one in each line, streamed as fast as the client reads. */
  private CompletionStage<HttpResponse> lines(StreamInfo stream, ReadStreamOptions range) {
    return Answers.found(
            system,
            store
                .streamEvents(stream.streamId(), range)
                .map(event -> Answers.line(EventJson.write(event))))
        .thenApply(response -> Answers.at(stream.version(), response));
  }

  private CompletionStage<HttpResponse> version(String id, HttpRequest request) {
    return store
        .getStreamVersion(id)
        .thenApply(version ->
            Answers.ifNew(
                request,
                version,
                () ->
                    Answers.ok(
                        ApiJson.MAPPER
                            .createObjectNode()
                            .put("streamId", id)
                            .put("version", version))));
  }

  private CompletionStage<HttpResponse> exists(String id) {
    return store
        .streamExists(id)
        .thenApply(exists ->
            Answers.ok(
                ApiJson.MAPPER.createObjectNode().put("streamId", id).put("exists", exists)));
  }

  private CompletionStage<HttpResponse> head(String id, HttpRequest request) {
    return store
        .getStreamInfo(id)
        .thenApply(info ->
            info.exists()
                ? Answers.ifNew(request, info.version(), HttpResponse::create)
                : Answers.at(
                    info.version(),
                    Problem.notFound("no event is in stream %s".formatted(id)).response()));
  }

  /** The value of a header. If it is given several times, its values have commas between them. */
  public static Optional<String> header(HttpRequest request, String name) {
    String lowercaseName = name.toLowerCase(Locale.ROOT);
    return StreamSupport.stream(request.getHeaders().spliterator(), false)
        .filter(header -> header.is(lowercaseName))
        .map(HttpHeader::value)
        .reduce((first, second) -> first + ", " + second);
  }
}
