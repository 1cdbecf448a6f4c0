// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.eventstore.subscription.ReplayedEvents;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.operations.ParkedChoice;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** The subscriptions that {@link SubscriptionRoutes} serves. */
public interface Subscriptions {
  CompletionStage<List<String>> names();

  /** The status of each. */
  CompletionStage<ArrayNode> list();

  /** The history of the lag. */
  ObjectNode lag(String name);

  CompletionStage<FirstParked> firstParked(String name);

  CompletionStage<List<ParkedEvent>> parked(String name, Choice which);

  CompletionStage<ReplayedEvents> replay(String name, List<ParkedEvent> events);

  /** Returns how many were discarded. */
  CompletionStage<Integer> discard(String name, List<ParkedEvent> events, DiscardMeaning meaning);

  /** The changes of a whole subscription. */
  List<Change> changes();

  /** Some parked events; {@code orMore} says that others may follow. */
  record FirstParked(List<ParkedEvent> events, boolean orMore) {}

  /** The parked events that a request names. */
  record Choice(ParkedChoice named) {
    public List<ParkedEvent> among(List<ParkedEvent> parked) {
      return named.among(parked);
    }
  }

  /**
   * An action, at this path below its subscription.
   *
   * @param members the names of all members that the request's body may have
   * @param run gets the subscription's name and the body, and returns a report for people
   */
  record Change(
      String path,
      List<String> members,
      BiFunction<String, JsonNode, CompletionStage<String>> run) {}
}
