// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.lock;

import static java.util.Objects.requireNonNull;

import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a store's lock.
 *
 * @param generation is new each time that a command locks the store; null before the first time
 * @param holder the command that has locked the store; null if it is not locked
 * @param minSchemaVersion nodes whose build supports only earlier versions are kept out
 */
public record LockState(@Nullable UUID generation, @Nullable Holder holder, int minSchemaVersion) {
  public static final LockState NEVER_LOCKED = new LockState(null, null, 0);

  /** Whether the store waits for its return to service. The tool's commands may use it. */
  public boolean awaitsReturn() {
    return Holder.RETURNING.equals(holder);
  }

  /** Whether only some streams may have been cut, so that nobody may use the store. */
  public boolean isCutting() {
    return holder != null && holder.cut() != null;
  }

  /** Whether a command may take the lock from its holder. */
  boolean admits(String command) {
    return isCutting()
        ? command.equals(Holder.RETURN) || command.equals(Holder.PREPARE)
        : holder == null || holder.command().equals(command) || awaitsReturn();
  }

  /** Names the holder and the remedy. The store must be locked. */
  public String describe() {
    Holder locker = requireNonNull(holder);
    return "is locked by `holdfast %s`. %s".formatted(locker.encode(), locker.remedy());
  }

  /**
   * Why a node must not start; empty if it may.
   *
   * @param schemaVersion the latest that the node's build supports
   * @param held the generation of the lock, if the node works for the command that holds it
   */
  public Optional<String> refusalOfStart(String keyspace, int schemaVersion, @Nullable UUID held) {
    if (holder != null && !Objects.equals(generation, held)) {
      return Optional.of("keyspace '%s' %s".formatted(keyspace, describe()));
    }
    return refusalOfBuild(keyspace, schemaVersion);
  }

  /** Why a node that found {@code atStart} must not go on; empty if it may. */
  Optional<String> refusalSince(LockState atStart, String keyspace, int schemaVersion) {
    if (!Objects.equals(generation, atStart.generation)) {
      return Optional.of(
          ("A `holdfast` command has locked keyspace '%s' since this node started, and may have"
                  + " changed it. This node does nothing more until it is started again")
              .formatted(keyspace));
    }
    return refusalOfBuild(keyspace, schemaVersion);
  }

  private Optional<String> refusalOfBuild(String keyspace, int schemaVersion) {
    return schemaVersion < minSchemaVersion
        ? Optional.of(
            ("`holdfast schema migrate` has reserved keyspace '%s' for builds of schema version %s,"
                    + " and this node supports only %s. Replace it with a later build")
                .formatted(keyspace, minSchemaVersion, schemaVersion))
        : Optional.empty();
  }
}
