// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.util.concurrent.CompletionStage;

/**
 * Tells a store from others with the same keyspace name. A node reads it at its start, and verifies
 * it after it has lost all connections. A restore keeps the store's id, but changes the id of the
 * table {@code settings}.
 */
public record StoreIdentity(String keyspace, String storeId, String tableId) {
  private static final String NONE = "none";

  public static CompletionStage<StoreIdentity> read(SetupRequests requests, String keyspace) {
    String table =
        "SELECT id FROM system_schema.tables WHERE keyspace_name = '%s' AND table_name = 'settings'"
            .formatted(keyspace);
    String store = SettingsTable.select(keyspace, Schema.STORE_ID);
    return value(requests, table)
        .thenCompose(tableId ->
            tableId.equals(NONE)
                ? completedFuture(new StoreIdentity(keyspace, NONE, NONE))
                : value(requests, store)
                    .thenApply(storeId -> new StoreIdentity(keyspace, storeId, tableId)));
  }

  private static CompletionStage<String> value(SetupRequests requests, String query) {
    return requests
        .rows(query)
        .thenApply(rows -> rows.isEmpty() ? NONE : String.valueOf(rows.get(0).getObject(0)));
  }

  /** Fails with a {@link StorageException} if the keyspace has another identity now. */
  public CompletionStage<Void> verify(SetupRequests requests) {
    return read(requests, keyspace)
        .thenAccept(found -> {
          if (!found.equals(this)) {
            throw new StorageException(
                ("keyspace '%s' is another store now: its store id is %s (was %s), and its table id is %s"
                        + " (was %s). Check the contact points. To use that store, start this node again")
                    .formatted(keyspace, found.storeId, storeId, found.tableId, tableId),
                Effect.NONE);
          }
        });
  }
}
