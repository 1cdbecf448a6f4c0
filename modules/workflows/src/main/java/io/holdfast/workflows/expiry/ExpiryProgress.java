// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows.expiry;

import io.holdfast.workflows.expiry.ExpiryFinding.Deletion;
import io.holdfast.workflows.expiry.ExpiryFinding.Failed;
import io.holdfast.workflows.expiry.ExpiryFinding.Spared;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The sums of a {@link StreamExpiry} so far.
 *
 * @param checked all ids, including those of persistent actors
 * @param expiredStreams the streams that lose events to their {@code maxAge} or {@code maxCount}
 * @param idleStreams the streams that lose all events because they are idle
 * @param events the events that both kinds lose
 * @param failed the streams that could not be read or changed; a later run tries them again
 * @param spared the streams that stay because subscriptions have unhandled or parked events there
 * @param sparedFor how many of these each subscription needs, by its name
 * @param lastId resumes the run, with {@link StreamExpiry#after}; empty before the first id
 */
public record ExpiryProgress(
    long checked,
    long expiredStreams,
    long idleStreams,
    long events,
    long failed,
    long spared,
    Map<String, Long> sparedFor,
    Optional<String> lastId) {
  public static final ExpiryProgress NONE =
      new ExpiryProgress(0, 0, 0, 0, 0, 0, Map.of(), Optional.empty());

  /** The sums with one more id. */
  public ExpiryProgress plus(ExpiryFinding finding) {
    return new ExpiryProgress(
        checked + 1,
        expiredStreams + (finding instanceof Deletion deletion && !deletion.isIdle() ? 1 : 0),
        idleStreams + (finding instanceof Deletion deletion && deletion.isIdle() ? 1 : 0),
        events + (finding instanceof Deletion deletion ? deletion.events() : 0),
        failed + (finding instanceof Failed ? 1 : 0),
        spared + (finding instanceof Spared ? 1 : 0),
        finding instanceof Spared stream ? sparedForWith(stream) : sparedFor,
        Optional.of(finding.streamId()));
  }

  private Map<String, Long> sparedForWith(Spared stream) {
    Map<String, Long> counts = new TreeMap<>(sparedFor);
    stream.subscriptions().forEach(name -> counts.merge(name, 1L, Long::sum));
    return Collections.unmodifiableMap(counts);
  }
}
