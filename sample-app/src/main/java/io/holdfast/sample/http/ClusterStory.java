// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.http.ApiJson;
import io.holdfast.eventstore.protocol.StreamsFailedOver;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.ClusterEvent.ReachableMember;
import org.apache.pekko.cluster.ClusterEvent.UnreachableMember;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;
import org.jspecify.annotations.Nullable;

/**
 * The history of the members of the cluster and of their shards since this node started, as far as
 * this node has seen it. Thread-safe.
 */
final class ClusterStory {
  private static final int KEPT = 100;

  /** How often to look at the shards. Each look asks all nodes. */
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** How often to look if nothing has happened for so long. */
  private static final Duration QUIET_INTERVAL = Duration.ofMinutes(1);

  /** Each shard moves with the first request for it. Moves within this time are one entry. */
  private static final Duration TOGETHER = Duration.ofMinutes(1);

  /** The steps of a member that ends. */
  private static final Set<String> ENDING =
      Set.of("stopped", "unreachable", "failover", "Leaving", "Exiting", "Down", "Removed");

  private final ActorSystem<?> system;
  private final Shards shards;

  /** The latest entry comes first. */
  private final Deque<Entry> entries = new ArrayDeque<>();

  /** The node that each shard was on last. */
  private final Map<String, Address> nodes = new HashMap<>();

  private Instant lastLook = Instant.EPOCH;

  /**
   * Something that has happened to a member.
   *
   * @param duration since the member began to end, or since {@code from} did; null if it did not
   * @param from the node that had the shards before; null if this is not about shards
   */
  private record Entry(
      Instant at,
      Address member,
      String what,
      @Nullable Duration duration,
      @Nullable Address from,
      Set<String> shards) {}

  ClusterStory(ActorSystem<?> system, Shards shards) {
    this.system = system;
    this.shards = shards;
    ActorRef<ClusterDomainEvent> listener =
        system.systemActorOf(
            Behaviors.receiveMessage(event -> {
              add(event);
              return Behaviors.same();
            }),
            "sample-cluster-story",
            Props.empty());
    Cluster.get(system).subscriptions().tell(Subscribe.create(listener, ClusterDomainEvent.class));
    ActorRef<StreamsFailedOver> failovers =
        system.systemActorOf(
            Behaviors.receiveMessage(event -> {
              add(event.member(), "failover");
              return Behaviors.same();
            }),
            "sample-failover-story",
            Props.empty());
    system.eventStream().tell(new EventStream.Subscribe<>(StreamsFailedOver.class, failovers));
    lookLater();
  }

  private void lookLater() {
    system.scheduler().scheduleOnce(INTERVAL, this::look, system.executionContext());
  }

  private void look() {
    if (isDue(Instant.now())) {
      shards.byNode().thenAccept(this::compare).whenComplete((done, failure) -> lookLater());
    } else {
      lookLater();
    }
  }

  /** Shards move after something has happened to a member, or to other shards. */
  private synchronized boolean isDue(Instant now) {
    Instant recently = now.minus(QUIET_INTERVAL);
    boolean isQuiet = entries.isEmpty() || entries.getFirst().at().isBefore(recently);
    if (isQuiet && lastLook.isAfter(recently)) {
      return false;
    }
    lastLook = now;
    return true;
  }

  private void add(ClusterDomainEvent event) {
    if (event instanceof MemberEvent changed) {
      add(changed.member().address(), changed.member().status().toString());
    } else if (event instanceof UnreachableMember lost) {
      add(lost.member().address(), "unreachable");
    } else if (event instanceof ReachableMember found) {
      add(found.member().address(), "reachable");
    }
  }

  /** Notes that somebody has stopped a member by the API. */
  void stopped(Address member) {
    add(member, "stopped");
  }

  private synchronized void add(Address member, String what) {
    Instant now = Instant.now();
    Duration duration =
        what.equals("Removed") || what.equals("failover") ? sinceEnd(member, now) : null;
    add(new Entry(now, member, what, duration, null, Set.of()));
  }

  private void add(Entry entry) {
    entries.addFirst(entry);
    if (entries.size() > KEPT) {
      entries.removeLast();
    }
  }

  /** The time since a member began to end; null if it did not. */
  private @Nullable Duration sinceEnd(Address member, Instant now) {
    Instant begin = null;
    for (Entry entry : entries) {
      if (entry.member().equals(member) && entry.from() == null) {
        if (!ENDING.contains(entry.what())) {
          break;
        }
        begin = entry.at();
      }
    }
    return begin == null ? null : Duration.between(begin, now);
  }

  /** Finds the shards that are on another node than before. */
  synchronized void compare(Map<Address, Set<String>> byNode) {
    byNode.forEach((node, hosted) -> {
      Map<Address, Set<String>> moved = new HashMap<>();
      for (String shard : hosted) {
        Address before = nodes.putIfAbsent(shard, node);
        // While a shard moves, both nodes may have reported it.
        if (before != null && !byNode.getOrDefault(before, Set.of()).contains(shard)) {
          nodes.put(shard, node);
          moved.computeIfAbsent(before, from -> new TreeSet<>()).add(shard);
        }
      }
      moved.forEach((from, which) -> addMove(node, from, which));
    });
  }

  private void addMove(Address to, Address from, Set<String> moved) {
    Instant now = Instant.now();
    Set<String> all = new TreeSet<>(moved);
    for (Iterator<Entry> earlier = entries.iterator(); earlier.hasNext(); ) {
      Entry entry = earlier.next();
      if (entry.member().equals(to)
          && from.equals(entry.from())
          && entry.at().isAfter(now.minus(TOGETHER))) {
        all.addAll(entry.shards());
        earlier.remove();
      }
    }
    add(new Entry(now, to, "shards", sinceEnd(from, now), from, all));
  }

  /** The latest entry comes first. */
  synchronized ArrayNode json(Map<String, NodeDirectory.Entry> directory) {
    ArrayNode json = ApiJson.MAPPER.createArrayNode();
    for (Entry entry : entries) {
      ObjectNode object =
          json.addObject()
              .put("at", entry.at().toString())
              .put("address", entry.member().toString())
              .put("httpAddress", httpAddress(entry.member(), directory))
              .put("what", entry.what())
              .put("millis", entry.duration() == null ? null : entry.duration().toMillis());
      if (entry.from() != null) {
        object
            .put("from", entry.from().toString())
            .put("fromHttpAddress", httpAddress(entry.from(), directory))
            .set("shards", ApiJson.MAPPER.valueToTree(entry.shards()));
      }
    }
    return json;
  }

  private static @Nullable String httpAddress(
      Address member, Map<String, NodeDirectory.Entry> directory) {
    NodeDirectory.Entry node = directory.get(member.toString());
    return node == null ? null : node.httpAddress().toString();
  }
}
