// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import static java.util.stream.Collectors.joining;

import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.schema.LossRecord;
import io.holdfast.internal.fitness.Fitness;
import io.holdfast.internal.fitness.KnownWrites;
import io.holdfast.internal.fitness.KnownWrites.Written;
import io.holdfast.internal.metrics.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reads this node's latest writes back in the background. An event's write time is its epoch, so
 * the tombstone of a CQL {@code DELETE} also hides the owner's later appends. Cassandra
 * acknowledges these like any other. Only a read of that partition can tell, so a check of all
 * streams could cost a request per append.
 *
 * <p>The other streams are intact, so a finding is only reported. It stays until the event is back,
 * or the stream has deleted it. Thread-safe.
 */
final class HiddenAppends {
  private static final int MAX_NAMED = 10;

  private final KnownWrites known;
  private final RollingRestarts restarts;
  private final LossRecord record;
  private final Fitness fitness;
  private final Map<String, Written> missing = new ConcurrentSkipListMap<>();
  private final AtomicBoolean isChecking = new AtomicBoolean();
  private volatile List<Written> lastRead = List.of();

  HiddenAppends(KnownWrites known, RollingRestarts restarts, LossRecord record, Fitness fitness) {
    this.known = known;
    this.restarts = restarts;
    this.record = record;
    this.fitness = fitness;
  }

  /** Reads nothing on an idle node. If a read fails, the next check repeats it. */
  void check() {
    if (!isChecking.compareAndSet(false, true)) {
      return;
    }
    List<Written> latest = new ArrayList<>(known.own());
    latest.removeAll(restarts.reserved());
    List<Written> unread = new ArrayList<>(missing.values());
    latest.stream().filter(one -> !lastRead.contains(one)).forEach(unread::add);
    Stages.tryEach(unread, this::read)
        .thenRun(() -> lastRead = latest)
        .whenComplete(
            (done, failure) -> {
              fitness.warn(Problem.EVENTS_MISSING, finding());
              isChecking.set(false);
            });
  }

  private CompletionStage<Void> read(Written written) {
    return record
        .isMissing(written)
        .thenAccept(
            isMissing -> {
              if (!isMissing) {
                missing.remove(written.persistenceId(), written);
              } else if (missing.size() < MAX_NAMED) {
                missing.putIfAbsent(written.persistenceId(), written);
              }
            });
  }

  private Optional<String> finding() {
    String named =
        missing.values().stream()
            .map(one -> "event %s of '%s'".formatted(one.sequenceNr(), one.persistenceId()))
            .collect(joining(", "));
    return named.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Cassandra lacks events that this node has stored: %s. After a CQL DELETE, further appends to such a stream are lost, too. Stop all nodes, run `holdfast verify`, and follow docs/operations/recovery.md, \"Damaged streams\""
                .formatted(named));
  }
}
