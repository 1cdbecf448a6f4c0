// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stored data is lost or was changed. Unlike an outage, this lasts until an operator repairs it, so
 * nothing should retry. The message names the data and the remedy.
 */
public final class DamageException extends StorageException {
  private static final long serialVersionUID = 1L;

  private final @Nullable String persistenceId;

  /**
   * @param persistenceId null if the data belongs to no single id, as a row of a writer log
   */
  public DamageException(@Nullable String persistenceId, String message) {
    super(message, Effect.NONE);
    this.persistenceId = persistenceId;
  }

  public Optional<String> persistenceId() {
    return Optional.ofNullable(persistenceId);
  }

  /** The damage among a failure and its causes. */
  public static Optional<DamageException> in(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof DamageException damage) {
        return Optional.of(damage);
      }
    }
    return Optional.empty();
  }
}
