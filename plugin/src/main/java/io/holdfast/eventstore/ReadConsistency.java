// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

/** The guarantee of a read: whether it includes every acknowledged append. */
public enum ReadConsistency {
  /**
   * The answer includes every append that any node acknowledged before the call. To guarantee this,
   * the stream's owner checks that it is still the owner, with a small Cassandra read. All streams
   * and appends of a node that wait at that moment share this read. A query that arrives while an
   * append is being written needs no read of its own. A node that has not written to the stream
   * reads its version from Cassandra instead, and does not take it over. This is the default.
   *
   * <p>If a call from this node to the stream has an {@linkplain UnknownOutcomeException unknown
   * outcome}, the read first ends that call. To do so, the stream's actor takes the stream over.
   */
  LINEARIZABLE,
  /**
   * The stream's owner answers immediately, without checking that it is still the owner. The answer
   * can be out of date while another node writes to the stream, as in a failover, until this
   * owner's next linearizable request. It never contains events that were not stored.
   */
  OWNER
}
