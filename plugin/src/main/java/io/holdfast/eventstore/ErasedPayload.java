// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

/**
 * The payload of an event whose subject was {@linkplain Subjects#erase erased}. Nobody can read the
 * original payload any more. The event keeps its position, id, type, time, metadata and tags.
 *
 * <p>Typed subscriptions leave such an event out. {@link TypedStreams#read} and deciders fail at
 * it, unless you {@linkplain TypedStreams#readWithoutErased leave it out} or {@linkplain
 * io.holdfast.eventstore.decider.StreamDecider#evolveErased fold it by its type}. An event with a
 * {@linkplain EventStoreBuilder#redaction redacted form} has that as its payload instead.
 *
 * @param subject the id of the subject
 */
public record ErasedPayload(String subject) {
  public ErasedPayload {
    requireNonNull(subject, "subject");
  }
}
