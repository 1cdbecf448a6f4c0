// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.setup.Setup;

/**
 * Marks an actor system that only reads. Its connection creates no tables, stores no settings, and
 * has no row in {@code nodes}. It refuses all statements but queries, so its readers cannot revoke
 * a writer. It has no journal that would claim a stream for them.
 */
public final class ReadOnlyUse extends Setup {
  public static boolean isOf(ClassicActorSystemProvider system) {
    return system.classicSystem().settings().setup().get(ReadOnlyUse.class).isPresent();
  }
}
