// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.datastax.oss.driver.internal.core.metadata.token.Murmur3Token;
import com.datastax.oss.driver.internal.core.metadata.token.Murmur3TokenFactory;

/**
 * A range of the ring of Cassandra's {@code Murmur3Partitioner}. No partition has the lowest token.
 *
 * @param after exclusive
 * @param upTo inclusive
 */
public record TokenRange(long after, long upTo) {
  /** One of several ranges that have the same size and together are the whole ring. */
  public static TokenRange part(int index, int parts) {
    return new TokenRange(border(index, parts), border(index + 1, parts));
  }

  /** The part of the ring before a partition key, 0–1. */
  public static double shareBefore(String key) {
    var token = (Murmur3Token) new Murmur3TokenFactory().hash(UTF_8.encode(key));
    return (token.getValue() / (double) Long.MAX_VALUE + 1) / 2;
  }

  private static long border(int index, int parts) {
    // The multiplication may overflow, and the sum is right nevertheless.
    return index == parts ? Long.MAX_VALUE : Long.MIN_VALUE + index * (Long.MAX_VALUE / parts * 2);
  }
}
