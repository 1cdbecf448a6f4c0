// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import io.holdfast.internal.cassandra.log.CommitLogTable;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.ServerSettings;
import io.holdfast.internal.fence.Revocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the limits and guardrails of one Cassandra node with the requests of a store. A limit
 * that would stop a node of Holdfast refuses the start. If Cassandra would only fail some requests,
 * or warn of them, the start warns. Lists after {@code IN} adapt to their limits.
 */
final class LimitsCheck {
  /**
   * A limit that is too narrow.
   *
   * @param advice its effect, and the value that it needs
   */
  record Finding(boolean refuses, String name, String value, String advice) {
    String text(List<String> nodes) {
      return "Cassandra has %s = %s on %s: %s in cassandra.yaml of all Cassandra nodes"
          .formatted(name, value, String.join(", ", nodes), advice);
    }

    private Finding asFutureWarning() {
      return new Finding(WARNING, name, value, "once requests go there, " + advice);
    }
  }

  /** The most items of a map in the tables: the logs that a row of the writer log names. */
  private static final int MAX_ITEMS = 1_000;

  private static final boolean REFUSAL = true;
  private static final boolean WARNING = false;

  private static final String MAPS =
      "tables of Holdfast have maps that grow with what is written or moves at once";
  private static final String SMALL_TIMES =
      "rows of logs, revocations and snapshots have the write times 1 and 2";

  private final Map<String, String> limits;
  private final CassandraSettings settings;
  private final StorageDemands demands;
  private final List<Finding> findings = new ArrayList<>();

  private LimitsCheck(
      Map<String, String> limits, CassandraSettings settings, StorageDemands demands) {
    this.limits = limits;
    this.settings = settings;
    this.demands = demands;
  }

  static List<Finding> run(
      ServerSettings server, CassandraSettings settings, StorageDemands demands) {
    List<Finding> all = new LimitsCheck(server.guardrails(), settings, demands).checkGuardrails();
    if (!server.coordinates()) {
      // Only a request's coordinator applies guardrails.
      all.replaceAll(Finding::asFutureWarning);
    }
    all.addAll(new LimitsCheck(server.values(), settings, demands).checkOtherLimits());
    return all;
  }

  private List<Finding> checkGuardrails() {
    checkTimestamps();
    checkConsistency();
    refuseStartBelow(
        "items_per_collection_fail_threshold",
        MAX_ITEMS,
        "the writer log of a node could not go on after it takes streams of many writers over");
    serverWarnsBelow("items_per_collection_warn_threshold", MAX_ITEMS, MAPS);
    bothThresholds("column_value_size", demands.valueBytes(), largeValues());
    bothThresholds("collection_size", 1 << 20, MAPS);
    bothThresholds(
        "page_size",
        demands.pageRows(),
        "pages of Holdfast and of datastax-java-driver.basic.request.page-size have more rows");
    bothThresholds("in_select_cartesian_product", 2, "reads of a stream's snapshot name two rows");
    return findings;
  }

  private void checkTimestamps() {
    if ("false".equals(limits.get("user_timestamps_enabled"))) {
      String advice = "epochs are write times, so no event could be written. Set it to true";
      add(REFUSAL, "user_timestamps_enabled", advice);
    }
    expectUnset(
        REFUSAL, "minimum_timestamp_fail_threshold", SMALL_TIMES + ", so none could be written");
    expectUnset(
        WARNING,
        "minimum_timestamp_warn_threshold",
        SMALL_TIMES + ", so that it would warn of most appends");
    expectUnset(
        WARNING,
        "maximum_timestamp_fail_threshold",
        "a stream whose epoch is further ahead, after a claim by a node whose clock was, could not be written");
  }

  private void checkConsistency() {
    String level = settings.consistency().level.name();
    String serial = settings.consistency().serial.name();
    String uses = "Holdfast uses %s and %s".formatted(level, serial);
    for (String kind : List.of("read", "write")) {
      Set<String> used = kind.equals("read") ? Set.of(level) : Set.of(level, serial);
      String disallowed = kind + "_consistency_levels_disallowed";
      String warned = kind + "_consistency_levels_warned";
      if (namesAny(limits.getOrDefault(disallowed, ""), used)) {
        add(REFUSAL, disallowed, uses + ". Allow them");
      }
      if (namesAny(limits.getOrDefault(warned, ""), used)) {
        add(WARNING, warned, uses + ", so that it would warn of each request. Remove them");
      }
    }
  }

  /** Unlike guardrails, these limits also apply to superusers. */
  private List<Finding> checkOtherLimits() {
    String inbox = "fence reads pass a tombstone for each revocation";
    refuseStartBelow(
        "tombstone_failure_threshold",
        Revocation.MAX_REMOVED,
        "a node from which many streams are taken could write nothing for hours, since its "
            + inbox);
    serverWarnsBelow("tombstone_warn_threshold", Revocation.MAX_REMOVED, inbox);
    requestsFailBelow("max_mutation_size", demands.valueBytes(), largeValues());
    String groups = settings.path("advanced.write-groups.max-bytes") + " allows more";
    requestsFailBelow(
        "batch_size_fail_threshold",
        demands.groupBytes(),
        groups + ", and each larger request is refused and sent again in parts");
    serverWarnsBelow("batch_size_warn_threshold", demands.groupBytes(), groups);
    serverWarnsBelow(
        "unlogged_batch_across_partitions_warn_threshold",
        settings.maxRequestPartitions(),
        settings.path("advanced.write-groups.max-streams") + " allows more");
    if ("true".equals(limits.get("read_thresholds_enabled"))) {
      int page = Math.max(demands.valueBytes(), CommitLogTable.MAX_PAGE_BYTES);
      String pages = "pages of the writer log may have more, or " + largeValues();
      bothThresholds("coordinator_read_size", page, pages);
      bothThresholds("local_read_size", page, pages);
    }
    return findings;
  }

  private String largeValues() {
    return "%s, %s or %s allows more"
        .formatted(
            settings.path("journal.max-batch-bytes"),
            settings.path("snapshot-store.chunk-size"),
            settings.path("durable-state-store.max-bytes"));
  }

  private void bothThresholds(String guardrail, long least, String why) {
    requestsFailBelow(guardrail + "_fail_threshold", least, why);
    serverWarnsBelow(guardrail + "_warn_threshold", least, why);
  }

  private void refuseStartBelow(String name, long least, String why) {
    expectAtLeast(REFUSAL, name, least, why);
  }

  private void requestsFailBelow(String name, long least, String why) {
    expectAtLeast(WARNING, name, least, why + ", so that it would refuse some");
  }

  private void serverWarnsBelow(String name, long least, String why) {
    expectAtLeast(WARNING, name, least, why + ", so that it would warn of some");
  }

  private void expectAtLeast(boolean refuses, String name, long least, String why) {
    if (ServerSettings.parseLimit(limits.get(name)) < least) {
      String advice = String.format(Locale.ROOT, "%s. Raise it to %,d or more", why, least);
      add(refuses, name, advice);
    }
  }

  private void expectUnset(boolean refuses, String name, String why) {
    if (!limits.getOrDefault(name, "null").equals("null")) {
      add(refuses, name, why + ". Unset it");
    }
  }

  private void add(boolean refuses, String name, String advice) {
    findings.add(new Finding(refuses, name, String.valueOf(limits.get(name)), advice));
  }

  private static boolean namesAny(String list, Set<String> levels) {
    return Stream.of(list.split("[^A-Z_]+", -1)).anyMatch(levels::contains);
  }
}
