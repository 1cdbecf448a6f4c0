// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import java.util.Optional;

/**
 * Recognizes the proxies that a framework puts around a store, so that command services,
 * subscriptions and workflows accept them. Holdfast finds implementations with {@link
 * java.util.ServiceLoader}, and the Spring Boot starter has one. Must be thread-safe.
 *
 * <p>Calls still pass through the proxy, and Holdfast trusts its answers. So it must return the
 * outcome of each append unchanged. To change or check appends, extend {@link
 * ForwardingEventStore}.
 */
public interface ProxyTargets {
  /** The store to which a proxy passes its calls; empty for any other object. */
  Optional<EventStore> targetOf(EventStore store);
}
