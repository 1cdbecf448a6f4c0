// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.reserved.SettingsKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a restore without the table {@code transactions}. Each stream whose last batch is a part
 * of a transaction would seem undecided, so readers would skip that batch, and a claim would clear
 * it.
 *
 * <p>A row of {@code settings} names one committed transaction, and a start looks it up. Decisions
 * are never deleted, and a return to service drops a row from after its cut. Earlier releases wrote
 * no such row, so for their backups it is derived from the {@link SettledParts}. Thread-safe.
 */
public final class KnownCommit {
  private static final Logger LOG = LoggerFactory.getLogger(KnownCommit.class);

  private final SetupRequests requests;
  private final String keyspace;
  private final SettledParts parts;
  private final AtomicBoolean isRecorded = new AtomicBoolean();

  public KnownCommit(SetupRequests requests, CassandraSettings settings) {
    this.requests = requests;
    this.keyspace = settings.keyspace();
    this.parts = new SettledParts(requests, keyspace, new Partitions(settings.partitionSize()));
  }

  /** Searches a sample of the events, if only earlier releases have used the store. Never fails. */
  CompletionStage<?> deriveAtUpgrade(Map<String, String> stored) {
    if (stored.isEmpty()
        || stored.keySet().stream().anyMatch(name -> name.startsWith(SettingsKeys.ORIGIN))) {
      return completedFuture(null);
    }
    return derive(stored, "PER PARTITION LIMIT 100 LIMIT 1000")
        .exceptionally(failure -> {
          LOG.info(
              "The transactions of keyspace {} are not checked: {}",
              keyspace,
              Stages.unwrap(failure).toString());
          return Optional.empty();
        });
  }

  /**
   * Searches all events if no commit is known. Returns the reason why nodes will not start from now
   * on.
   */
  public CompletionStage<Optional<String>> deriveAfterRestore() {
    return requests
        .rows(SettingsTable.selectAll(keyspace))
        .thenCompose(rows -> derive(StoredSettings.of(rows), /* limits= */ ""));
  }

  private CompletionStage<Optional<String>> derive(Map<String, String> stored, String limits) {
    if (stored.containsKey(SettingsKeys.KNOWN_COMMIT)) {
      return completedFuture(Optional.empty());
    }
    return findCommit("LIMIT 100")
        .<Optional<UUID>>thenCompose(any ->
            any.isPresent() ? completedFuture(Optional.empty()) : parts.findTransaction(limits))
        .thenCompose(proven ->
            proven.isPresent() ? recordIfLost(proven.get()) : completedFuture(Optional.empty()));
  }

  /** Any decision will do: a backup may have an aborted part, and a later row of its stream. */
  private CompletionStage<Optional<String>> recordIfLost(UUID transaction) {
    String id = transaction.toString();
    return requests
        .rows("SELECT * FROM %s.transactions WHERE transaction_id = %s".formatted(keyspace, id))
        .thenCompose(decisions ->
            decisions.isEmpty()
                ? requests
                    .rows(SettingsTable.put(keyspace, SettingsKeys.KNOWN_COMMIT, id))
                    .thenCompose(done -> refusal(Map.of(SettingsKeys.KNOWN_COMMIT, id)))
                : completedFuture(Optional.empty()));
  }

  /** The recorded commit, if the table lacks it. */
  public CompletionStage<Optional<UUID>> findMissing() {
    return requests
        .rows(SettingsTable.selectAll(keyspace))
        .thenApply(StoredSettings::of)
        .thenCompose(stored ->
            refusal(stored)
                .thenApply(lost ->
                    lost.map(reason -> stored.get(SettingsKeys.KNOWN_COMMIT))
                        .map(UUID::fromString)));
  }

  /** Whether a sample of the table has a commit. */
  public CompletionStage<Boolean> findsAnyCommit() {
    return findCommit("LIMIT 100").thenApply(Optional::isPresent);
  }

  /** The reason to refuse the keyspace, if the commit is gone. */
  CompletionStage<Optional<String>> refusal(Map<String, String> stored) {
    String transaction = stored.get(SettingsKeys.KNOWN_COMMIT);
    if (transaction == null) {
      return completedFuture(Optional.empty());
    }
    String refusal =
        ("the table transactions lacks the commit of transaction %s, so nodes would delete acknowledged events."
                + " Load the table from the same backup. If it is lost, run `holdfast repair --restored --apply`, which recovers the commits"
                + " that other rows prove, and lists the rest")
            .formatted(transaction);
    return findCommit("WHERE transaction_id = " + UUID.fromString(transaction))
        .thenApply(found -> {
          isRecorded.set(found.isPresent());
          return found.isPresent() ? Optional.empty() : Optional.of(refusal);
        });
  }

  /**
   * Follows a start that was not refused. Records a commit of an earlier release, or forgets that
   * of a store whose streams were all removed. Never fails.
   */
  CompletionStage<Void> update(Map<String, String> stored) {
    if (isRecorded.get()) {
      return completedFuture(null);
    }
    return findCommit("LIMIT 100")
        .thenCompose(found ->
            found.isPresent()
                ? record(found.get())
                : requests.runAll(
                    stored.containsKey(SettingsKeys.KNOWN_COMMIT)
                        ? List.of(SettingsTable.delete(keyspace, SettingsKeys.KNOWN_COMMIT))
                        : List.of()))
        .exceptionallyCompose(this::postpone);
  }

  private CompletionStage<Optional<UUID>> findCommit(String selection) {
    return requests
        .rows("SELECT * FROM %s.transactions %s".formatted(keyspace, selection))
        .thenApply(rows ->
            rows.stream()
                .filter(row -> row.getBoolean("committed"))
                .findFirst()
                .map(row -> row.getUuid("transaction_id")));
  }

  /** Makes a request only until this node knows of a record. Never fails. */
  public CompletionStage<Void> record(UUID committed) {
    return isRecorded.getAndSet(true)
        ? completedFuture(null)
        : requests
            .rows(SettingsTable.put(keyspace, SettingsKeys.KNOWN_COMMIT, committed.toString()))
            .thenAccept(none -> {})
            .exceptionallyCompose(this::postpone);
  }

  /** Follows the truncation of all streams and transactions. */
  public CompletionStage<Void> forget() {
    return requests
        .writeAll(List.of(SettingsTable.delete(keyspace, SettingsKeys.KNOWN_COMMIT)))
        .thenRun(() -> isRecorded.set(false));
  }

  private CompletionStage<Void> postpone(Throwable failure) {
    LOG.debug("Could not record a commit; the next one is recorded instead", failure);
    isRecorded.set(false);
    return completedFuture(null);
  }
}
