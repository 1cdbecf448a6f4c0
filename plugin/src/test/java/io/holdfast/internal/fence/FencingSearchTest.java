// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.search.Search;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The protocol of {@link Writer} and {@link SettledReads}, in every order of events within bounds:
 * no acknowledged event is lost, replaced or doubled, no recovered history changes, no emitted
 * event vanishes, no refused event is stored, no linearizable answer is old. The search runs the
 * code of production, over a model of storage and time.
 *
 * <p>{@link Bounds} says what each search covers. Only events have three replicas, and a bid in
 * flight may be visible to one read and not to the next. Writes to all other rows take effect in
 * one step, and the claims of a node that closes a log are not interleaved.
 *
 * <p>{@code mvn -B test -Pquick,exhaustive -Dtest=FencingSearchTest} searches the largest bounds.
 * On two cores, most take seconds, the longest 40 minutes, and all together some two hours. If a
 * fault needs large bounds, its test can begin after the first steps of its trace ({@code
 * Bounds.after}).
 */
@Tag("searches")
class FencingSearchTest {
  static List<Bounds> bounds() {
    return List.of(
        Bounds.of(2, 1, 3),
        Bounds.of(2, 1, 2).withClaimingWriter(),
        Bounds.of(2, 1, 2).withDeletions(1),
        Bounds.of(2, 1, 2).withDeletions(1).withOnlyKindsOfCuts().withClaimingWriter(),
        Bounds.of(1, 1, 2).withReplicas().withReader(),
        Bounds.of(2, 1, 1).withScanner(),
        Bounds.of(2, 1, 1).withParts(1),
        Bounds.of(2, 1, 0).withParts(2),
        Bounds.of(2, 1, 0).withParts(1).withDeletions(1),
        Bounds.of(2, 1, 0).withParts(1).withFeed(1),
        Bounds.of(2, 1, 2).withSkips(1),
        Bounds.of(1, 3, 2).withStoppedClocks().forgetful(),
        Bounds.of(1, 3, 2).withEarlyBirths().forgetful());
  }

  @ParameterizedTest
  @MethodSource("bounds")
  void findsNoViolation(Bounds bounds) {
    assertNoViolation(bounds, 1_000);
  }

  private static void assertNoViolation(Bounds bounds, int leastStates) {
    long start = System.nanoTime();
    Search.Result result = Search.dive(() -> new World(bounds, Fault.NONE));
    long seconds = (System.nanoTime() - start) / 1_000_000_000;
    System.out.printf(Locale.ROOT, "%s: %,d states, %d s%n", bounds, result.states(), seconds);
    assertThat(result.violation()).isEmpty();
    assertThat(result.states()).as("states, or the search saw nothing").isGreaterThan(leastStates);
  }

  static List<Bounds> mediumBounds() {
    return List.of(
        Bounds.of(2, 2, 1),
        Bounds.of(2, 2, 1).withQuietWriter().forgetful().withCleanUps(1),
        Bounds.of(2, 1, 1).withReader().withPartitionSize(2).withCleanUps(1),
        Bounds.of(2, 1, 1).withWeek(),
        Bounds.of(2, 1, 2).withQuestions(1),
        Bounds.of(2, 1, 1).withQuietWriter().withReader().withDeletions(1),
        Bounds.of(2, 1, 1).withScanner().withCleanUps(1),
        Bounds.of(1, 1, 3).withReplicas().withScanner(),
        Bounds.of(2, 1, 1).withQuietWriter().withScanner().withDeletions(1),
        Bounds.of(2, 1, 0).withParts(1).withScanner().withQuietWriter(),
        Bounds.of(3, 1, 1),
        Bounds.of(2, 1, 1).withFeed(1).withDeletions(1),
        Bounds.of(2, 1, 1).withFeed(1).withLogDeletions(1),
        Bounds.of(2, 1, 1).withFeed(1).withQuietWriter().withNewcomer(),
        Bounds.of(2, 1, 1).withFeed(1).withQuietWriter().withFreeFeedReader().withLogDeletions(1),
        Bounds.of(1, 1, 2).withFeed(1).withNewcomer().withLogDeletions(1),
        Bounds.of(2, 1, 2).withSuccessions(1),
        Bounds.of(2, 1, 2).withReplicas(),
        Bounds.of(2, 1, 1).withQuietWriter().withReplicas().withDeletions(1),
        Bounds.of(2, 1, 1).withReplicas().withHints().withReplacement(),
        Bounds.of(2, 1, 1).withReplicas().withPartReads(1),
        Bounds.of(2, 1, 1).withReplicas().withRejections(1),
        Bounds.of(2, 1, 0).withParts(1).withReader().withQuietWriter(),
        Bounds.of(2, 1, 1).withChecks(2),
        Bounds.of(2, 2, 1).withEarlyBirths().withQuietWriter().forgetful());
  }

  @ParameterizedTest
  @MethodSource("mediumBounds")
  @Tag("slow")
  void findsNoViolationWithinMediumBounds(Bounds bounds) {
    findsNoViolation(bounds);
  }

  static List<Bounds> snapshotBounds() {
    return List.of(
        Bounds.of(2, 1, 1).withSnapshots(),
        Bounds.of(1, 3, 2).withSnapshots(),
        Bounds.of(2, 1, 1).withSnapshots().withQuietWriter().withReader(),
        Bounds.of(2, 1, 1).withSnapshots().withQuietWriter().withFeed(1));
  }

  @ParameterizedTest
  @MethodSource("snapshotBounds")
  @Tag("slow")
  void noSnapshotHidesAnEvent(Bounds bounds) {
    findsNoViolation(bounds);
  }

  static List<Bounds> sweepBounds() {
    Bounds once = Bounds.of(2, 1, 1).withFeed(1).withSweep();
    return List.of(
        once.withQuietWriter().withDeletions(1),
        once.withQuietWriter().withLogDeletions(1),
        Bounds.of(2, 1, 0).withParts(1).withFeed(1).withSweep());
  }

