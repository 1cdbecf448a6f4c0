// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;

/**
 * The position of a node in its cluster.
 *
 * @param index 0 for the first node
 * @param addresses where the nodes look for each other, in their order
 */
record Ring(int index, List<InetAddress> addresses) {

  Ring {
    addresses = List.copyOf(addresses);
    if (index < 0 || index >= addresses.size()) {
      throw new IllegalArgumentException("No place " + index + " among " + addresses);
    }
  }

  static Ring single(InetAddress address) {
    return new Ring(0, List.of(address));
  }

  int nodes() {
    return addresses.size();
  }

  InetAddress address() {
    return addresses.get(index);
  }

  /**
   * The nodes through which this one finds the cluster. The first node starts alone, and is its own
   * seed. Each other node lists all but itself, so that nodes can be replaced: a replacement hears
   * only from nodes that list it, and copies no data if it lists itself.
   */
  List<InetAddress> seeds() {
    return index == 0
        ? List.of(address())
        : addresses.stream().filter(other -> !other.equals(address())).toList();
  }

  /**
   * The token of this node. The tokens have equal distances, so that every node always owns the
   * same, equal share.
   */
  long token() {
    BigInteger span = BigInteger.ONE.shiftLeft(64);
    BigInteger offset =
        span.multiply(BigInteger.valueOf(index)).divide(BigInteger.valueOf(nodes()));
    // Adds one, because the lowest token of Murmur3Partitioner is reserved.
    return BigInteger.valueOf(Long.MIN_VALUE).add(offset).add(BigInteger.ONE).longValueExact();
  }
}
