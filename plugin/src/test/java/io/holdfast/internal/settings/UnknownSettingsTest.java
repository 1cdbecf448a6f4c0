// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A store has only settings that something reads. */
class UnknownSettingsTest {
  private static final List<String> STORES = List.of("holdfast", "tenant2");

  /** Both stores get these settings. */
  private static Config with(String settings) {
    return ConfigFactory.parseString(
            """
            holdfast { %s }
            tenant2 = ${holdfast} { cassandra.keyspace = tenant2 }
            """
                .formatted(settings))
        .withFallback(ConfigFactory.load())
        .resolve();
  }

  /** {@code message} has {@code STORE} for the store's path. */
  private static void assertRefused(String settings, String message) {
    Config root = with(settings);
    for (String store : STORES) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> Section.ofStore(root, store))
          .withMessage(message.replace("STORE", store));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "cassandra.write-groups.max-streams, cassandra.write-groups, advanced.write-groups",
    "cassandra.write-groups.max-bytes, cassandra.write-groups, advanced.write-groups",
    "cassandra.write-groups.max-partial-requests, cassandra.write-groups, advanced.write-groups",
    "journal.max-overlapping-fence-reads, journal.max-overlapping-fence-reads, advanced.journal.max-overlapping-fence-reads",
    "journal.max-open-log-rows, journal.max-open-log-rows, advanced.journal.max-open-log-rows",
    "journal.max-remembered-streams, journal.max-remembered-streams, advanced.journal.max-remembered-streams",
    "journal.replay-page-size, journal.replay-page-size, advanced.page-size",
    "query.page-size, query.page-size, advanced.page-size",
    "event-store.read-page-size, event-store.read-page-size, advanced.page-size",
    "feed.settle-delay, feed.settle-delay, advanced.feed.settle-delay",
    "feed.max-events-ahead, feed.max-events-ahead, advanced.feed.max-events-ahead",
    "feed.max-parallel-reads, feed.max-parallel-reads, advanced.feed.max-parallel-reads",
  })
  void leadsFromAMisplacedSettingToItsName(String setting, String unknown, String nearest) {
    assertRefused(
        setting + " = 7",
        "STORE.%s: there is no such setting; the nearest is STORE.%s".formatted(unknown, nearest));
  }

  /** The nearest name is {@code journal.feed}, which must not be turned off by mistake. */
  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void suggestsNoUnrelatedSetting(String value) {
    assertRefused(
        "journal.fencing = " + value, "STORE.journal.fencing: there is no such setting; remove it");
  }

  @Test
  void refusesASectionOfTheApplication() {
    assertRefused(
        "invoices.currency = EUR",
        "STORE.invoices: there is no such setting, and your own settings belong outside 'STORE'; remove it");
  }

  @ParameterizedTest
  @CsvSource({
    "casandra, cassandra",
    "CASSANDRA, cassandra",
    "eventStore, event-store",
    "qeury, query",
    "snapshots, snapshot-store",
    "advance, advanced",
    "schema, cassandra.schema"
  })
  void leadsFromAMisspeltSectionToItsName(String section, String nearest) {
    assertRefused(
        section + ".a = 1",
        "STORE.%s: there is no such setting, and your own settings belong outside 'STORE'; the nearest is STORE.%s"
            .formatted(section, nearest));
  }

  /** None of these modules is on the class path of this test. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "console { enabled = on, port = 7627 }",
        "kubernetes { enabled = on, label-value = orders }",
        "spring.system-name = orders",
        "sample.http.port = 8080",
        "test.cassandra = embedded",
        "cassandra { java-home = a, cache = b, jars = c }"
      })
  void takesTheSettingsOfModulesThatAreAbsent(String settings) {
    Config root = with(settings);
    assertThatNoException().isThrownBy(() -> STORES.forEach(store -> Section.ofStore(root, store)));
  }

  @ParameterizedTest
  @CsvSource({
    "journal, fencing, remove it",
    "journal, replay-page-size, the nearest is tenant2.advanced.page-size",
    "journal, max-open-log-rows, the nearest is tenant2.advanced.journal.max-open-log-rows",
    "query, page-size, the nearest is tenant2.advanced.page-size"
  })
  void checksAPluginThatIsGivenAtRunTime(String kind, String key, String remedy) {
    Config root = with("");
    Config plugin = root.getConfig("tenant2." + kind);
    Config wrong = ConfigFactory.parseString(key + " = off").withFallback(plugin);
    assertThatNoException()
        .isThrownBy(() -> Section.ofPlugin(root, "tenant2", kind, plugin, "tenant2.late"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Section.ofPlugin(root, "tenant2", kind, wrong, "tenant2.late"))
        .withMessage("tenant2.late.%s: there is no such setting; %s", key, remedy);
  }
}