  @ParameterizedTest
  @MethodSource("sweepBounds")
  @Tag("slow")
  void aSweepFindsWhatTheFeedLacks(Bounds bounds) {
    findsNoViolation(bounds);
  }

  private static Bounds cutOffClaim(int writers) {
    return takeover(Bounds.of(writers, 1, 1)).withCutOffClaim();
  }

  static List<Bounds> cutOffClaimBounds() {
    return List.of(
        cutOffClaim(3).withFailures(1),
        cutOffClaim(3).withQuietWriter().withFeed(1).withSweep(),
        cutOffClaim(3).withQuietWriter().withResend(),
        cutOffClaim(2).withDeletions(1).withFeed(1).withSweep(),
        rivals().withCutOffClaim());
  }

  @ParameterizedTest
  @MethodSource("cutOffClaimBounds")
  @Tag("slow")
  void aCutOffClaimEndsOnlyItsEpoch(Bounds bounds) {
    assertNoViolation(bounds, 100);
  }

  private static Bounds closing(int writers, int activations, int writes) {
    return Bounds.of(writers, activations, writes).withFeed(1).withClosing();
  }

  static List<Bounds> closingBounds() {
    return List.of(
        closing(1, 1, 2).withLogDeletions(1),
        closing(1, 1, 1).withParts(1),
        closing(2, 1, 1).withQuietWriter());
  }

  @ParameterizedTest
  @MethodSource("closingBounds")
  @Tag("slow")
  void aClosedLogLosesNothing(Bounds bounds) {
    findsNoViolation(bounds);
  }

  private static Bounds damaged() {
    return Bounds.of(2, 1, 2).withQuietWriter().withFeed(1).withDamage();
  }

  private static Bounds readerOfLogs() {
    return Bounds.of(2, 1, 1).withQuietWriter().withFeed(1).withReader();
  }

  static List<Bounds> lastBatchBounds() {
    return List.of(
        damaged(),
        Bounds.of(2, 1, 0).withParts(2).withQuietWriter().withFeed(1).withDamage(),
        readerOfLogs());
  }

  @ParameterizedTest
  @MethodSource("lastBatchBounds")
  @Tag("slow")
  void theLogDecidesAboutALastBatch(Bounds bounds) {
    findsNoViolation(bounds);
  }

  private static Bounds restored(int writers, int activations) {
    return Bounds.of(writers, activations, 0).withParts(1).withLostDecisions();
  }

  static List<Bounds> restoreBounds() {
    return List.of(
        restored(2, 1).withQuietWriter().withFeed(1),
        restored(2, 1).withQuietWriter().withSeals(),
        restored(2, 2).withQuietWriter().withRestart(),
        restored(1, 2).withFeed(1).withLogDeletions(1).withFailures(1));
  }

  @ParameterizedTest
  @MethodSource("restoreBounds")
  @Tag("slow")
  void aWriterIsTheWitnessOfALostDecision(Bounds bounds) {
    assertNoViolation(bounds, 100);
  }

  private static Bounds early(int writers, int activations, int writes) {
    return Bounds.of(writers, activations, writes).withFeed(1).withEarlyEntries();
  }

  private static Bounds takeover(Bounds bounds) {
    return bounds.withTakeover().withFailures(0);
  }

  private static Bounds earlyClosing() {
    return takeover(early(2, 1, 1).withQuietWriter().withClosing());
  }

  private static Bounds imports(int writes) {
    return Bounds.of(2, 2, writes).withFeed(1).withQuietWriter().withImports();
  }

  static List<Bounds> earlyBounds() {
    return List.of(
        takeover(early(2, 1, 1)),
        early(1, 1, 2),
        early(1, 1, 1).withNewcomer(),
        early(1, 1, 1).withClosing(),
        early(2, 1, 1).withQuietWriter().withDamage());
  }

  @ParameterizedTest
  @MethodSource("earlyBounds")
  @Tag("slow")
  void anEntryMayPrecedeItsBatch(Bounds bounds) {
    findsNoViolation(bounds);
  }

  /** Row 3 is stored. The marker at 2 and the event of row 3 may arrive at any step, or never. */
  private static Bounds afterAHole(Bounds bounds) {
    return takeover(bounds)
        .after(
            "a row has overtaken a marker",
            "W0 recovers",
            "W0 writes 1",
            "W0 announce 0.0 e11",
            "W0 owner",
            "W0 insert [w0.1] at 1 in e11, log at 1",
            "W0 fence read",
            "W0 log 0.0 1:1-1e11<1",
            "W0 pause",
            "W0 writes 1",
            "W0 log 0.0 3:2-2e11<2");
  }

  static List<Bounds> holeBounds() {
    Bounds claimed = early(2, 1, 2).withQuietWriter();
    return List.of(
        afterAHole(claimed).withFailures(1),
        afterAHole(claimed.withSweep()),
        afterAHole(early(1, 1, 2).withClosing()),
        afterAHole(early(1, 1, 2).withNewcomer()));
  }

  @ParameterizedTest
  @MethodSource("holeBounds")
  @Tag("slow")
  void aRowMayOvertakeAMarker(Bounds bounds) {
    assertNoViolation(bounds, 20);
  }

  static List<Bounds> revocationBounds() {
    return List.of(
        early(1, 1, 1).withRevocationCopies(),
        takeover(Bounds.of(2, 1, 1)).withReader().withRevocationCopies());
  }

  @ParameterizedTest
  @MethodSource("revocationBounds")
  void aRevocationTakesTwoWrites(Bounds bounds) {
    assertNoViolation(bounds, 100);
  }

  private static Bounds halfARow() {
    return takeover(early(2, 1, 1)).withQuietWriter().withHalfARow();
  }

  private static Bounds halfARowDuringAClaim() {
    return halfARow()
        .withReader()
        .after(
            "a claim has missed a logged event",
            "W0 recovers",
            "W0 writes 1",
            "W0 announce 0.0 e11",
            "W0 owner",
            "W0 log 0.0 1:1-1e11<1",
            "W1 recovers",
            "W1 owner after owner+mark",
            "W1 revoke 0.0 {s=11}",
            "W1 tail");
  }

