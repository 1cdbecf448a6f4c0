// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.builds;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BuildTest {
  private static final FeedFilter TRIPS = FeedFilter.all().entityType("Trip");

  private static Build of(FeedFilter filter) {
    return Build.of("trips", filter, Map.of(), List.of(), false);
  }

  @Test
  void exceedsEachNarrowerFilter() {
    for (FeedFilter narrower :
        List.of(
            TRIPS.eventType("A"),
            TRIPS.tag("t"),
            TRIPS.category("Trip"),
            TRIPS.slices(0, 5),
            TRIPS.exceptStream("Trip|1"))) {
      assertThat(of(TRIPS).exceeds(of(narrower))).isTrue();
      assertThat(of(narrower).id()).isNotEqualTo(of(TRIPS).id());
    }
    assertThat(of(TRIPS.eventType("A", "B")).exceeds(of(TRIPS.eventType("A")))).isTrue();
    assertThat(of(TRIPS.eventType("A", "B")).covers(of(TRIPS.eventType("A", "C")))).isFalse();
  }

  @Test
  void exceedsFewerTypesOlderVersionsAndNoOrder() {
    Build old = Build.of("trips", TRIPS, Map.of("A", 1), List.of(), false);
    assertThat(
            List.of(
                Build.of("trips", TRIPS, Map.of("A", 1, "B", 1), List.of(), false),
                Build.of("trips", TRIPS, Map.of("A", 2), List.of(), false),
                Build.of("trips", TRIPS, Map.of("A", 1), List.of(), true)))
        .allMatch(next -> next.exceeds(old));
  }

  @Test
  void ignoresTheOrderOfValuesAndTypesThatItNeverGets() {
    assertThat(Build.of("trips", TRIPS.eventType("B", "A"), Map.of("C", 1), List.of(), false))
        .isEqualTo(of(TRIPS.eventType("A", "B")));
  }

  private static List<Build> awaitedAfter(Build... builds) {
    BuildHistory lineage = BuildHistory.beginningWith(builds[0]);
    for (int i = 1; i < builds.length; i++) {
      lineage = lineage.after(builds[i - 1], builds[i]);
    }
    return lineage.awaited();
  }

  @Test
  void awaitsABuildOnlyAfterAStepBack() {
    Build narrow = of(TRIPS.eventType("A"));
    Build corrected = Build.of("trips", TRIPS.eventType("A"), Map.of("A", 2), List.of(), false);
    Build wide = of(TRIPS.eventType("A", "B"));
    Build other = of(TRIPS.eventType("C"));

    assertThat(awaitedAfter(wide, narrow)).isEmpty();
    assertThat(awaitedAfter(narrow, wide, narrow, narrow)).containsExactly(wide);
    assertThat(awaitedAfter(narrow, wide, corrected)).containsExactly(wide);
    assertThat(awaitedAfter(narrow, corrected, narrow)).containsExactly(corrected);
    assertThat(awaitedAfter(narrow, wide, narrow, other)).containsExactly(wide);
    assertThat(awaitedAfter(wide, narrow, wide, narrow)).containsExactly(wide);
    assertThat(awaitedAfter(narrow, other, narrow, other)).isEmpty();
    assertThat(awaitedAfter(narrow, wide, other, wide, narrow)).containsExactly(other, wide);
  }

  private static Build knowing(String... types) {
    return Build.of(
        "trips", TRIPS, Stream.of(types).collect(toMap(type -> type, type -> 1)), List.of(), false);
  }

  /** As a node of {@code 00a1a07d} starts: it keeps two fields, and moves its hashes to the end. */
  private static BuildHistory afterReleasedNode(BuildHistory before, Build build) {
    List<String> hashes = BuildHistory.beginningWith(build).order();
    return new BuildHistory(
        Stream.concat(before.order().stream().filter(not(hashes::contains)), hashes.stream())
            .toList(),
        before.awaited());
  }

  @Test
  void keepsAbandonedTypesUntilABuildMayKnowThem() {
    Build old = knowing("A");
    Build newer = knowing("A", "B");
    Build other = knowing("A", "C");
    BuildHistory accepted =
        BuildHistory.beginningWith(old).after(old, newer).after(newer, old).accepting(old);
    String abandoned = Build.typeHash("B", 1);

    assertThat(accepted.after(old, other).abandonedBy(other)).containsExactly(abandoned);
    assertThat(afterReleasedNode(accepted, old).after(old, other).abandonedBy(other))
        .containsExactly(abandoned);
    assertThat(accepted.after(old, newer).after(newer, other).abandonedBy(other)).isEmpty();
    assertThat(afterReleasedNode(accepted, newer).after(newer, other).abandonedBy(other)).isEmpty();
  }

  @Test
  void readsItsStoredForm() {
    String text =
        """
        1f {"build":{"id":"1f","service":"a b","filter":{"entityType":["Trip"]},"slices":{"min":0,"max":1023},\
        "types":["0123456789"],"keepsOrder":true,"sources":[]},"node":"pekko://a","phase":"UP",\
        "token":"00000000-0000-0000-0000-000000000001","lineage":{"order":["2e"],"awaited":[]},"hasLedger":true}\
        """;
    assertThat(Build.Stored.parse(text).text()).isEqualTo(text);
    assertThat(Build.Stored.parse(text).build().hasFilterOf(of(TRIPS))).isTrue();
  }
}
