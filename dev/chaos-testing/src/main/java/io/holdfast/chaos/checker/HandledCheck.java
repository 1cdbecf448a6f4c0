// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Result;
import java.util.ArrayList;
import java.util.List;

/**
 * A consumer that is said to have handled events was given them before, unless they are deleted:
 * one event, or all that were acknowledged before the query, of all streams.
 *
 * <p>An event that only a retried append has acknowledged is not expected among all events: the
 * feed may have it only when its stream is used again.
 */
final class HandledCheck {
  private final StreamModel model;
  private final Consumer consumer;
  private final List<Op> catchUps;

  /**
   * @param catchUps from {@link #catchUps(RecordedHistory)}
   */
  HandledCheck(StreamModel model, Consumer consumer, List<Op> catchUps) {
    this.model = model;
    this.consumer = consumer;
    this.catchUps = catchUps;
  }

  /** Those that were told that a consumer has handled all events. */
  static List<Op> catchUps(RecordedHistory history) {
    return history
        .operations()
        .filter(op -> op.operation() instanceof Operation.AwaitCaughtUp)
        .filter(op -> op.result() instanceof Result.Handled)
        .toList();
  }

  void check() {
    for (Op op : model.history().ops()) {
      if (op.result() instanceof Result.Handled
          && op.operation() instanceof Operation.AwaitHandled awaited
          && awaited.consumer().equals(consumer.name())) {
        check(op, awaited.version());
      }
    }
    if (!catchUps.isEmpty()) {
      checkCatchUps();
    }
  }

  /** The last event is enough, because a consumer is given a stream's events in order. */
  private void checkCatchUps() {
    Best acknowledged = acknowledged(model);
    for (Op op : catchUps) {
      Claim last = acknowledged.below(op.invokedAt());
      if (last != null
          && ((Operation.AwaitCaughtUp) op.operation()).consumer().equals(consumer.name())) {
        check(op, last.value());
      }
    }
  }

  /** The version up to which events were acknowledged, by time. */
  static Best acknowledged(StreamModel model) {
    List<Claim> claims = new ArrayList<>();
    for (Op op : model.history().ops()) {
      if (op.result() instanceof Result.Appended appended
          && appended.first() <= appended.last()
          && !appended.already()) {
        claims.add(new Claim(appended.last(), op.completedAt(), op));
      }
    }
    return Best.ofThoseBelow(claims, Claim::at, Claim::value);
  }

  private void check(Op op, long version) {
    if (version < model.deletedBelow(op.completedAt())) {
      return;
    }
    Delivered first = null;
    for (Delivered delivered : model.history().deliveriesTo(consumer)) {
      if (delivered.version() == version && (first == null || delivered.at() < first.at())) {
        first = delivered;
      }
    }
    if (first == null || first.at() > op.completedAt()) {
      model.findings.add(
          ViolationKind.HANDLED_TOO_EARLY,
          first == null
              ? "%s: it was never given version %s".formatted(op.text(), version)
              : "%s: it was given version %s only then".formatted(op.text(), version),
          op,
          first);
    }
  }
}