  @Test
  @Tag("slow")
  void halfARowSettlesNothing() {
    findsNoViolation(halfARow());
  }

  @Test
  @Tag("slow")
  void aRecordedAdoptionProvesItsBatch() {
    findsNoViolation(takeover(imports(2)));
  }

  /** The second of three writers claims the stream, writes nothing, and ends. */
  private static Bounds idleOwner() {
    return takeover(Bounds.of(3, 1, 1).withFeed(1).withQuietWriter().withRestart());
  }

  static List<Bounds> sealBounds() {
    Bounds once = Bounds.of(2, 1, 1);
    Bounds restart = once.withFeed(1).withRestart();
    return List.of(
        restart,
        Bounds.of(2, 1, 2).withSeals().withTakeover(),
        once.withRestart().withQuestions(1),
        once.withSeals().withDeletions(1).withTakeover(),
        once.withRestart().withReader(),
        once.withRestart().withReplicas().withHints(),
        once.withRestart().withParts(1),
        once.withRestart().withChecks(1),
        once.withSeals().withEarlyBirths(),
        Bounds.of(2, 2, 1).withRestart(),
        Bounds.of(2, 1, 2).withRestart().forgetful().withPartitionSize(2),
        once.withRestart().withSuccessions(1),
        Bounds.of(3, 1, 1).withRestart().withQuietWriter(),
        once.withFeed(1).withSeals().withTakeover().withFailures(1),
        restart.withDeletions(1).withFailures(1),
        restart.withLogDeletions(1).withFailures(0),
        restart.withEarlyEntries().withFailures(1),
        restart.withClosing().withFailures(0),
        restart.withNewcomer().withFailures(0),
        restart.withSweep(),
        damaged().withRestart().withFailures(0));
  }

  @ParameterizedTest
  @MethodSource("sealBounds")
  @Tag("slow")
  void aSealedWriterLeavesNothingToRevokeOrClear(Bounds bounds) {
    assertNoViolation(bounds, 100);
  }

  @Test
  void aRestartKeepsTheHistoryAndTheOrderOfTheFeed() {
    assertNoViolation(Bounds.of(2, 1, 1).withSeals(), 500);
    assertNoViolation(idleOwner(), 500);
    assertNoViolation(rivals().withFullClaimer(), 500);
  }

  private static Bounds rivals() {
    return Bounds.of(3, 1, 1).withRivals(1).withFailures(0);
  }

  /** The second writer may win, write and seal itself while the bid of the third is on its way. */
  private static Bounds twoRestarts() {
    return Bounds.of(3, 1, 1).withRivals(2).withFailures(0);
  }

  static List<Bounds> bidBounds() {
    return List.of(
        rivals().withFailures(1),
        rivals().withFullClaimer().withFailures(1),
        rivals().withClaimingWriter().withFullClaimer(),
        rivals().withDeletions(1),
        rivals().withQuestions(1),
        rivals().withEarlyBirths(),
        rivals().forgetful().withCleanUps(1),
        rivals().withFeed(1),
        twoRestarts(),
        twoRestarts().withFullClaimer());
  }

  @ParameterizedTest
  @MethodSource("bidBounds")
  @Tag("slow")
  void atMostOneWriterTakesASealedStream(Bounds bounds) {
    assertNoViolation(bounds, 100);
  }

  /** W1 owns the stream. W2 will claim it in epoch 11, and W0's birth in 11 may still arrive. */
  private static Bounds lateBirth(int writes) {
    return Bounds.of(3, 1, writes)
        .withFailures(1)
        .after(
            "a lost birth",
            "W0 recovers",
            "W1 recovers",
            "W0 writes 1",
            "W0 announce 0.0 e11: no answer",
            "W1 writes 1",
            "W1 announce 1.0 e9",
            "W1 owner",
            "W2 recovers",
            "W2 owner",
            "W2 owner after owner+mark");
  }

  /**
   * W0 itself claims in the epoch of its late birth, and replaces the tail that a reader has found.
   * Neither epoch nor writer shows that.
   */
  private static Bounds ownLateBirth() {
    return Bounds.of(2, 2, 3)
        .withStoppedClocks()
        .withReader()
        .withFailures(1)
        .after(
            "a lost birth of the claimer",
            "W0 recovers",
            "W1 recovers",
            "W0 writes 1",
            "W0 announce 0.0 e11: no answer",
            "W1 writes 1",
            "W1 announce 1.0 e9",
            "W1 owner",
            "W0 recovers",
            "W0 owner",
            "W0 owner after owner+mark",
            "W0 revoke 1.0 {s=9}",
            "W0 tail",
            "late: announce 0.0 e11",
            "W1 insert [w1.1] at 1 in e9",
            "W1 fence read",
            "R reads",
            "R epoch after 0",
            "R tail",
            "W0 create 0.0 e11 head 0",
            "W0 clear after 0 to e10",
            "W0 writes 2");
  }

  static List<Bounds> lateBirthBounds() {
    return List.of(lateBirth(2).withReader(), lateBirth(2).withScanner(), ownLateBirth());
  }

  @ParameterizedTest
  @MethodSource("lateBirthBounds")
  @Tag("slow")
  void aClaimMayHaveTheEpochOfALateBirth(Bounds bounds) {
    findsNoViolation(bounds);
  }

  private static Bounds coldReads(int writers, int writes) {
    return takeover(Bounds.of(writers, 1, writes).withColdReads(1));
  }

  /** W1 will replace the event that W2 finds, and W0 may remove its revocation meanwhile. */
  private static Bounds replacedDuringARead() {
    return coldReads(3, 1)
        .withCleanUps(1)
        .after(
            "a claim has missed an event",
            "W0 recovers",
            "W0 writes 1",
            "W0 announce 0.0 e11",
            "W0 owner",
            "W1 recovers",
            "W1 owner after owner+mark",
            "W1 revoke 0.0 {s=11} as 1.1",
            "W1 tail",
            "W0 insert [w0.1] at 1 in e11",
            "W0 fence read",
            "W2 reads");
  }

