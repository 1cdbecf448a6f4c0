// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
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
 * Keeps this node's row in the {@link NodesTable}. Earlier builds have no rows, so the row also
 * names the members of this node's cluster. A failed write does not affect the node: without a row
 * it counts as one of an earlier build, which only delays a new schema version. Thread-safe.
 */
public final class NodeRecord {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRecord.class);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(500);
  private static final Duration RENEWAL = NodesTable.TIME_TO_LIVE.dividedBy(3);

  private final UUID id = UUID.randomUUID();
  private final CqlSession session;
  private final Statements statements;
  private final Optional<Cluster> cluster;
  private final String address;

  private @Nullable Set<String> writtenMembers;
  private long writtenNanos;
  private boolean hasEnded;

  private NodeRecord(ActorSystem system, CqlSession session, Statements statements) {
    this.session = session;
    this.statements = statements;
    this.cluster =
        system.hasExtension(Cluster$.MODULE$) ? Optional.of(Cluster.get(system)) : Optional.empty();
    this.address = cluster.map(joined -> addressOf(joined.selfMember())).orElse(system.toString());
  }

  /**
   * Writes the row, and renews it.
   *
   * @return deletes the row; run it before the session is closed
   */
  public static Runnable keep(ActorSystem system, CqlSession session, Statements statements) {
    NodeRecord record = new NodeRecord(system, session, statements);
    Cancellable looks =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                Duration.ZERO, LOOK_INTERVAL, record::renew, system.dispatcher());
    return () -> {
      looks.cancel();
      record.end();
    };
  }

  private synchronized void renew() {
    Set<String> members = cluster.map(NodeRecord::membersOf).orElse(Set.of());
    long now = System.nanoTime();
    if (!hasEnded && (!members.equals(writtenMembers) || now - writtenNanos > RENEWAL.toNanos())) {
      writtenMembers = members;
      writtenNanos = now;
      send(NodesTable.INSERT, id, address, Schema.VERSION, NodesTable.clientIdOf(session), members);
    }
  }

  private synchronized void end() {
    if (!hasEnded) {
      hasEnded = true;
      send(NodesTable.DELETE, id);
    }
  }

  private void send(TableStatement statement, Object... values) {
    session
        .executeAsync(statements.get(statement).bind(values))
        .exceptionally(
            failure -> {
              LOG.debug("Could not write this node's row in the table nodes", failure);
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
