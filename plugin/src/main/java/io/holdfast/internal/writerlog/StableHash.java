// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

/**
 * A hash of 64 bits that is part of the storage format: FNV-1a, with the last step of SplitMix64.
 */
public final class StableHash {
  private StableHash() {}

  /** Each UTF-16 unit of the string enters the hash as one value, and then each number. */
  public static long of(String text, long... numbers) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
    }
    for (long number : numbers) {
      hash = (hash ^ number) * 0x100000001b3L;
    }
    hash = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
    hash = (hash ^ (hash >>> 27)) * 0x94d049bb133111ebL;
    return hash ^ (hash >>> 31);
  }
}
