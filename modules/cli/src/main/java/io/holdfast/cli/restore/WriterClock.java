// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.cassandra.log.WritersTable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A writer's clock, compared with Cassandra's. Its entry in the list has times by its own clock,
 * whose write times are by Cassandra's.
 *
 * @param aheadMillis too low by the time that a request took
 * @param hasHeartbeat otherwise the sample is the writer's registration, which may take seconds
 * @param seenMicros the last sign of life, by Cassandra's clock
 */
record WriterClock(WriterRow writer, long aheadMillis, boolean hasHeartbeat, long seenMicros) {
  private static final Duration MAX_REGISTRATION_TIME = Duration.ofSeconds(10);

  /** A writer that was last seen this long before the cut has written nothing near it. */
  private static final Duration MAX_SILENCE = Duration.ofMinutes(3);

  /** The time of three heartbeats. */
  private static final Duration HEARTBEATS = Duration.ofSeconds(30);

  static List<WriterClock> readAll(Reads reads) {
    return new Cql(reads)
        .all(Cql.selecting("writetime(heartbeat) AS beaten", WritersTable.SCAN)).stream()
            .flatMap(row -> WritersTable.listed(row).map(writer -> of(writer, row)).stream())
            .toList();
  }

  private static WriterClock of(WriterRow writer, Row row) {
    boolean hasHeartbeat = !row.isNull("heartbeat");
    long seenMicros = row.getLong(hasHeartbeat ? "beaten" : "entered");
    long ownMillis = writer.entry().lastHeartbeat().toEpochMilli();
    return new WriterClock(writer, ownMillis - seenMicros / 1_000, hasHeartbeat, seenMicros);
  }

  /** A running writer shows how long a backup went on, even if nothing is missing from it. */
  static Optional<String> doubtAboutEnd(List<WriterClock> clocks, Instant cut) {
    long lastMicros = clocks.stream().mapToLong(WriterClock::seenMicros).max().orElse(0);
    Instant last = Instant.ofEpochMilli(lastMicros / 1_000);
    boolean wasRunning =
        clocks.stream()
            .filter(clock -> clock.writer().entry().end().isEmpty())
            .anyMatch(clock -> (lastMicros - clock.seenMicros()) / 1_000 < HEARTBEATS.toMillis());
    return wasRunning && cut.isAfter(last.plus(HEARTBEATS))
        ? Optional.of(
            "the backup's nodes had not stopped, but their last heartbeat is from " + last)
        : Optional.empty();
  }

  UUID id() {
    return writer.entry().id();
  }

  private boolean isWrong() {
    Duration maxLag = hasHeartbeat ? Timeline.TOLERANCE : MAX_REGISTRATION_TIME;
    return aheadMillis > Timeline.TOLERANCE.toMillis() || aheadMillis < -maxLag.toMillis();
  }

  /** A small lag may be the time of the request, and correcting it would remove too much. */
  long correctionMillis() {
    return isWrong() ? aheadMillis : Math.max(0, aheadMillis);
  }

  /** The clock may have been set between the cut and the sample, so a correction is a guess. */
  Optional<String> doubt(Timeline timeline) {
    boolean matters =
        timeline.hasLateRows(id())
            || seenMicros / 1_000 > timeline.cut().minus(MAX_SILENCE).toEpochMilli();
    return isWrong() && matters
        ? Optional.of(
            "the clock of writer %s at %s was %s ms %s Cassandra's"
                .formatted(
                    writer.entry().number(),
                    writer.address(),
                    Math.abs(aheadMillis),
                    aheadMillis > 0 ? "ahead of" : "behind"))
        : Optional.empty();
  }
}
