// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds silent peers in half the time of Pekko's failure detector, because a false suspicion costs
 * only claims. Time is counted in rounds of pings, so a pause of this node blames nobody. Any
 * answer counts, so a slow peer is not silent. Not thread-safe.
 */
final class Pings {
  private static final Duration LEAST_SILENCE = Duration.ofSeconds(2);

  private final long roundsOfSilence;
  private final Map<String, Long> unanswered = new HashMap<>();

  /**
   * @param round the time between two pings of a peer
   */
  Pings(Config config, Duration round) {
    Config detector = config.getConfig("pekko.cluster.failure-detector");
    Duration half =
        detector
            .getDuration("heartbeat-interval")
            .plus(detector.getDuration("acceptable-heartbeat-pause"))
            .dividedBy(2);
    roundsOfSilence = Math.max(half.dividedBy(round), LEAST_SILENCE.dividedBy(round));
  }

  /** Notes a round of pings, and forgets all other peers. */
  void sent(Collection<String> peers) {
    unanswered.keySet().retainAll(peers);
    peers.forEach(peer -> unanswered.merge(peer, 1L, Long::sum));
  }

  void answered(String peer) {
    unanswered.remove(peer);
  }

  boolean isSilent(String peer) {
    return unanswered.getOrDefault(peer, 0L) >= roundsOfSilence;
  }
}
