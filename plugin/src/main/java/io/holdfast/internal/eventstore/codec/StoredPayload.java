// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.serialization.EventContent;
import org.jspecify.annotations.Nullable;

/** The payload of an event that is read with a {@link ContentReading}, unless it is erased. */
public sealed interface StoredPayload {
  /** The payload that other readers get; {@code null} unless the reading asks for objects. */
  @Nullable Object object();

  record OfStream(EventContent content, @Nullable Object object) implements StoredPayload {}

  /**
   * The event of a persistent actor.
   *
   * @param isAdapted whether an event adapter has replaced the object that was stored
   */
  record OfActor(SerializedObject stored, Object object, boolean isAdapted)
      implements StoredPayload {}
}
