// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.http.ApiJson;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * How far each instance of a subscription was behind, since this node started, or in the last 1,440
 * intervals. Thread-safe.
 */
final class LagHistory {
  private static final int POINTS = 1_440;

  private final ActorSystem<?> system;
  private final DurableSubscription subscription;
  private final Duration interval;
  private final Deque<Point> points = new ArrayDeque<>();

  /**
   * The lags at one time.
   *
   * @param lags in the order of the instances; empty if they could not be read
   */
  private record Point(Instant at, List<Lag> lags) {}

  /**
   * Begins to look at a subscription.
   *
   * @param interval each look reads the events that are not handled yet, so a minute is often
   *     enough
   */
  LagHistory(ActorSystem<?> system, DurableSubscription subscription, Duration interval) {
    this.system = system;
    this.subscription = subscription;
    this.interval = interval;
    lookLater();
  }

  private void lookLater() {
    system.scheduler().scheduleOnce(interval, this::look, system.executionContext());
  }

  private void look() {
    subscription.status().whenComplete((status, failure) -> add(status));
  }

  private void add(@Nullable SubscriptionStatus status) {
    List<Lag> lags =
        status == null ? List.of() : status.instances().stream().map(InstanceStatus::lag).toList();
    synchronized (this) {
      points.addLast(new Point(Instant.now(), lags));
      if (points.size() > POINTS) {
        points.removeFirst();
      }
    }
    lookLater();
  }

  synchronized ObjectNode json() {
    ObjectNode json = ApiJson.MAPPER.createObjectNode();
    ArrayNode array = json.putArray("points");
    for (Point point : points) {
      ObjectNode object = array.addObject().put("at", point.at().toString());
      ArrayNode events = object.putArray("events");
      ArrayNode millis = object.putArray("millis");
      for (Lag lag : point.lags()) {
        events.add(lag.events());
        millis.add(lag.time().toMillis());
      }
    }
    return json;
  }
}
