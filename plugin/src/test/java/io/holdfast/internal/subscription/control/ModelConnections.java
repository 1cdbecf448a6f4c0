// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.control.World.Rule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * The connections of a node's handler, one for each instance. Two calls must never share one.
 * Methods return at once here, so a call that is given up is over; a live test covers those that
 * block.
 */
final class ModelConnections {
  private record Use(CompletableFuture<?> stage, long since, long timeoutAt) {}

  private final World world;
  private final BooleanSupplier mayBeInterrupted;
  private final Map<Integer, Use> last = new HashMap<>();

  ModelConnections(World world, BooleanSupplier mayBeInterrupted) {
    this.world = world;
    this.mayBeInterrupted = mayBeInterrupted;
  }

  /** Whether events belong to instance 0, whichever number of instances their caller knows. */
  static boolean areOfFirstInstance(List<FeedEvent> events) {
    return events.stream()
        .anyMatch(given -> InstanceSlices.instanceOf(given.event().streamId(), 4) == 0);
  }

  <T> CompletionStage<T> use(int instance, long timeoutMillis, CompletionStage<T> call) {
    long now = world.millis();
    Use before = last.put(instance, new Use(call.toCompletableFuture(), now, now + timeoutMillis));
    world.require(
        before == null
            || before.stage().isDone()
            || now >= before.timeoutAt()
            || mayBeInterrupted.getAsBoolean(),
        Rule.CALLS_IN_TURN,
        () -> "instance %s is called during %s".formatted(instance, before));
    return call;
  }
}
