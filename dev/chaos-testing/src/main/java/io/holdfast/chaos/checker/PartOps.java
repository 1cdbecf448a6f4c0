// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.ArrayList;
import java.util.List;

/** An append to several streams as an operation on each of them. */
final class PartOps {
  private PartOps() {}

  /** In the order of the parts. */
  static List<Op> of(Op whole) {
    List<Operation.Part> parts = ((Operation.AppendAll) whole.operation()).parts();
    List<Op> ops = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      ops.add(
          new Op(
              whole.number(),
              whole.client(),
              parts.get(i),
              whole.invokedAt(),
              whole.completedAt(),
              outcome(parts.get(i), i, whole.outcome())));
    }
    return ops;
  }

  /** The answer for one stream. If the answer does not name it, the part was refused for now. */
  private static Outcome outcome(Operation.Part part, int index, Outcome whole) {
    return switch (whole) {
      case Outcome.Ok ok when ok.result() instanceof Result.AppendedAll all ->
          all.already() && part.ids().isEmpty()
              ? new Outcome.Unavailable("an earlier attempt has looked at this stream")
              : Outcome.ok(appended(part, all.firsts().get(index), all.already()));
      case Outcome.Conflicts conflicts -> {
        Long actual = conflicts.actualVersions().get(part.stream());
        yield actual == null
            ? new Outcome.Unavailable("another stream is not as expected")
            : new Outcome.Conflict(actual);
      }
      case Outcome.Refused refused -> new Outcome.Refused(false, refused.reason());
      default -> whole;
    };
  }

  private static Result appended(Operation.Part part, long first, boolean already) {
    long from = part.ids().isEmpty() ? part.expected().version() + 1 : first;
    return new Result.Appended(from, from + part.ids().size() - 1, already);
  }
}
