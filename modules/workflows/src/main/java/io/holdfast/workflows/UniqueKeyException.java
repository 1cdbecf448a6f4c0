// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import io.holdfast.eventstore.decider.CommandRefusedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A claim is refused because the key has another owner, or a release because the key does not
 * belong to this owner. The message does not name the key, which may be personal data.
 */
public final class UniqueKeyException extends CommandRefusedException {
  private static final long serialVersionUID = 1L;

  private final @Nullable String owner;

  UniqueKeyException(String message, Optional<String> owner) {
    super(message);
    this.owner = owner.orElse(null);
  }

  /** The owner that the key had; empty if it was free. */
  public Optional<String> owner() {
    return Optional.ofNullable(owner);
  }
}
