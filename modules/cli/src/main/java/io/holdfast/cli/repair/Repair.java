// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.repair.Result.State;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Makes the changes that {@link Planner} has chosen, several at a time. Each goes from {@code
 * PLANNED} over {@code BEGUN} to {@code DONE}, {@code SKIPPED} or {@code FAILED}, and each step is
 * recorded in the {@link ChangeRecord}. An instance can run only once.
 */
final class Repair {
  private final Reads reads;
  private final ChangeRecord record;

  /** One for each change. */
  @GuardedBy("this")
  private final List<Result> results = new ArrayList<>();

  Repair(Reads reads, List<Mend> mends, ChangeRecord record) {
    this.reads = reads;
    this.record = record;
    for (Mend mend : mends) {
      results.add(Result.planned(mend, reads));
    }
  }

  synchronized List<Result> results() {
    return List.copyOf(results);
  }

  /**
   * Makes the changes. Blocks. After {@link Reads#stop}, the changes that have begun are completed,
   * and no others begin.
   *
   * @throws RuntimeException the first failure, which also ends the repair. The repair goes on only
   *     after a change that Cassandra has acknowledged but does not show ({@link
   *     HiddenChangeException})
   */
  void run(int threads, Consumer<String> progress) {
    List<Result> planned = results();
    try (WritingNode node = WritingNode.startForRepair(reads)) {
      // The changes on which others may depend are made first, one at a time.
      BitSet done = new BitSet();
      for (int i = 0; i < planned.size(); i++) {
        if (planned.get(i).mend().comesFirst()) {
          apply(i, planned.get(i), node);
          done.set(i);
        }
      }
      // The runner makes the rest in parallel: it skips the indexes that are done.
      Pass all = new Pass("Repair", planned.size(), i -> apply(i, planned.get(i), node));
      new PassRunner(reads, threads, progress)
          .run(all, done, /* isEnough= */ () -> false, /* meanwhile= */ node::maintain);
    }
  }

  private void apply(int index, Result planned, WritingNode node) {
    if (planned.state() != State.PLANNED) {
      return;
    }
    reads.count(1); // fails after a stop, before anything has begun
    put(index, planned.then(State.BEGUN, ""));
    try {
      Optional<String> whySkipped = planned.mend().apply(node);
      State state = whySkipped.isEmpty() ? State.DONE : State.SKIPPED;
      put(index, planned.then(state, whySkipped.orElse("")));
    } catch (HiddenChangeException e) {
      put(index, planned.then(State.FAILED, String.valueOf(e.getMessage())));
    } catch (RuntimeException e) {
      put(index, planned.then(State.FAILED, String.valueOf(e.getMessage())));
      throw e;
    }
  }

  private void put(int index, Result result) {
    record.add(result);
    synchronized (this) {
      results.set(index, result);
    }
  }
}
