// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

/**
 * The events of one stream that a subscription has gone past without handling them: they are
 * parked, are still being retried, or wait behind such an event.
 *
 * @param fromVersion the first of them
 * @param toVersion the last of them. With {@code FailurePolicy.parkEvent}, some in between may be
 *     handled
 */
public record UnhandledEvents(String streamId, long fromVersion, long toVersion) {}
