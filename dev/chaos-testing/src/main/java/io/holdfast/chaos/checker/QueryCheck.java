// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.List;

/**
 * An append that no event may match stands after none that does; its conflict has one that does;
 * and a read with a query gives the events that match, and no others. Events that may be deleted
 * may match or not.
 */
final class QueryCheck {
  private static final long NONE = -1;

  private final StreamModel model;
  private final Findings findings;

  QueryCheck(StreamModel model) {
    this.model = model;
    this.findings = model.findings;
  }

  void check() {
    for (Batch batch : model.batches()) {
      // All attempts ask for the same.
      Op attempt = batch.attempts().get(0);
      if (attempt.operation() instanceof Operation.AppendUnless append) {
        checkStored(attempt, append);
      }
    }
    for (Op op : model.history().ops()) {
      if (op.operation() instanceof Operation.AppendUnless append
          && op.outcome() instanceof Outcome.Conflict conflict) {
        checkConflict(op, append, conflict.actualVersion());
      } else if (op.operation() instanceof Operation.Find find
          && op.result() instanceof Result.Events found) {
        checkFound(op, find, found);
      }
    }
  }

  private void checkStored(Op attempt, Operation.AppendUnless append) {
    Sighting first = model.order().of(append.ids().get(0));
    if (first == null || model.order().isRepeated(first.id())) {
      return;
    }
    long from = Math.max(append.after() + 1, model.deletedBelow(Op.NEVER));
    long match = firstMatch(append.query(), from, first.version() - 1);
    if (match != NONE) {
      findings.add(
          ViolationKind.EXPECTATION_BROKEN,
          "event %s stands at version %s, and its append expected no event such as version %s"
              .formatted(first.id(), first.version(), match),
          attempt,
          first.by(),
          model.order().witness(match));
    }
  }

  private void checkConflict(Op op, Operation.AppendUnless append, long version) {
    if (version < append.after() || model.idsMayBeStored(op)) {
      return;
    }
    for (long at = append.after() + 1; at <= version; at++) {
      Sighting event = model.order().at(at);
      if (event == null || matches(event.id(), append.query())) {
        return;
      }
    }
    findings.add(
        ViolationKind.UNEXPLAINED_CONFLICT,
        "%s: no event up to version %s matches".formatted(op.text(), version),
        op);
  }

  private void checkFound(Op op, Operation.Find find, Result.Events found) {
    long next = model.deletedBelow(op.completedAt());
    long before = 0;
    for (Event event : found.events()) {
      long left = firstMatch(find.query(), next, event.version() - 1);
      if (event.version() <= before
          || event.version() > found.version()
          || !matches(event.id(), find.query())) {
        findings.add(
            ViolationKind.UNORDERED_READ,
            "%s: event %s at version %s is out of order or range, or does not match"
                .formatted(op.text(), event.id(), event.version()),
            op);
        return;
      } else if (left != NONE) {
        addGap(op, left);
        return;
      }
      before = event.version();
      next = Math.max(next, before + 1);
    }
    long left = firstMatch(find.query(), next, found.version());
    if (left != NONE) {
      addGap(op, left);
    }
  }

  private void addGap(Op op, long version) {
    findings.add(
        ViolationKind.GAP,
        "%s: version %s matches, and is missing".formatted(op.text(), version),
        op,
        model.order().witness(version));
  }

  private long firstMatch(List<List<String>> query, long from, long to) {
    for (long version = from; version <= to; version++) {
      Sighting event = model.order().at(version);
      if (event != null && matches(event.id(), query)) {
        return version;
      }
    }
    return NONE;
  }

  /** Whether an event has all tags of one of the lists. */
  private boolean matches(String id, List<List<String>> query) {
    Batch batch = model.order().batchOf(id);
    List<String> tags =
        batch != null
                && batch.attempts().get(0).operation() instanceof Operation.AppendUnless append
            ? append.tags()
            : List.of();
    return query.stream().anyMatch(tags::containsAll);
  }
}
