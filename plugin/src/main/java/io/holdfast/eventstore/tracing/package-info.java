// SPDX-License-Identifier: Apache-2.0
/**
 * Tracing of an event store with OpenTelemetry. {@link
 * io.holdfast.eventstore.tracing.TracingEventStore} creates spans for another store's operations,
 * and stores the caller's trace context in the metadata of events.
 *
 * <p>No other package uses this one: an application without a tracing store does not need
 * OpenTelemetry on its class path.
 */
@NullMarked
package io.holdfast.eventstore.tracing;

import org.jspecify.annotations.NullMarked;
