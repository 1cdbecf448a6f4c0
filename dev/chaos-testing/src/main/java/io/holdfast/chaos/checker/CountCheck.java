// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Result;

/**
 * A stream's version counts deleted events, too. It cannot exceed the number of events in the calls
 * that were not refused. This finds a surplus event that was deleted before anybody saw it.
 */
final class CountCheck {
  private CountCheck() {}

  static void check(StreamModel model) {
    if (model.allSeen()) {
      return; // OrderCheck names the event.
    }
    long most =
        model.batches().stream()
            .mapToLong(batch -> (long) batch.ids().size() * batch.possible().size())
            .sum();
    for (Op op : model.history().ops()) {
      if (op.isLastRead() && op.result() instanceof Result.Events read && read.version() > most) {
        model.findings.add(
            ViolationKind.TOO_MANY_EVENTS,
            "the stream is at version %s, and all calls that were not refused have %s events"
                .formatted(read.version(), most),
            op);
        return;
      }
    }
  }
}
