// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.startup.ServerSettings;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks of limits and of transient replicas, which no test can set on a node. */
class SchemaCheckTest {
  private static final Config DEFAULTS = ConfigFactory.load();

  /** As Cassandra 5.0.9 has them, with authentication. */
  private static final Map<String, String> LIMITS =
      Map.ofEntries(
          Map.entry("authenticator", "PasswordAuthenticator"),
          Map.entry("tombstone_warn_threshold", "1000"),
          Map.entry("batch_size_warn_threshold", "5KiB"),
          Map.entry("unlogged_batch_across_partitions_warn_threshold", "10"),
          Map.entry("user_timestamps_enabled", "true"),
          Map.entry("minimum_timestamp_fail_threshold", "null"),
          Map.entry("maximum_timestamp_fail_threshold", "null"),
          Map.entry("read_consistency_levels_disallowed", "[]"),
          Map.entry("write_consistency_levels_disallowed", "[]"),
          Map.entry("max_mutation_size", "16384KiB"),
          Map.entry("column_value_size_fail_threshold", "null"),
          Map.entry("collection_size_fail_threshold", "null"),
          Map.entry("items_per_collection_fail_threshold", "-1"),
          Map.entry("tombstone_failure_threshold", "100000"),
          Map.entry("batch_size_fail_threshold", "50KiB"),
          Map.entry("page_size_fail_threshold", "-1"),
          Map.entry("read_thresholds_enabled", "false"),
          Map.entry("coordinator_read_size_fail_threshold", "1KiB"),
          Map.entry("local_read_size_fail_threshold", "1KiB"));

  private static final CassandraSettings SETTINGS = CassandraSettings.of(DEFAULTS, "holdfast");

  private final SchemaCheck check = new SchemaCheck(SETTINGS);

  @ParameterizedTest
  @CsvSource({"legacy, 9, 1", "legacy, 11, 0", "gc_grace, 11, 1", "repaired, 1000, 1"})
  void forgetsATruncationOnlyIfPaxosRowsHaveExpired(String purging, int daysAgo, int warnings) {
    Instant at = Instant.now().minus(daysAgo, ChronoUnit.DAYS);
    check.truncated(new SchemaCheck.Truncation("streams", at, 864_000), purging);
    assertThat(check.warnings()).hasSize(warnings);
  }

  /** The end of a table's description in Cassandra 6. */
  private static String described(String mode, String former) {
    return """
    ) WITH additional_write_policy = '99p'
        AND read_repair = 'BLOCKING'
        AND transactional_mode = '%s'
        AND transactional_migration_from = '%s'
        AND speculative_retry = '99p';
    """
        .formatted(mode, former);
  }

  @Test
  void refusesTablesThatAccordManages() {
    check.accord("events", described("off", "none"));
    assertThat(check.refusals()).isEmpty();
    check.accord("events", described("full", "none"));
    check.accord("streams", described("mixed_reads", "off"));
    check.accord("writers", described("off", "full"));
    assertThat(check.refusals())
        .satisfiesExactly(
            full ->
                assertThat(full)
                    .contains("table events has transactional_mode = 'full'")
                    .endsWith("ALTER TABLE holdfast.events WITH transactional_mode = 'off'"),
            mixed -> assertThat(mixed).contains("streams has transactional_mode = 'mixed_reads'"),
            leaving -> assertThat(leaving).contains("writers", "finish-migration"));
  }