  static List<Bounds> coldReadBounds() {
    return List.of(
        coldReads(2, 2).withQuietWriter().withColdReads(2).withQuestions(1).withFailures(1),
        coldReads(2, 2).withQuietWriter().withDeletions(1).withColdReads(2),
        coldReads(2, 2).withQuietWriter().withReplicas().withFailures(1),
        coldReads(2, 0).withQuietWriter().withParts(1),
        coldReads(2, 1).withSeals().withColdReads(2),
        coldReads(3, 1).withQuietWriter(),
        replacedDuringARead(),
        takeover(Bounds.of(2, 2, 1).withColdReads(1)),
        rivals().withColdReads(1).withDeletions(1),
        rivals().withColdReads(1).withFailures(1),
        twoRestarts().withColdReads(1),
        coldReads(2, 2).withQuietWriter().withSeals().withReplicas().withFailures(1),
        coldReads(2, 0).withQuietWriter().withSeals().withParts(1),
        coldReads(3, 1).withQuietWriter().withSeals(),
        rivals().withColdReads(2));
  }

  @ParameterizedTest
  @MethodSource("coldReadBounds")
  @Tag("slow")
  void aReadWithoutAClaimIsLinearizable(Bounds bounds) {
    assertNoViolation(bounds, 100);
  }

  static List<Bounds> hedgeBounds() {
    Bounds hedged = takeover(Bounds.of(2, 1, 1)).withHedge();
    return List.of(
        hedged.withDeletions(1),
        hedged.withCleanUps(1),
        hedged.withRestart().withFeed(1).withDeletions(1),
        rivals().withFullClaimer().withHedge());
  }

  @ParameterizedTest
  @MethodSource("hedgeBounds")
  @Tag("slow")
  void aLateDuplicateChangesNothing(Bounds bounds) {
    assertNoViolation(bounds, 100);
  }

  private static Bounds resent(int writers, int writes) {
    return takeover(Bounds.of(writers, 1, writes)).withResend();
  }

  static List<Bounds> resendBounds() {
    return List.of(
        resent(3, 1).withQuietWriter(),
        resent(2, 1).withFailures(1),
        resent(2, 1).withFeed(1),
        resent(2, 1).withDeletions(1),
        resent(2, 1).withDeletions(1).withClaimingWriter(),
        resent(1, 2).withDeletions(2).withClaimingWriter().withFeed(1).withFailures(1),
        resent(2, 1).withChecks(1),
        resent(2, 0).withParts(1));
  }

  @ParameterizedTest
  @MethodSource("resendBounds")
  @Tag("slow")
  void aConditionalWriteMayBeSentAgain(Bounds bounds) {
    assertNoViolation(bounds, 100);
  }

  /** The fence needs replicas that keep what they have acknowledged. */
  @Test
  void aClaimClearsTheLastCopyOfAnEventThatAReplicaHasForgotten() {
    Bounds bounds = Bounds.of(2, 1, 1).withQuietWriter().withReplicas().withAmnesia();
    String trace =
        Search.breadthFirst(() -> new World(bounds, Fault.NONE)).violation().orElseThrow();
    System.out.println(trace);
    assertThat(trace).containsSubsequence("a power loss", "W1 tail", "W1 clear after 0");
  }

