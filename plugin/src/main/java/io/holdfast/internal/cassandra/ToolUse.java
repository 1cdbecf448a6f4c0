// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.setup.Setup;

/** Marks the actor system of a command, which may use a store before it returns to service. */
public final class ToolUse extends Setup {
  static boolean isOf(ActorSystem system) {
    return system.settings().setup().get(ToolUse.class).isPresent();
  }
}
