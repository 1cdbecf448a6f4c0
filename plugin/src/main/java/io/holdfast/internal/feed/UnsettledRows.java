// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.StorageException.Effect;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How long one reader has waited for the last row of each log to become final. Not thread-safe. */
final class UnsettledRows {
  private static final Logger LOG = LoggerFactory.getLogger(UnsettledRows.class);

  private record Wait(long position, Moment since, boolean isReported) {}

  private final FeedSettings settings;
  private final Clocks clocks;
  private final Map<UUID, Wait> waits = new HashMap<>();

  UnsettledRows(FeedSettings settings, Clocks clocks) {
    this.settings = settings;
    this.clocks = clocks;
  }

  /** The time that the writer still has to make a row final, before its streams are asked. */
  Duration remaining(UUID writer, LogRow row) {
    return clocks.remaining(settings.settleDelay(), waitFor(writer, row).since());
  }

  void retain(Set<UUID> writers) {
    waits.keySet().retainAll(writers);
  }

  private Wait waitFor(UUID writer, LogRow row) {
    Wait wait = waits.get(writer);
    if (wait == null || wait.position() != row.position()) {
      wait = new Wait(row.position(), clocks.now(), false);
      waits.put(writer, wait);
    }
    return wait;
  }

  /**
   * Notes that the row's streams could not settle it. After the timeout, a reader without an end
   * logs this once.
   *
   * @return the failure of a reader with an end, after the timeout
   */
  Optional<StorageException> undecided(UUID writer, LogRow row, boolean hasEnd) {
    Wait wait = waitFor(writer, row);
    if (wait.isReported() || !clocks.remaining(settings.settleTimeout(), wait.since()).isZero()) {
      return Optional.empty();
    }
    String problem =
        String.format(
            Locale.ROOT,
            "row %d of the log of writer %s is the last one, and one of its streams (of %s) has been claimed by another writer for more than %,d ms (%s); whether its last events are part of its history is not decided. A node that reads the stream completes that claim within a minute; try again. If this role must not write, the row may also wait some minutes for a node to close that log",
            row.position(),
            writer,
            row.entries().stream().map(LogEntry::persistenceId).limit(10).toList(),
            settings.settleTimeout().toMillis(),
            settings.settleTimeoutPath());
    if (hasEnd) {
      return Optional.of(new StorageException(problem, Effect.NONE));
    }
    waits.put(writer, new Wait(wait.position(), wait.since(), true));
    LOG.warn("The feed waits: {}", problem);
    return Optional.empty();
  }
}
