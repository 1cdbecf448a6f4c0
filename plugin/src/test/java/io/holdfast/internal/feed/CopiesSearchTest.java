// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.feed.CopiesWorld.Bounds;
import io.holdfast.internal.feed.CopiesWorld.Bug;
import io.holdfast.internal.feed.CopiesWorld.Choice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for copies of batches, in every order of events within bounds. */
@Tag("searches")
class CopiesSearchTest {
  /** A shortest trace to a violation, if there is one. */
  private static Optional<String> search(Bounds bounds, Bug bug) {
    Set<String> known = new HashSet<>();
    boolean usedCopy = false;
    Deque<List<Integer>> open = new ArrayDeque<>(List.of(List.of()));
    while (!open.isEmpty()) {
      List<Integer> path = open.remove();
      for (int choice = 0, count = 1; choice < count; choice++) {
        List<String> trace = new ArrayList<>();
        CopiesWorld world = new CopiesWorld(bounds, bug);
        path.forEach(taken -> take(world.choices().get(taken), trace));
        List<Choice> choices = world.choices();
        count = choices.size();
        take(choices.get(choice), trace);
        Optional<String> violation = world.check();
        if (violation.isPresent()) {
          return Optional.of(String.join("\n", trace) + "\n=> " + violation.get());
        }
        usedCopy |= world.usedCopy();
        if (known.add(world.describe()) && !world.choices().isEmpty()) {
          open.add(Stream.concat(path.stream(), Stream.of(choice)).toList());
        }
      }
    }
    System.out.printf(Locale.ROOT, "%s: %,d states%n", bounds, known.size());
    assertThat(usedCopy).as("a reader used a copy").isEqualTo(bounds.readers() > 0);
    return Optional.empty();
  }

  private static void take(Choice choice, List<String> trace) {
    trace.add(choice.label());
    choice.action().run();
  }

  private static Bounds bounds(String scripts, int failures, int readers) {
    return new Bounds(List.of(scripts.split(" ", -1)), failures, readers);
  }

  @Test
  void findsNoViolation() {
    assertThat(search(bounds("wdwd", 1, 1), Bug.NONE)).isEmpty();
    assertThat(search(bounds("w wd", 0, 0), Bug.NONE)).isEmpty();
  }

  @Test
  @Tag("slow")
  void findsNoViolationWithinLargerBounds() {
    assertThat(search(bounds("wdwd", 1, 2), Bug.NONE)).isEmpty();
    assertThat(search(bounds("ww wd", 0, 1), Bug.NONE)).isEmpty();
    assertThat(search(bounds("wd wd", 0, 0), Bug.NONE)).isEmpty();
    assertThat(search(bounds("wd d", 1, 0), Bug.NONE)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "COPIES_ARE_REMOVED_AFTER_THE_DELETION, wdwd, 1, 2, the table has deleted event 1",
    "A_FAILED_REMOVAL_IS_IGNORED, wdwd, 1, 2, the table has deleted event 1",
    "A_LATE_COPY_OUTLIVES_ITS_REMOVAL, wdwd, 1, 2, the table has deleted event 1",
    "THE_OWNER_GOES_ON_COPYING, wdwd, 0, 0, the table has deleted event 2",
    "A_BATCH_IS_COPIED_BEFORE_ITS_OUTCOME, wdwd, 1, 2, the table has an event 1 that is no part",
    "A_VOID_ENTRY_IS_DELIVERED_FROM_ITS_COPY, ww wd, 0, 1, a reader gets an event 1 that is no part",
    "A_COPY_OF_ANOTHER_EPOCH_IS_TAKEN, wwd, 1, 1, a reader gets an event 1 that is no part",
    "A_PAGE_SERVES_A_LATER_READER, wdwd, 0, 2, a reader gets deleted event 1"
  })
  void findsEachPlantedBug(Bug bug, String scripts, int failures, int readers, String violation) {
    String trace = search(bounds(scripts, failures, readers), bug).orElse("nothing");
    System.out.println(bug + "\n" + trace);
    assertThat(trace).contains(violation);
  }
}
