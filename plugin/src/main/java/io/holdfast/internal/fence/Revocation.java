// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/**
 * Streams that a writer has lost, or is about to lose, to another writer that claims them.
 *
 * @param id identifies the revocation in the inbox of the writer that loses the streams
 * @param streams for each stream, the epoch that is revoked, together with all earlier ones
 */
public record Revocation(UUID id, Map<String, Long> streams) {
  /**
   * How long storage keeps a revocation that nobody removes. Longer than the ten days for which
   * Cassandra may complete a conditional update that was cut off, such as that of a failed claim.
   */
  public static final Duration RETENTION = Duration.ofDays(14);

  /**
   * A writer removes fewer revocations than this, because it is replaced once it has received so
   * many. Each removed one is a tombstone for hours, and every fence read passes over it. This
   * costs some microseconds each, and Cassandra warns of a read that passes more than 1,000.
   */
  public static final int MAX_REMOVED = 1_000;

  public Revocation {
    requireNonNull(id, "id");
    streams = Map.copyOf(streams);
  }

  boolean covers(String persistenceId, long epoch) {
    return streams.getOrDefault(persistenceId, 0L) >= epoch;
  }

  /** A revocation without streams is the notice of a {@link LogClosing}, or of the store's lock. */
  boolean closesLog() {
    return streams.isEmpty();
  }
}
