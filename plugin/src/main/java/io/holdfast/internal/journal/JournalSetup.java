// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.Objects.requireNonNull;

import java.time.InstantSource;
import org.apache.pekko.actor.setup.Setup;

/**
 * Parts of an actor system's journal that the application sets in code instead of the
 * configuration. Immutable.
 *
 * <pre>{@code
 * ActorSystem.create(
 *     rootBehavior, "orders", ActorSystemSetup.create(BootstrapSetup.create(config), new JournalSetup(clock)));
 * }</pre>
 */
public final class JournalSetup extends Setup {
  private final InstantSource clock;

  /**
   * @param clock the wall clock from which epochs are taken. Clocks of different nodes do not have
   *     to agree. Must be thread-safe
   */
  public JournalSetup(InstantSource clock) {
    this.clock = requireNonNull(clock, "clock");
  }

  public InstantSource clock() {
    return clock;
  }
}
