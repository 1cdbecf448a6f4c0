// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/**
 * The ids of the parts of a split event. The first part keeps the stored id. Each later one has a
 * UUID of version 8, which fits wherever an application keeps the generated ids of events.
 *
 * <p>The upper half is a hash of the stored id. The lower half has the number of the part, and a
 * hash of the upper half, the stream and the version. So an id tells its part, but not if an
 * application has given it to an event in another place. Applications store these ids: never change
 * how they are made.
 */
public final class PartIds {
  private static final int UUID_LENGTH = 36;
  private static final int VERSION_INDEX = 14;
  private static final long VERSION_BITS = 0xF000L;
  private static final long VERSION_8 = 0x8000L;
  private static final long PART_BITS = 0xFF_FFFFL;

  private PartIds() {}

  /**
   * @param part from 0
   */
  static String of(String storedId, String streamId, long version, int part) {
    if (part == 0) {
      return storedId;
    }
    long upper = (hash(storedId).getMostSignificantBits() & ~VERSION_BITS) | VERSION_8;
    return new UUID(upper, check(upper, streamId, version) | part).toString();
  }

  /** The part that an event with this id is, from 0. */
  public static int partOf(String id, String streamId, long version) {
    if (id.length() != UUID_LENGTH || id.charAt(VERSION_INDEX) != '8') {
      return 0;
    }
    UUID uuid;
    try {
      uuid = UUID.fromString(id);
    } catch (IllegalArgumentException noUuid) {
      return 0;
    }
    long lower = uuid.getLeastSignificantBits();
    return (lower & ~PART_BITS) == check(uuid.getMostSignificantBits(), streamId, version)
        ? (int) (lower & PART_BITS)
        : 0;
  }

  private static long check(long upper, String streamId, long version) {
    return hash(upper + ":" + version + ":" + streamId).getLeastSignificantBits() & ~PART_BITS;
  }

  private static UUID hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8));
  }
}
