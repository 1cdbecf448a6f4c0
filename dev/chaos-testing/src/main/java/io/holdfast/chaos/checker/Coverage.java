// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Observation;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts how often a run has reached the situations that need time or luck. */
public final class Coverage {
  private Coverage() {}

  /** The counts by their names, in the order in which they are printed; also those that are 0. */
  public static Map<String, Long> of(RecordedHistory history) {
    Map<String, Long> counts = new LinkedHashMap<>();
    List<Consumer> consumers = history.consumers();
    counts.put(
        "rebuilds finished", consumers.stream().filter(one -> !one.finishes().isEmpty()).count());
    counts.put(
        "rebuilds resumed",
        consumers.stream().filter(Consumer::isRebuild).mapToLong(Coverage::resumptions).sum());
    counts.put(
        "log rows deleted",
        history.observed(Observation.Log.class).mapToLong(Observation.Log::deletedRows).sum());
    counts.put("expired offsets refused", consumers.stream().mapToLong(Consumer::expiries).sum());
    counts.put(
        "logs closed",
        history
            .observed(Observation.Log.class)
            .filter(log -> log.state() == Observation.LogState.CLOSED)
            .count());
    counts.put(
        "logs closed under a live writer", history.observed(Observation.ClosedAlive.class).count());
    counts.put(
        "kept events delivered",
        history.streams().stream().mapToLong(Coverage::keptDeliveries).sum());
    counts.put(
        "kept deletions expired",
        history
            .observed(Observation.Erased.class)
            .mapToLong(erased ->
                deletions(history.stream(erased.stream())).stream()
                    .filter(one -> one.value() <= erased.to())
                    .count())
            .sum());
    counts.put(
        "state revisions stored",
        history
            .operations()
            .filter(op -> op.operation() instanceof Operation.PutState && op.result() != null)
            .count());
    counts.put(
        "commands refused",
        history.operations().filter(op -> op.result() instanceof Result.SoldOut).count());
    counts.put(
        "commands accepted after unknown",
        history.streams().stream().mapToLong(Coverage::acceptedAfterUnknown).sum());
    counts.put(
        "rolling restarts finished", history.observed(Observation.RollingRestart.class).count());
    counts.put(
        "orderly stops",
        history.observed(Observation.Stop.class).filter(Observation.Stop::inTime).count());
    return counts;
  }

  /** The commands of which one call had an unknown outcome, and another one was accepted. */
  private static long acceptedAfterUnknown(StreamHistory stream) {
    Set<String> unknown = new HashSet<>();
    Set<String> accepted = new HashSet<>();
    for (Op op : stream.ops()) {
      if (op.operation() instanceof Operation.Command command) {
        if (op.outcome() instanceof Outcome.Unknown) {
          unknown.add(command.id());
        } else if (op.result() instanceof Result.Accepted) {
          accepted.add(command.id());
        }
      }
    }
    return unknown.stream().filter(accepted::contains).count();
  }

  /** From how many different offsets it went on. */
  private static long resumptions(Consumer rebuild) {
    return rebuild.starts().stream()
        .mapToLong(Consumer.Start::ordinal)
        .filter(ordinal -> ordinal > 0 && ordinal < rebuild.deliveries())
        .distinct()
        .count();
  }

  /** The acknowledged deletions of an actor, each with its highest version. */
  private static List<Claim> deletions(StreamHistory stream) {
    List<Claim> deletions = new ArrayList<>();
    for (Op op : stream.ops()) {
      if (op.operation() instanceof Operation.DeleteEvents delete && op.result() != null) {
        deletions.add(new Claim(delete.to(), op.completedAt(), op));
      }
    }
    return deletions;
  }

  private static long keptDeliveries(StreamHistory stream) {
    List<Claim> deletions = deletions(stream);
    return stream.deliveries().values().stream()
        .flatMap(List::stream)
        .filter(event ->
            deletions.stream()
                .anyMatch(one -> event.version() <= one.value() && one.at() < event.at()))
        .count();
  }
}
