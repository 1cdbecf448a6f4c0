// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.eventstore.encryption.ErasureNotices;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The subjects whose data a cached state may have, and when they were last known not to be erased.
 * The state stays in use until one is erased. Its store's {@link ErasureNotices} show that early,
 * and a periodic read of the subjects' rows shows it for certain. Thread-safe.
 *
 * @param ids all states that follow from one fold share and extend this set, so that no event
 *     copies it. A surplus subject only causes another fold
 * @param noticeNr no notice up to this one concerns the state
 * @param sinceNanos when the fold or the last read of the rows began
 */
public record HeldSubjects(Set<String> ids, long noticeNr, long sinceNanos) {
  /** The limit that {@code Subjects.erase} promises. */
  private static final long MAX_AGE_NANOS = Duration.ofSeconds(30).toNanos();

  /** For a state whose data is read after this call. */
  public static HeldSubjects none() {
    return asOfNow(ConcurrentHashMap.newKeySet());
  }

  private static HeldSubjects asOfNow(Set<String> ids) {
    return new HeldSubjects(ids, ErasureNotices.count(), System.nanoTime());
  }

  /** For another state, whose data was read since this was last confirmed. */
  public HeldSubjects replacedBy(Set<String> subjects) {
    Set<String> others = ConcurrentHashMap.newKeySet();
    others.addAll(subjects);
    return new HeldSubjects(others, noticeNr, sinceNanos);
  }

  /** Empty unless the state may be used without a request. */
  public Optional<HeldSubjects> confirmedFromMemory(Destination source) {
    HeldSubjects now = asOfNow(ids);
    if (ids.isEmpty()) {
      return Optional.of(now);
    }
    long age = now.sinceNanos - sinceNanos;
    boolean isUsable =
        age < MAX_AGE_NANOS
            && source.subjects().stream()
                .noneMatch(store -> store.encryption().keys().hasNoticeOf(ids, noticeNr));
    return isUsable
        ? Optional.of(new HeldSubjects(ids, now.noticeNr, sinceNanos))
        : Optional.empty();
  }

  /** Reads the rows if necessary. Empty if a key is erased or missing. Fails if a read does. */
  public CompletionStage<Optional<HeldSubjects>> confirmed(Destination source) {
    Optional<HeldSubjects> known = confirmedFromMemory(source);
    Optional<StoreSubjects> subjects = source.subjects();
    if (known.isPresent() || subjects.isEmpty()) {
      return completedFuture(known);
    }
    Optional<HeldSubjects> beforeReads = Optional.of(asOfNow(ids));
    return subjects.get().lacksAnyKey(ids).thenApply(lacks -> beforeReads.filter(_ -> !lacks));
  }
}
