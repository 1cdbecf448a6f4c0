// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.GroupCommit;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Tells writers which streams they lose, before anything else is done to take these streams.
 * Streams that are taken from one writer at the same time share a revocation. Thread-safe.
 */
final class Revoker {
  private static final int MAX_STREAMS = 500;

  private record Lost(String persistenceId, long epoch) {}

  private final FenceStorage<?> storage;

  @GuardedBy("groups")
  private final Map<UUID, GroupCommit<Lost>> groups = new HashMap<>();

  Revoker(FenceStorage<?> storage) {
    this.storage = storage;
  }

  /** Completes when the revocation is stored. */
  CompletionStage<Void> revoke(UUID owner, String persistenceId, long epoch) {
    GroupCommit<Lost> group;
    synchronized (groups) {
      group = groups.computeIfAbsent(owner, this::group);
    }
    return group
        .join(new Lost(persistenceId, epoch))
        .whenComplete((done, failure) -> discard(owner, group));
  }

  private GroupCommit<Lost> group(UUID owner) {
    return new GroupCommit<>(
        /* maxOverlapping= */ 1,
        MAX_STREAMS,
        entries -> {
          Map<String, Long> streams = new HashMap<>();
          entries.forEach(lost -> streams.merge(lost.persistenceId(), lost.epoch(), Math::max));
          return storage.revoke(owner, streams);
        });
  }

  private void discard(UUID owner, GroupCommit<Lost> group) {
    synchronized (groups) {
      if (group.isIdle()) {
        groups.remove(owner, group);
      }
    }
  }
}
