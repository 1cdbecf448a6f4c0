// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.memory.RecentEntries;
import java.util.Map;
import java.util.Optional;

/**
 * The states of the streams that were used last. They may lack events, because other nodes write to
 * the same streams, and may have data that is erased by now. A state from an earlier {@linkplain
 * io.holdfast.internal.entity.Streams#era era} may have events that were given up, and is dropped.
 * Thread-safe.
 */
final class StateCache<S> {
  private record Cached<S>(FoldedState<S> state, long era) {
    boolean isNewerThan(Cached<S> other) {
      return era == other.era ? state.isNewerThan(other.state) : era > other.era;
    }
  }

  @GuardedBy("this")
  private final Map<String, Cached<S>> states;

  /** By stream, a version up to which its events are known to be in the feed. */
  @GuardedBy("this")
  private final Map<String, Long> logged;

  private final int maxStreams;

  StateCache(int maxStreams) {
    this.maxStreams = maxStreams;
    this.states = new RecentEntries<>(maxStreams);
    this.logged = new RecentEntries<>(maxStreams);
  }

  StateCache<S> emptyCopy() {
    return new StateCache<>(maxStreams);
  }

  synchronized Optional<FoldedState<S>> get(String streamId, long era) {
    Cached<S> cached = states.get(streamId);
    return cached == null || cached.era < era ? Optional.empty() : Optional.of(cached.state);
  }

  /** Remembers a state, unless a newer one of the stream is known. */
  synchronized void add(String streamId, FoldedState<S> state, long era) {
    states.merge(
        streamId,
        new Cached<>(state, era),
        (known, added) -> known.isNewerThan(added) ? known : added);
  }

  synchronized void remove(String streamId) {
    states.remove(streamId);
  }

  synchronized void recordLogged(String streamId, long version) {
    logged.merge(streamId, version, Math::max);
  }

  synchronized boolean isLogged(String streamId, long version) {
    return version <= logged.getOrDefault(streamId, 0L);
  }
}
