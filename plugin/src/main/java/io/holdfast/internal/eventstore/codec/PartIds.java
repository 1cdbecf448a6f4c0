// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/**
 * Gives ids to the <em>parts</em> into which an upcaster splits a stored event. Part 0 keeps the
 * stored id. Each later one gets a UUID of version 8, which fits wherever an application keeps
 * generated ids. Applications store these ids: never change how they are made.
 *
 * <p>The upper 64 bits are a hash of the stored id. Then come 40 bits of a checksum over that hash,
 * the stream and the version, and 24 bits with the part's number. If an application reuses such an
 * id for another event, the checksum does not fit there, so that event is not taken for a part.
 */
public final class PartIds {
  private static final int UUID_LENGTH = 36;
  private static final int UUID_VERSION_INDEX = 14;
  private static final long UUID_VERSION_BITS = 0xF000L;
  private static final long VERSION_8 = 0x8000L;
  private static final long PART_BITS = 0xFF_FFFFL;

  private PartIds() {}

  static String of(String storedId, String streamId, long version, int part) {
    if (part == 0) {
      return storedId;
    }
    long upper = (hash(storedId).getMostSignificantBits() & ~UUID_VERSION_BITS) | VERSION_8;
    return new UUID(upper, checksum(upper, streamId, version) | part).toString();
  }

  /** The part that an event with this id is, from 0. */
  public static int partOf(String id, String streamId, long version) {
    if (id.length() != UUID_LENGTH || id.charAt(UUID_VERSION_INDEX) != '8') {
      return 0;
    }
    UUID uuid;
    try {
      uuid = UUID.fromString(id);
    } catch (IllegalArgumentException noUuid) {
      return 0;
    }
    long lower = uuid.getLeastSignificantBits();
    return (lower & ~PART_BITS) == checksum(uuid.getMostSignificantBits(), streamId, version)
        ? (int) (lower & PART_BITS)
        : 0;
  }

  private static long checksum(long upper, String streamId, long version) {
    return hash(upper + ":" + version + ":" + streamId).getLeastSignificantBits() & ~PART_BITS;
  }

  private static UUID hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8));
  }
}
