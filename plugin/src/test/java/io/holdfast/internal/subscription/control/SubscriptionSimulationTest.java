// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the production classes of durable subscriptions on one thread, with a virtual clock. Three
 * nodes of two builds crash, freeze, lose the cluster and are replaced. Requests are delayed or
 * lose their answers, the feed repeats events and is held up, handlers fail and hang, and their
 * database is restored. Meanwhile an operator calls every operation, and erases subjects. {@link
 * World.Rule} lists what must hold.
 *
 * <p>Actors, Pekko streams and CQL are not part of it; live tests cover them.
 *
 * <p>For other seeds, run {@link #keepsAllRules} with {@code -Dholdfast.test.first-seed} and a
 * count in {@code -Dholdfast.subscription.seeds}, faster with {@code
 * -Dsearch.jvm.compiler=-XX:MaxJavaStackTraceDepth=8}. To see one history, set the count to 1, and
 * add {@code -Dholdfast.test.trace}.
 */
@Tag("searches")
class SubscriptionSimulationTest {
  private static final long FIRST =
      Long.getLong("holdfast.test.first-seed", Long.getLong("holdfast.test.seed", 1));
  private static final int SEEDS =
      Integer.getInteger(
          "holdfast.subscription.seeds", Integer.getInteger("holdfast.test.seeds", 100));

  /**
   * The slow tier runs these on the real code, so each planted bug must show at one of them. Real
   * bugs were rarer than the planted ones: the range includes all seeds that have found one.
   */
  private static LongStream slowSeeds() {
    return LongStream.rangeClosed(1, 20_000);
  }

  private static Optional<World.Violation> run(long seed, PlantedBug bug) {
    try {
      return new SubscriptionHistory(seed, bug).run();
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("failed with -Dholdfast.test.first-seed=" + seed, e);
    }
  }

  /** Histories share nothing, so they run on all cores. */
  private static List<String> failuresOf(LongStream seeds) {
    return seeds
        .parallel()
        .mapToObj(SubscriptionSimulationTest::failureOf)
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> failureOf(long seed) {
    Optional<?> failure;
    try {
      failure = new SubscriptionHistory(seed, PlantedBug.NONE).run();
    } catch (RuntimeException | AssertionError e) {
      failure = Optional.of(e + " " + Arrays.toString(e.getStackTrace()));
    }
    return failure.map(found -> "-Dholdfast.test.first-seed=%s: %s%n".formatted(seed, found));
  }

  @Test
  void keepsAllRules() {
    System.out.println("Subscriptions: %s seeds from %s".formatted(SEEDS, FIRST));
    assertThat(failuresOf(LongStream.range(FIRST, FIRST + SEEDS))).isEmpty();
  }

  @Test
  @Tag("slow")
  void keepsAllRulesWithManySeeds() {
    assertThat(failuresOf(slowSeeds())).isEmpty();
  }

  /** A change of the model or of the requests gives these seeds other histories. */
  @Test
  void keepsAllRulesWithSeedsThatHaveFoundBugs() {
    assertThat(failuresOf(LongStream.of(3_158, 3_531, 34_652, 39_452, 62_790, 76_138, 78_671)))
        .isEmpty();
  }

  @Test
  void aRepeatedHandoverKeepsTheOwedEvents() {
    assertThat(failuresOf(LongStream.of(394_255_394, 394_256_383))).isEmpty();
  }

  @Test
  void aFormerOwnerLeavesTheAssignedOffsetsAlone() {
    assertThat(failureOf(751_896_815)).isEmpty();
  }

  @Test
  void findsTheRetriedRowThatAFrozenFormerOwnerHasStored() {
    assertThat(failureOf(564_326_389)).isEmpty();
  }

  @Test
  void aHangingReplayUnderTheFormerNameDoesNotHoldUpTheNewOne() {
    assertThat(failuresOf(LongStream.of(595_746_271, 595_774_803))).isEmpty();
  }

  @Test
  void theStatusNamesAnEarlierCallThatHangs() {
    assertThat(failuresOf(LongStream.of(595_754_653, 810_055_240, 830_003_565))).isEmpty();
  }

  @Test
  void aFormerOwnerDoesNotCallAnEventHandledWhoseRowItsSuccessorHasRemoved() {
    assertThat(failureOf(830_015_151)).isEmpty();
  }

  @Test
  void aHandoverWaitsForAReplayThatHangs() {
    assertThat(failureOf(840_061_644)).isEmpty();
  }

  @Test
  void aHandoverTakesNoRestoredOffsetOfAnEarlierHandover() {
    assertThat(failureOf(840_019_041)).isEmpty();
  }

  @Test
  void aHangingCallOfTheFormerBuildDoesNotHoldUpARollback() {
    assertThat(failureOf(394_225_883)).isEmpty();
  }

  @Test
  void replaysAParkedRepeatThatARestoreHasPutAheadOfLaterEvents() {
    assertThat(failuresOf(LongStream.of(394_226_157, 394_236_276))).isEmpty();
  }

  @ParameterizedTest
  @Tag("slow")
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void findsPlantedBug(PlantedBug bug) {
    OptionalLong first =
        slowSeeds()
            .filter(seed -> run(seed, bug).filter(found -> found.rule() == bug.breaks).isPresent())
            .findFirst();
    assertThat(first).as("a seed of the slow tier that finds %s", bug).isPresent();
    System.out.println("%s first shows at seed %s".formatted(bug, first.getAsLong()));
  }

  @Test
  void hasAPlantedBugForEachRule() {
    assertThat(Stream.of(PlantedBug.values()).map(bug -> bug.breaks)).contains(World.Rule.values());
  }

  @Test
  void repeatsTheHistoryOfASeed() {
    for (long seed = 1; seed <= 10; seed++) {
      SubscriptionHistory one = new SubscriptionHistory(seed, PlantedBug.NONE);
      SubscriptionHistory other = new SubscriptionHistory(seed, PlantedBug.NONE);
      assertThat(one.run()).isEqualTo(other.run());
      assertThat(one.world.fingerprint()).as("seed %s", seed).isEqualTo(other.world.fingerprint());
    }
  }
}
