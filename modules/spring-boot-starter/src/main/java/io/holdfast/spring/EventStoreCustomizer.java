// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStoreBuilder;

/**
 * Configures the event store before it is started. Each bean of this type is called, after the
 * beans for the serializer, the ids and the clock have been applied. Use it, for example, to call
 * {@link EventStoreBuilder#encryption}.
 */
@FunctionalInterface
public interface EventStoreCustomizer {
  void customize(EventStoreBuilder builder);
}
