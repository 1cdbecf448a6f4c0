// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Finds the Cassandra nodes that keep their connections and do not answer, as in a long GC pause.
 * {@link RequestRetries} starts a search when a request is slow, and then avoids these nodes. The
 * driver does not tell where an unanswered request went, so each silent node gets a probe. Nodes
 * that are only slow keep answering, and get none. A node is <em>unresponsive</em> while its probe
 * is overdue. Only speed depends on this. Thread-safe.
 */
final class UnresponsiveNodes {
  private static final SimpleStatement PROBE =
      SimpleStatement.newInstance("SELECT key FROM system.local WHERE key = 'local'")
          .setIdempotent(false);

  private final Function<Statement<?>, CompletionStage<AsyncResultSet>> sender;
  private final String profile;
  private final long overdueNanos;
  private final LongSupplier nanoTime;

  /** When each unanswered probe was first sent. */
  private final Map<Node, Long> unanswered = new ConcurrentHashMap<>();

  /** When each node has last answered a request, or ended a probe. */
  private final Map<Node, Long> answered = new ConcurrentHashMap<>();

  /**
   * @param overdue the time for an answer, and the shortest silence that causes a probe
   */
  UnresponsiveNodes(
      Function<Statement<?>, CompletionStage<AsyncResultSet>> sender,
      String profile,
      Duration overdue,
      Clocks clocks) {
    this.nanoTime = clocks.nanoTime();
    this.sender = sender;
    this.profile = profile;
    this.overdueNanos = overdue.toNanos();
  }

  void recordAnswer(Node node) {
    answered.put(node, nanoTime.getAsLong());
  }

  /** Probes the silent ones among these nodes. */
  void probe(Collection<Node> nodes) {
    long now = nanoTime.getAsLong();
    answered.values().removeIf(nanos -> now - nanos >= overdueNanos);
    for (Node node : nodes) {
      if (!answered.containsKey(node) && unanswered.putIfAbsent(node, now) == null) {
        send(node);
      }
    }
  }

  private void send(Node node) {
    CompletableFuture.completedStage(PROBE.setExecutionProfileName(profile).setNode(node))
        .thenCompose(sender)
        .whenComplete((answer, failure) -> {
          if (failure != null && Stages.unwrap(failure) instanceof DriverTimeoutException) {
            send(node);
          } else {
            recordAnswer(node);
            unanswered.remove(node);
          }
        });
  }

  boolean contains(Node node) {
    Long since = unanswered.get(node);
    return since != null && nanoTime.getAsLong() - since >= overdueNanos;
  }

  boolean isEmpty() {
    return unanswered.isEmpty() || unanswered.keySet().stream().noneMatch(this::contains);
  }
}
