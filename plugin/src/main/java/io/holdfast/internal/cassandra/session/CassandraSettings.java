// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.settings.BatchSettings;
import io.holdfast.internal.settings.ReadSettings;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The section {@code cassandra} of a store, parsed and checked once. Its keys are explained in
 * {@code reference.conf}.
 *
 * @param store the path of the store's sections
 * @param replication the options of the keyspace's replication, as CQL takes them; empty if not set
 * @param feed the journal's setting {@code feed}
 * @param copies the setting {@code feed.copies}
 * @param localRack see {@link LocalRack}; empty for none
 * @param pageSize the most rows in a page of events
 * @param maxRequestPartitions the most partitions that one request writes to
 * @param maxRequestBytes the most bytes that a request to several partitions writes
 * @param largestEventBytes the assumed size of an event before it is read
 * @param maxPartialRequests with this many requests in flight, writes wait to fill the next one
 */
public record CassandraSettings(
    String store,
    String keyspace,
    Map<String, String> replication,
    Consistency consistency,
    boolean feed,
    boolean copies,
    boolean createSchema,
    boolean requireCommitLogSync,
    int partitionSize,
    String driverProfile,
    String localRack,
    int maxConcurrentRequests,
    int maxQueuedRequests,
    Optional<Duration> hedgeDelay,
    Optional<Duration> retryTimeout,
    int pageSize,
    int maxRequestPartitions,
    int maxRequestBytes,
    int maxPartialRequests,
    ReadBudget.Limits reads,
    int largestEventBytes,
    int maxBatchBytes,
    Duration connectTimeout,
    Duration connectRecoveryTimeout,
    Duration connectRetryInterval) {
  private static final String REPLICATION = "schema.replication";

  /** The least value of {@code largestEventBytes}, because other nodes may allow larger events. */
  private static final int LARGE_EVENT_BYTES = 1 << 20;

  private static final Pattern KEYSPACE = Pattern.compile("[A-Za-z][A-Za-z0-9_]{0,47}");

  public static CassandraSettings of(Config root, String store) {
    Section ofStore = Section.ofStore(root, store);
    Section section = ofStore.section("cassandra");
    Section journal = ofStore.section("journal");
    Section advanced = ofStore.section("advanced");
    return new CassandraSettings(
        store,
        keyspace(section),
        replication(section),
        consistency(section),
        journal.flag("feed"),
        ofStore.section("feed").flag("copies"),
        section.flag("schema.create"),
        section.flag("require-commitlog-sync"),
        section.integer("partition-size", 1, 10_000_000),
        section.text("driver-profile"),
        LocalRack.configuredIn(root),
        section.integer("max-concurrent-requests", 1, 1_000_000),
        section.integer("max-queued-requests", 0, 100_000_000),
        section.periodOrOff("hedge-delay"),
        section.periodOrOff("retry-timeout"),
        advanced.integer("page-size", 1, 10_000),
        advanced.integer("write-groups.max-streams", 1, 1_000),
        advanced.bytes("write-groups.max-bytes", 1_024, 1 << 20),
        advanced.integer("write-groups.max-partial-requests", 1, 1_000),
        reads(section),
        Math.max(
            LARGE_EVENT_BYTES,
            ofStore.section("event-store").bytes("max-event-bytes", 1 << 10, 16 << 20)),
        BatchSettings.maxBatchBytes(journal),
        section.positiveTime("connect.timeout"),
        section.positiveTime("connect.recovery-timeout"),
        section.positiveTime("connect.retry-interval"));
  }

  public static ReadBudget.Limits reads(Section section) {
    return new ReadBudget.Limits(
        ReadSettings.maxReadBytes(section),
        section.integer("max-queued-reads", 0, 1_000_000),
        section.positiveTime("read-queue-timeout"));
  }

  /** Empty if a start chooses the replication of a new keyspace. */
  public Optional<Replication> chosenReplication() {
    return replication.isEmpty()
        ? Optional.empty()
        : Optional.of(new Replication(new TreeMap<>(replication)));
  }

  /** The full path of a key of the store, for messages. */
  public String path(String key) {
    return store + "." + key;
  }

  /** In lower case, as CQL reads a name without quotes. */
  private static String keyspace(Section section) {
    String name = section.text("keyspace");
    String folded = name.toLowerCase(Locale.ROOT);
    if (!KEYSPACE.matcher(name).matches()) {
      throw section.refused(
          "keyspace",
          "'" + name + "'",
          "1 to 48 characters of A-Z, a-z, 0-9 and _, the first a letter");
    } else if (!CqlIdentifier.fromInternal(folded).asCql(true).equals(folded)) { // needs quotes
      throw section.refused(
          "keyspace", "'" + name + "'", "another word, because CQL reserves this one");
    }
    return folded;
  }

  private static Consistency consistency(Section section) {
    String name = section.text("consistency");
    String must = "'quorum' or 'local-quorum'; weaker levels cannot keep two writers apart";
    return Consistency.named(name)
        .orElseThrow(() -> section.refused("consistency", "'" + name + "'", must));
  }

  private static Map<String, String> replication(Section section) {
    Map<String, String> options = replicationOptions(section);
    if (options.isEmpty()) {
      return options;
    }
    // Any option besides the class and the factor names a data centre.
    if (options.containsKey(Replication.FACTOR) && options.size() > 2) {
      throw section.refused(
          REPLICATION,
          options.toString(),
          "replication_factor or data centres by name, not both. Name all data centres, and remove"
              + " the factor; in a copy of another store's section, set replication_factor = null");
    }
    String must =
        "a class and what it needs, as in { class = NetworkTopologyStrategy, datacenter1 = 3 }";
    return Replication.completed(options)
        .orElseThrow(() -> section.refused(REPLICATION, options.toString(), must))
        .options();
  }

  private static Map<String, String> replicationOptions(Section section) {
    TreeMap<String, String> options = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> option : section.map(REPLICATION).entrySet()) {
      if (option.getValue().valueType() == ConfigValueType.OBJECT) {
        throw section.refused(
            REPLICATION + "." + option.getKey(),
            option.getValue().unwrapped().toString(),
            "a number; quote the name of a data centre that has a dot: \"dc.east\" = 3");
      }
      if (option.getValue().valueType() != ConfigValueType.NULL) {
        options.put(option.getKey(), option.getValue().unwrapped().toString());
      }
    }
    return options;
  }

  /** How many requests one step of a start has in flight. It leaves room for the other steps. */
  public int setupConcurrency() {
    return Math.max(1, Math.min(16, maxConcurrentRequests() / 4));
  }
}