  static List<Bounds> largerBounds() {
    return List.of(
        resent(2, 1).withChecks(3),
        rivals().withChecks(1),
        rivals().withReader().withQuietWriter(),
        rivals().withFeed(1).withFailures(1),
        twoRestarts().withFeed(1),
        twoRestarts().withDeletions(1),
        twoRestarts().withFailures(2),
        rivals().withReplicas().withFailures(1),
        imports(1),
        early(2, 1, 1),
        early(2, 1, 1).withQuietWriter().withClosing().withTakeover(),
        early(1, 1, 2).withDeletions(1),
        early(1, 2, 1),
        early(1, 1, 2).withFeed(2),
        early(1, 1, 1).withParts(1),
        early(1, 1, 1).withSlowNewcomer(),
        early(1, 1, 1).withNewcomer().withLogDeletions(1),
        early(2, 1, 1).withQuietWriter().withSweep(),
        early(2, 1, 1).withQuietWriter().withNewcomer(),
        closing(2, 1, 1),
        closing(1, 1, 2).withDeletions(1),
        closing(1, 1, 1).withNewcomer(),
        damaged().withDeletions(1),
        Bounds.of(2, 2, 1).forgetful(),
        Bounds.of(2, 2, 2).withQuietWriter().forgetful().withCleanUps(1),
        Bounds.of(2, 1, 1).withReader().withDeletions(1),
        Bounds.of(2, 1, 1).withFeed(1).withFreeFeedReader(),
        Bounds.of(2, 1, 1).withFeed(2).withDeletions(1),
        Bounds.of(2, 1, 1).withFeed(1).withQuietWriter().withNewcomer().withLogDeletions(1),
        Bounds.of(2, 1, 1).withReplicas().withDeletions(1),
        Bounds.of(2, 2, 2),
        Bounds.of(2, 2, 1).withClaimingWriter(),
        Bounds.of(2, 2, 2).withReader(),
        Bounds.of(2, 1, 2).withScanner(),
        Bounds.of(2, 1, 1).withReplicas().withScanner(),
        Bounds.of(2, 1, 2).withReader().withPartitionSize(2).withCleanUps(1),
        Bounds.of(2, 1, 1).withReader().withWeek(),
        Bounds.of(3, 1, 2).withReader(),
        Bounds.of(2, 1, 2).withReader().withDeletions(1),
        Bounds.of(2, 2, 2).withPartitionSize(2).forgetful(),
        Bounds.of(2, 2, 2).withQuietWriter().forgetful().withCleanUps(1).withClaimingWriter(),
        Bounds.of(2, 2, 1).withQuestions(1),
        Bounds.of(2, 2, 2).withDeletions(1).withPartitionSize(2),
        Bounds.of(2, 1, 2).withReader().withQuestions(1).withCleanUps(1),
        Bounds.of(2, 1, 2).withFeed(2),
        Bounds.of(2, 1, 2).withFeed(1).withFreeFeedReader(),
        Bounds.of(2, 1, 2).withFeed(2).withDeletions(1).withPartitionSize(2),
        Bounds.of(2, 2, 1).withFeed(1),
        Bounds.of(3, 1, 1).withFeed(1),
        Bounds.of(1, 1, 2).withFeed(1).withSlowNewcomer(),
        Bounds.of(2, 1, 1).withFeed(1).withQuietWriter().withSlowNewcomer(),
        Bounds.of(2, 1, 0).withParts(1).withFeed(1).withSlowNewcomer(),
        Bounds.of(2, 1, 1).withFeed(1).withFreeFeedReader().withLogDeletions(1),
        Bounds.of(2, 1, 2).withFeed(1).withFreeFeedReader().withLogDeletions(1),
        Bounds.of(3, 1, 1).withFeed(1).withFreeFeedReader().withLogDeletions(2),
        Bounds.of(2, 2, 1).withFeed(2).withQuietWriter().withFreeFeedReader().withLogDeletions(2),
        Bounds.of(2, 1, 1).withFeed(1).withDeletions(1).withFreeFeedReader().withLogDeletions(1),
        Bounds.of(2, 1, 1).withFeed(1).withQuietWriter().withSlowNewcomer().withLogDeletions(1),
        Bounds.of(2, 1, 0).withParts(1).withFeed(1).withFreeFeedReader().withLogDeletions(1),
        Bounds.of(2, 2, 1).withSuccessions(1).withDeletions(1),
        Bounds.of(2, 1, 1).withSuccessions(1).withReader().withCleanUps(1),
        Bounds.of(2, 1, 1).withReplicas().withReader(),
        Bounds.of(2, 1, 3).withReplicas().withPages(),
        Bounds.of(2, 1, 2).withReplicas().withHints().withPartitionSize(2),
        Bounds.of(2, 1, 1).withReplicas().withDeletions(1).withPartReads(1),
        Bounds.of(3, 1, 2).withReplicas(),
        Bounds.of(2, 2, 0).withParts(1),
        Bounds.of(2, 1, 0).withParts(1).withReplicas(),
        Bounds.of(2, 1, 0).withParts(1).withReader(),
        Bounds.of(2, 1, 0).withParts(1).withSuccessions(1),
        Bounds.of(2, 1, 0).withParts(1).withQuestions(1),
        Bounds.of(2, 1, 0).withParts(1).withFeed(1).withDeletions(1),
        Bounds.of(2, 1, 1).withParts(1).forgetful(),
        Bounds.of(2, 1, 1).withParts(1).withWeek(),
        Bounds.of(2, 1, 1).withParts(1).withFeed(1),
        Bounds.of(2, 1, 1).withParts(1).withChecks(1),
        Bounds.of(2, 2, 1).withEarlyBirths(),
        Bounds.of(2, 1, 1).withEarlyBirths().withFeed(1),
        Bounds.of(3, 1, 1).withEarlyBirths(),
        Bounds.of(2, 1, 1).withEarlyBirths().withReader(),
        Bounds.of(2, 1, 1).withEarlyBirths().withReplicas(),
        Bounds.of(2, 1, 1).withEarlyBirths().withQuestions(1).withDeletions(1),
        lateBirth(2).withReader().withDeletions(1),
        lateBirth(1).withReader().withParts(2));
  }

  @ParameterizedTest
  @MethodSource("largerBounds")
  @Tag("exhaustive")
  void findsNoViolationWithinLargerBounds(Bounds bounds) {
    findsNoViolation(bounds);
  }

  static List<Bounds> largerReaderBounds() {
    Bounds copied = Bounds.of(2, 1, 1).withRevocationCopies();
    return List.of(
        copied.withReader().withCleanUps(1),
        copied.withScanner(),
        coldReads(3, 1).withQuietWriter().withRevocationCopies(),
        early(1, 1, 2).withRevocationCopies(),
        early(1, 1, 1).withNewcomer().withRevocationCopies(),
        early(1, 1, 1).withClosing().withRevocationCopies(),
        takeover(early(2, 1, 1)).withRevocationCopies(),
        early(1, 1, 2).withHalfARow(),
        halfARow().withNewcomer(),
        halfARow().withFailures(1).withRevocationCopies(),
        halfARow().withReader());
  }

  @ParameterizedTest
  @MethodSource("largerReaderBounds")
  @Tag("exhaustive")
  void readersMeetHalfARevocationOrHalfARow(Bounds bounds) {
    assertNoViolation(bounds, 100);
  }

