// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.lock;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps all nodes out while a command such as {@code prepare-restore} works. The command calls
 * {@link #lock}, and at its end {@link #pass}. If it dies in between, an operator runs it again, or
 * runs {@code holdfast unlock}, which calls {@link #withdraw}. {@link NodeAdmission} is the nodes'
 * side. Methods block. Each may be repeated after a failure.
 *
 * <p>The lock also has a <em>minimum version</em>, which keeps only older builds out. {@code schema
 * migrate} raises it with {@link #requireSchemaVersion}.
 */
public record StoreLock(Storage storage, String keyspace) {
  /** The blocking requests of a command. It and all reachable nodes see each other's writes. */
  public interface Storage {
    LockState readLock();

    /** Stores {@code next} if the state is still {@code expected}, and says whether it was. */
    boolean replace(LockState expected, LockState next);

    List<Registration> readRegistrations();

    /** Puts the notice into a writer's inbox that fails all its later fence reads. */
    void stop(UUID writer);

    /**
     * Whether the keyspace certainly has this version, and no interrupted request can still change
     * it. False if that cannot be found out.
     */
    boolean confirmSchemaVersion(int version);
  }

  /** A writer that may acknowledge events, with the latest schema version of its build. */
  public record Registration(UUID writer, int schemaVersion) {}

  /**
   * Locks the store. Afterwards no node starts, and those that have started acknowledge nothing
   * that they write from now on. A command takes the lock over from an earlier run of itself. In
   * the middle of a restore, it only gets a new generation, and the holder stays.
   *
   * @param generation a new, random id
   * @return the state before
   * @throws IllegalArgumentException if another command holds the lock
   */
  public LockState lock(String command, UUID generation) {
    LockState before =
        change(found -> {
          if (!found.admits(command)) {
            throw refusal(found);
          }
          Holder holder = Objects.requireNonNullElse(found.holder(), Holder.of(command));
          // No minimum version: all nodes are shut out, and a restore may bring an older one.
          return new LockState(generation, holder, /* minSchemaVersion= */ 0);
        });
    stopWriters();
    return before;
  }

  private IllegalArgumentException refusal(LockState found) {
    return new IllegalArgumentException(
        "Nothing was changed, since keyspace '%s' %s.".formatted(keyspace, found.describe()));
  }

  /** Repeats the notices of {@link #lock}, for inboxes that were emptied since. */
  public void stopWriters() {
    storage.readRegistrations().forEach(registered -> storage.stop(registered.writer()));
  }

  /**
   * Gives the lock another holder, unless another run has taken it over. The stopped writers stay
   * registered, because a later restore empties their inboxes.
   *
   * @param holder null lets nodes start again
   */
  public void pass(UUID generation, @Nullable Holder holder) {
    change(found ->
        Objects.equals(found.generation(), generation)
            ? new LockState(generation, holder, found.minSchemaVersion())
            : found);
  }

  /**
   * Ends what an interrupted command has left. Nodes that it has shut out stay out. The minimum
   * version falls only to a confirmed version of the keyspace.
   *
   * @param schemaVersion as a read has shown it, which may be outdated; 0 if it has shown none
   * @return whether there was anything to end
   * @throws IllegalArgumentException in the middle of a cut, or if the version is needed, and is
   *     not confirmed
   */
  public boolean withdraw(int schemaVersion) {
    LockState before =
        change(found -> {
          if (found.isCutting()) {
            throw refusal(found);
          }
          int min = Math.min(found.minSchemaVersion(), schemaVersion);
          if (min < found.minSchemaVersion() && !storage.confirmSchemaVersion(min)) {
            throw new IllegalArgumentException(
                ("Nothing was changed: keyspace '%s' is reserved for schema version %s, and its"
                        + " present version cannot be confirmed. Run the command again, in the"
                        + " data centre that the nodes use, when `nodetool describecluster`"
                        + " shows one schema version.")
                    .formatted(keyspace, found.minSchemaVersion()));
          }
          return new LockState(found.generation(), /* holder= */ null, min);
        });
    return before.holder() != null || before.minSchemaVersion() > schemaVersion;
  }

  /** Shuts out only the nodes whose build does not support this schema version. */
  public void requireSchemaVersion(int version) {
    change(found ->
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
