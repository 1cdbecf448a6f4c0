// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows.expiry;

import java.util.Optional;

/**
 * The sums of a {@link StreamExpiry} so far.
 *
 * @param checked all ids, including those of persistent actors
 * @param expiredStreams the streams that lose events to their {@code maxAge} or {@code maxCount}
 * @param idleStreams the streams that lose all events because they are idle
 * @param events the events that both kinds lose
 * @param failed the streams that could not be read or changed; a later run tries them again
 * @param lastId resumes the run, with {@link StreamExpiry#after}; empty before the first id
 */
public record ExpiryProgress(
    long checked,
    long expiredStreams,
    long idleStreams,
    long events,
    long failed,
    Optional<String> lastId) {
  public static final ExpiryProgress NONE = new ExpiryProgress(0, 0, 0, 0, 0, Optional.empty());

  /** The sums with one more id. */
  public ExpiryProgress plus(ExpiryFinding finding) {
    Optional<String> id = Optional.of(finding.streamId());
    if (finding instanceof ExpiryFinding.Deletion deletion) {
      int idle = deletion.isIdle() ? 1 : 0;
      return new ExpiryProgress(
          checked + 1,
          expiredStreams + 1 - idle,
          idleStreams + idle,
          events + deletion.events(),
          failed,
          id);
    }
    long failures = failed + (finding instanceof ExpiryFinding.Failed ? 1 : 0);
    return new ExpiryProgress(checked + 1, expiredStreams, idleStreams, events, failures, id);
  }
}
