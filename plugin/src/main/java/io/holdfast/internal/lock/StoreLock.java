// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.lock;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * A command's side of the store's lock. Methods block. Each may be repeated after a failure.
 *
 * @param keyspace for messages
 */
public record StoreLock(Storage storage, String keyspace) {
  /** The requests of a command. They block, and overlap the quorums of all nodes in reach. */
  public interface Storage {
    LockState readLock();

    /** Stores {@code next} if the state is still {@code expected}, and says whether it was. */
    boolean replace(LockState expected, LockState next);

    List<Registration> readRegistrations();

    /** Puts the notice into a writer's inbox that fails all its later fence reads. */
    void stop(UUID writer);
  }

  /**
   * A writer that may acknowledge events.
   *
   * @param schemaVersion the latest that its build supports
   */
  public record Registration(UUID writer, int schemaVersion) {}

  /**
   * Locks the store. Afterwards no node starts, and those that have started acknowledge nothing
   * that they write from now on. A command takes the lock over from an earlier run of itself.
   *
   * @param generation a new, random id
   * @return whether an earlier run held the lock
   * @throws IllegalArgumentException if another command holds the lock
   */
  public boolean lock(String command, UUID generation) {
    LockState before =
        change(
            found -> {
              if (found.holder() != null && !command.equals(found.holder())) {
                throw new IllegalArgumentException(
                    "Keyspace '%s' is locked by `holdfast %s`. %s."
                        .formatted(keyspace, found.holder(), LockState.REMEDY));
              }
              // The new generation shuts all builds out, and a restore may bring an earlier
              // version.
              return new LockState(generation, command, 0);
            });
    stopWriters();
    return before.holder() != null;
  }

  /** Repeats the notices of {@link #lock}, for inboxes that were emptied since. */
  public void stopWriters() {
    storage.readRegistrations().forEach(registered -> storage.stop(registered.writer()));
  }

  /**
   * Lets nodes start again, unless another run of the command has taken the lock over. The stopped
   * writers stay registered, because a later restore empties their inboxes.
   */
  public void unlock(UUID generation) {
    change(
        found ->
            Objects.equals(found.generation(), generation)
                ? new LockState(generation, null, found.minSchemaVersion())
                : found);
  }

  /**
   * Ends what an interrupted command has left. Nodes that it has shut out stay out.
   *
   * @param schemaVersion the keyspace's present one
   * @return whether there was anything to end
   */
  public boolean withdraw(int schemaVersion) {
    LockState before =
        change(
            found ->
                new LockState(
                    found.generation(), null, Math.min(found.minSchemaVersion(), schemaVersion)));
    return before.holder() != null || before.minSchemaVersion() > schemaVersion;
  }

  /** Shuts out only the nodes whose build does not support this schema version. */
  public void requireSchemaVersion(int version) {
    change(
        found ->
            new LockState(
                found.generation(), found.holder(), Math.max(found.minSchemaVersion(), version)));
    for (Registration registered : storage.readRegistrations()) {
      if (registered.schemaVersion() < version) {
        storage.stop(registered.writer());
      }
    }
  }

  /** Returns the state before the change. */
  private LockState change(UnaryOperator<LockState> change) {
    while (true) {
      LockState found = storage.readLock();
      LockState next = change.apply(found);
      if (next.equals(found) || storage.replace(found, next)) {
        return found;
      }
    }
  }
}
