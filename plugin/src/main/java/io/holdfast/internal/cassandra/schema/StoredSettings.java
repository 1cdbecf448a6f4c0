// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The rows of the table {@code settings}, on which all nodes must agree. The first node stores each
 * setting, and every start compares it.
 */
public final class StoredSettings {
  /** The names of the rows that repeat a node's configuration. */
  public static final Set<String> CONFIGURED =
      Set.of(Schema.PARTITION_SIZE, Schema.FEED, Schema.CONSISTENCY);

  private static final String REPAIR_STEP =
      ", run `nodetool repair -full %s` on every Cassandra node";

  private final SetupRequests requests;
  private final CassandraSettings settings;
  private final Schema schema;

  public StoredSettings(SetupRequests requests, CassandraSettings settings) {
    this.requests = requests;
    this.settings = settings;
    this.schema = new Schema(settings);
  }

  public CompletionStage<Map<String, String>> read() {
    return requests
        .rows(SettingsTable.selectAll(settings.keyspace()))
        .thenApply(StoredSettings::of);
  }

  /** The values in the rows of {@link SettingsTable#selectAll}, by name. */
  public static Map<String, String> of(List<Row> rows) {
    Map<String, String> stored = new HashMap<>();
    for (Row row : rows) {
      stored.put(String.valueOf(row.getString("name")), String.valueOf(row.getString("value")));
    }
    return stored;
  }

  /**
   * Stores the data centre and a new id for the store, unless they are stored. If this node agrees
   * with all stored settings, completes with them, by name.
   *
   * @param datacenter the data centre whose replicas make a quorum, which the first node finds and
   *     records; empty if the replicas of all data centres do
   */
  CompletionStage<Map<String, String>> agree(Optional<String> datacenter, boolean storesMissing) {
    Map<String, String> proposed = new LinkedHashMap<>();
    datacenter.ifPresent(name -> proposed.put(Schema.LOCAL_DATACENTER, name));
    proposed.put(
        Schema.STORE_ID,
        String.format(Locale.ROOT, "%016x", UUID.randomUUID().getMostSignificantBits()));
    return read()
        .thenCompose(stored -> {
          List<String> inserts = insertsOfMissing(stored, proposed);
          return inserts.isEmpty() || !storesMissing
              ? completedFuture(stored)
              : requests.writeAll(inserts).thenCompose(done -> read());
        })
        .thenApply(stored -> {
          check(stored, datacenter);
          requireMigrated(stored);
          return stored;
        });
  }

  private List<String> insertsOfMissing(Map<String, String> stored, Map<String, String> proposed) {
    return proposed.entrySet().stream()
        .filter(row -> !stored.containsKey(row.getKey()))
        .map(row -> SettingsTable.insert(settings.keyspace(), row.getKey(), row.getValue()))
        .toList();
  }

  /** Throws if a stored setting differs from this node's. One that is not stored yet passes. */
  public void checkFound(Map<String, String> found, Optional<String> datacenter) {
    Map<String, String> all = new HashMap<>(schema.storedSettings());
    datacenter.ifPresent(name -> all.put(Schema.LOCAL_DATACENTER, name));
    all.putAll(found);
    check(all, datacenter);
  }

  /** Throws if the keyspace must be migrated first. Follows {@link #checkFound}. */
  public void requireMigrated(Map<String, String> found) {
    if (Schema.isOutdated(found)) {
      throw new IllegalStateException(
          ("keyspace '%s' has schema version %s, and this version of Holdfast needs %s. Stop all"
                  + " nodes, and run `holdfast schema migrate --stopped`")
              .formatted(settings.keyspace(), Schema.versionOf(found), Schema.VERSION));
    }
  }

  private void check(Map<String, String> stored, Optional<String> datacenter) {
    checkVersion(stored);
    checkPartitionSize(stored);
    requireSame(stored, Schema.FEED, settings.path("journal.feed"), /* extraStep= */ "");
    requireSame(stored, Schema.CONSISTENCY, settings.path("cassandra.consistency"), REPAIR_STEP);
    String datacenterPath = "datastax-java-driver.basic.load-balancing-policy.local-datacenter";
    datacenter.ifPresent(
        own -> requireSame(stored, Schema.LOCAL_DATACENTER, own, datacenterPath, REPAIR_STEP));
  }

  private void checkVersion(Map<String, String> stored) {
    String version = stored.get(Schema.SCHEMA_VERSION);
    if (version != null && !Schema.isKnown(version)) {
      throw new IllegalStateException(
          ("keyspace '%s' has the tables of schema version %s, but this version of Holdfast knows"
                  + " versions %s to %s: use the version of Holdfast that made them, or a keyspace of"
                  + " its own (%s)")
              .formatted(
                  settings.keyspace(),
                  version,
                  Schema.FIRST_VERSION,
                  Schema.VERSION,
                  settings.path("cassandra.keyspace")));
    }
  }

  private void checkPartitionSize(Map<String, String> stored) {
    String size = stored.get(Schema.PARTITION_SIZE);
    if (!Integer.toString(settings.partitionSize()).equals(size)) {
      throw new IllegalStateException(
          "keyspace '%s' was created with partition-size %s, but %s is %s; it cannot change once events are stored: set it back to %s"
              .formatted(
                  settings.keyspace(),
                  size,
                  settings.path("cassandra.partition-size"),
                  settings.partitionSize(),
                  size));
    }
  }

  private void requireSame(Map<String, String> stored, String name, String path, String extraStep) {
    requireSame(stored, name, String.valueOf(schema.storedSettings().get(name)), path, extraStep);
  }

  private void requireSame(
      Map<String, String> stored, String name, String ownValue, String path, String extraStep) {
    String storedValue = String.valueOf(stored.get(name));
    if (!storedValue.equals(ownValue)) {
      String command =
          name.equals(Schema.LOCAL_DATACENTER)
              ? " `holdfast switch-datacenter`. If '%s' is lost, see docs/operations/data-centres.md"
                  .formatted(storedValue)
              : ", with CONSISTENCY QUORUM: "
                  + SettingsTable.change(settings.keyspace(), name, storedValue, ownValue);
      throw new IllegalStateException(
          ("keyspace '%s' is used with %s = %s, but %s is %s here, and all nodes must have the"
                  + " same: set it to %s. To change it for all on purpose, stop all nodes of"
                  + " Holdfast%s, and run%s")
              .formatted(
                  settings.keyspace(),
                  name,
                  storedValue,
                  path,
                  ownValue,
                  storedValue,
                  String.format(Locale.ROOT, extraStep, settings.keyspace()),
                  command));
    }
  }
}