  static List<Arguments> faults() {
    Bounds once = Bounds.of(2, 1, 1);
    Bounds twice = Bounds.of(2, 2, 1);
    Bounds deleted = once.withFeed(1).withQuietWriter().withFreeFeedReader().withLogDeletions(1);
    return List.of(
        Arguments.of(Fault.NO_REVOCATION, once),
        Arguments.of(Fault.NO_REVOCATION_OF_ONESELF, Bounds.of(1, 2, 1).withReader()),
        Arguments.of(Fault.NO_REVOCATION_OF_BIRTHS, once),
        Arguments.of(Fault.ONE_BIRTH_REVOKED, twice),
        Arguments.of(Fault.CLAIM_LOOKS_ONCE, twice),
        Arguments.of(Fault.LOOK_BEFORE_BIRTH, once),
        Arguments.of(
            Fault.OWN_BIRTHS_TAKEN_FOR_ONE, Bounds.of(1, 2, 1).withEarlyBirths().forgetful()),
        Arguments.of(Fault.EVENTS_BEFORE_LOOK, once),
        Arguments.of(Fault.REVOCATION_AFTER_TAKING, once),
        Arguments.of(Fault.REVOCATION_COPIED_FIRST, early(1, 1, 1).withRevocationCopies()),
        Arguments.of(
            Fault.REVOCATION_COPY_NOT_AWAITED, takeover(once).withReader().withRevocationCopies()),
        Arguments.of(Fault.NO_FENCE_READ, once),
        Arguments.of(Fault.STALE_FENCE_READ, once),
        Arguments.of(Fault.MEMORY_TRUSTED, twice),
        Arguments.of(Fault.NO_CLEARING, twice),
        Arguments.of(Fault.NO_REPEATED_CLEARING, twice),
        Arguments.of(Fault.TAIL_TAKEN_FOR_WHOLE, Bounds.of(2, 1, 2)),
        Arguments.of(Fault.TAIL_READ_IN_PART, once.withReplicas()),
        Arguments.of(
            Fault.EPOCH_READ_REPAIRS_ONE_ROW,
            Bounds.of(2, 1, 2).withReplicas().withClaimingWriter()),
        Arguments.of(Fault.BATCH_READ_IN_TWO_PAGES, Bounds.of(2, 1, 3).withReplicas().withPages()),
        Arguments.of(Fault.FILLER_TOLD_BY_ABSENCE, once.withReplicas().withPartReads(1)),
        Arguments.of(Fault.REJECTION_NOT_FILLED, once.withSnapshots()),
        Arguments.of(Fault.SKIP_OVER_EVENTS, Bounds.of(1, 1, 2).withSnapshots()),
        Arguments.of(Fault.DELETION_NOT_ENDED, twice.withDeletions(1)),
        Arguments.of(Fault.REPEATED_DELETION_SKIPPED, twice.withDeletions(2)),
        Arguments.of(
            Fault.CLAIM_MISSES_DELETION, Bounds.of(2, 1, 2).withDeletions(1).withClaimingWriter()),
        Arguments.of(Fault.EPOCH_KEPT_IN_DOUBT, Bounds.of(1, 2, 2)),
        Arguments.of(Fault.NO_ANSWER_TAKEN_FOR_NOT_SENT, once),
        Arguments.of(Fault.READER_WITHOUT_CHECK, once.withReader()),
        Arguments.of(Fault.READER_WITHOUT_REVOCATIONS, once.withReader()),
        Arguments.of(Fault.READER_CHECKS_INBOX_LAST, once.withReader().withCleanUps(1)),
        Arguments.of(Fault.READER_TAKES_TAIL_FOR_WHOLE, Bounds.of(1, 1, 3).withReader()),
        Arguments.of(Fault.READER_TRUSTS_LATE_ROWS, once.withReader()),
        Arguments.of(Fault.READER_TRUSTS_REPLACED_TAIL, ownLateBirth()),
        Arguments.of(Fault.READER_WITHOUT_REVOCATIONS, once.withScanner()),
        Arguments.of(Fault.READER_CHECKS_INBOX_LAST, once.withScanner().withCleanUps(1)),
        Arguments.of(Fault.READER_TAKES_TAIL_FOR_WHOLE, Bounds.of(1, 1, 3).withScanner()),
        Arguments.of(Fault.READER_TRUSTS_LATE_ROWS, once.withScanner()),
        Arguments.of(Fault.READER_WITHOUT_DECISION, once.withParts(1).withScanner()),
        Arguments.of(Fault.REVOCATION_REMOVED_AT_ONCE, once.withReader().withCleanUps(1)),
        Arguments.of(
            Fault.REVOCATION_REMOVED_AT_ONCE,
            Bounds.of(2, 2, 2).withQuietWriter().forgetful().withCleanUps(1)),
        Arguments.of(Fault.CLOCKS_STAND_STILL, once.withWeek()),
        Arguments.of(Fault.NO_DEPENDENCIES, once.withFeed(1)),
        Arguments.of(Fault.NO_DEPENDENCY_ON_ADOPTER, takeover(imports(2))),
        Arguments.of(
            Fault.NO_DEPENDENCY_ON_PROVER, Bounds.of(3, 1, 1).withFeed(1).withQuietWriter()),
        Arguments.of(
            Fault.CLAIM_MISSES_TRUNCATION,
            Bounds.of(2, 1, 2).withDeletions(1).withOnlyKindsOfCuts().withClaimingWriter()),
        Arguments.of(Fault.NO_DEPENDENCY_ON_DELETED, once.withFeed(1).withDeletions(1)),
        Arguments.of(Fault.NO_ADOPTION, once.withFeed(1)),
        Arguments.of(Fault.NO_ADOPTION, Bounds.of(2, 1, 0).withParts(1).withFeed(1)),
        Arguments.of(Fault.TAIL_ADOPTED_ALONE, Bounds.of(2, 1, 2).withFeed(1)),
        Arguments.of(Fault.EARLY_ENTRY_PASSED, early(1, 1, 1)),
        Arguments.of(Fault.NO_DEPENDENCIES, takeover(early(2, 1, 1))),
        Arguments.of(Fault.CLOSED_WITHOUT_NOTICE, earlyClosing()),
        Arguments.of(Fault.POSITIONS_AFTER_OPEN_ROWS, early(1, 1, 1).withNewcomer()),
        Arguments.of(Fault.SEVERAL_ROWS_LOGGED_EARLY, takeover(damaged().withEarlyEntries())),
        Arguments.of(Fault.STALE_FENCE_READ, early(1, 1, 1)),
        Arguments.of(Fault.VOID_NOT_PUBLISHED, once.withFeed(1)),
        Arguments.of(Fault.MARKER_NOT_AWAITED, takeover(early(1, 1, 2))),
        Arguments.of(Fault.DELIVERY_BEFORE_FINAL, once.withFeed(1)),
        Arguments.of(
            Fault.POSITIONS_AFTER_STREAMS, Bounds.of(1, 1, 1).withFeed(1).withSlowNewcomer()),
        Arguments.of(Fault.LOGS_BESIDE_STREAMS, Bounds.of(1, 1, 2).withFeed(1).withNewcomer()),
        Arguments.of(
            Fault.DOUBT_TAKEN_FOR_HISTORY, once.withFeed(1).withQuietWriter().withNewcomer()),
        Arguments.of(Fault.DOUBT_LEFT_OUT, once.withFeed(1).withQuietWriter().withNewcomer()),
        Arguments.of(Fault.ROWS_DELETED_TOO_EARLY, deleted),
        Arguments.of(Fault.FAILURE_NOT_RECORDED, deleted),
        Arguments.of(Fault.RECORD_NOT_AWAITED, once.withFeed(1).withLogDeletions(1)),
        Arguments.of(Fault.UNREAD_ROWS_DELETED, deleted),
        Arguments.of(Fault.DELETED_ROWS_SKIPPED, deleted),
        Arguments.of(Fault.DELETED_TAKEN_FOR_MISSING, deleted),
        Arguments.of(Fault.LISTED_WITH_FIRST_ROW, Bounds.of(1, 1, 1).withFeed(1).withSweep()),
        Arguments.of(Fault.SWEEP_STOPS_AT_HEAD, once.withFeed(1).withQuietWriter().withSweep()),
        Arguments.of(Fault.CUT_OFF_CLAIM_RECOVERS, cutOffClaim(3)),
        Arguments.of(Fault.CLOSED_WITHOUT_NOTICE, closing(1, 1, 1)),
        Arguments.of(Fault.CLOSED_WITHOUT_SWEEP, closing(1, 1, 1)),
        Arguments.of(Fault.END_READ_BEFORE_SWEEP, closing(1, 1, 1)),
        Arguments.of(Fault.LOST_STREAMS_NOT_INSPECTED, closing(2, 1, 1).withQuietWriter()),
        Arguments.of(Fault.ADOPTION_NOT_CONFIRMED, closing(2, 1, 1).withQuietWriter()),
        Arguments.of(Fault.REVOCATION_REMOVED_DURING_BATCH, closing(2, 1, 1).withQuietWriter()),
        Arguments.of(Fault.CLAIM_IGNORES_LIMIT, closing(2, 1, 1)),
        Arguments.of(Fault.DELETION_IGNORES_LIMIT, closing(1, 1, 1).withLogDeletions(1)),
        Arguments.of(
            Fault.SEAL_WITHOUT_DOUBTS,
            Bounds.of(2, 1, 2).withRestart().withClaimingWriter().withReader().withFailures(1)),
        Arguments.of(Fault.SEAL_WITHOUT_DOUBTS, once.withRestart().withFeed(1)),
        Arguments.of(Fault.SEAL_WITHOUT_DOUBTS, once.withRestart().withChecks(1)),
        Arguments.of(Fault.SEAL_WITHOUT_LOG_END, once.withRestart().withFeed(1)),
        Arguments.of(Fault.SEAL_WITHOUT_DEPENDENCIES, idleOwner()),
        Arguments.of(Fault.SEALED_DURING_OPERATION, Bounds.of(2, 1, 2).withRestart()),
        Arguments.of(Fault.SEALED_WRITER_GOES_ON, Bounds.of(2, 1, 2).withRestart()),
        Arguments.of(Fault.SEALED_WRITER_GOES_ON, once.withRestart().withQuestions(1)),
        Arguments.of(Fault.TAIL_READ_BEFORE_SEAL, takeover(Bounds.of(2, 1, 2).withSeals())),
        Arguments.of(
            Fault.CLOSED_TAKEN_FOR_SEALED,
            takeover(closing(2, 1, 1).withQuietWriter().withSeals())),
        Arguments.of(Fault.CLAIM_WITHOUT_MARK, rivals().withFullClaimer()),
        Arguments.of(Fault.CLAIM_READS_BEFORE_MARK, rivals().withFullClaimer()),
        Arguments.of(Fault.LOOK_BEFORE_BIRTH, rivals()),
        Arguments.of(Fault.NO_REVOCATION_OF_BIRTHS, rivals()),
        Arguments.of(Fault.LATE_BID_COUNTS, rivals().withFullClaimer()),
        Arguments.of(Fault.COLD_ROW_READ_ONCE, coldReads(2, 1).withQuietWriter().withDeletions(1)),
        Arguments.of(Fault.COLD_READ_WITHOUT_REVOCATIONS, coldReads(3, 1).withQuietWriter()),
        Arguments.of(Fault.COLD_ROW_READ_BESIDE_BATCH, replacedDuringARead()),
        Arguments.of(Fault.PAGE_READ_BEFORE_TAIL, coldReads(2, 1).withQuietWriter()),
        Arguments.of(Fault.PAGE_USED_UNCONFIRMED, replacedDuringARead()),
        Arguments.of(Fault.BID_TRUSTS_QUERY, rivals().withColdReads(1)),
        Arguments.of(Fault.DUPLICATE_WITH_NEW_TIME, takeover(once).withHedge()),
        Arguments.of(
            Fault.DUPLICATE_WITH_NEW_TIME, once.withRestart().withDeletions(1).withHedge()),
        Arguments.of(Fault.OWN_EFFECT_TAKEN_FOR_REFUSAL, resent(1, 1).withDeletions(1)),
        Arguments.of(
            Fault.OWN_EFFECT_TAKEN_FOR_REFUSAL, resent(2, 1).withDeletions(1).withClaimingWriter()),
        Arguments.of(
            Fault.EPOCH_KEPT_AFTER_RESEND, resent(1, 2).withDeletions(2).withClaimingWriter()),
        Arguments.of(Fault.EPOCH_KEPT_AFTER_RESEND, resent(2, 1).withChecks(3)),
        Arguments.of(Fault.EPOCH_TAKEN_FOR_OWN_CLAIM, resent(3, 1)),
        Arguments.of(Fault.DECISION_REPLACED, resent(2, 0).withParts(1)),
        Arguments.of(Fault.DAMAGE_TAKEN_FOR_UNACKNOWLEDGED, damaged()),
        Arguments.of(Fault.HEADERLESS_ROWS_IGNORED, damaged()),
        Arguments.of(Fault.LATE_BATCH_TAKEN_FOR_DAMAGED, damaged()),
        Arguments.of(Fault.DELETION_TAKEN_FOR_DAMAGE, damaged().withDeletions(1)),
        Arguments.of(Fault.SUSPECTED_LOSS_TAKEN_FOR_SETTLED, halfARowDuringAClaim()),
        Arguments.of(Fault.READER_TRUSTS_VOID_ENTRY, readerOfLogs()),
        Arguments.of(Fault.CLAIM_DOES_NOT_DECIDE, once.withParts(1)),
        Arguments.of(Fault.CLAIM_DOES_NOT_DECIDE, once.withChecks(1)),
        Arguments.of(Fault.CLAIM_GUESSES_ABORT, once.withParts(1)),
        Arguments.of(Fault.PREPARED_WITHOUT_FENCE, once.withParts(1)),
        Arguments.of(Fault.PREPARED_TAKEN_FOR_COMMITTED, once.withParts(1)),
        Arguments.of(Fault.EPOCH_KEPT_AFTER_ABORT, Bounds.of(1, 2, 1).withParts(1)),
        Arguments.of(Fault.DECISION_REPLACED, once.withParts(1)),
        Arguments.of(Fault.DECISION_EXPIRES, once.withParts(1).withWeek()),
        Arguments.of(Fault.READER_WITHOUT_DECISION, once.withParts(1).withReader()),
        Arguments.of(Fault.LOGGED_PART_ABORTED, restored(1, 1).withFeed(1)),
        Arguments.of(Fault.SEALED_PART_ABORTED, restored(2, 1).withRestart()),
        Arguments.of(Fault.SEAL_WITHOUT_DOUBTS, restored(2, 1).withRestart()),
        Arguments.of(
            Fault.DELETED_TAKEN_FOR_MISSING, restored(1, 1).withFeed(1).withLogDeletions(1)),
        Arguments.of(Fault.CHECK_NOT_RECORDED, once.withChecks(2)),
        Arguments.of(Fault.WINNER_STORED_WITHOUT_CHECK, once.withChecks(1)),
        Arguments.of(Fault.CLAIM_MISSES_CHECK, once.withChecks(2)),
        Arguments.of(Fault.ANSWER_BEFORE_LOG, Bounds.of(1, 1, 0).withParts(1).withFeed(1)));
  }

