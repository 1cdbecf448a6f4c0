// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

/**
 * The result of an append. The event is stored.
 *
 * @param event the event as it is stored, with its version and timestamp; the payload is the object
 *     that the caller passed
 * @param currentVersion the version of the event
 */
public record AppendResult<T>(StreamDomainEvent<T> event, long currentVersion) {
  public AppendResult {
    requireNonNull(event, "event");
  }
}
