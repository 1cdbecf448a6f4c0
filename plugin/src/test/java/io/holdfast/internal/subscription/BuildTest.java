// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BuildTest {
  private static final FeedFilter TRIPS = FeedFilter.all().entityType("Trip");

  private static Build of(FeedFilter filter) {
    return Build.of("trips", filter, Map.of(), false);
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
    Build old = Build.of("trips", TRIPS, Map.of("A", 1), false);
    assertThat(
            List.of(
                Build.of("trips", TRIPS, Map.of("A", 1, "B", 1), false),
                Build.of("trips", TRIPS, Map.of("A", 2), false),
                Build.of("trips", TRIPS, Map.of("A", 1), true)))
        .allMatch(next -> next.exceeds(old));
  }

  @Test
  void ignoresTheOrderOfValuesAndTypesThatItNeverGets() {
    assertThat(Build.of("trips", TRIPS.eventType("B", "A"), Map.of("C", 1), false))
        .isEqualTo(of(TRIPS.eventType("A", "B")));
  }

  @Test
  void readsItsStoredForm() {
    String text =
        """
        1f {"build":{"id":"1f","service":"a b","filter":{"entityType":["Trip"]},"slices":{"min":0,"max":1023},\
        "types":["0123456789"],"keepsOrder":true},"node":"pekko://a","phase":"UP",\
        "token":"00000000-0000-0000-0000-000000000001","predecessor":"2e"}""";
    assertThat(Build.Stored.parse(text).text()).isEqualTo(text);
    assertThat(Build.Stored.parse(text).build().hasFilterOf(of(TRIPS))).isTrue();
  }
}
