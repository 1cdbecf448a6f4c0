// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/**
 * A hash of 128 bits, which stands for the description of a state.
 *
 * @param low never zero
 */
record Fingerprint(long high, long low) {
  static Fingerprint of(String description) {
    ByteBuffer bytes = ByteBuffer.wrap(description.getBytes(UTF_8));
    long high = 0x9E3779B97F4A7C15L;
    long low = 0xC2B2AE3D27D4EB4FL + bytes.remaining();
    while (bytes.hasRemaining()) {
      int part = bytes.remaining() < Integer.BYTES ? bytes.get() : bytes.getInt();
      high = Long.rotateLeft((high ^ part) * 0xFF51AFD7ED558CCDL, 31);
      low = Long.rotateLeft((low + part) * 0xC4CEB9FE1A85EC53L, 27) ^ high;
    }
    return new Fingerprint(high, low == 0 ? 1 : low);
  }
}
