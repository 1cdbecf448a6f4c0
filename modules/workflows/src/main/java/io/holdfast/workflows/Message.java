// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.Optional;

/**
 * A command or a deadline produced by a {@link Step}.
 *
 * @param target the entity that gets it as a command; empty if the process itself gets it
 * @param due empty for a command that is sent immediately
 */
public record Message(Object payload, Optional<String> target, Optional<Instant> due) {
  public Message {
    requireNonNull(payload, "payload");
    requireNonNull(target, "target");
    requireNonNull(due, "due");
  }
}
