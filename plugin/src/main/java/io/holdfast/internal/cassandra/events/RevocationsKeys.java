// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/**
 * The partition keys of the table {@code revocations}. A writer's own inbox has the writer's id.
 * The copies for single streams are under hashes of 122 bits, so only a collision could give two
 * inboxes one key. The keys are stored, and must never change.
 */
final class RevocationsKeys {
  private RevocationsKeys() {}

  /** The inbox of a stream that a writer loses: a hash, in the form of the column's time UUIDs. */
  static UUID inboxOf(UUID writer, String persistenceId) {
    UUID hash = UUID.nameUUIDFromBytes((writer + persistenceId).getBytes(UTF_8));
    long timeBased = (hash.getMostSignificantBits() & ~0xF000L) | 0x1000L; // UUID version 1
    return new UUID(timeBased, hash.getLeastSignificantBits());
  }
}
