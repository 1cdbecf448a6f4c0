// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.stream.Collectors.toSet;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import com.datastax.oss.driver.internal.core.context.EventBus;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import com.datastax.oss.driver.internal.core.metadata.NodeStateEvent;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.fitness.KnownWrites.Latest;
import io.holdfast.internal.fitness.KnownWrites.Written;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Starts a {@link LostWritesCheck} when all Cassandra nodes have been away, one after the other. It
 * looks for the writes from before the first of these outages. Any outage may be that first one, so
 * each keeps its own sample. These writes are not read earlier, because a read would repair them,
 * and only them. Thread-safe.
 */
final class RollingRestarts {
  /** Bounds the memory and the reads if one Cassandra node restarts again and again. */
  private static final int MAX_OUTAGES_PER_NODE = 8;

  /** {@code away} has the node itself, and those that have been away since. */
  private record Outage(Node node, List<Latest> before, Set<Node> away) {}

  private final CqlSession session;
  private final Supplier<List<Latest>> known;
  private final Consumer<Latest> lookFor;

  /** The outages whose writes were not looked for yet, the earliest first. */
  @GuardedBy("this")
  private final List<Outage> outages = new ArrayList<>();

  /** The writes of the latest checks. */
  @GuardedBy("this")
  private final Deque<List<Written>> checked = new ArrayDeque<>();

  RollingRestarts(CqlSession session, Supplier<List<Latest>> known, Consumer<Latest> lookFor) {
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
      List<Outage> ofNode = outages.stream().filter(one -> one.node().equals(event.node)).toList();
      if (ofNode.size() >= MAX_OUTAGES_PER_NODE) {
        outages.remove(ofNode.get(0));
      }
      outages.add(new Outage(event.node, known.get(), new HashSet<>()));
      outages.forEach(one -> one.away().add(event.node));
    } else if (event.newState == NodeState.UP) {
      List<Node> local =
          session.getMetadata().getNodes().values().stream()
              .filter(node -> node.getDistance() == NodeDistance.LOCAL)
              .toList();
      List<Outage> complete =
          outages.stream().filter(one -> one.away().containsAll(local)).toList();
      outages.removeIf(one -> complete.contains(one) || !local.contains(one.node()));
      // Reconnection covers a single Cassandra node.
      if (local.size() > 1 && !complete.isEmpty()) {
        lookForUnreadShare(writesBefore(complete), local.size());
      }
    }
  }

  synchronized void forget() {
    outages.clear();
  }

  /** The writes that a later check may look for, and that no other check should repair. */
  synchronized Set<Written> reserved() {
    return writesBefore(outages).stream()
        .flatMap(latest -> latest.streams().stream())
        .collect(toSet());
  }

  private static List<Latest> writesBefore(List<Outage> some) {
    return some.stream().flatMap(one -> one.before().stream()).toList();
  }

  /**
   * After one round of restarts, each return causes a check. So a round's checks take different
   * writes.
   */
  @GuardedBy("this")
  private void lookForUnreadShare(List<Latest> sample, int nodes) {
    while (checked.size() >= nodes) {
      checked.removeFirst();
    }
    List<Written> read = checked.stream().flatMap(List::stream).toList();
    List<Written> share = new ArrayList<>();
    for (Latest latest : sample) {
      List<Written> unread = latest.streams().stream().filter(one -> !read.contains(one)).toList();
      int count = Math.max(2, latest.streams().size() / nodes);
      List<Written> last = unread.subList(Math.max(0, unread.size() - count), unread.size());
      // A reader may have repaired the log row between the outages, so it proves nothing.
      lookFor.accept(new Latest(last, /* whole= */ false, /* logged= */ null));
      share.addAll(last);
    }
    checked.addLast(share);
  }
}
