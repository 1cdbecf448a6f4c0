// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks at each call of a handler without transactions how many events a crash would repeat. */
final class Redeliveries {
  /** An owner of an instance, and the slices of its events after the stored offset, by position. */
  private record Run(World.Machine machine, int instances, NavigableMap<Long, Integer> offered) {}

  private final World world;
  private final int bound;
  private final Map<Integer, Run> runs = new HashMap<>();

  Redeliveries(World world, int bound) {
    this.world = world;
    this.bound = bound;
  }

  void taken(World.Machine machine, int instance, int instances) {
    runs.values().removeIf(run -> run.instances() != instances);
    runs.put(instance, new Run(machine, instances, new TreeMap<>()));
  }

  void stored(int instance, FeedOffset offset) {
    Run run = runs.get(instance);
    if (run != null) {
      run.offered().entrySet().removeIf(event -> event.getKey() < next(offset, event.getValue()));
    }
  }

  private static long next(FeedOffset offset, int slice) {
    return ModelLog.position(InstanceSlices.within(offset, new SliceRange(slice, slice)));
  }

  void offered(World.Machine machine, List<FeedEvent> events) {
    FeedEvent first = events.get(0);
    boolean isFromFeed = first.event().timestamp() > 0; // A replay reads the stream.
    runs.forEach((instance, run) -> {
      if (isFromFeed
          && run.machine().equals(machine)
          && InstanceSlices.instanceOf(first.event().streamId(), run.instances()) == instance) {
        add(run.offered(), events);
      }
    });
  }

  private void add(NavigableMap<Long, Integer> offered, List<FeedEvent> events) {
    offered.tailMap(ModelLog.position(events.get(0))).clear(); // after a failure or a reset
    world.require(
        offered.size() < bound,
        World.Rule.BOUNDS_REDELIVERY,
        () -> "the handler is called while a crash would repeat the entries " + offered.keySet());
    for (FeedEvent given : events) {
      offered.put(ModelLog.position(given), FeedFilter.sliceOf(given.event().streamId()));
    }
  }
}
