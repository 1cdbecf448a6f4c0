// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.feed.FeedWorld.Bug;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random histories of real writers and real readers of the logs, with several streams, early
 * entries, claims, deletions, closed logs and retention. Requests are slow, late or refused, and
 * processes freeze, crash and stop. Every reader must get each acknowledged event, in its stream's
 * order, and no event that vanishes. It must do so also while the disk is full.
 *
 * <p>Left to the search of the fence: replicas and transactions. Tested live: lanes, copies, merged
 * offsets, the reads of events, and the groups of {@link StreamReads}.
 *
 * <p>{@code -Dholdfast.feed.seeds=N} runs more seeds. A failing seed prints its history.
 */
class FeedSimulationTest {
  private static final int FAST_SEEDS = 30;

  private static OptionalLong firstFailing(LongStream seeds, Bug bug) {
    return seeds.filter(seed -> new FeedWorld(seed, bug, false).run().isPresent()).findFirst();
  }

  private static void assertNoViolation(LongStream seeds) {
    OptionalLong failing = firstFailing(seeds, Bug.NONE);
    assertThat(failing)
        .as(() -> "the seed with " + new FeedWorld(failing.orElseThrow(), Bug.NONE, true).run())
        .isEmpty();
  }

  @Test
  void findsNoViolation() {
    assertNoViolation(LongStream.range(0, FAST_SEEDS));
  }

  @Test
  @Tag("slow")
  void findsNoViolationWithMoreSeeds() {
    assertNoViolation(LongStream.range(FAST_SEEDS, Long.getLong("holdfast.feed.seeds", 500)));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Tag("slow")
  void findsThePlantedBug(Bug bug) {
    long seed = firstFailing(LongStream.range(0, 3_000), bug).orElseThrow();
    System.out.println(
        bug + ", seed " + seed + ": " + new FeedWorld(seed, bug, false).run().orElseThrow());
  }
}
