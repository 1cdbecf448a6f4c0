// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.Blocking;
import io.holdfast.internal.subscription.handler.LedgerStore.Contents;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.internal.subscription.handler.OffsetWitnesses;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.Scheduler;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;

/**
 * Whether a running node has seen an offset of the read model. From then on, a database without one
 * is damaged or being restored. To begin again there could apply events to its other tables twice.
 *
 * <p>Single instances may lack an offset, because a backup may be from a time with fewer of them.
 * The versions of the streams then keep events from being applied twice. Thread-safe.
 *
 * <p>An example:
 *
 * <ol>
 *   <li>Node A has applied 1,000 events. It has seen an offset, so it is a <em>witness</em>.
 *   <li>A restore drops Holdfast's tables. The application's tables still have their rows.
 *   <li>Node B starts, and finds no offset, just as in a new database.
 *   <li>Before it creates tables, B calls {@link #mayBegin}, which finds the witness. So B waits
 *       for the offsets, and does not apply the 1,000 events again.
 * </ol>
 */
final class OffsetMemory {
  interface Query {
    Contents run() throws SQLException;
  }

  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);

  private final CompletableFuture<Boolean> seen = new CompletableFuture<>();
  private volatile @Nullable OffsetWitnesses witnesses;
  private volatile boolean haveOthersAnswered;

  /**
   * Connects to the other nodes at the start. This node becomes a witness once it sees an offset.
   */
  void meet(OffsetWitnesses others) {
    witnesses = others;
    seen.minimalCompletionStage().thenRun(others::join);
  }

  /** Whether the database is a new one. Blocks while it reads that, and asks the other nodes. */
  boolean mayBegin(Database database) {
    readUnlessSeen(database);
    askOtherNodes();
    return database.looksNew();
  }

  /** Looks for an offset. The database reads through {@link #check}, which remembers one. */
  private void readUnlessSeen(Database database) {
    try {
      if (!hasHadOffset()) {
        database.read();
      }
    } catch (Exception ignored) {
      // The instances report the failures of the database.
    }
  }

  /** Takes the word of any witness. Throws if it stays open whether there is one. */
  private void askOtherNodes() {
    OffsetWitnesses others = witnesses;
    if (others == null || hasHadOffset()) {
      return;
    }
    try {
      if (Blocking.await(others.exist())) {
        remember();
      }
      haveOthersAnswered = true;
    } catch (RuntimeException e) {
      throw new OutageException(
          "no offset could be read, and not all members of the cluster have said whether there was one: "
              + e,
          null);
    }
  }

  boolean hasHadOffset() {
    return seen.isDone();
  }

  void remember() {
    seen.complete(true);
  }

  /**
   * Polls until the subscription ends on this node. A node without instances must learn of offsets,
   * too: it may take an instance over after all nodes that saw one have stopped. The poll also
   * follows a restore, which instances in their backoff would see too late.
   */
  void watch(Database database, Scheduler scheduler, ExecutionContext blocking) {
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    Runnable poll =
        () -> {
          if (database.isClosed()) {
            closed.complete(true);
            return;
          }
          readUnlessSeen(database);
          // While a restore is suspected, checks whether the tables can be trusted again.
          database.followRestore();
          try {
            if (!haveOthersAnswered) {
              askOtherNodes();
            }
          } catch (OutageException ignored) {
            // The next poll asks again.
          }
        };
    Cancellable watch =
        scheduler.scheduleWithFixedDelay(Duration.ZERO, WATCH_INTERVAL, poll, blocking);
    closed.minimalCompletionStage().thenRun(watch::cancel);
  }

  /** Runs a query, and fails if the offsets have vanished. */
  Contents check(Query query) throws SQLException {
    boolean isExpected = hasHadOffset(); // The first offset may be committed during the query.
    Contents contents = query.run();
    if (!contents.offsets().isEmpty()) {
      remember();
    } else if (isExpected) {
      throw missing();
    }
    return contents;
  }

  static OutageException missing() {
    return new OutageException(
        "the database has no offset of this read model any more. The read model waits until a restore brings it back. To begin again instead, call rebuild",
        null);
  }
}
