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
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Warns of Cassandra nodes that acknowledge writes before they are on disk, or refuses a start with
 * them. A node that cannot be asked never fails a start, or no start would survive the loss of a
 * replica. It is logged, and asked again. The result also guides how writes are grouped into
 * requests, through {@link #waitsForDisk}. Thread-safe.
 */
public final class CommitLogSyncCheck {
  private static final Logger LOG = LoggerFactory.getLogger(CommitLogSyncCheck.class);

  /** {@link Measurements#report} needs a lasting problem to be repeated at least once a minute. */
  private static final Duration INTERVAL = Duration.ofSeconds(50);

  private enum Sync {
    NOT_ASKED,
    DURABLE,
    PERIODIC
  }

  private final ActorSystem system;
  private final CassandraSettings settings;
  private volatile Sync sync = Sync.NOT_ASKED;

  /** The nodes that could not be asked the last time. */
  @GuardedBy("this")
  private List<String> unchecked = List.of();

  public CommitLogSyncCheck(ActorSystem system, CassandraSettings settings) {
    this.system = system;
    this.settings = settings;
  }

  /**
   * Completes when the start may go on: at once, unless a durable mode is required. Fails with an
   * {@link IllegalStateException} if the start is refused.
   */
  public CompletionStage<Void> atStart(CqlSession session) {
    if (!settings.disposable()) {
      DirectCommitLog.warning(session, settings).thenAccept(found -> found.ifPresent(LOG::warn));
    }
    CompletionStage<CommitLogSyncModes> read = askNodes(session);
    return settings.requireCommitLogSync() ? read.thenAccept(this::require) : completedFuture(null);
  }

  private void require(CommitLogSyncModes modes) {
    if (modes.problem().isPresent()) {
      throw new IllegalStateException(
          "%s. To accept that risk, set %s = off"
              .formatted(modes.problem().get(), settings.path("cassandra.require-commitlog-sync")));
    }
  }

  /** Looks again from time to time, since Cassandra's nodes are added and restarted. */
  public Cancellable watch(CqlSession session) {
    return system
        .scheduler()
        .scheduleWithFixedDelay(INTERVAL, INTERVAL, () -> askNodes(session), system.dispatcher());
  }

  private CompletionStage<CommitLogSyncModes> askNodes(CqlSession session) {
    return CommitLogSyncModes.read(session, settings).thenApply(this::report);
  }

  /** Whether the nodes have been asked, and none is known to acknowledge writes before a sync. */
  public boolean waitsForDisk() {
    return sync == Sync.DURABLE;
  }

  private synchronized CommitLogSyncModes report(CommitLogSyncModes modes) {
    Sync before = sync;
    // A node that does not answer may be the periodic one.
    boolean staysPeriodic = before == Sync.PERIODIC && !modes.unknown().isEmpty();
    sync = modes.problem().isPresent() || staysPeriodic ? Sync.PERIODIC : Sync.DURABLE;

    if (modes.problem().isPresent() && !settings.disposable()) {
      String problem = modes.problem().get();
      Measurements.get(system).report(Problem.COMMITLOG_PERIODIC, problem);
      if (before != Sync.PERIODIC) {
        LOG.warn(problem);
      }
    }
    if (!unchecked.containsAll(modes.unknown())) {
      LOG.atLevel(settings.requireCommitLogSync() ? Level.WARN : Level.INFO)
          .log(
              "commitlog_sync is not checked on the Cassandra nodes {}: they do not answer, or this role must not read system_views.settings",
              modes.unknown());
    }
    unchecked = modes.unknown();
    return modes;
  }
}
