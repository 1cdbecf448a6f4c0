// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A durable state is a linearizable register whose revision rises by one with each write. Each
 * revision has one value, from a write that was not refused. A reader of changes may skip
 * revisions, but gets the last one.
 */
final class StateCheck {
  private final StreamHistory state;
  private final Findings findings;
  private final Register revision = new Register("revision", 0);
  private final Map<Long, Sighting> values = new HashMap<>();

  StateCheck(StreamHistory state) {
    this.state = state;
    this.findings = new Findings(state.id());
  }

  List<Violation> check(RecordedHistory history) {
    state.ops().forEach(this::add);
    state.deliveries().values().stream()
        .flatMap(List::stream)
        .forEach(one -> see(new Sighting(one.version(), one.id(), one)));
    revision.contradictions(this::contradict);
    for (Consumer consumer : history.consumers()) {
      if (consumer.kind().equals("changes") && consumer.wants(state.id())) {
        RepeatCheck.check(history, state, consumer, findings);
        checkEnd(consumer);
      } else {
        for (Delivered one : state.deliveriesTo(consumer)) {
          findings.add(ViolationKind.DELIVERY_PHANTOM, one.text() + ", of a durable state", one);
        }
      }
    }
    return findings.all();
  }

  private void add(Op op) {
    if (op.result() instanceof Result.State read) {
      revision.atMost(read.revision(), op.invokedAt(), op);
      if (read.revision() > 0 || !read.value().isEmpty()) {
        see(new Sighting(read.revision(), read.value(), op));
      }
    } else if (op.operation() instanceof Operation.PutState put) {
      if (op.result() != null) {
        revision.atMost(put.revision() - 1, op.invokedAt(), op);
        see(new Sighting(put.revision(), put.value(), op));
      } else if (op.outcome() instanceof Outcome.Conflict conflict
          && conflict.actualVersion() >= 0) {
        addConflict(op, put, conflict.actualVersion());
      }
    }
  }

  private void addConflict(Op op, Operation.PutState put, long actual) {
    revision.atMost(actual, op.invokedAt(), op);
    revision.atLeast(actual, op.completedAt(), op);
    if (actual == put.revision() - 1) {
      findings.add(
          ViolationKind.UNEXPLAINED_CONFLICT, op.text() + ": its revision was the next one", op);
    }
  }

  private void see(Sighting seen) {
    Evidence by = seen.by();
    revision.atLeast(seen.version(), by.to(), by);
    Sighting first = values.putIfAbsent(seen.version(), seen);
    if (first != null && !first.id().equals(seen.id())) {
      findings.add(
          ViolationKind.REPLACED,
          "revision %s is both '%s' and '%s'".formatted(seen.version(), first.id(), seen.id()),
          first.by(),
          by);
    }
    Operation write = new Operation.PutState(state.id(), seen.version(), seen.id());
    List<Op> writes =
        state.ops().stream()
            .filter(op -> op.operation().equals(write) && op.invokedAt() <= by.to())
            .toList();
    if (writes.isEmpty()) {
      findings.add(ViolationKind.PHANTOM, by.text() + ": nobody had written that", by);
    } else if (writes.stream().noneMatch(op -> op.outcome().mayHaveTakenPlace())) {
      findings.add(
          ViolationKind.REFUSED_BUT_STORED,
          by.text() + ": that write was refused",
          writes.get(0),
          by);
    }
  }

  private void contradict(Claim lower, Claim upper) {
    findings.add(
        upper.by() instanceof Op op && op.isLastRead()
            ? ViolationKind.LOST
            : ViolationKind.STALE_READ,
        "the revision was at least %s, and a later call found %s"
            .formatted(lower.value(), upper.value()),
        lower.by(),
        upper.by());
  }

  private void checkEnd(Consumer reader) {
    long last = revision.lowest(Op.NEVER);
    Claim known = revision.reachedBy(last);
    if (reader.caughtUp()
        && known != null
        && state.deliveriesTo(reader).stream().noneMatch(one -> one.version() == last)) {
      findings.add(
          ViolationKind.DELIVERY_MISSING,
          "%s has come to the end, and was not given revision %s".formatted(reader.name(), last),
          known.by());
    }
  }
}
