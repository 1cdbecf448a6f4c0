// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at Cassandra a few times a minute: whether a quorum answers, whether its clock and that of
 * the journal agree, and whether its disks are almost full. So an idle node notices problems, too.
 * Thread-safe.
 */
public final class CassandraWatch {
  /** A larger difference is a problem. Clocks that are set over the network differ by much less. */
  static final Duration MAX_DIFFERENCE = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(CassandraWatch.class);
  private static final Duration INTERVAL = Duration.ofSeconds(20);

  private final CassandraStorage storage;
  private final Clocks clocks;
  private final Measurements measurements;

  @GuardedBy("this")
  private final Set<Problem> logged = EnumSet.noneOf(Problem.class);

  @GuardedBy("this")
  private @Nullable Moment lastCheck;

  public CassandraWatch(CassandraStorage storage, Clocks clocks, Measurements measurements) {
    this.storage = storage;
    this.clocks = clocks;
    this.measurements = measurements;
  }

  /** Must be called every few seconds. */
  public void maintain() {
    Moment now = clocks.now();
    synchronized (this) {
      if (lastCheck != null && !clocks.remaining(INTERVAL, lastCheck).isZero()) {
        return;
      }
      lastCheck = now;
    }
    // Failures are ignored here: a failed request reports a problem of Cassandra by itself.
    storage
        .probe(/* timeout= */ null)
        .thenAccept(cassandra -> compareClocks(now.wall(), cassandra));
    storage.with(tables -> tables.diskUsage().readFullNodes()).thenAccept(this::reportDisks);
  }

  /**
   * @param asked when Cassandra was asked, by this node's clock. Cassandra has answered between
   *     then and now
   */
  private void compareClocks(Instant asked, Instant cassandra) {
    Duration ahead = Duration.between(cassandra, asked);
    Duration behind = Duration.between(clocks.wall().instant(), cassandra);
    boolean isAhead = ahead.compareTo(behind) > 0;
    Duration difference = isAhead ? ahead : behind;
    report(
        Problem.CLOCK_WRONG,
        difference.compareTo(MAX_DIFFERENCE) > 0
            ? String.format(
                Locale.ROOT,
                "The clock of this node is %,d s %s that of Cassandra",
                difference.toSeconds(),
                isAhead ? "ahead of" : "behind")
            : null);
  }

  private void reportDisks(List<String> fullNodes) {
    report(
        Problem.DISK_FULL,
        fullNodes.isEmpty()
            ? null
            : "The disks of these Cassandra nodes are almost full: "
                + String.join(", ", fullNodes)
                + ". "
                + Failures.FULL_DISK_REMEDY);
  }

  /**
   * Reports a problem, and logs it when it begins.
   *
   * @param text {@code null} if there is no such problem now
   */
  private synchronized void report(Problem problem, @Nullable String text) {
    if (text == null) {
      logged.remove(problem);
      return;
    }
    measurements.report(problem, text);
    if (logged.add(problem)) {
      LOG.warn(text);
    }
  }
}
