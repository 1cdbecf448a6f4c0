// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

/**
 * The content of a stored event, for passing it on without converting it to a class.
 *
 * @param type the logical type name; the stored one, unless an upcaster changed it
 * @param payload after upcasters, and without compression and encryption
 * @param confidential whether it is stored encrypted, or would be if it were appended today
 */
public record EventContent(String type, SerializedPayload payload, boolean confidential) {
  public EventContent {
    requireNonNull(type, "type");
    requireNonNull(payload, "payload");
  }

  /** The same content, marked as confidential. */
  public EventContent asConfidential() {
    return new EventContent(type, payload, true);
  }
}
