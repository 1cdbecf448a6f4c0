// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Reads, writes and deletes durable states. Two applications often race for one revision. It soon
 * leaves each state for good, because a later write would hide a change that a reader has missed.
 */
final class StateClient extends Client {
  /** The beginning of the ids of all durable states. */
  static final String PREFIX = "state-";

  private final Workload workload;
  private final Set<String> used;
  private int states;
  private long values;

  /**
   * @param used where the ids of its states are noted; thread-safe
   */
  StateClient(int number, Workload workload, Set<String> used, Random random) {
    super(PREFIX + number, workload, random);
    this.workload = workload;
    this.used = used;
  }

  @Override
  void step() throws InterruptedException {
    if (random().nextInt(5) == 0) {
      states++;
    }
    String id = name() + "-" + states;
    used.add(id);
    if (perform(anyApplication(), new Operation.GetState(id, false)) instanceof Outcome.Ok ok
        && ok.result() instanceof Result.State state) {
      write(id, state);
    }
  }

  private void write(String id, Result.State state) throws InterruptedException {
    long next = state.revision() + 1;
    CompletableFuture<?> rival =
        random().nextInt(3) == 0
            ? begin(
                workload,
                name() + "-rival",
                anyApplication(),
                new Operation.PutState(id, next, newValue()))
            : CompletableFuture.completedFuture(null);
    boolean deletes = !state.value().isEmpty() && random().nextInt(6) == 0;
    perform(anyApplication(), new Operation.PutState(id, next, deletes ? "" : newValue()));
    rival.join();
  }

  private String newValue() {
    values++;
    return name() + "-value-" + values;
  }
}
