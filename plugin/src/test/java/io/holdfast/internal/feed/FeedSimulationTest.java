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
 * entries, claims, deletions, closed logs, summaries and retention. Requests are slow, late or
 * refused, and processes freeze, crash and stop. Every reader must get each acknowledged event, in
 * its stream's order, and no event that vanishes. It must do so also while the disk is full. No
 * event comes twice from the logs, at whichever offset a reader resumes, unless {@link
 * ModelLogs#isBeyondLoweredLimit}. An offset expires only if a deleted row after it has an entry
 * for its reader.
 *
 * <p>Left to the search of the fence: replicas and transactions. Tested live: lanes, copies, merged
 * offsets, the reads of events, and {@code StreamGroups}.
 *
 * <p>The slow tier runs the same seeds with and without the planted bugs, and each bug must show
 * within them. If one does not, make its situation more likely, or raise the number of seeds.
 *
 * <p>{@code -Dholdfast.feed.seeds=N} sets that number, and {@code -Dholdfast.test.first-seed=S} the
 * first seed. A failing seed prints its history.
 */
@Tag("searches")
class FeedSimulationTest {
  private static final long FIRST_SEED = Long.getLong("holdfast.test.first-seed", 0);
  private static final long SEEDS = Long.getLong("holdfast.feed.seeds", 1_000);
  private static final int FAST_SEEDS = 10;

  private static LongStream seeds() {
    return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
  }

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
    assertNoViolation(seeds().limit(FAST_SEEDS));
  }

  /**
   * A change of the model or of the requests gives this seed, and the next ones, other histories.
   */
  @Test
  void repeatsNoBatchThatIsAdoptedAfterItsWriterHasRetired() {
    assertNoViolation(LongStream.of(394_211_703));
  }

  @Test
  void awaitsNoEventWhosePlaceItHasPassedDuringTheVerdict() {
    assertNoViolation(LongStream.of(394_219_117, 394_221_666, 394_228_071));
  }

  @Test
  void repeatsNoBatchOfDeletedRowsWhileItAwaitsAnother() {
    assertNoViolation(LongStream.of(394_237_827));
  }

  @Test
  void needsNoDeletedRowsThatWereRefusedInTheSameMillisecond() {
    assertNoViolation(LongStream.of(595_737_572));
  }

  @Test
  void needsNoDeletedRowsOfAFinishedLogWhoseLimitIsLowered() {
    assertNoViolation(LongStream.of(73_041_207));
  }

  @Test
  @Tag("slow")
  void findsNoViolationWithMoreSeeds() {
    assertNoViolation(seeds());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Tag("slow")
  void findsThePlantedBug(Bug bug) {
    OptionalLong failing = firstFailing(seeds(), bug);
    assertThat(failing).as("a seed with %s, of %s from %s", bug, SEEDS, FIRST_SEED).isPresent();
    long seed = failing.orElseThrow();
    System.out.println(
        bug + ", seed " + seed + ": " + new FeedWorld(seed, bug, false).run().orElseThrow());
  }
}
