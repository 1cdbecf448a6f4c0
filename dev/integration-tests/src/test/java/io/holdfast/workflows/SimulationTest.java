// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.workflows.SimulatedStore.Bug;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** {@code -Dholdfast.test.seed=…} repeats a run, and {@code -Dholdfast.test.runs=…} makes more. */
@Tag("searches")
class SimulationTest {
  /** Each crash at a deadline would be logged. */
  @BeforeAll
  static void silenceTheRunner() {
    ((Logger) LoggerFactory.getLogger(Workflows.class)).setLevel(Level.ERROR);
  }

  @AfterAll
  static void restoreTheLog() {
    ((Logger) LoggerFactory.getLogger(Workflows.class)).setLevel(null);
  }

  private static void runFrom(long seed, int runs) {
    for (int i = 0; i < runs; i++) {
      assertThat(new Simulation(seed + i, Bug.NONE).run()).as("seed %s", seed + i).isEmpty();
    }
  }

  @Test
  void eachInputCommandAndDeadlineTakesEffectOnce() {
    runFrom(0, 4);
  }

  @Test
  @Tag("slow")
  void theSameHoldsWithNewSeeds() {
    runFrom(Seeds.next(), Integer.getInteger("holdfast.test.runs", 60));
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  @Tag("slow")
  void findsAPlantedBug(Bug bug) {
    OptionalLong seed =
        LongStream.range(0, 400)
            .filter(one -> !new Simulation(one, bug).run().isEmpty())
            .findFirst();
    System.out.println(bug + " is found with the seed " + seed);
    assertThat(seed).isPresent();
  }
}
