// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import java.util.UUID;
import org.apache.pekko.actor.setup.Setup;

/** Lets the actor system of a command use the store that this command has locked. */
public final class LockHolder extends Setup {
  private final UUID generation;

  public LockHolder(UUID generation) {
    this.generation = generation;
  }

  UUID generation() {
    return generation;
  }
}
