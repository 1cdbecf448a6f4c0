// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import java.util.Set;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.UniqueAddress;
import scala.jdk.javaapi.CollectionConverters;

/** Reads the tombstones of the cluster's gossip, which Pekko does not expose. */
public final class RemovedMembers {
  private RemovedMembers() {}

  /** The members that were removed within the last day, also before this node joined. */
  public static Set<UniqueAddress> of(ClusterEvent.CurrentClusterState state) {
    return CollectionConverters.asJava(state.memberTombstones());
  }
}
