// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import io.holdfast.internal.subscription.EventLoop;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.UniqueAddress;

/**
 * The nodes that keep their instances although the cluster has lost them. Beyond a partition, a
 * downed node calls its handlers until it shuts itself down, and no fence stops their effects. So
 * its instances move only after Pekko's {@code down-removal-margin}, as shards do. Use it within
 * one event loop.
 */
final class LostNodes {
  private final EventLoop loop;
  private final Duration margin;
  private final Set<UniqueAddress> lost = new HashSet<>();

  LostNodes(EventLoop loop, Duration margin) {
    this.loop = loop;
    this.margin = margin;
  }

  /** Notes an event of the cluster. Only the {@code hosts} have instances. */
  void follow(ClusterEvent.ClusterDomainEvent event, Set<String> hosts) {
    if (event instanceof ClusterEvent.UnreachableMember gone
        && Members.isUp(gone.member())
        && hosts.contains(gone.member().address().toString())) {
      lost.add(gone.member().uniqueAddress());
    } else if (event instanceof ClusterEvent.ReachableMember back) {
      lost.remove(back.member().uniqueAddress());
    } else if (event instanceof ClusterEvent.MemberRemoved removed) {
      loop.after(margin, () -> lost.remove(removed.member().uniqueAddress()));
    }
  }

  Stream<String> addresses() {
    return lost.stream().map(node -> node.address().toString());
  }
}
