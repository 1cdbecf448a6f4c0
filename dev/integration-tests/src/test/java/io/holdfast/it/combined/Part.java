// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import io.holdfast.eventstore.StreamDomainEvent;

/** An event as a reader gets it. */
record Part(String stream, long version, int part, String type, Object payload) {
  static Part of(StreamDomainEvent<?> event) {
    return new Part(event.streamId(), event.version(), event.part(), event.type(), event.payload());
  }

  /** Whether this comes later than another part of the same stream. */
  boolean isAfter(Part other) {
    return version == other.version ? part > other.part : version > other.version;
  }

  @Override
  public String toString() {
    return "%s@%s.%s %s %s".formatted(stream, version, part, type, payload);
  }
}
