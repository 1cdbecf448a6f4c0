// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** An application does not start with a setting that would have no effect. */
class UnknownSettingsTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
          .withPropertyValues("holdfast.spring.store=memory");

  private ApplicationContextRunner withVariables(Map<String, Object> variables) {
    return application.withInitializer(context ->
        context
            .getEnvironment()
            .getPropertySources()
            .addFirst(new SystemEnvironmentPropertySource("variables", variables)));
  }

  private static void assertRefused(ApplicationContextRunner runner, String message) {
    runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }

  /** {@code hyphen} replaces each hyphen: Spring Boot takes both an underscore and nothing. */
  private static String variable(String path, String hyphen) {
    return path.toUpperCase(Locale.ROOT).replace('.', '_').replace("-", hyphen);
  }

  @ParameterizedTest
  @CsvSource({
    "cassandra.write-groups.max-streams, write-groups.max-streams",
    "cassandra.write-groups.max-bytes, write-groups.max-bytes",
    "cassandra.write-groups.max-partial-requests, write-groups.max-partial-requests",
    "journal.max-overlapping-fence-reads, journal.max-overlapping-fence-reads",
    "journal.max-open-log-rows, journal.max-open-log-rows",
    "journal.max-remembered-streams, journal.max-remembered-streams",
    "journal.replay-page-size, page-size",
    "query.page-size, page-size",
    "event-store.read-page-size, page-size",
    "feed.settle-delay, feed.settle-delay",
    "feed.max-events-ahead, feed.max-events-ahead",
    "feed.max-parallel-reads, feed.max-parallel-reads",
  })
  void leadsFromAMisplacedVariableToItsName(String misplaced, String advanced) {
    for (String hyphen : List.of("", "_")) {
      String name = variable("holdfast." + misplaced, hyphen);
      assertRefused(
          withVariables(Map.of(name, "7")),
          "%s: there is no such setting; the nearest is %s"
              .formatted(name, variable("holdfast.advanced." + advanced, "")));
    }
  }

  @Test
  void refusesUnknownProperties() {
    assertRefused(
        application.withPropertyValues("holdfast.query.page-size=5"),
        "holdfast.query.page-size: there is no such setting; the nearest is holdfast.advanced.page-size");
    assertRefused(
        application.withPropertyValues("holdfast.orders.currency=EUR"),
        "holdfast.orders: there is no such setting, and your own settings belong outside 'holdfast'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void hasNoSwitchForTheFence(String value) {
    String message = "holdfast.journal.fencing: there is no such setting";
    assertRefused(application.withPropertyValues("holdfast.journal.fencing=" + value), message);
    assertRefused(withVariables(Map.of("HOLDFAST_JOURNAL_FENCING", value)), message);
  }

  @Test
  void startsWithTheVariablesOfKubernetesAndOfTheApplication() {
    withVariables(
            Map.of(
                "HOLDFAST_ADVANCED_PAGE_SIZE", "7",
                "HOLDFAST_CASSANDRA_SERVICE_HOST", "10.0.0.1",
                "HOLDFAST_QUERY_PORT_8080_TCP_PORT", "8080",
                "HOLDFAST_CASSANDRA_PASSWORD", "secret",
                "HOLDFAST_PAGE_SIZE", "7"))
        .run(context -> assertThat(context).hasNotFailed());
  }
}
