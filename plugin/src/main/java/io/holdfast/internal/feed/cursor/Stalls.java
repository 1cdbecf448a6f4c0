// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.cursor;

import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.feed.common.WaitListener;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports why one feed reader makes no progress, once the same cause has lasted for {@code
 * feed.settle-timeout}. A finite read then fails. An endless one reports a problem to operators,
 * tells its {@link WaitListener}, and keeps waiting.
 *
 * <p>There is no timer: the reader calls the method for a cause each time that it is blocked by it.
 * Not thread-safe.
 */
public final class Stalls {
  private static final Logger LOG = LoggerFactory.getLogger(Stalls.class);
  private static final int MAX_REMEMBERED = 1_000;
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(20);

  private record Stall(Moment since, @Nullable Moment reported) {}

  private final LogCursor.Node node;
  private final boolean hasEnd;
  private final Consumer<Throwable> fail;
  private final WaitListener listener;

  /** By the message of the cause. It names a position, so the same message means no progress. */
  private final Map<String, Stall> stalls = new RecentEntries<>(MAX_REMEMBERED);

  public Stalls(
      LogCursor.Node node, boolean hasEnd, Consumer<Throwable> fail, WaitListener listener) {
    this.node = node;
    this.hasEnd = hasEnd;
    this.fail = fail;
    this.listener = listener;
  }

  void inDoubt(UUID writer, LogRow row, int index) {
    String stream = row.entries().get(index).persistenceId();
    inDoubt(stream, "its events in " + name(writer, row.position()));
  }

  /**
   * The reader waits for an unfinished takeover of a stream, which may keep or delete these events.
   */
  public void inDoubt(String stream, String whichEvents) {
    reportIfLasting(
        "stream '%s' has been claimed by another writer, and whether %s are part of its history is not decided. A node that reads the stream completes that claim within a minute, if it can write; try again"
            .formatted(stream, whichEvents));
  }

  /** The reader waits for missing events, and cannot rule them out by revoking their writer. */
  void unrevoked(UUID writer, LogRow row, int index) {
    reportIfLasting(
        "%s names events of stream '%s' that are not stored, and Cassandra refuses this node's write that would rule them out; check Cassandra's disks and this role's permissions"
            .formatted(name(writer, row.position()), row.entries().get(index).persistenceId()));
  }

  void notFound(UUID writer, long position) {
    reportIfLasting(
        "%s is needed, but cannot be read; check Cassandra's health, and run 'holdfast verify'"
            .formatted(name(writer, position)));
  }

  void unexplained(LogPositions positions) {
    reportIfLasting(
        "no row can be taken after the offset %s, although there are more; run 'holdfast verify'"
            .formatted(FeedPosition.of(positions)));
  }

  private static String name(UUID writer, long position) {
    return "row %s of the log of writer %s".formatted(position, writer);
  }

  private void reportIfLasting(String cause) {
    Duration timeout = node.settings().settleTimeout();
    Stall stall = stalls.computeIfAbsent(cause, first -> new Stall(node.clocks().now(), null));
    if (!node.clocks().remaining(timeout, stall.since()).isZero()) {
      return;
    }
    String problem =
        String.format(
            Locale.ROOT,
            "a reader of the feed has waited for more than %,d ms (%s): %s",
            timeout.toMillis(),
            node.settings().settleTimeoutPath(),
            cause);
    if (hasEnd) {
      fail.accept(new StorageException(problem, Effect.NONE));
    } else {
      listener.waits(problem, node.settings().settleDelay()); // The delay until the next try.
      tellOperators(cause, stall, problem);
    }
  }

  private void tellOperators(String cause, Stall stall, String problem) {
    Moment reported = stall.reported();
    if (reported == null || node.clocks().remaining(REPORT_INTERVAL, reported).isZero()) {
      stalls.put(cause, new Stall(stall.since(), node.clocks().now()));
      node.measurements().report(Problem.FEED_STUCK, problem);
    }
    if (reported == null) {
      LOG.warn("The feed waits: {}", problem);
    }
  }
}
