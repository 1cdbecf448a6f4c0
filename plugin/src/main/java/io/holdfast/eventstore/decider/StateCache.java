// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.eventstore.states.HeldState;
import io.holdfast.internal.memory.RecentEntries;
import java.util.Map;
import java.util.Optional;

/**
 * The states of the streams that were used last. They may lack events, because other nodes write to
 * the same streams, and may have data that is erased by now. Thread-safe.
 */
final class StateCache<S> {
  @GuardedBy("this")
  private final Map<String, FoldedState<S>> states;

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

  /** A state that its command may change in place leaves the cache until it is added again. */
  synchronized Optional<FoldedState<S>> get(String streamId) {
    FoldedState<S> state = states.get(streamId);

    if (state != null && !state.model().all(HeldState::isShareable)) {
      states.remove(streamId);
    }
    return Optional.ofNullable(state);
  }

  /** Remembers a state, unless a newer one of the stream is known. */
  synchronized void add(String streamId, FoldedState<S> state) {
    states.merge(streamId, state, (known, added) -> known.isNewerThan(added) ? known : added);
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
