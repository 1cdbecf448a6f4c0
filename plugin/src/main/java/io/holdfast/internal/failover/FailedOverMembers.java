// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The unreachable members whose streams a store now serves on other nodes. {@link FailoverActor}
 * decides that, and subscriptions follow it, so that both move after the same verdict. Such a
 * member may still be alive. Thread-safe.
 */
public final class FailedOverMembers {
  private volatile Optional<Set<String>> addresses = Optional.empty();

  private FailedOverMembers() {}

  /**
   * The members of one store, as an actor system sees them.
   *
   * @param store the path of the store's sections in the configuration
   */
  public static FailedOverMembers of(ActorSystem<?> system, String store) {
    return Id.INSTANCE.apply(system).byStore.computeIfAbsent(store, any -> new FailedOverMembers());
  }

  /** No set at all if the cluster cannot fail over, for example because a member has it off. */
  public Optional<Set<String>> addresses() {
    return addresses;
  }

  void set(Optional<Set<String>> latest) {
    addresses = latest;
  }

  private static final class All implements Extension {
    final Map<String, FailedOverMembers> byStore = new ConcurrentHashMap<>();
  }

  private static final class Id extends ExtensionId<All> {
    static final Id INSTANCE = new Id();

    @Override
    public All createExtension(ActorSystem<?> system) {
      return new All();
    }
  }
}
