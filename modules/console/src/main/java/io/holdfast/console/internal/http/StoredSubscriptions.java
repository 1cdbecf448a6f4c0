// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.operations.ChangeResult;
import io.holdfast.internal.subscription.operations.InstanceReport;
import io.holdfast.internal.subscription.operations.Overview;
import io.holdfast.internal.subscription.operations.ParkedChoice;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** All subscriptions of a keyspace, through the operations that the command-line tool uses. */
final class StoredSubscriptions implements Subscriptions {
  /** Less than the server's request-timeout. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final SubscriptionOperations operations;

  StoredSubscriptions(ActorSystem<?> system, String store) {
    this.operations = SubscriptionOperations.of(system, store).withTimeout(TIMEOUT);
  }

  @Override
  public CompletionStage<List<String>> names() {
    return operations.names();
  }

  @Override
  public CompletionStage<ArrayNode> list() {
    ArrayNode json = ApiJson.MAPPER.createArrayNode();
    return operations
        .list(/* countsParked= */ false)
        .thenCompose(all -> Stages.oneByOne(all, one -> withParked(one).thenAccept(json::add)))
        .thenApply(done -> json);
  }

  /**
   * If the parked events cannot be read, their counts are null, and their list shows the failure.
   */
  private CompletionStage<ObjectNode> withParked(Overview overview) {
    return firstParked(overview.name()).handle((parked, failure) -> json(overview, parked));
  }

  private static ObjectNode json(Overview overview, @Nullable FirstParked parked) {
    ObjectNode json =
        ApiJson.MAPPER
            .createObjectNode()
            .put("name", overview.name())
            .put("paused", overview.paused())
            .put("readModel", overview.isReadModel())
            .put("retired", overview.retired().orElse(null));
    json.putArray("instances")
        .addAll(overview.instances().stream().map(report -> json(report, parked)).toList());
    return json.put("parkedAtLeast", parked != null && parked.orMore());
  }

  private static ObjectNode json(InstanceReport report, @Nullable FirstParked parked) {
    Long count =
        parked == null
            ? null
            : parked.events().stream()
                .filter(event -> event.instance() == report.instance())
                .count();
    ObjectNode json =
        ApiJson.MAPPER
            .createObjectNode()
            .put("instance", report.instance())
            .put("state", report.running() ? report.state() : "STOPPED")
            .put("error", report.error())
            .put("parkedEvents", count);
    var after = report.idle() ? null : report.after();
    json.putObject("lag")
        .put("events", after == null ? 0 : after.events())
        .put("atLeast", after == null ? !report.idle() : after.orMore())
        .put("millis", after == null ? 0 : 1_000 * after.seconds());
    return json;
  }

  @Override
  public ObjectNode lag(String name) {
    throw Problem.notFound("the console keeps no history of the lag; the metrics have it");
  }

  @Override
  public CompletionStage<List<ParkedEvent>> parked(String name, Choice which) {
    return operations.parked(name, which.named());
  }

  @Override
  public CompletionStage<FirstParked> firstParked(String name) {
    return operations
        .firstParked(name, SubscriptionRoutes.MAX_PARKED)
        .thenApply(found -> new FirstParked(found.events(), found.orMore()));
  }

  @Override
  public CompletionStage<ReplayedEvents> replay(String name, List<ParkedEvent> events) {
    return events.isEmpty()
        ? CompletableFuture.completedFuture(new ReplayedEvents(0, 0, 0))
        : explained(
            operations.replay(
                name,
                ParkedChoice.of(
                    events.stream()
                        .map(event -> new ParkedChoice.Event(event.streamId(), event.version()))
                        .toList())));
  }

  @Override
  public CompletionStage<Integer> discard(
      String name, List<ParkedEvent> events, DiscardMeaning meaning) {
    return explained(operations.discard(name, events, meaning));
  }

  @Override
  public List<Change> changes() {
    return List.of(
        new Change("pause", List.of(), (name, body) -> report(operations.pause(name))),
        new Change("resume", List.of(), (name, body) -> report(operations.resume(name))),
        new Change(
            "reset",
            List.of("from"),
            (name, body) ->
                report(
                    operations.reset(
                        name, SubscriptionRoutes.offset(body), /* isForced= */ false))),
        new Change(
            "rebuild",
            List.of("emptied"),
            (name, body) ->
                report(operations.rebuild(name, Optional.empty(), emptiedTables(body)))),
        new Change("skip", List.of("instance"), this::skip));
  }

  private static List<String> emptiedTables(JsonNode body) {
    JsonNode given = body.path("emptied");
    if (!given.isMissingNode() && !given.isArray()) {
      throw Problem.badRequest("emptied must be a list of table names");
    }
    List<String> tables = new ArrayList<>();
    given.forEach(table -> tables.add(table.asText()));
    return tables;
  }

  private CompletionStage<String> skip(String name, JsonNode body) {
    if (!body.path("instance").isInt()) {
      throw Problem.badRequest("instance is missing, or not the number of an instance");
    }
    return explained(operations.skip(name, OptionalInt.of(body.get("instance").intValue())))
        .thenApply(
            event -> "Event %s of '%s' is parked.".formatted(event.version(), event.stream()));
  }

  private static CompletionStage<String> report(CompletionStage<ChangeResult> change) {
    return explained(change).thenApply(ChangeResult::text);
  }

  /** Keeps the message of a failure, which names the remedy. */
  private static <T> CompletionStage<T> explained(CompletionStage<T> change) {
    return change.exceptionally(thrown -> {
      Throwable failure = Stages.unwrap(thrown);
      String message = String.valueOf(failure.getMessage());
      if (failure instanceof UnknownOutcomeException) {
        throw Problem.of(504, "unknown-outcome", message);
      }
      throw failure instanceof UnavailableException
          ? Problem.of(503, "unavailable", message)
          : Failures.problem(failure);
    });
  }
}
