// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.cli.keyspace.AllReplicas;
import io.holdfast.cli.keyspace.ExclusiveUse;
import io.holdfast.internal.cassandra.log.WriterRow;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.lock.Holder;
import io.holdfast.internal.lock.LockState;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Gives a command exclusive use of the store. The command is refused while a node is known to run,
 * and the store lock keeps out the nodes that cannot be seen. Closing unlocks the store, unless the
 * changes of this run or of an interrupted one are unfinished, or a restore goes on.
 *
 * <p>A command goes through these states:
 *
 * <ol>
 *   <li>After {@link #lock}, no node can start, and a frozen one that wakes acknowledges no new
 *       write.
 *   <li>After {@link #beginChanges}, the store is <em>half changed</em>, for example with some
 *       tables dropped. If the command fails now, the lock stays. Its next run takes the lock over,
 *       and begins in this state.
 *   <li>After {@link #finish}, {@link #close} unlocks the store. In the middle of a restore, only
 *       {@link #finishRestore} has that effect.
 * </ol>
 */
public final class StoppedNodes implements AutoCloseable {
  private final ExclusiveUse store;
  private final Consumer<String> tell;
  private final UUID generation = UUID.randomUUID();
  private Holder holder;
  private boolean isHalfChanged;
  private boolean isRestoring;

  private StoppedNodes(ExclusiveUse store, String command, Consumer<String> tell) {
    this.store = store;
    this.holder = Holder.of(command);
    this.tell = tell;
  }

  /**
   * Checks that no node runs. It takes no lock, and so misses a node that is frozen or cut off.
   *
   * @param otherwise another remedy, as the end of a sentence; may be empty
   * @throws IllegalArgumentException if a node runs
   */
  public static void require(ExclusiveUse store, String otherwise) {
    requireNone(store.recordedNodes(), otherwise);
    // The lock does not stop builds from before it, so check the heartbeats of their writers.
    for (WriterRow writer : store.earlierWriters()) {
      if (WriterState.of(writer.entry(), Instant.now()) == WriterState.WRITING) {
        throw new IllegalArgumentException(
            "Writer %s at %s was still running at %s. Stop all nodes, and wait three minutes if one was killed%s."
                .formatted(
                    writer.entry().number(),
                    writer.address(),
                    writer.entry().lastHeartbeat(),
                    otherwise));
      }
    }
  }

  /** Like {@link #require}, but only for nodes that record themselves. */
  public static void requireNone(List<String> recordedNodes, String otherwise) {
    if (!recordedNodes.isEmpty()) {
      throw new IllegalArgumentException(
          "The node %s was still running in the last minute. Stop all nodes, and wait a minute if one was killed%s."
              .formatted(recordedNodes.get(0), otherwise));
    }
  }

  /**
   * Like {@link #require}, and then locks the store.
   *
   * @param command its name, for the nodes' errors
   */
  public static StoppedNodes lock(
      ExclusiveUse store, String command, String otherwise, Consumer<String> tell) {
    require(store, otherwise);
    StoppedNodes stopped = new StoppedNodes(store, command, tell);
    try {
      LockState before = store.lock(command, stopped.generation);
      stopped.holder = Objects.requireNonNullElse(before.holder(), stopped.holder);
      stopped.isHalfChanged = before.holder() != null;
      stopped.isRestoring = before.awaitsReturn() || before.isCutting();
    } catch (StorageException e) {
      stopped.tellOfLock("may be");
      throw e;
    }
    return stopped;
  }

  /**
   * Asks the operator, and then makes a change while the store is locked. If a node runs, this
   * throws. It checks that before the question, and again after it.
   *
   * @param confirm throws unless the operator agrees
   */
  public static void confirmAndRun(
      AllReplicas replicas,
      String command,
      Runnable confirm,
      Consumer<StoppedNodes> changes,
      Consumer<String> tell) {
    require(ExclusiveUse.of(replicas), "");
    confirm.run();
    // The keyspace may have been migrated before the answer came, so it is inspected again.
    try (StoppedNodes stopped = lock(ExclusiveUse.of(replicas), command, "", tell)) {
      stopped.run(() -> changes.accept(stopped));
    }
  }

  /** Identifies this use of the lock. The command's own nodes need it to start. */
  public UUID generation() {
    return generation;
  }

  /** Whether the store is in the middle of a restore, or of a return to service. */
  public boolean isRestoring() {
    return isRestoring;
  }

  /** From here to {@link #finish}, a failure leaves the store locked. */
  public void beginChanges() {
    isHalfChanged = true;
  }

  /** Records that the command has done its work. */
  public void finish() {
    isHalfChanged = false;
  }

  /** Records that the store may be used again, even if it was being restored. */
  public void finishRestore() {
    finish();
    isRestoring = false;
  }

  /** Stores the next step of a restore as the holder. */
  public void awaitStep(Holder step) {
    store.pass(generation, step);
    holder = step;
    isRestoring = true;
  }

  /** Makes all changes of the command. */
  public void run(Runnable changes) {
    beginChanges();
    changes.run();
    finish();
  }

  @Override
  public void close() {
    if (isHalfChanged || isRestoring) {
      tellOfLock("stays");
      return;
    }
    try {
      store.pass(generation, /* holder= */ null);
    } catch (StorageException e) {
      tellOfLock("may be");
      throw e;
    }
  }

  private void tellOfLock(String verb) {
    tell.accept(
        "The store %s locked, so that no node starts. %s.".formatted(verb, holder.remedy()));
  }
}
