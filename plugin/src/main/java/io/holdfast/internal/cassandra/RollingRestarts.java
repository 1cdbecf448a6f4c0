// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import com.datastax.oss.driver.internal.core.context.EventBus;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import com.datastax.oss.driver.internal.core.metadata.NodeStateEvent;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.fitness.KnownWrites;
import io.holdfast.internal.fitness.KnownWrites.Latest;
import io.holdfast.internal.fitness.KnownWrites.Written;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Starts a {@link LossCheck} when all Cassandra nodes have been away, one after the other. It looks
 * for the writes from before the first of these outages. They are not read earlier, because a read
 * would repair them, and only them. Thread-safe.
 */
final class RollingRestarts {
  private final CqlSession session;
  private final KnownWrites known;
  private final Consumer<List<Written>> lookFor;

  /** The writes before each Cassandra node's latest outage; the earliest outage comes first. */
  @GuardedBy("this")
  private final Map<Node, List<Latest>> beforeOutage = new LinkedHashMap<>();

  /** The streams of the latest checks. */
  @GuardedBy("this")
  private final Deque<List<String>> checked = new ArrayDeque<>();

  RollingRestarts(CqlSession session, KnownWrites known, Consumer<List<Written>> lookFor) {
    this.session = session;
    this.known = known;
    this.lookFor = lookFor;
  }

  /** Begins to watch, and returns the action that ends this. */
  Runnable watch() {
    EventBus events = ((InternalDriverContext) session.getContext()).getEventBus();
    Object listener = events.register(NodeStateEvent.class, this::onChange);
    return () -> events.unregister(listener, NodeStateEvent.class);
  }

  private synchronized void onChange(NodeStateEvent event) {
    if (event.newState == NodeState.DOWN) {
      beforeOutage.remove(event.node);
      beforeOutage.put(event.node, known.all());
    } else if (event.newState == NodeState.UP) {
      List<Node> local =
          session.getMetadata().getNodes().values().stream()
              .filter(node -> node.getDistance() == NodeDistance.LOCAL)
              .toList();
      beforeOutage.keySet().retainAll(local);
      // Reconnection covers a single Cassandra node.
      if (local.size() > 1 && beforeOutage.size() == local.size()) {
        lookFor.accept(unreadShare(beforeOutage.values().iterator().next(), local.size()));
      }
    }
  }

  /**
   * After one round of restarts, each return causes a check. So a round's checks take different
   * streams.
   */
  @GuardedBy("this")
  private List<Written> unreadShare(List<Latest> sample, int nodes) {
    while (checked.size() >= nodes) {
      checked.removeFirst();
    }
    List<String> read = checked.stream().flatMap(List::stream).toList();
    List<Written> share = new ArrayList<>();
    for (Latest latest : sample) {
      List<Written> unread =
          latest.streams().stream().filter(one -> !read.contains(one.persistenceId())).toList();
      int count = Math.max(1, latest.streams().size() / nodes);
      share.addAll(unread.subList(Math.max(0, unread.size() - count), unread.size()));
    }
    checked.addLast(share.stream().map(Written::persistenceId).toList());
    return share;
  }
}
