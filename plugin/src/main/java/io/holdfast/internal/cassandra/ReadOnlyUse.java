// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.setup.Setup;

/**
 * Marks an actor system that only reads. Its connection creates no tables, stores no settings, and
 * has no row in {@code nodes}.
 */
public final class ReadOnlyUse extends Setup {
  static boolean isOf(ClassicActorSystemProvider system) {
    return system.classicSystem().settings().setup().get(ReadOnlyUse.class).isPresent();
  }
}
