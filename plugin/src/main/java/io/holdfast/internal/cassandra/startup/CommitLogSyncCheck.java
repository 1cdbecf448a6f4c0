// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.CqlSession;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a start if a Cassandra node has an {@link UnsafeSetting}, or denies its settings to the
 * role. A node that does not answer never fails a start, or no start would survive the loss of a
 * replica.
 *
 * <p>A running node keeps asking for {@code commitlog_sync}, and only reports an unsafe mode:
 * otherwise one added Cassandra node could stop a whole service. The mode also guides how writes
 * are grouped into requests, through {@link #waitsForDisk}. Thread-safe.
 */
public final class CommitLogSyncCheck {
  private static final Logger LOG = LoggerFactory.getLogger(CommitLogSyncCheck.class);

  /** {@link Measurements#report} needs a lasting problem to be repeated at least once a minute. */
  private static final Duration INTERVAL = Duration.ofSeconds(50);

  private static final String DENIED =
      "This role must not read Cassandra's settings, so it cannot check that commitlog_sync keeps acknowledged writes. Run: GRANT SELECT ON KEYSPACE system_views TO <role>";

  private enum Sync {
    NOT_ASKED,
    DURABLE,
    PERIODIC
  }

  private final ActorSystem system;
  private final CassandraSettings settings;
  private final boolean isRequired;
  private volatile Sync sync = Sync.NOT_ASKED;

  @GuardedBy("this")
  private boolean hasWarned;

  /**
   * @param isReadOnly whether the actor system acknowledges no writes, and so is never refused
   */
  public CommitLogSyncCheck(ActorSystem system, CassandraSettings settings, boolean isReadOnly) {
    this.system = system;
    this.settings = settings;
    this.isRequired = settings.requireCommitLogSync() && !isReadOnly;
  }

  /**
   * Completes when the start may go on. Fails with an {@link IllegalStateException} if the start is
   * refused.
   */
  public CompletionStage<Void> atStart(CqlSession session) {
    if (!isRequired) {
      lookAtMode(session);
      return completedFuture(null);
    }
    return Durability.read(session, settings).thenApply(this::keepMode).thenAccept(this::require);
  }

  private void require(Durability found) {
    Optional<String> problem = found.isDenied() ? Optional.of(DENIED) : found.problem();
    if (problem.isPresent()) {
      throw new IllegalStateException(
          "%s. If this data may be lost, set %s = off instead; the command-line tool takes --no-require-commitlog-sync"
              .formatted(problem.get(), settings.path("cassandra.require-commitlog-sync")));
    }
    if (!found.unknown().isEmpty()) {
      LOG.warn(
          "commitlog_sync is not checked on the Cassandra nodes {}: they do not answer",
          found.unknown());
    }
  }

  /** Looks again from time to time, since Cassandra's nodes are added and restarted. */
  public Cancellable watch(CqlSession session) {
    return system
        .scheduler()
        .scheduleWithFixedDelay(INTERVAL, INTERVAL, () -> lookAtMode(session), system.dispatcher());
  }

  private void lookAtMode(CqlSession session) {
    Durability.read(session, settings, List.of(UnsafeSetting.UNSYNCED_LOG))
        .thenApply(this::keepMode)
        .thenAccept(this::report);
  }

  /** Whether the nodes have been asked, and none is known to acknowledge writes before a sync. */
  public boolean waitsForDisk() {
    return sync == Sync.DURABLE;
  }

  private synchronized Durability keepMode(Durability found) {
    // A node that does not answer may be the periodic one.
    boolean staysPeriodic = sync == Sync.PERIODIC && !found.unknown().isEmpty();
    sync = found.isPeriodic() || staysPeriodic ? Sync.PERIODIC : Sync.DURABLE;
    return found;
  }

  private synchronized void report(Durability found) {
    Optional<String> problem = found.problem();
    if (isRequired && problem.isPresent()) {
      if (!hasWarned) {
        LOG.warn("{}. Until then, no further node starts", problem.get());
      }
      Measurements.get(system).report(Problem.COMMITLOG_PERIODIC, problem.get());
    }
    hasWarned = problem.isPresent() || (hasWarned && sync == Sync.PERIODIC);
  }
}
