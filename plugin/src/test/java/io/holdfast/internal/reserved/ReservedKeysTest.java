// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.reserved;

import static io.holdfast.feed.FeedFilter.NUMBER_OF_SLICES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscriptionstore.Retirement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Reserved keys keep their stored values, and overlap neither each other nor ordinary keys. */
class ReservedKeysTest {
  private static final UUID LOWEST_HASH = new UUID(0, 0);
  private static final UUID HIGHEST_HASH = new UUID(0, 0xffff_ffffL);

  @Test
  void rowsOfInstancesKeepTheirValues() {
    assertThat(SubscriptionInstancesKeys.REPLAY_LOCK).isEqualTo(-1);
    assertThat(SubscriptionInstancesKeys.PULSE).isEqualTo(-2);
    assertThat(SubscriptionInstancesKeys.erasureReport(0)).isEqualTo(-3);
    assertThat(SubscriptionInstancesKeys.erasureReport(1_023)).isEqualTo(-1_026);
    assertThat(SubscriptionInstancesKeys.request(LOWEST_HASH)).isEqualTo(-10_000);
    assertThat(SubscriptionInstancesKeys.request(HIGHEST_HASH)).isEqualTo(-1_073_751_823);
  }

  @Test
  void rowsOfInstancesDoNotOverlapWithTheMostInstances() {
    List<Integer> rows = new ArrayList<>();
    rows.add(SubscriptionInstancesKeys.REPLAY_LOCK);
    rows.add(SubscriptionInstancesKeys.PULSE);
    for (int instance = 0; instance < NUMBER_OF_SLICES; instance++) {
      rows.add(instance);
      rows.add(SubscriptionInstancesKeys.erasureReport(instance));
    }
    assertThat(rows).doesNotHaveDuplicates().noneMatch(SubscriptionInstancesKeys::isRequest);
    assertThat(List.of(LOWEST_HASH, HIGHEST_HASH))
        .allMatch(id -> SubscriptionInstancesKeys.isRequest(SubscriptionInstancesKeys.request(id)));
  }

  @Test
  void resolutionsAndPagesKeepTheirValuesBelowThoseOfParkedEvents() {
    assertThat(ParkedEventsKeys.PARTITION).as("just below the first instance").isEqualTo(-1);
    assertThat(ParkedEventsKeys.PAGE_VERSION).as("below the first version").isZero();
    assertThat(
            List.of(
                ParkedEventsKeys.REPLAYED, ParkedEventsKeys.REFUSED, ParkedEventsKeys.NEVER_MIND))
        .containsExactly(1, 2, 3);
  }

  @Test
  void aRetirementKeepsItsPrefixWithWhichNoBuildBegins() {
    Build build = Build.of("! shop", FeedFilter.all(), Map.of(), List.of(), /* keepsOrder= */ true);
    Retirement retirement =
        Retirement.first(Retirement.Stage.DELETING, new UUID(1, 2), "", build.id());
    assertThat(retirement.text()).startsWith("! DELETING ");
    assertThat(Retirement.in(retirement.text())).contains(retirement);
    assertThat(build.id()).matches("[0-9a-f]{32}");
    assertThat(Retirement.in(build.id())).isEmpty();
  }

  @Test
  void subjectsKeepTheirValues() {
    String prefix = "holdfast:erasure:1980842d41385a41:";
    assertThat(ReservedSubjects.MASTER_KEY_CHECK).isEqualTo("holdfast:master-key");
    assertThat(ReservedSubjects.LAST_ERASURE).isEqualTo(prefix + "last");
    assertThat(ReservedSubjects.erasure(7)).isEqualTo(prefix + "7");
    assertThat(ReservedSubjects.erasureOf("anna")).isEqualTo(prefix + "of:anna");
  }

  @Test
  void subjectsDoNotOverlapAndAreRefusedToApplications() {
    List<String> ordinary = List.of("7", "last", "of:7", "holdfast:erasure:7");
    List<String> reserved = new ArrayList<>();
    reserved.add(ReservedSubjects.LAST_ERASURE);
    reserved.add(ReservedSubjects.erasure(7));
    ordinary.forEach(subject -> reserved.add(ReservedSubjects.erasureOf(subject)));
    assertThat(reserved).doesNotHaveDuplicates().allMatch(ReservedSubjects::isInErasureLog);
    assertThat(ReservedSubjects.isInErasureLog(ReservedSubjects.MASTER_KEY_CHECK)).isFalse();

    reserved.add(ReservedSubjects.MASTER_KEY_CHECK);
    assertThat(reserved).allMatch(subject -> StoredKey.problem(subject).isPresent());
    assertThat(ordinary).allMatch(subject -> StoredKey.problem(subject).isEmpty());
  }

  @Test
  void recordsInSettingsKeepTheirNamesAndNoNameBeginsWithAnother() {
    List<String> names =
        new ArrayList<>(
            List.of(
                SettingsKeys.EXPIRY_SCAN,
                SettingsKeys.KNOWN_COMMIT,
                SettingsKeys.RETURN_TO_SERVICE,
                SettingsKeys.FORMER_ID,
                SettingsKeys.ORIGIN,
                SettingsKeys.LOST_WRITES,
                SettingsKeys.WIDESPREAD_LOSS,
                SettingsKeys.DAMAGE,
                SettingsKeys.LOST_DATACENTER));
    assertThat(names)
        .containsExactly(
            "expiry-scan",
            "known-commit",
            "return-to-service",
            "former-id-",
            "origin-",
            "lost-writes-",
            "widespread-loss-",
            "damage-",
            "lost-datacenter-");

    names.addAll(Schema.CONFIGURED.keySet());
    names.addAll(
        List.of(Schema.SCHEMA_VERSION, Schema.STORE_ID, Schema.LOCAL_DATACENTER, "fencing"));
    for (String name : names) {
      assertThat(names).filteredOn(other -> other.startsWith(name)).containsExactly(name);
    }
  }
}
