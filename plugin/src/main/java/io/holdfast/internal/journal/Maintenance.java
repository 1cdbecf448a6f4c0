// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.subscriptionstore.LogRetention;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background work of a journal, from its start to its end. Only the journal's actor calls it.
 */
public record Maintenance(
    CassandraStorage storage,
    JournalSettings settings,
    CurrentWriter writer,
    WriteRequests requests,
    WriterLog writerLog,
    CassandraWatch watch,
    LogRetention retention,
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
    requests.expire();
    writerLog.sumUp();
    watch.maintain();
    retention.maintain();
    expiry.maintain();
    cutOffClaims.maintain();
    if (settings.feed()) {
      sweep.maintain();
    }
    writer
        .maintain()
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.debug("Maintenance of the writer has failed; it will try again", failure);
              }
            });
  }

  /** Ends the writer when the requests in progress are answered. */
  public void stop() {
    sweep.close();
    expiry.close();
    writerLog.close();
    writer.stop(requests.close());
  }
}
