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
 * is damaged or being restored. Its other tables may still have the effects, so it is no beginning.
 *
 * <p>Single instances may lack an offset, because a backup may be from a time with fewer of them.
 * The versions of the streams then keep events from being applied twice. Thread-safe.
 */
final class OffsetMemory {
  interface Query {
    Contents run() throws SQLException;
  }

  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);

  private final CompletableFuture<Boolean> seen = new CompletableFuture<>();
  private volatile @Nullable OffsetWitnesses witnesses;
  private volatile boolean hasAsked;

  void meet(OffsetWitnesses others) {
    witnesses = others;
    seen.minimalCompletionStage().thenRun(others::join);
  }

  /** Whether the database is a new one. Blocks while it reads that, and asks the other nodes. */
  boolean mayBegin(Database database) {
    look(database);
    ask();
    return !hasHadOffset() && !database.isInDoubt();
  }

  private void look(Database database) {
    try {
      if (!hasHadOffset()) {
        database.read();
      }
    } catch (Exception ignored) {
      // The instances report the failures of the database.
    }
  }

  private void ask() {
    OffsetWitnesses others = witnesses;
    if (others == null || hasHadOffset()) {
      return;
    }
    try {
      if (Blocking.await(others.exist())) {
        remember();
      }
      hasAsked = true;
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
   * Looks for the first offset, because a node that runs no instance may take one over later. By
   * then, the witnesses of today may have stopped. It also follows a restore, which instances in
   * their backoff would see too late. It ends with the subscription on this node.
   */
  void watch(Database database, Scheduler scheduler, ExecutionContext blocking) {
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    Runnable look =
        () -> {
          if (database.isClosed()) {
            closed.complete(true);
            return;
          }
          look(database);
          database.followRestore();
          try {
            if (!hasAsked) {
              ask();
            }
          } catch (OutageException ignored) {
            // The next look asks again.
          }
        };
    Cancellable watch =
        scheduler.scheduleWithFixedDelay(Duration.ZERO, WATCH_INTERVAL, look, blocking);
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
