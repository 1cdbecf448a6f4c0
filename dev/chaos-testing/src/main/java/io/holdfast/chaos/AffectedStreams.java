// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import io.holdfast.chaos.app.DurableConsumers;
import io.holdfast.chaos.checker.Fault;
import io.holdfast.chaos.checker.Op;
import io.holdfast.chaos.checker.RecordedHistory;
import io.holdfast.chaos.checker.StreamHistory;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import io.holdfast.chaos.page.RunResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds in a history how long the streams of each broken application waited, and the subscription.
 */
final class AffectedStreams {
  private static final long MILLI = 1_000_000;

  private final RecordedHistory history;
  private final Map<String, List<Op>> byClient;

  /** For each append, from its acknowledgement to the subscription's first delivery. */
  private final List<Wait> deliveries = new ArrayList<>();

  AffectedStreams(RecordedHistory history) {
    this.history = history;
    this.byClient =
        history
            .operations()
            .sorted(Comparator.comparingLong(Op::invokedAt))
            .collect(Collectors.groupingBy(Op::client));
    history.streams().forEach(this::addDeliveries);
  }

  /** Leaves out appends that only a retry has acknowledged, since they may wait for a sweep. */
  private void addDeliveries(StreamHistory stream) {
    Map<Long, Long> firstAt = new HashMap<>();
    stream.deliveries().values().stream()
        .flatMap(List::stream)
        .filter(delivered -> delivered.who().equals(DurableConsumers.SUBSCRIPTION))
        .forEach(delivered -> firstAt.merge(delivered.version(), delivered.at(), Math::min));
    for (Op op : stream.ops()) {
      if (op.outcome() instanceof Outcome.Ok ok
          && ok.result() instanceof Result.Appended appended
          && !appended.already()) {
        Long at = firstAt.get(appended.last());
        if (at != null && at > op.completedAt()) {
          deliveries.add(new Wait(op.completedAt(), at, /* answered= */ true));
        }
      }
    }
  }

  /** The longest of the waits that overlap this time. It counts only from its beginning. */
  private @Nullable Long subscriptionMillis(long from, long to) {
    return deliveries.stream()
        .filter(wait -> wait.from() <= to && wait.to() > from)
        .map(wait -> (wait.to() - Math.max(from, wait.from())) / MILLI)
        .max(Long::compare)
        .orElse(null);
  }

  /** Returns {@code null} if nobody measured. */
  RunResult.@Nullable Affected by(Fault fault) {
    HistoryRecord.Probing probing = fault.probing();
    if (probing == null) {
      return null;
    }
    long append = 0;
    long read = 0;
    boolean answered = true;
    Wait later = new Wait(0, 0, true);
    for (String client : probing.clients()) {
      List<Op> ops = byClient.getOrDefault(client, List.of());
      List<Wait> waits = waits(ops);
      if (waits.isEmpty()) {
        return null; // The history was cut off.
      }
      long first = waits.get(0).to() - fault.from();
      answered &= waits.get(0).answered();
      if (ops.get(0).operation() instanceof Operation.Append) {
        append = Math.max(append, first);
      } else {
        read = Math.max(read, first);
      }
      for (Wait wait : waits.subList(1, waits.size())) {
        later = wait.nanos() > later.nanos() ? wait : later;
      }
    }
    long resumed = fault.from() + Math.max(append, read);
    List<String> overlaps = new ArrayList<>(overlaps(fault, fault.from(), resumed));
    if (!probing.settled()) {
      overlaps.add("the recovery from an earlier fault");
    }
    return new RunResult.Affected(
        probing.oldest(),
        probing.clients().size(),
        append / MILLI,
        read / MILLI,
        answered,
        overlaps,
        later.nanos() / MILLI,
        overlaps(fault, later.from(), later.to()),
        subscriptionMillis(fault.from(), resumed));
  }

  /** From a request to its acknowledgement, over all retries. */
  private record Wait(long from, long to, boolean answered) {
    long nanos() {
      return to - from;
    }
  }

  private List<Wait> waits(List<Op> ops) {
    List<Wait> waits = new ArrayList<>();
    int first = 0;
    for (int i = 0; i < ops.size(); i++) {
      boolean ok = ops.get(i).outcome() instanceof Outcome.Ok;
      if (ok || i == ops.size() - 1) {
        long to = Math.min(ops.get(i).completedAt(), history.lastAt());
        waits.add(new Wait(ops.get(first).invokedAt(), to, ok));
        first = i + 1;
      }
    }
    return waits;
  }

  /** A further fault of the same application, while it is broken already, changes nothing. */
  private List<String> overlaps(Fault fault, long from, long to) {
    return history.faults().stream()
        .filter(other -> other.from() < to && other.to() > from)
        .filter(other -> !other.where().equals(fault.where()) || other.from() < fault.from())
        .map(other -> other.kind() + " " + other.where())
        .distinct()
        .toList();
  }
}
