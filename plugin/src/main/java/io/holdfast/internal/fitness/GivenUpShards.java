// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Tells when a refused node has stopped a shard region of the application. Pekko leaves no proxy in
 * its place, so a handler on this node no longer reaches those actors. The subscriptions of all
 * stores must then move to other nodes. Thread-safe.
 */
public final class GivenUpShards implements Extension {
  private static final AbstractExtensionId<GivenUpShards> ID =
      new AbstractExtensionId<>() {
        @Override
        public GivenUpShards createExtension(ExtendedActorSystem system) {
          return new GivenUpShards();
        }
      };

  private final CompletableFuture<String> first = new CompletableFuture<>();

  private GivenUpShards() {}

  public static GivenUpShards of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  public void add(String reason) {
    first.complete(reason);
  }

  /** Completes with the reason for the first region. */
  public CompletionStage<String> whenAny() {
    return first;
  }
}
