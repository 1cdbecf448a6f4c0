// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static io.holdfast.internal.subscription.control.ModelRows.now;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.node.SubscriptionSettings;
import io.holdfast.internal.subscription.operations.ParkedChoice;
import io.holdfast.internal.subscription.operations.Request;
import io.holdfast.internal.subscription.operations.SubscriptionNodes;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.RequestRow;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * An operator's stored requests. Their senders give up, freeze and crash, and old rows come back.
 */
final class SimulatedRequests {
  private static final ObjectMapper JSON = new ObjectMapper();

  private record Written(int number, RequestRow row) {}

  private final World world;
  private final ModelRows rows;
  private final List<Written> written = new ArrayList<>();

  /** By request, the offer that the sender has accepted. */
  private final Map<String, String> accepted = new HashMap<>();

  /** By request, the token of the answer. A second token means that the request has run again. */
  private final Map<String, UUID> answers = new HashMap<>();

  /** A skip interrupts calls that hang. */
  boolean mayHaveInterrupted;

  SimulatedRequests(World world, ModelRows rows) {
    this.world = world;
    this.rows = rows;
  }

  void send(SubscriptionSettings settings) {
    if (!written.isEmpty() && world.oneIn(4)) {
      restore(world.any(written));
      return;
    }
    Request request =
        world.oneIn(3)
            ? world.any(
                List.of(new Request.Replay(ParkedChoice.ALL), new Request.Rebuild(null, List.of())))
            : new Request.Skip(world.random.nextInt(rows.definition().instances()));
    World.Machine sender = world.new Machine();
    Duration timeout = Duration.ofMillis(world.random.nextInt(6_000));
    new SubscriptionNodes(
            rows.from(sender), settings, sender.clocks, world::newId, rows.name, timeout)
        .ask(request, Object.class)
        .whenComplete((result, failure) ->
            world.trace(() -> "%s ends with %s, %s".formatted(request, result, failure)));
    if (world.oneIn(4)) {
      world.outside.later(world.random.nextInt(1_500), sender::freeze);
      world.outside.later(3_000, world.oneIn(2) ? sender::kill : sender::thaw);
    }
  }

  private void restore(Written old) {
    UUID token =
        now(rows.rows.request(rows.name, old.number())).map(RequestRow::token).orElse(null);
    now(rows.rows.replaceRequest(rows.name, old.number(), token, old.row()));
    Subscription definition = rows.definition();
    Build.Stored.in(definition)
        .ifPresent(build ->
            now(
                rows.rows.setBuild(
                    rows.name,
                    definition.build(),
                    build
                        .with(world.newId(), build.lineage(), old.number(), /* isSkip= */ false)
                        .text())));
  }

  /** Sees each attempt to write a request's row. */
  void observe(int number, RequestRow row) {
    written.add(new Written(number, row));
    JsonNode json;
    try {
      json = JSON.readTree(row.text());
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
    String id = json.path("id").asText(); // Two requests may have the same row.
    String offer = json.path("offer").asText();
    switch (json.path("step").asText()) {
      case "ASKED", "OFFERED" -> {}
      case "ACCEPTED" -> {
        accepted.putIfAbsent(id, offer);
        mayHaveInterrupted |= json.path("request").path("kind").asText().equals("skip");
      }
      default ->
          world.require(
              offer.equals(accepted.get(id))
                  && answers.computeIfAbsent(id, first -> row.token()).equals(row.token()),
              World.Rule.RUNS_ONLY_ACCEPTED_REQUESTS,
              () -> "a node has carried out " + row.text());
    }
  }
}
