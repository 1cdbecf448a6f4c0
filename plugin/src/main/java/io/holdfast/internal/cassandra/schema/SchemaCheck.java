// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.Replication;
import io.holdfast.internal.cassandra.session.Replication.Change;
import io.holdfast.internal.cassandra.startup.ServerSettings;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.fitness.Check;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the keyspace, its tables and Cassandra's limits with the requirements of the guarantees.
 * Problems that break the guarantees, or fail every write, are refused. Problems that may fail some
 * requests are warnings. Each message says how to solve the problem. Tables that are only slow get
 * {@link #tunings}. The caller reads the facts from Cassandra, and passes each to its method here.
 */
public final class SchemaCheck {
  /** A problem that a running node reports, too. Its check decides the effect on the tables. */
  record Flaw(Check check, Set<String> tables, String text) {}

  /**
   * The time for which a writer keeps its identity without reaching Cassandra. Until then it may
   * send a row of an epoch that is over, so the deletion that hides such a row must not be
   * forgotten earlier.
   */
  static final int LEAST_GC_GRACE_SECONDS = 86_400;

  /** The tables in which deleted rows or cells would come back if a tombstone expired early. */
  static final Set<String> DELETED_FROM =
      Set.of("events", "event_copies", "streams", "snapshots", "stream_snapshots", "parked_events");

  /** Like {@link #DELETED_FROM}, but only a warning: earlier releases accepted any value here. */
  static final Set<String> SELDOM_DELETED_FROM = Set.of("subscriptions", "subscription_instances");

  /** The tables whose rows can be made again. */
  static final Set<String> EXPENDABLE = Set.of("event_copies", "stream_snapshots", "nodes");

  static final Set<String> ALL_TABLES =
      Schema.TABLES.stream().map(TableDefinition::name).collect(Collectors.toUnmodifiableSet());

  /** For messages: the flaw that the statements of {@link #tunings} mend. */
  public static final String UNTUNED =
      "Cassandra's default speculative_retry, so reads may wait for seconds when a replica dies";

  private static final Pattern ACCORD =
      Pattern.compile("(?m)^ *AND (transactional_mode|transactional_migration_from) = '([a-z_]+)'");

  private final CassandraSettings settings;
  private final List<String> refusals = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Map<String, String> tunings = new LinkedHashMap<>();
  private final List<Flaw> flaws = new ArrayList<>();

  public SchemaCheck(CassandraSettings settings) {
    this.settings = settings;
  }

  public List<String> refusals() {
    return refusals;
  }

  public List<String> warnings() {
    return warnings;
  }

  /** The statements that make tables of earlier builds like new ones, by the table's name. */
  public Map<String, String> tunings() {
    return tunings;
  }

  List<Flaw> flaws(Check check) {
    return flaws.stream().filter(one -> one.check() == check).toList();
  }

  /** Checks the options of the keyspace and of our tables, which any version may have created. */
  void options(LiveSchema live) {
    if (!live.hasDurableWrites()) {
      refuse(
          Check.UNSAFE_OPTION,
          ALL_TABLES,
          "the keyspace has durable_writes = false: what was acknowledged is lost when its replicas restart. Run: ALTER KEYSPACE %s WITH durable_writes = true"
              .formatted(settings.keyspace()));
    }
    for (String table : live.tables().keySet().stream().filter(ALL_TABLES::contains).toList()) {
      Row row = requireNonNull(live.tables().get(table));
      readRepair(table, String.valueOf(row.getString("read_repair")));
      expiry(table, row.getInt("default_time_to_live"), row.getInt("gc_grace_seconds"));
      // Any value but Cassandra's default was chosen by somebody, and stays.
      if ("99p".equals(row.getString("speculative_retry"))) {
        tunings.put(table, alter(table, TableDefinition.SPECULATIVE_RETRY));
      }
    }
  }

  private void readRepair(String table, String value) {
    if (value.equals("BLOCKING")) {
      return;
    }
    String text =
        "table %s has read_repair = '%s': what one read has shown, the next one need not show. Run: %s"
            .formatted(table, value, alter(table, "read_repair = 'BLOCKING'"));
    if (EXPENDABLE.contains(table) || table.equals("parked_events")) {
      risk(text); // No acknowledgement rests on these tables.
    } else {
      // Even a read may claim a stream, by what it finds in its events.
      Set<String> tables = table.equals("events") ? Set.of(table, "streams") : Set.of(table);
      refuse(Check.UNSAFE_OPTION, tables, text);
    }
  }

  /**
   * All writes override a default time to live, and a short grace period harms only after a further
   * failure. So a running node goes on.
   */
  private void expiry(String table, int defaultTimeToLive, int gcGraceSeconds) {
    if (defaultTimeToLive != 0) {
      refuse(
          Check.RISKY_SCHEMA,
          Set.of(),
          "table %s has default_time_to_live = %s: rows that were acknowledged would vanish. Run: %s"
              .formatted(table, defaultTimeToLive, alter(table, "default_time_to_live = 0")));
    }
    if (gcGraceSeconds < LEAST_GC_GRACE_SECONDS) {
      String remedy = alter(table, "gc_grace_seconds = 864000");
      String text =
          ("table %s has gc_grace_seconds = %s, below %s: a row that arrives late, or on a replica"
                  + " that was down, would come back after its deletion is forgotten. Run: %s")
              .formatted(table, gcGraceSeconds, LEAST_GC_GRACE_SECONDS, remedy);
      if (DELETED_FROM.contains(table)) {
        refuse(Check.RISKY_SCHEMA, Set.of(), text);
      } else if (SELDOM_DELETED_FROM.contains(table)) {
        warn(text);
      }
    }
  }

  /**
   * Refuses a table that Accord manages, in Cassandra 6 and later. These options are not in {@code
   * system_schema.tables}.
   *
   * @param description the table's statement in the answer to {@code DESCRIBE}
   */
  void accord(String table, String description) {
    Map<String, String> options = new HashMap<>();
    ACCORD.matcher(description).results().forEach(one -> options.put(one.group(1), one.group(2)));
    String mode = options.getOrDefault("transactional_mode", "off");
    String former = options.getOrDefault("transactional_migration_from", "none");
    String why = "Accord orders writes by its own timestamps, but the fence needs its write times";
    if (!mode.equals("off")) {
      refuse(
          Check.UNSAFE_OPTION,
          ALL_TABLES,
          String.format(
              Locale.ROOT,
              "table %s has transactional_mode = '%s': %s. New tables get"
                  + " accord.default_transactional_mode of cassandra.yaml. Run: ALTER TABLE %s.%1$s WITH"
                  + " transactional_mode = 'off'",
              table,
              mode,
              why,
              settings.keyspace()));
    } else if (!former.equals("none") && !former.equals("off")) {
      refuse(
          Check.UNSAFE_OPTION,
          ALL_TABLES,
          "table %s has transactional_migration_from = '%s': %s. Complete the migration with `nodetool consensus_admin finish-migration`"
              .formatted(table, former, why));
    }
  }

  private String alter(String table, String option) {
    return "ALTER TABLE %s.%s WITH %s".formatted(settings.keyspace(), table, option);
  }

  void refuse(String reason) {
    refusals.add(reason);
  }

  void warn(String risk) {
    warnings.add(risk);
  }

  private void refuse(Check check, Set<String> tables, String reason) {
    refusals.add(reason);
    flaws.add(new Flaw(check, tables, reason));
  }

  /** A warning that a running node also reports as a problem. */
  void risk(String text) {
    warnings.add(text);
    flaws.add(new Flaw(Check.RISKY_SCHEMA, Set.of(), text));
  }

  record Truncation(String table, Instant at, int gcGraceSeconds) {}

  /**
   * Warns unless Cassandra has certainly forgotten the conditional writes from before a truncation.
   *
   * @param purging Cassandra's {@code paxos_state_purging}. Only with {@code legacy} do Paxos rows
   *     have a time to live: the table's {@code gc_grace_seconds}, and at least three hours
   */
  void truncated(Truncation truncation, String purging) {
    boolean expires = purging.equals("legacy");
    Instant until = truncation.at().plusSeconds(Math.max(3 * 60 * 60, truncation.gcGraceSeconds()));
    if (expires && until.isBefore(Instant.now())) {
      return;
    }
    String period =
        expires
            ? "Until " + until
            : "For an unknown time, because paxos_state_purging is " + purging;
    warnings.add(
        ("table %s.%s was truncated at %s. %s, Cassandra may apply earlier conditional writes"
                + " again, which can delete or hide events. Stop all nodes, make a backup, and"
                + " restore it with `holdfast prepare-restore`: docs/operations/recovery.md, \"Restore\"")
            .formatted(settings.keyspace(), truncation.table(), truncation.at(), period));
  }

  /**
   * @param recorded the replication that all stored rows are known to have
   * @param datacenter the data centre whose replicas make a quorum; null for all data centres
   */
  void replication(Replication live, Replication recorded, @Nullable String datacenter) {
    if (live.isTransient()) {
      refuse(
          Check.CHANGED_REPLICATION,
          ALL_TABLES,
          "the keyspace has transient replicas (%s), which do not keep what they acknowledged. Run: %s"
              .formatted(live, alterKeyspace(live.withoutTransient())));
      return;
    }
    int replicas = live.replicas(datacenter);
    if (replicas == 0 && datacenter != null) {
      refuse(
          Check.CHANGED_REPLICATION,
          ALL_TABLES,
          "the keyspace has no replica in the data centre '%s' (%s). Set datastax-java-driver.basic.load-balancing-policy.local-datacenter, or give it replicas there"
              .formatted(datacenter, live));
      return;
    }

    // With one more replica, each new quorum still overlaps each old one. Other changes are unsafe.
    Change change = live.since(recorded, datacenter);
    if (change == Change.OTHER) {
      refuse(
          Check.CHANGED_REPLICATION,
          ALL_TABLES,
          ("the keyspace was replicated with %s, and now is with %s: a quorum of the new replicas"
                  + " need not have what was acknowledged before, and a claim would clear it. While"
                  + " nothing is written, %s. To go back instead: %s")
              .formatted(recorded, live, repairAndRecord(live), alterKeyspace(recorded)));
    } else if (change == Change.ONE_MORE) {
      warnings.add(
          "keyspace %s was replicated with %s, and now is with %s, of which some replicas may lack rows. Before it is changed again, %s"
              .formatted(settings.keyspace(), recorded, live, repairAndRecord(live)));
    }
  }

  private String repairAndRecord(Replication live) {
    return "run `nodetool repair -full %s` on every Cassandra node, and then: %s"
        .formatted(settings.keyspace(), SettingsTable.recordReplication(settings.keyspace(), live));
  }

  private String alterKeyspace(Replication replication) {
    return "ALTER KEYSPACE %s WITH replication = %s"
        .formatted(settings.keyspace(), replication.cql());
  }

  /** Checks the limits of Cassandra's nodes. Nodes with the same limit share a message. */
  void limits(List<ServerSettings> servers, StorageDemands demands) {
    Map<LimitsCheck.Finding, List<String>> found = new LinkedHashMap<>();
    for (ServerSettings server : servers) {
      for (LimitsCheck.Finding finding : LimitsCheck.run(server, settings, demands)) {
        found.computeIfAbsent(finding, first -> new ArrayList<>()).add(server.address());
      }
    }
    found.forEach(
        (finding, nodes) -> (finding.refuses() ? refusals : warnings).add(finding.text(nodes)));
  }
}
