// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import java.util.concurrent.CompletionStage;

/** Shows that two members use the same Cassandra, even while it takes no writes. */
public interface Servers {
  /**
   * A running Cassandra process. Members exchange it, so its format may only grow.
   *
   * @param generation the second of its start, which tells it from a clone of its volume
   */
  record Server(String hostId, String address, int generation) {}

  /** One of the processes that answer this node. */
  CompletionStage<Server> any();

  /** Whether this process answers this node, too. Never fails. */
  CompletionStage<Boolean> reaches(Server server);
}
