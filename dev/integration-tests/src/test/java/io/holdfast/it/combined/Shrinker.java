// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import io.holdfast.it.combined.Run.Failure;
import io.holdfast.test.Patience;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Removes and simplifies the steps of a program for as long as it still fails. */
final class Shrinker {
  private final Function<Program, Optional<Failure>> run;
  private final Instant end = Instant.now().plus(Patience.LIMIT);
  private Failure shortest;

  private Shrinker(Failure failure, Function<Program, Optional<Failure>> run) {
    this.shortest = failure;
    this.run = run;
  }

  static AssertionError report(
      long seed, Failure failure, Function<Program, Optional<Failure>> run) {
    Shrinker shrinker = new Shrinker(failure, run);
    shrinker.shrink();
    Failure shrunk = shrinker.shortest;
    AssertionError report =
        new AssertionError(
            "-Dholdfast.test.seed=%s fails at step %s. Shrunk to %s%n%s"
                .formatted(
                    seed, failure.program().steps().size(), shrunk.program(), shrunk.cause()),
            shrunk.cause());
    report.addSuppressed(failure.cause());
    return report;
  }

  private List<Step> steps() {
    return shortest.program().steps();
  }

  private void shrink() {
    for (int length = steps().size() / 2; length > 1; length /= 2) {
      removeEach(length);
    }
    List<Step> before;
    do {
      before = steps();
      removeEach(1);
      for (int i = 0; i < steps().size(); i++) {
        simplify(i);
      }
    } while (!before.equals(steps()));
  }

  private void removeEach(int length) {
    int from = 0;
    while (from + length < steps().size()) {
      if (!failsWith(from, from + length, List.of())) {
        from += length;
      }
    }
  }

  private void simplify(int index) {
    for (Step simpler : steps().get(index).simpler()) {
      if (failsWith(index, index + 1, List.of(simpler))) {
        return;
      }
    }
  }

  /** Keeps the changed program if it fails. */
  private boolean failsWith(int from, int to, List<Step> replacement) {
    if (Instant.now().isAfter(end)) {
      return false;
    }
    List<Step> steps = new ArrayList<>(steps());
    steps.subList(from, to).clear();
    steps.addAll(from, replacement);
    Optional<Failure> failure = run.apply(shortest.program().with(steps));
    shortest = failure.orElse(shortest);
    return failure.isPresent();
  }
}
