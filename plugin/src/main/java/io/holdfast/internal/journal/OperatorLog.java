// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.fence.Owner;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;
import org.slf4j.spi.NOPLoggingEventBuilder;

/**
 * Logs messages for operators about takeovers of streams, writes of unknown outcome and stuck
 * writes. These can come by the thousand, so each kind is limited to a few lines per minute. A
 * failure that is returned to a caller is logged only if it affects others, too. Thread-safe.
 */
public final class OperatorLog {
  /** The manual documents this logger's name, so it must not change. */
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.journal.WriterLog");

  private final RateLimitedLog takenOver;
  private final RateLimitedLog lost;
  private final RateLimitedLog unknown;
  private final RateLimitedLog repeated;
  private final RateLimitedLog stuck;

  public OperatorLog(LongSupplier nanoTime) {
    this.takenOver =
        new RateLimitedLog(LOG, Level.INFO, "streams were taken over from other writers", nanoTime);
    this.lost = new RateLimitedLog(LOG, Level.WARN, "streams were lost to other writers", nanoTime);
    this.unknown = new RateLimitedLog(LOG, Level.WARN, "writes have an unknown outcome", nanoTime);
    this.repeated = new RateLimitedLog(LOG, Level.WARN, "claims had to begin anew", nanoTime);
    this.stuck = new RateLimitedLog(LOG, Level.WARN, "checks found a writer log stuck", nanoTime);
  }

  void takenOver(UUID writer, String persistenceId, Owner previous) {
    takenOver
        .next()
        .addKeyValue("persistenceId", persistenceId)
        .addKeyValue("writer", writer)
        .addKeyValue("previousWriter", previous.writer())
        .addKeyValue("previousEpoch", previous.epoch())
        .log("Took stream '{}' over from writer {}", persistenceId, previous.writer());
  }

  void lost(UUID writer, String persistenceId) {
    lost.next()
        .addKeyValue("persistenceId", persistenceId)
        .addKeyValue("writer", writer)
        .log(
            "Stream '{}' was taken by another writer while it was in use here; it must recover",
            persistenceId);
  }

  void unknown(String persistenceId, long firstSequenceNr, long lastSequenceNr, Throwable cause) {
    unknown
        .next()
        .addKeyValue("persistenceId", persistenceId)
        .addKeyValue("firstSequenceNr", firstSequenceNr)
        .addKeyValue("lastSequenceNr", lastSequenceNr)
        .log(
            "It is unknown whether events {} to {} of '{}' are stored: {}",
            firstSequenceNr,
            lastSequenceNr,
            persistenceId,
            cause.getMessage());
  }

  void claimRepeated(UUID writer, String persistenceId, int attempt) {
    repeated
        .next()
        .addKeyValue("persistenceId", persistenceId)
        .addKeyValue("writer", writer)
        .addKeyValue("attempt", attempt)
        .log(
            "Another writer took stream '{}' while this one claimed it (attempt {})",
            persistenceId,
            attempt);
  }

  void stuck(UUID writer, String problem) {
    stuck
        .next()
        .addKeyValue("writer", writer)
        .log("No append is acknowledged on this node: {}", problem);
  }

  /** Logs how many events were left out. Must be called regularly. */
  public void logSuppressed() {
    all().forEach(RateLimitedLog::logSuppressed);
  }

  public void close() {
    all().forEach(RateLimitedLog::close);
  }

  private List<RateLimitedLog> all() {
    return List.of(takenOver, lost, unknown, repeated, stuck);
  }

  /**
   * Logs events of one kind that may be very frequent. Logs a few lines in each interval, and after
   * the interval the number of events that were left out. Thread-safe.
   */
  static final class RateLimitedLog {
    static final int MAX_LINES = 5;
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private final Logger log;
    private final Level level;
    private final String what;
    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private long beganNanos;

    @GuardedBy("this")
    private int lines;

    @GuardedBy("this")
    private long leftOut;

    /** {@code what} names the events, as in "17 more …". */
    RateLimitedLog(Logger log, Level level, String what, LongSupplier nanoTime) {
      this.log = log;
      this.level = level;
      this.what = what;
      this.nanoTime = nanoTime;
    }

    /** The log line of the next event. It is discarded if the interval already has enough lines. */
    LoggingEventBuilder next() {
      logSuppressed();
      return admits() ? log.atLevel(level) : NOPLoggingEventBuilder.singleton();
    }

    private synchronized boolean admits() {
      if (lines == MAX_LINES) {
        leftOut++;
        return false;
      }
      if (lines++ == 0) {
        beganNanos = nanoTime.getAsLong();
      }
      return true;
    }

    /** Logs how many events were left out, if the interval is over. Must be called regularly. */
    void logSuppressed() {
      logLeftOut(endInterval(INTERVAL));
    }

    /** Logs how many events were left out so far. */
    void close() {
      logLeftOut(endInterval(Duration.ZERO));
    }

    private synchronized long endInterval(Duration after) {
      if (lines == 0 || nanoTime.getAsLong() - beganNanos < after.toNanos()) {
        return 0;
      }
      long more = leftOut;
      lines = 0;
      leftOut = 0;
      return more;
    }

    private void logLeftOut(long more) {
      if (more > 0) {
        log.atLevel(level).addKeyValue("leftOut", more).log("{} more {}", more, what);
      }
    }
  }
}
