// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.internal.writerlog.LogEntry;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * A Bloom filter: a set of keys that takes a fixed amount of memory, and may take a key for one of
 * its own that was never added. Thread-safe.
 */
public final class KeyFilter {
  private static final int HASHES = 7;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private final AtomicLongArray words;
  private final LongAdder setBits = new LongAdder();

  /**
   * @param bytes a multiple of 8
   */
  public KeyFilter(int bytes) {
    this.words = new AtomicLongArray(bytes / Long.BYTES);
  }

  KeyFilter(long[] words) {
    this.words = new AtomicLongArray(words);
    setBits.add(Arrays.stream(words).map(Long::bitCount).sum());
  }

  /** The key of a batch. It is the same for its rows and for its entry in a log. */
  public static long batch(String persistenceId, long firstSequenceNr, long epoch) {
    return mix(mix(stream(persistenceId) + firstSequenceNr) + epoch);
  }

  static long batch(LogEntry entry) {
    return batch(entry.persistenceId(), entry.firstSequenceNr(), entry.epoch());
  }

  static long stream(String persistenceId) {
    long hash = persistenceId.length();
    for (int i = 0; i < persistenceId.length(); i++) {
      hash = (hash ^ persistenceId.charAt(i)) * GOLDEN_RATIO;
      hash ^= hash >>> 32;
    }
    return mix(hash);
  }

  /** The key of a subject. Adding 1, or 2 below, keeps it apart from a stream of that name. */
  static long subject(String subject) {
    return mix(stream(subject) + 1);
  }

  /** The key of a stream that has deleted events. */
  static long deletion(String persistenceId) {
    return mix(stream(persistenceId) + 2);
  }

  static long snapshot(UUID id) {
    return mix(mix(id.getMostSignificantBits()) + id.getLeastSignificantBits());
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long key) {
    long mixed = (key ^ (key >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }

  public void add(long key) {
    long hash = key;
    for (int i = 0; i < HASHES; i++) {
      long bit = 1L << hash;
      if ((words.getAndAccumulate(word(hash), bit, (word, more) -> word | more) & bit) == 0) {
        setBits.increment();
      }
      hash = mix(hash + GOLDEN_RATIO);
    }
  }

  /** Whether the key was added. May be wrong if it was not, and never if it was. */
  public boolean mayHave(long key) {
    long hash = key;
    for (int i = 0; i < HASHES; i++) {
      if ((words.get(word(hash)) & (1L << hash)) == 0) {
        return false;
      }
      hash = mix(hash + GOLDEN_RATIO);
    }
    return true;
  }

  /** The index of a hash's word. It omits the low six bits, which {@code 1L << hash} uses. */
  private int word(long hash) {
    return (int) Long.remainderUnsigned(hash >>> 6, words.length());
  }

  /** How likely it is that the filter takes a key for one of its own that was never added. */
  double errorRate() {
    return Math.pow(setBits.doubleValue() / words.length() / Long.SIZE, HASHES);
  }

  long[] words() {
    long[] copy = new long[words.length()];
    for (int i = 0; i < copy.length; i++) {
      copy[i] = words.get(i);
    }
    return copy;
  }
}
