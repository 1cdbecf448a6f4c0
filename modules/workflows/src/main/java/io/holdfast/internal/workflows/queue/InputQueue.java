// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.sending.Outbox;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The {@link WaitingInputs} of a process that one {@link QueueRun} has read, in the order of their
 * arrival. Each is read once, because there may be many. Not thread-safe.
 */
final class InputQueue {
  private static final int MAX_FOLLOWERS = 250;

  private final Map<String, Outbox.Open> byId = new LinkedHashMap<>();

  /** The ids of the inputs that were last tried together. */
  private List<String> tried = List.of();

  void add(Outbox.Open input) {
    byId.put(input.command().id(), input);
  }

  void removeAnswered(ProcessState<?> state) {
    byId.keySet().removeIf(id -> !state.awaits(id));
  }

  boolean contains(String id) {
    return byId.containsKey(id);
  }

  boolean isEmpty() {
    return byId.isEmpty();
  }

  Stream<Outbox.Open> stream() {
    return byId.values().stream();
  }

  /**
   * The first input that no timed message holds back. A payment in time may arrive behind a later
   * event. It overtakes that, unless both are of one stream.
   */
  Optional<Outbox.Open> next(Predicate<Outbox.Open> precedesTimed) {
    Set<String> waitingStreams = new HashSet<>();
    for (Outbox.Open it : byId.values()) {
      if (waitingStreams.add(InputNote.of(it.command()).streamId()) && precedesTimed.test(it)) {
        return Optional.of(it);
      }
    }
    return Optional.empty();
  }

  /**
   * Removes an input, and returns those that may be tried along with it. A step that declares a
   * message stops the followers after it, so their number depends on how many were taken last time.
   */
  List<StoredMessage> takeWithFollowers(Outbox.Open input, Predicate<Outbox.Open> isFree) {
    String id = input.command().id();
    boolean isFirst = byId.keySet().iterator().next().equals(id);
    long taken = tried.stream().filter(it -> !contains(it)).count();
    long limit = taken == tried.size() ? 4 * Math.max(1, taken) : taken;
    byId.remove(id);
    List<StoredMessage> followers =
        stream()
            .limit(isFirst ? Math.min(MAX_FOLLOWERS, limit) : 0)
            .takeWhile(it -> it.memo() == 0 && isFree.test(it))
            .map(Outbox.Open::command)
            .toList();
    tried = Stream.concat(Stream.of(id), followers.stream().map(StoredMessage::id)).toList();
    return followers;
  }
}
