// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.retries.RequestRetries;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.fence.Decision;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The table {@code transactions}: how each append to several streams has ended. A row is written
 * once, by a conditional statement, and never deleted.
 */
public final class TransactionsTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "transactions",
          """
          CREATE TABLE IF NOT EXISTS %s.transactions (
            transaction_id uuid PRIMARY KEY,
            committed boolean,
            decided_at timestamp)
          WITH read_repair = 'BLOCKING'\
          """
              + TableDefinition.COMPACTION);

  private static final TableStatement INSERT =
      DEFINITION.statement(
          "INSERT INTO %s.transactions (transaction_id, committed, decided_at) VALUES (?, ?, ?)"
              + " IF NOT EXISTS");
  private static final TableStatement SELECT =
      DEFINITION.statement(
          "SELECT committed, decided_at FROM %s.transactions WHERE transaction_id = ?");

  private final Requests requests;
  private final Statements statements;

  public TransactionsTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  /**
   * Stores a decision unless there is one, and returns the stored one. An abort usually finds the
   * transaction decided, so a cheaper read comes first.
   */
  public CompletionStage<Decision> decide(UUID transaction, Decision wanted) {
    return wanted == Decision.COMMIT
        ? insert(transaction, wanted)
        : read(transaction)
            .thenCompose(found ->
                found.isPresent() ? completedFuture(found.get()) : insert(transaction, wanted));
  }

  /** The first decision counts, whichever attempt has stored it. */
  private CompletionStage<Decision> insert(UUID transaction, Decision wanted) {
    boolean commits = wanted == Decision.COMMIT;
    return requests
        .sendUntilCertain(
            statements.get(INSERT).bind(transaction, commits, Instant.now()),
            () -> (commits ? "commit" : "abort") + " transaction " + transaction)
        .thenApply(RequestRetries.Answer::result)
        .thenApply(result ->
            result.wasApplied()
                ? wanted
                : decision(requireNonNull(result.one(), "the transaction's row")));
  }

  public CompletionStage<Optional<Decision>> read(UUID transaction) {
    return requests
        .send(
            statements.get(SELECT).bind(transaction),
            "read the decision about transaction %s",
            transaction)
        .thenApply(result -> Optional.ofNullable(result.one()).map(TransactionsTable::decision));
  }

  private static Decision decision(Row row) {
    return row.getBoolean("committed") ? Decision.COMMIT : Decision.ABORT;
  }
}
