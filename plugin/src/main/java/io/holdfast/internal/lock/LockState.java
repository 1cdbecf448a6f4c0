// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.lock;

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
public record LockState(@Nullable UUID generation, @Nullable String holder, int minSchemaVersion) {
  public static final LockState NEVER_LOCKED = new LockState(null, null, 0);

  /** What to do about a lock that stays. */
  public static final String REMEDY =
      "If that command was interrupted, run it again, or withdraw it with `holdfast unlock`";

  /**
   * Why a node must not start; empty if it may.
   *
   * @param schemaVersion the latest that the node's build supports
   * @param held the generation of the lock, if the node works for the command that holds it
   */
  public Optional<String> refusalOfStart(String keyspace, int schemaVersion, @Nullable UUID held) {
    if (holder != null && !Objects.equals(generation, held)) {
      return Optional.of(
          "keyspace '%s' is locked by `holdfast %s`. %s".formatted(keyspace, holder, REMEDY));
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
