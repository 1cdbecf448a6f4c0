// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import java.util.UUID;

/** Hashes of 64 bits, mixed well enough that a sum of them stands for a set. */
final class Hashes {
  private Hashes() {}

  /** Mixes each value in with the finalizer of MurmurHash3. */
  static long of(long... values) {
    long hash = values.length;
    for (long value : values) {
      hash = mix(mix(hash) + value);
    }
    return hash;
  }

  static long of(UUID id) {
    return of(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  private static long mix(long value) {
    long mixed = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
    mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return mixed ^ (mixed >>> 33);
  }
}