  @ParameterizedTest
  @MethodSource("faults")
  @Tag("slow")
  void findsThePlantedBug(Fault fault, Bounds bounds) {
    Search.Result result = Search.dive(() -> new World(bounds, fault));
    System.out.printf(Locale.ROOT, "%s, after %,d states:%n", fault, result.states());
    System.out.println(result.violation().orElse("nothing found") + "\n");
    assertThat(result.violation()).isPresent();
  }

  @Test
  void everyBugIsPlanted() {
    Set<Object> planted = faults().stream().map(a -> a.get()[0]).collect(Collectors.toSet());
    assertThat(planted).isEqualTo(EnumSet.complementOf(EnumSet.of(Fault.NONE)));
  }

  static Stream<Bounds> smallBounds() {
    Bounds once = Bounds.of(2, 1, 1);
    return Stream.of(
        once.withCleanUps(1).withQuestions(1),
        once.withReader(),
        once.withDeletions(1),
        once.withWeek(),
        once.forgetful().withPartitionSize(1),
        once.withSuccessions(1),
        once.withSeals(),
        once.withEarlyBirths(),
        cutOffClaim(3).withQuietWriter(),
        resent(2, 1).withDeletions(1).withClaimingWriter(),
        Bounds.of(1, 2, 1).withEarlyBirths().forgetful(),
        Bounds.of(1, 1, 2).withReplicas().withHints().withReplacement().withPartReads(1),
        early(1, 1, 1),
        early(1, 1, 1).withRevocationCopies().withHalfARow().withFailures(1),
        Bounds.of(1, 1, 2).withFeed(1),
        closing(1, 1, 1),
        Bounds.of(1, 1, 2).withFeed(1).withLogDeletions(1),
        Bounds.of(2, 1, 0).withParts(1),
        Bounds.of(1, 1, 0).withParts(1).withFeed(1));
  }

