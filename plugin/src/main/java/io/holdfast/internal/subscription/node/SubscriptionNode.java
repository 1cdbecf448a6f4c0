// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The surroundings that the subscriptions to one store share on a node. A simulation replaces them.
 * Thread-safe.
 *
 * @param service the service that owns the subscriptions
 * @param address this node's, in its cluster
 * @param failedOver the addresses of the members whose streams other nodes serve now; no set if the
 *     cluster cannot fail over
 * @param ids makes time UUIDs
 * @param isStopping whether the shutdown has begun, in any phase
 * @param hasEnded whether the actor system has ended
 */
public record SubscriptionNode(
    String service,
    String address,
    Supplier<Optional<Set<String>>> failedOver,
    SubscriptionSettings settings,
    SubscriptionStore store,
    Clocks clocks,
    Supplier<UUID> ids,
    BooleanSupplier isStopping,
    BooleanSupplier hasEnded,
    BiConsumer<Problem, String> problems,
    DefinitionPolls polls,
    Pulse pulse) {
  public SubscriptionNode(
      String service,
      String address,
      Supplier<Optional<Set<String>>> failedOver,
      SubscriptionSettings settings,
      SubscriptionStore store,
      Clocks clocks,
      Supplier<UUID> ids,
      BooleanSupplier isStopping,
      BooleanSupplier hasEnded,
      BiConsumer<Problem, String> problems) {
    this(
        service,
        address,
        failedOver,
        settings,
        store,
        clocks,
        ids,
        isStopping,
        hasEnded,
        problems,
        new DefinitionPolls(store, clocks, settings.pollInterval()),
        new Pulse(store, clocks, settings.heartbeatInterval()));
  }
}
