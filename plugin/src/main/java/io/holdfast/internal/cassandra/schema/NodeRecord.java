// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Cluster$;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the command-line tool that this node runs, and which schema version it supports. {@code
 * Presence} calls {@link #begin} after connecting, and {@link #end} at shutdown. In between, the
 * node's row in the {@link NodesTable} is renewed, so that it does not expire. Thread-safe.
 *
 * <p>The row also lists the cluster's members, by which nodes find {@link OtherClusters}.
 *
 * <p>A failed write is only logged, because a missing row is safe. A command that needs all nodes
 * stopped overlooks this node, but its store lock shuts the node out.
 */
public final class NodeRecord {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRecord.class);

  private static final Duration MEMBER_CHECK_INTERVAL = Duration.ofMillis(500);
  private static final Duration RENEWAL_INTERVAL = NodesTable.TIME_TO_LIVE.dividedBy(3);

  private final UUID id;
  private final OtherClusters otherClusters;
  private final ActorSystem system;
  private final CqlSession session;
  private final Statements statements;
  private final Optional<Cluster> cluster;
  private final String address;

  @GuardedBy("this")
  private @Nullable Set<String> writtenMembers;

  @GuardedBy("this")
  private long writtenNanos;

  @GuardedBy("this")
  private @Nullable Cancellable renewals;

  /** Set by {@link #end}. No write may follow, because it would bring the row back. */
  @GuardedBy("this")
  private @Nullable CompletionStage<Void> deletion;

  public NodeRecord(
      ActorSystem system, CqlSession session, Statements statements, OtherClusters otherClusters) {
    this.id = otherClusters.newNodeId();
    this.otherClusters = otherClusters;
    this.system = system;
    this.session = session;
    this.statements = statements;
    this.cluster =
        system.hasExtension(Cluster$.MODULE$) ? Optional.of(Cluster.get(system)) : Optional.empty();
    this.address = cluster.map(joined -> addressOf(joined.selfMember())).orElse(system.toString());
  }

  /** Writes the row, and renews it until the {@link #end}. The stage never fails. */
  public synchronized CompletionStage<Void> begin() {
    if (deletion == null) {
      renewals =
          system
              .scheduler()
              .scheduleWithFixedDelay(
                  MEMBER_CHECK_INTERVAL,
                  MEMBER_CHECK_INTERVAL,
                  this::writeIfDue,
                  system.dispatcher());
    }
    return writeIfDue();
  }

  private synchronized CompletionStage<Void> writeIfDue() {
    Set<String> members = cluster.map(NodeRecord::membersOf).orElse(Set.of());
    long now = System.nanoTime();
    boolean isDue =
        !members.equals(writtenMembers) || now - writtenNanos > RENEWAL_INTERVAL.toNanos();
    if (deletion != null || !isDue) {
      return completedFuture(null);
    }
    writtenMembers = members;
    writtenNanos = now;
    if (!members.isEmpty()) {
      otherClusters.look(members);
    }
    return send(NodesTable.INSERT, id, address, Schema.VERSION, members);
  }

  /** Deletes the row, once. Call it before the session is closed. The stage never fails. */
  public synchronized CompletionStage<Void> end() {
    if (renewals != null) {
      renewals.cancel();
    }
    if (deletion == null) {
      deletion = send(NodesTable.DELETE, id);
    }
    return deletion;
  }

  private CompletionStage<Void> send(TableStatement statement, Object... values) {
    return session
        .executeAsync(statements.get(statement).bind(values))
        .handle((written, failure) -> {
          if (failure != null) {
            LOG.debug("Could not write this node's row in the table nodes", failure);
          }
          return null;
        });
  }

  private static Set<String> membersOf(Cluster cluster) {
    Set<String> members = new HashSet<>();
    if (cluster.selfMember().status().equals(MemberStatus.up())) {
      cluster.state().getMembers().forEach(member -> members.add(addressOf(member)));
    }
    return members;
  }

  private static String addressOf(Member member) {
    return member.address() + "#" + member.uniqueAddress().longUid();
  }
}
