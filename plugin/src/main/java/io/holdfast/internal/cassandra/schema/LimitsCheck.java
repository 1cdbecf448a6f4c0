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
 * that stops a node of Holdfast is refused. One that fails some requests, or makes Cassandra warn
 * of them, is a warning. Lists after {@code IN} are not checked, because they adapt.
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
  }

  /** The most items of a map in the tables: the logs that a row of the writer log names. */
  private static final int MAX_ITEMS = 1_000;

  private static final boolean REFUSAL = true;
  private static final boolean WARNING = false;

  private static final String MAPS =
      "tables of Holdfast have maps that grow with what is written or moves at once";
  private static final String SMALL_TIMES =
      "rows of logs, revocations and snapshots have the write times 1 and 2";

  private final CassandraSettings settings;
  private final StorageDemands demands;
  private final List<Finding> findings = new ArrayList<>();

  private LimitsCheck(CassandraSettings settings, StorageDemands demands) {
    this.settings = settings;
    this.demands = demands;
  }

  static List<Finding> run(
      ServerSettings server, CassandraSettings settings, StorageDemands demands) {
    LimitsCheck check = new LimitsCheck(settings, demands);
    check.guardrails(server.guardrails());
    if (!server.coordinates()) {
      // Only a request's coordinator applies guardrails.
      check.findings.replaceAll(
          found ->
              new Finding(
                  WARNING,
                  found.name(),
                  found.value(),
                  "once requests go there, " + found.advice()));
    }
    check.limits(server.values());
    return check.findings;
  }

  private void guardrails(Map<String, String> limits) {
    timestamps(limits);
    consistency(limits);
    refusesBelow(
        limits,
        "items_per_collection_fail_threshold",
        MAX_ITEMS,
        "the writer log of a node could not go on after it takes streams of many writers over");
    warnsBelow(limits, "items_per_collection_warn_threshold", MAX_ITEMS, MAPS);
    thresholds(limits, "column_value_size", demands.valueBytes(), largeValues());
    thresholds(limits, "collection_size", 1 << 20, MAPS);
    thresholds(
        limits,
        "page_size",
        demands.pageRows(),
        "pages of Holdfast and of datastax-java-driver.basic.request.page-size have more rows");
    thresholds(
        limits, "in_select_cartesian_product", 2, "reads of a stream's snapshot name two rows");
  }

  private void timestamps(Map<String, String> limits) {
    if ("false".equals(limits.get("user_timestamps_enabled"))) {
      add(
          REFUSAL,
          limits,
          "user_timestamps_enabled",
          "epochs are write times, so no event could be written. Set it to true");
    }
    expectUnset(
        REFUSAL,
        limits,
        "minimum_timestamp_fail_threshold",
        SMALL_TIMES + ", so none could be written");
    expectUnset(
        WARNING,
        limits,
        "minimum_timestamp_warn_threshold",
        SMALL_TIMES + ", so that it would warn of most appends");
    expectUnset(
        WARNING,
        limits,
        "maximum_timestamp_fail_threshold",
        "a stream whose epoch is further ahead, after a claim by a node whose clock was, could not be written");
  }

  private void consistency(Map<String, String> limits) {
    String level = settings.consistency().level.name();
    String serial = settings.consistency().serial.name();
    String uses = "Holdfast uses %s and %s".formatted(level, serial);
    for (String kind : List.of("read", "write")) {
      Set<String> used = kind.equals("read") ? Set.of(level) : Set.of(level, serial);
      String disallowed = kind + "_consistency_levels_disallowed";
      String warned = kind + "_consistency_levels_warned";
      if (namesAny(limits.getOrDefault(disallowed, ""), used)) {
        add(REFUSAL, limits, disallowed, uses + ". Allow them");
      }
      if (namesAny(limits.getOrDefault(warned, ""), used)) {
        add(WARNING, limits, warned, uses + ", so that it would warn of each request. Remove them");
      }
    }
  }

  /** Unlike guardrails, these limits also apply to superusers. */
  private void limits(Map<String, String> limits) {
    String inbox = "fence reads pass a tombstone for each revocation";
    refusesBelow(
        limits,
        "tombstone_failure_threshold",
        Revocation.MAX_REMOVED,
        "a node from which many streams are taken could write nothing for hours, since its "
            + inbox);
    warnsBelow(limits, "tombstone_warn_threshold", Revocation.MAX_REMOVED, inbox);
    failsBelow(limits, "max_mutation_size", demands.valueBytes(), largeValues());
    String groups = settings.path("advanced.write-groups.max-bytes") + " allows more";
    failsBelow(
        limits,
        "batch_size_fail_threshold",
        demands.groupBytes(),
        groups + ", and each larger request is refused and sent again in parts");
    warnsBelow(limits, "batch_size_warn_threshold", demands.groupBytes(), groups);
    warnsBelow(
        limits,
        "unlogged_batch_across_partitions_warn_threshold",
        settings.maxRequestPartitions(),
        settings.path("advanced.write-groups.max-streams") + " allows more");
    if ("true".equals(limits.get("read_thresholds_enabled"))) {
      int page = Math.max(demands.valueBytes(), CommitLogTable.MAX_PAGE_BYTES);
      String pages = "pages of the writer log may have more, or " + largeValues();
      thresholds(limits, "coordinator_read_size", page, pages);
      thresholds(limits, "local_read_size", page, pages);
    }
  }

  private String largeValues() {
    return "%s, %s or %s allows more"
        .formatted(
            settings.path("journal.max-batch-bytes"),
            settings.path("snapshot-store.chunk-size"),
            settings.path("durable-state-store.max-bytes"));
  }

  private void thresholds(Map<String, String> limits, String guardrail, long least, String why) {
    failsBelow(limits, guardrail + "_fail_threshold", least, why);
    warnsBelow(limits, guardrail + "_warn_threshold", least, why);
  }

  private void refusesBelow(Map<String, String> limits, String name, long least, String why) {
    atLeast(REFUSAL, limits, name, least, why);
  }

  private void failsBelow(Map<String, String> limits, String name, long least, String why) {
    atLeast(WARNING, limits, name, least, why + ", so that it would refuse some");
  }

  private void warnsBelow(Map<String, String> limits, String name, long least, String why) {
    atLeast(WARNING, limits, name, least, why + ", so that it would warn of some");
  }

  private void atLeast(
      boolean refuses, Map<String, String> limits, String name, long least, String why) {
    if (ServerSettings.parseLimit(limits.get(name)) < least) {
      String advice = String.format(Locale.ROOT, "%s. Raise it to %,d or more", why, least);
      add(refuses, limits, name, advice);
    }
  }

  private void expectUnset(boolean refuses, Map<String, String> limits, String name, String why) {
    if (!limits.getOrDefault(name, "null").equals("null")) {
      add(refuses, limits, name, why + ". Unset it");
    }
  }

  private void add(boolean refuses, Map<String, String> limits, String name, String advice) {
    findings.add(new Finding(refuses, name, String.valueOf(limits.get(name)), advice));
  }

  private static boolean namesAny(String list, Set<String> levels) {
    return Stream.of(list.split("[^A-Z_]+", -1)).anyMatch(levels::contains);
  }
}