  /** Else the search would leave out what only one of them leads to. */
  @ParameterizedTest
  @MethodSource("smallBounds")
  @Tag("slow")
  void statesThatAreTakenForOneGoOnAlike(Bounds bounds) {
    assertThat(Search.comparingTwins(() -> new World(bounds, Fault.NONE)).violation()).isEmpty();
  }

  /** Else whether a planted bug is found would depend on the order in which threads go on. */
  @ParameterizedTest
  @MethodSource("faults")
  @Tag("exhaustive")
  void statesThatAreTakenForOneGoOnAlikeWithPlantedBugs(Fault fault, Bounds bounds) {
    assertThat(Search.comparingTwins(() -> new World(bounds, fault)).violation()).isPresent();
  }

  static Stream<Bounds> notSoSmallBounds() {
    Bounds once = Bounds.of(2, 1, 1);
    return Stream.of(
        once.withReader().withDeletions(1),
        once.withFeed(1),
        Bounds.of(1, 2, 1).withFeed(1).withFreeFeedReader().withLogDeletions(1),
        Bounds.of(2, 1, 0).withChecks(1),
        once.withFeed(1).withFreeFeedReader().withLogDeletions(2),
        once.withSuccessions(1).withDeletions(1));
  }

  @ParameterizedTest
  @MethodSource("notSoSmallBounds")
  @Tag("exhaustive")
  void statesThatAreTakenForOneGoOnAlikeWithinLargerBounds(Bounds bounds) {
    statesThatAreTakenForOneGoOnAlike(bounds);
  }
}
