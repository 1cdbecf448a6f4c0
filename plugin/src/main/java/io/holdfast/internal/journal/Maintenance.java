// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.summary.BackgroundSummaries;
import io.holdfast.internal.subscriptionstore.LogRetention;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A journal's background work, from its start to its end. Only the journal's actor calls it. */
public record Maintenance(
    CassandraStorage storage,
    JournalSettings settings,
    CurrentWriter writer,
    WriteRequests requests,
    OperatorLog operatorLog,
    CassandraWatch watch,
    LogRetention retention,
    BackgroundSummaries summaries,
    DeletionExpiry expiry,
    CutOffClaims cutOffClaims,
    StreamSweep sweep) {
  /** The time between calls of {@link #run}. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);

  /** Connects. If that fails, the first request reports the failure. */
  public void start() {
    storage.connect();
  }

  public void run() {
    requests.expire(); // fails the writes that have timed out
    operatorLog.logSuppressed(); // logs how many messages its rate limit has left out
    watch.maintain(); // checks Cassandra's quorum, clock and disks
    retention.maintain(); // deletes old rows of the writer logs
    summaries.maintain(); // summarizes the writer logs for selective readers
    expiry.maintain(); // removes deleted events that were kept for the feed
    cutOffClaims.maintain(); // claims the streams whose claimer has died
    if (settings.feed()) {
      sweep.maintainIfDue(); // logs the last batches of crashed writers
    }
    writer
        .maintain()
        .whenComplete((done, failure) -> {
          if (failure != null) {
            LOG.debug("Maintenance of the writer has failed; it will try again", failure);
          }
        });
  }

  /** Ends the writer when the requests in progress are answered. */
  public void stop() {
    sweep.close();
    expiry.close();
    operatorLog.close();
    writer.stop(/* answered= */ requests.close());
  }
}