  @Test
  void findsNothingWithCassandrasDefaults() {
    checkAll(server("a", true, LIMITS), server("b", true, Map.of()));
    assertThat(check.refusals()).isEmpty();
    assertThat(check.warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "user_timestamps_enabled             | false",
        "minimum_timestamp_fail_threshold    | 3650d",
        "read_consistency_levels_disallowed  | [ANY, LOCAL_QUORUM]",
        "write_consistency_levels_disallowed | [LOCAL_QUORUM]",
        "write_consistency_levels_disallowed | [LOCAL_SERIAL, ALL]",
        "tombstone_failure_threshold         | 999",
        "items_per_collection_fail_threshold | 999"
      })
  void refusesLimitsThatStopANode(String name, String value) {
    checkWith(name, value);
    assertThat(check.refusals()).singleElement().asString().contains(name + " = " + value);
    assertThat(check.warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "maximum_timestamp_fail_threshold, 1d",
    "max_mutation_size, 4096KiB",
    "column_value_size_fail_threshold, 1MiB",
    "collection_size_fail_threshold, 64KiB",
    "batch_size_fail_threshold, 1KiB",
    "page_size_fail_threshold, 10000",
    "in_select_cartesian_product_fail_threshold, 1",
    "minimum_timestamp_warn_threshold, 3650d",
    "tombstone_warn_threshold, 999",
    "batch_size_warn_threshold, 4KiB",
    "unlogged_batch_across_partitions_warn_threshold, 9",
    "items_per_collection_warn_threshold, 20",
    "collection_size_warn_threshold, 64KiB",
    "column_value_size_warn_threshold, 1MiB",
    "page_size_warn_threshold, 10000",
    "read_consistency_levels_warned, [LOCAL_QUORUM]",
    "write_consistency_levels_warned, [LOCAL_SERIAL]"
  })
  void warnsOfLimitsThatSomeRequestsExceed(String name, String value) {
    checkWith(name, value);
    assertThat(check.refusals()).isEmpty();
    assertThat(check.warnings()).singleElement().asString().contains(name + " = " + value);
  }

  @ParameterizedTest
  @CsvSource({
    "column_value_size_fail_threshold, 16MiB",
    "collection_size_fail_threshold, 1GiB",
    "page_size_fail_threshold, 10001",
    "partition_keys_in_select_fail_threshold, 1",
    "in_select_cartesian_product_fail_threshold, 25",
    "maximum_timestamp_warn_threshold, 1d",
    "tombstone_failure_threshold, 1000",
    "items_per_collection_fail_threshold, 1000",
    "read_consistency_levels_disallowed, '[ONE, QUORUM]'"
  })
  void keepsQuietAboutLimitsThatAreWideEnough(String name, String value) {
    checkWith(name, value);
    assertThat(check.refusals()).isEmpty();
    assertThat(check.warnings()).isEmpty();
  }

  @Test
  void warnsOfThresholdsForReadsWhereTheyCount() {
    checkWith("read_thresholds_enabled", "true");
    assertThat(check.warnings()).hasSize(2);
  }

  private void checkWith(String name, String value) {
    Map<String, String> limits = new HashMap<>(LIMITS);
    limits.put(name, value);
    checkAll(server("a", true, limits));
  }

  private void checkAll(ServerSettings... servers) {
    check.limits(List.of(servers), StorageDemands.of(DEFAULTS, SETTINGS));
  }

  private static ServerSettings server(
      String address, boolean coordinates, Map<String, String> values) {
    return new ServerSettings(address, coordinates, values, Optional.empty());
  }

  @Test
  void namesTheNodesThatHaveALimit() {
    Map<String, String> low = Map.of("tombstone_failure_threshold", "999");
    checkAll(server("a", true, low), server("b", true, LIMITS), server("c", false, low));
    assertThat(check.refusals()).singleElement().asString().contains("= 999 on a, c: ");
  }

  @Test
  void onlyWarnsOfTheGuardrailsOfAReplicaThatCoordinatesNothing() {
    checkAll(server("remote", false, Map.of("user_timestamps_enabled", "false")));
    assertThat(check.refusals()).isEmpty();
    assertThat(check.warnings()).singleElement().asString().contains("= false on remote: once");
  }

  @ParameterizedTest
  @CsvSource({"null", "AllowAllAuthenticator", "org.apache.cassandra.auth.AllowAllAuthenticator"})
  void ignoresGuardrailsWithoutAuthentication(String authenticator) {
    checkAll(
        server(
            "a", true, Map.of("authenticator", authenticator, "user_timestamps_enabled", "false")));
    assertThat(check.refusals()).isEmpty();
    assertThat(check.warnings()).isEmpty();
  }

  @Test
  void refusesTransientReplicas() {
    Replication live = Replication.parse("class=NetworkTopologyStrategy, dc1=3/1");
    check.replication(live, live, "dc1");
    assertThat(check.refusals())
        .singleElement()
        .asString()
        .contains(
            "ALTER KEYSPACE holdfast WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1':"
                + " '3'}");
  }

  @Test
  void refusesADataCentreWithoutReplicas() {
    Replication live = Replication.parse("class=NetworkTopologyStrategy, dc1=3");
    check.replication(live, live, "dc2");
    assertThat(check.refusals()).singleElement().asString().contains("'dc2'");
  }
}
