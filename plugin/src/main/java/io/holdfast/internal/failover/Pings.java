// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds unresponsive peers in half the time of Pekko's failure detector, because a false suspicion
 * costs only claims. Time is counted in rounds of pings, so a pause of this node blames nobody. Any
 * answer counts, so a slow peer is not unresponsive. Not thread-safe.
 */
final class Pings {
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);

  private final long timeoutRounds;
  private final Map<String, Long> unansweredByPeer = new HashMap<>();

  Pings(Config config, Duration pingInterval) {
    Config detector = config.getConfig("pekko.cluster.failure-detector");
    Duration half =
        detector
            .getDuration("heartbeat-interval")
            .plus(detector.getDuration("acceptable-heartbeat-pause"))
            .dividedBy(2);
    timeoutRounds = Math.max(half.dividedBy(pingInterval), MIN_TIMEOUT.dividedBy(pingInterval));
  }

  /** Records a round of pings, and forgets all other peers. */
  void sent(Collection<String> peers) {
    unansweredByPeer.keySet().retainAll(peers);
    peers.forEach(peer -> unansweredByPeer.merge(peer, 1L, Long::sum));
  }

  void answered(String peer) {
    unansweredByPeer.remove(peer);
  }

  boolean isUnresponsive(String peer) {
    return unansweredByPeer.getOrDefault(peer, 0L) >= timeoutRounds;
  }
}
