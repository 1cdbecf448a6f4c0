// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.internal.subscription.control.ModelLog.Event;
import io.holdfast.internal.subscription.control.World.Rule;
import io.holdfast.internal.subscription.instance.RunningInstance;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the progress of a quick takeover, when all other faults are over: the node of instance 0
 * freezes, and wakes again.
 *
 * @param nodes all members; they have one build
 * @param stream belongs to instance 0
 */
record SimulatedTakeover(SubscriptionHistory history, List<SimulatedNode> nodes, String stream) {
  /** Two polls of the definition, and some requests. */
  private static final long TAKEOVER_MILLIS = SimulatedNode.FAILOVER_MILLIS + 2_500;

  private static final long SETTLING_MILLIS = 40_000;

  void run() {
    World world = history.world;
    world.run(SETTLING_MILLIS);
    // A frozen former owner may have stored a row after the repair.
    if (world.violation().isPresent() || !history.rows.parked().isEmpty()) {
      return;
    }
    List<Set<Integer>> usual = placement();
    SimulatedNode frozen =
        nodes.stream().filter(node -> node.instances().containsKey(0)).findAny().orElseThrow();
    frozen.machine.freeze();
    frozen.disconnect();
    takeOver(nodes.stream().filter(node -> !node.equals(frozen)).toList());

    frozen.machine.thaw();
    frozen.reconnect();
    Event later = history.log.append(stream, ModelLog.OLD, 0);
    world.run(SETTLING_MILLIS);
    world.require(
        placement().equals(usual) && history.database.has(later),
        Rule.RETURNS_INSTANCES,
        () -> "the nodes run %s in place of %s".formatted(placement(), usual));
  }

  private void takeOver(List<SimulatedNode> survivors) {
    World world = history.world;
    List<Map<Integer, RunningInstance>> before =
        survivors.stream().map(SimulatedNode::instances).toList();
    Event event = history.log.append(stream, ModelLog.OLD, 0);
    world.run(TAKEOVER_MILLIS + 10 * history.database.millisPerEvent);
    world.require(
        history.database.has(event) || !survivors.stream().allMatch(node -> node.takesOverQuickly),
        Rule.TAKES_OVER_QUICKLY,
        () -> event + " waits for a frozen node");
    for (int i = 0; i < survivors.size(); i++) {
      SimulatedNode node = survivors.get(i);
      world.require(
          node.instances().entrySet().containsAll(before.get(i).entrySet()),
          Rule.MOVES_ONLY_LOST_INSTANCES,
          () -> node + " has stopped an instance");
    }
  }

  private List<Set<Integer>> placement() {
    return nodes.stream().map(node -> node.instances().keySet()).toList();
  }
}
