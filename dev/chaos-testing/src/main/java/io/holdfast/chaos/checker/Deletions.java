// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Expected;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The events of a stream that may have been deleted at a time. Deletions delete the first events,
 * so one version is enough: all events below it may be deleted.
 *
 * <p>A deletion of unknown outcome may have taken place at any time from its invocation on. Every
 * {@code maxCount} that was ever set may be in force still.
 */
final class Deletions {
  private static final long ALL = Long.MAX_VALUE;

  /** From a time on, all below a version may be gone; or all but so many. */
  private record Step(long from, long below, long maxCount, Op by) {}

  private final List<Step> steps = new ArrayList<>();
  private final Best belows;
  private final Best maxCounts;

  Deletions(List<Op> ops) {
    List<Claim> counts = new ArrayList<>();
    for (Op op : ops) {
      if (mayDelete(op)) {
        steps.add(new Step(op.invokedAt(), below(op), 0, op));
      } else if (op.operation() instanceof Operation.SetMaxCount set
          && set.maxCount() > 0
          && op.outcome().mayHaveTakenPlace()) {
        steps.add(new Step(op.invokedAt(), ALL, set.maxCount(), op));
        // The lowest is the strongest.
        counts.add(new Claim(-set.maxCount(), op.invokedAt(), op));
      }
    }
    steps.sort(Comparator.comparingLong(Step::from));
    List<Claim> claims = new ArrayList<>();
    for (Step step : steps) {
      if (step.maxCount() == 0) {
        claims.add(new Claim(step.below(), step.from(), step.by()));
      }
    }
    this.belows = Best.ofThoseBelow(claims, Claim::at, Claim::value);
    this.maxCounts = Best.ofThoseBelow(counts, Claim::at, Claim::value);
  }

  private static boolean mayDelete(Op op) {
    boolean deletes =
        op.operation() instanceof Operation.Truncate
            || op.operation() instanceof Operation.Delete
            || op.operation() instanceof Operation.DeleteEvents;
    return deletes && op.outcome().mayHaveTakenPlace();
  }

  /** No more than was asked for, whatever the answer says. */
  private static long below(Op op) {
    long asked = ALL;
    if (op.operation() instanceof Operation.Truncate truncate) {
      asked = truncate.before();
    } else if (op.operation() instanceof Operation.DeleteEvents delete) {
      asked = delete.to() + 1;
    } else if (op.operation() instanceof Operation.Delete delete
        && delete.expected().kind() == Expected.Kind.EXACTLY) {
      asked = delete.expected().version() + 1;
    }
    return op.result() instanceof Result.Info info ? Math.min(asked, info.firstVersion()) : asked;
  }

  /**
   * A deletion of a version that was acknowledged before a time. None counts in a stream with a
   * {@code maxCount}, whose first version may be ahead of storage.
   */
  Optional<Op> acknowledged(long version, long time) {
    return steps.stream().anyMatch(step -> step.maxCount() > 0)
        ? Optional.empty()
        : steps.stream()
            .filter(step -> version < step.below())
            .map(Step::by)
            .filter(op -> op.result() instanceof Result.Info && op.completedAt() < time)
            .findFirst();
  }

  /** Says to the register of the first version until when it cannot have been more. */
  void limit(Register first) {
    long below = 1;
    for (Step step : steps) {
      if (below == ALL) {
        return;
      }
      first.atMost(below, step.from(), step.by());
      below = Math.max(below, step.below());
    }
    first.atMost(below, Op.NEVER, null);
  }

  /** The version below which all may be gone at a time. */
  long below(long time, StreamModel model) {
    long until = time == Op.NEVER ? time : time + 1;
    Claim deleted = belows.below(until);
    long below = deleted == null ? 1 : deleted.value();
    Claim limited = maxCounts.below(until);
    if (limited != null) {
      long highest = Math.min(model.version.highest(time), model.highestPossible());
      below = Math.max(below, highest == ALL ? ALL : highest + limited.value() + 1);
    }
    return Math.min(below, model.first.highest(time));
  }
}
