// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.cassandra.retries.RequestRetriesWorld.Bug;
import io.holdfast.internal.cassandra.retries.RequestRetriesWorld.FirstNode;
import io.holdfast.internal.cassandra.retries.RequestRetriesWorld.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tries all orders of answers, failures and timers for one request. {@code FencingSearchTest} shows
 * that a late attempt of a plain write changes nothing.
 */
class RequestRetriesSearchTest {
  private static final int STEPS = 5;

  /** No local rack, and that of the node that may freeze or join. */
  private static final List<Optional<String>> RACKS = List.of(Optional.empty(), Optional.of("a"));

  @ParameterizedTest
  @EnumSource
  void outcomesAreExactAndOneNodeCostsNoRequest(Kind kind) {
    assertThat(RACKS).allSatisfy(rack -> assertThat(search(kind, Bug.NONE, rack)).isEmpty());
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
    "NO_HEDGES, RECOGNIZED, has not ended",
    "NO_CONNECTION_TAKEN_FOR_NO_QUORUM, PLAIN, failed although a coordinator answers"
  })
  void findsPlantedBug(Bug bug, Kind kind, String violation) {
    assertThat(RACKS)
        .allSatisfy(
            rack -> assertThat(search(kind, bug, rack)).get().asString().contains(violation));
  }

  private static Optional<String> search(Kind kind, Bug bug, Optional<String> rack) {
    return Stream.of(FirstNode.values())
        .map(first -> search(() -> new RequestRetriesWorld(kind, bug, first, rack), List.of()))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<String> search(Supplier<RequestRetriesWorld> start, List<Integer> path) {
    RequestRetriesWorld world = start.get();
    path.forEach(choice -> world.choices().get(choice).run());
    int choices = path.size() < STEPS ? world.choices().size() : 0;
    Optional<String> violation = world.calmDown();
    for (int choice = 0; choice < choices && violation.isEmpty(); choice++) {
      List<Integer> longer = new ArrayList<>(path);
      longer.add(choice);
      violation = search(start, longer);
    }
    return violation;
  }
}
