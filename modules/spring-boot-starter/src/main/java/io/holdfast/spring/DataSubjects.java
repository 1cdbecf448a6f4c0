// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import java.util.Optional;

/**
 * Determines whose personal data a payload contains. With a bean of this type, and a master key
 * from {@code holdfast.spring.encryption} or a {@link io.holdfast.serialization.MasterKey} bean,
 * the event store encrypts such payloads. Must be thread-safe, and must not block.
 */
@FunctionalInterface
public interface DataSubjects {
  /** The payload's subject; see {@link io.holdfast.eventstore.EventStoreBuilder#encryption}. */
  Optional<String> subjectOf(String type, Object payload);

  /**
   * The payload without its personal data; see {@link
   * io.holdfast.eventstore.EventStoreBuilder#redaction}. By default, the whole payload is erased.
   */
  default Optional<?> redacted(String type, Object payload) {
    return Optional.empty();
  }
}
