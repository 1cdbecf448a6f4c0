// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.reserved.SettingsKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records for each id of a store the partition size and the table with which it was first used. The
 * record is a row of {@code settings}, so it moves with a backup, while a restored table gets a new
 * id. Its name has the store's id, so the rows of two stores that are mixed do not hide each other.
 */
public final class StoreOrigin {
  private static final Logger LOG = LoggerFactory.getLogger(StoreOrigin.class);

  private StoreOrigin() {}

  /**
   * Stores the record if it is missing. Never fails: a node may start on a full disk, or with a
   * role that only reads.
   */
  static CompletionStage<Void> record(
      SetupRequests requests,
      CassandraSettings settings,
      StoreIdentity store,
      Map<String, String> stored) {
    String keyspace = settings.keyspace();
    if (stored.containsKey(name(store))) {
      return completedFuture(null);
    }
    return requests
        .writeAll(List.of(SettingsTable.insert(keyspace, name(store), value(settings, store))))
        .exceptionally(failure -> {
          LOG.info(
              "The origin of keyspace {} is not checked: {}",
              keyspace,
              Stages.unwrap(failure).toString());
          return null;
        });
  }

  private static String name(StoreIdentity store) {
    return SettingsKeys.ORIGIN + store.storeId();
  }

  private static String value(CassandraSettings settings, StoreIdentity store) {
    return settings.partitionSize() + " " + store.tableId();
  }

  /** When the first node used this id of the store, by Cassandra's clock; empty if none has. */
  public static CompletionStage<Optional<Long>> firstUseMicros(
      SettingsTable table, String storeId) {
    return table
        .readWithTime(SettingsKeys.ORIGIN + storeId)
        .thenApply(row -> row.map(found -> found.getLong(1)));
  }

  /** The reason to refuse a store that has come into other tables, and has kept its id. */
  static Optional<String> keptId(
      CassandraSettings settings, StoreIdentity store, Map<String, String> stored) {
    String recorded = stored.get(name(store));
    if (recorded == null || recorded.equals(value(settings, store))) {
      return Optional.empty();
    }
    return Optional.of(
        ("keyspace '%s' was restored or cloned, but still has the id %s. A reader with an offset from after the"
                + " backup would skip events. Stop all nodes, and follow docs/operations/recovery.md, \"Returning to service\"."
                + " If nothing was written after the backup, run instead: %s")
            .formatted(
                store.keyspace(),
                store.storeId(),
                SettingsTable.delete(store.keyspace(), name(store))));
  }

  /** Throws if the keyspace was used with another partition size than it has now. */
  public static void requirePartitionSize(CassandraSettings settings, Map<String, String> stored) {
    String keyspace = settings.keyspace();
    String size = Integer.toString(settings.partitionSize());
    stored.forEach((name, value) -> {
      String used = value.split(" ", 2)[0];
      if (name.startsWith(SettingsKeys.ORIGIN) && !used.equals(size)) {
        throw new IllegalStateException(
            ("keyspace '%s' was used with partition-size %s, and now has %s, so events would not be found."
                    + " Only `holdfast copy` changes the size. Set %s back, and run: %s."
                    + " If no event was stored with the former size, run instead: %s")
                .formatted(
                    keyspace,
                    used,
                    size,
                    settings.path("cassandra.partition-size"),
                    SettingsTable.change(keyspace, Schema.PARTITION_SIZE, size, used),
                    SettingsTable.delete(keyspace, name)));
      }
    });
  }
}
