// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.it.decider.CommandQueueSimulation.Bug;
import io.holdfast.it.decider.CommandQueueSimulation.States;
import io.holdfast.it.fixtures.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code -Dholdfast.test.runs=1000} tries more seeds. */
class CommandQueueSimulationTest {
  private static final int RUNS = Integer.getInteger("holdfast.test.runs", 3);

  @ParameterizedTest
  @EnumSource(States.class)
  void agreesWithASequentialModel(States states) {
    run(states, RUNS);
  }

  @ParameterizedTest
  @EnumSource(States.class)
  @Tag("slow")
  @Tag("searches")
  void theSameHoldsWithManySeeds(States states) {
    run(states, 60);
  }

  private static void run(States states, int runs) {
    long seed = Seeds.next();
    for (int run = 0; run < runs; run++) {
      new CommandQueueSimulation(seed + run, states, Bug.NONE).run();
    }
  }

  @ParameterizedTest
  @EnumSource(value = Bug.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void findsAPlantedBug(Bug bug) {
    assertThatThrownBy(
            () -> {
              for (int seed = 0; seed < 200; seed++) {
                new CommandQueueSimulation(seed, States.IMMUTABLE, bug).run();
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(bug.finding);
  }
}
