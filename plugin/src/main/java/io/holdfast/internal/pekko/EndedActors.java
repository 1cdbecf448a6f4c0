// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import org.apache.pekko.actor.ActorRef;

/** Tells whether a local actor has ended, as Pekko's ask does, and earlier than a death watch. */
public final class EndedActors {
  private EndedActors() {}

  /** Always false for an actor on another node. */
  @SuppressWarnings("deprecation")
  public static boolean hasEnded(ActorRef actor) {
    return actor.isTerminated();
  }
}
