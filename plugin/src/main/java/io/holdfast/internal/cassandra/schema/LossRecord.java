// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.lock.LockState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The row of {@code settings} that tells all nodes that the store has lost acknowledged writes.
 * Both remedies end it: the newer volumes do not have the row, and a return to service changes the
 * store's id, which is in its name. Thread-safe.
 *
 * @param lock as this node has found it at its start
 */
public record LossRecord(SetupRequests requests, String keyspace, String storeId, LockState lock) {
  /** The beginning of the row's name. The store's id follows. */
  public static final String LOST = "lost-writes-";

  /** The reason to refuse a keyspace with these settings. */
  static Optional<String> refusal(String keyspace, Map<String, String> stored) {
    return Optional.ofNullable(stored.get(LOST + stored.get(Schema.STORE_ID)))
        .map(finding -> reason(keyspace, finding));
  }

  public static String reason(String keyspace, String finding) {
    return "Keyspace '%s' has lost writes that Cassandra had acknowledged, as after a return to a snapshot or a power loss: %s. This node does nothing more until it is started again. Stop all nodes. Then bring the newer data back, or follow docs/operations/recovery.md, \"Returning to service\""
        .formatted(keyspace, finding);
  }

  /** Names the period in which no version falls. A command that locks the store may lower some. */
  public String history() {
    return "%s %s %s".formatted(keyspace, storeId, lock.generation());
  }

  /** The recorded finding. */
  public CompletionStage<Optional<String>> read() {
    return requests
        .rows(SettingsTable.select(keyspace, LOST + storeId))
        .thenApply(rows -> rows.stream().findFirst().map(row -> row.getString(0)));
  }

  /** Records nothing if a command has locked the store since, and may have removed the writes. */
  public CompletionStage<?> write(String finding) {
    return StoreLockTable.readAtStart(requests, keyspace)
        .thenCompose(
            now ->
                Objects.equals(now.generation(), lock.generation())
                    ? requests.rows(SettingsTable.put(keyspace, LOST + storeId, finding))
                    : completedFuture(List.of()));
  }
}
