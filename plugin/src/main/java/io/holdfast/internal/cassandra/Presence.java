// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.schema.NodeRecord;
import io.holdfast.internal.cassandra.schema.OtherClusters;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.StoreLockTable;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.lock.LockState;
import io.holdfast.internal.lock.NodeAdmission;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * Protects commands that need all nodes stopped, such as {@code prepare-restore}, from this node.
 * The {@link NodeRecord} shows the node, so that they refuse to run. A frozen node's record
 * expires, so they also lock the store; the {@link NodeAdmission} then shuts the node out when it
 * wakes. {@link CassandraConnection} enters after connecting, and leaves at its end. Thread-safe.
 */
final class Presence {
  /** An idle node notices a lock after this time. No guarantee depends on it. */
  private static final Duration LOCK_CHECK_INTERVAL = Duration.ofSeconds(20);

  /** A start or a shutdown waits no longer for the node's record. */
  private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(2);

  private final StoreLockTable table;
  private final NodeAdmission admission;
  private final NodeRecord record;
  private final Cancellable lockChecks;

  @GuardedBy("this")
  private @Nullable CompletionStage<Void> left;

  /** {@code shutOut} refuses all further requests of this node. */
  Presence(
      ActorSystem system,
      CqlSession session,
      CassandraSettings settings,
      Requests requests,
      Statements statements,
      LockState atStart,
      Consumer<String> shutOut) {
    String named =
        Section.ofStore(system.settings().config(), settings.store())
            .section("subscription")
            .text("service");
    String service = named.isEmpty() ? system.name() : named;
    this.table = new StoreLockTable(session, settings, requests, statements);
    this.admission =
        new NodeAdmission(table, settings.keyspace(), Schema.VERSION, atStart, shutOut);
    this.record =
        new NodeRecord(
            system,
            session,
            statements,
            new OtherClusters(requests, statements, service, Measurements.get(system)::report));
    this.lockChecks =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                LOCK_CHECK_INTERVAL, LOCK_CHECK_INTERVAL, admission::confirm, system.dispatcher());
  }

  NodeAdmission admission() {
    return admission;
  }

  /** Writes this node's row in {@code nodes}. Never fails. */
  CompletionStage<Void> enter() {
    return limited(record.begin());
  }

  /** Deletes that row and the registrations of this node's writers, once. Never fails. */
  synchronized CompletionStage<Void> leave() {
    if (left == null) {
      lockChecks.cancel();
      left = limited(record.end().thenCombine(table.leave(), (recorded, registered) -> null));
    }
    return left;
  }

  private static CompletionStage<Void> limited(CompletionStage<Void> write) {
    return Stages.limited(RECORD_TIMEOUT, Stages.unwrapped(write), SharedThreads.workers())
        .exceptionally(late -> null);
  }
}
