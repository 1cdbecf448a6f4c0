// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.jdbc.RestoreHistory.PlantedBug;
import java.sql.SQLException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the {@link RestoreRule} of three nodes against scripts of PostgreSQL and of InnoDB, step by
 * step. Nodes are replaced, the server restarts and fails over, and an operator pauses and resumes.
 *
 * <p>Each dump is from the server that it is loaded into. The tests on real servers cover the
 * queries behind the answers, and their locks.
 */
class RestoreSimulationTest {
  private static final long FIRST = Long.getLong("holdfast.test.first-seed", 1);
  private static final int SEEDS = Integer.getInteger("holdfast.test.seeds", 3_000);

  @Test
  void keepsAllRules() throws SQLException {
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      assertEquals(
          Optional.empty(),
          new RestoreHistory(seed, Optional.empty()).run(),
          "-Dholdfast.test.first-seed=" + seed);
    }
  }

  @ParameterizedTest
  @EnumSource
  void findsPlantedBug(PlantedBug bug) throws SQLException {
    for (long seed = 1; seed <= 3_000; seed++) {
      if (new RestoreHistory(seed, Optional.of(bug)).run().equals(Optional.of(bug.breaks))) {
        System.out.println("%s first shows at seed %s".formatted(bug, seed));
        return;
      }
    }
    fail("no seed finds " + bug);
  }
}
