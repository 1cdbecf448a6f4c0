// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.cassandra.retries.AttemptsWorld.Bug;
import io.holdfast.internal.cassandra.retries.AttemptsWorld.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tries all orders of answers, failures and timers for one request. {@code FencingSearchTest} shows
 * that a late attempt of a plain write changes nothing.
 */
class AttemptsSearchTest {
  private static final int STEPS = 5;

  @ParameterizedTest
  @EnumSource
  void outcomesAreExactAndOneNodeCostsNoRequest(Kind kind) {
    assertThat(search(kind, Bug.NONE)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "LAST_FAILURE_COUNTS, PLAIN, reported as clean",
    "LOST_ANSWER_TAKEN_FOR_UNSENT, PLAIN, reported as clean",
    "EVERYTHING_REPEATED, CONDITIONAL, may be applied twice",
    "CONDITION_FORGOTTEN, CONDITIONAL, may be applied twice",
    "CONDITION_FORGOTTEN, RECOGNIZED, hides another attempt",
    "NO_RETRIES, PLAIN, failed although a coordinator answers",
    "NO_HEDGES, PLAIN, has not ended",
    "NO_HEDGES, RECOGNIZED, has not ended"
  })
  void findsPlantedBug(Bug bug, Kind kind, String violation) {
    assertThat(search(kind, bug)).get().asString().contains(violation);
  }

  private static Optional<String> search(Kind kind, Bug bug) {
    return search(kind, bug, false, List.of()).or(() -> search(kind, bug, true, List.of()));
  }

  private static Optional<String> search(Kind kind, Bug bug, boolean freezes, List<Integer> path) {
    AttemptsWorld world = new AttemptsWorld(kind, bug, freezes);
    path.forEach(choice -> world.choices().get(choice).run());
    int choices = path.size() < STEPS ? world.choices().size() : 0;
    Optional<String> violation = world.calmDown();
    for (int choice = 0; choice < choices && violation.isEmpty(); choice++) {
      List<Integer> longer = new ArrayList<>(path);
      longer.add(choice);
      violation = search(kind, bug, freezes, longer);
    }
    return violation;
  }
}
