// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.states;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.requests.GroupedReads;
import io.holdfast.internal.cassandra.requests.GroupedWrites;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.retries.RequestRetries;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.ObjectColumns;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.serialization.StoredKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code subject_keys}: the encrypted keys with which payloads are encrypted. Only
 * conditional statements write keys, and no row is ever deleted. See {@code SubjectKeyStore}.
 *
 * <p>An erasure replaces the key by an empty value. A deleted value would come back if a replica
 * that was down for long had missed its deletion. A replaced value never does.
 */
public final class SubjectKeysTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "subject_keys",
          """
          CREATE TABLE IF NOT EXISTS %s.subject_keys (
            subject text PRIMARY KEY,
            encrypted_key blob,
            created_at timestamp,
            erased_at timestamp)
          WITH read_repair = 'BLOCKING'\
          """);

  private static final TableStatement SELECT =
      DEFINITION.statement(
          "SELECT subject, encrypted_key, created_at, erased_at FROM %s.subject_keys"
              + " WHERE subject IN ? LIMIT ?");
  private static final TableStatement CREATE =
      DEFINITION.statement(
          "INSERT INTO %s.subject_keys (subject, encrypted_key, created_at) VALUES (?, ?, ?)"
              + " IF NOT EXISTS");

  /** For {@code ErasureLog}, which keeps its entries here, as rows that look erased. */
  private static final TableStatement CREATE_ERASED =
      DEFINITION.statement(
          "INSERT INTO %s.subject_keys (subject, encrypted_key, erased_at) VALUES (?, ?, ?)"
              + " IF NOT EXISTS");

  private static final TableStatement OVERWRITE =
      DEFINITION.statement(
          "UPDATE %s.subject_keys SET encrypted_key = ?, erased_at = ? WHERE subject = ?");

  /** The condition also holds if there is no row. */
  private static final TableStatement ERASE =
      DEFINITION.statement(
          "UPDATE %s.subject_keys SET encrypted_key = 0x, erased_at = ? WHERE subject = ?"
              + " IF erased_at = null");

  /**
   * A replica that missed an erasure keeps the key in {@code system.paxos}. Neither hints nor
   * repairs replace it there; the next conditional write that is applied does.
   */
  private static final TableStatement ERASE_AGAIN =
      DEFINITION.statement(
          "UPDATE %s.subject_keys SET encrypted_key = 0x WHERE subject = ? IF EXISTS");

  private static final TableStatement REPLACE =
      DEFINITION.statement(
          "UPDATE %s.subject_keys SET encrypted_key = ? WHERE subject = ? IF encrypted_key = ?");

  private static final TableStatement SCAN =
      DEFINITION.statement(
          "SELECT subject, encrypted_key, created_at, erased_at FROM %s.subject_keys"
              + " WHERE token(subject) > ? AND token(subject) <= ?");

  private final Requests requests;
  private final Statements statements;
  private final GroupedReads reads;
  private final GroupedWrites writes;

  public SubjectKeysTable(
      Requests requests, Statements statements, CassandraSettings settings, GroupedWrites writes) {
    this.requests = requests;
    this.statements = statements;
    this.reads = new GroupedReads(requests, statements.get(SELECT), settings, "key", "subject");
    this.writes = writes;
  }

  public CompletionStage<Optional<StoredKey>> read(String subject) {
    return reads.read(subject).thenApply(found -> found.map(SubjectKeysTable::key));
  }

  /** A plain write of a row that looks erased. */
  public CompletionStage<Void> overwrite(StoredKey row) {
    var update =
        statements
            .get(OVERWRITE)
            .bind(row.encrypted().asByteBuffer(), row.erasedAt(), row.subject());
    return writes.write(List.of(update), () -> "store the row '%s'".formatted(row.subject()));
  }

  /** Returns the key that is stored afterwards: this one, or an earlier one. */
  public CompletionStage<StoredKey> create(StoredKey key) {
    String subject = key.subject();
    TableStatement insert = key.isErased() ? CREATE_ERASED : CREATE;
    Instant time = key.isErased() ? key.erasedAt() : key.createdAt();
    return write("store", subject, insert, subject, key.encrypted().asByteBuffer(), time)
        .thenApply(result ->
            result.wasApplied() ? key : key(requireNonNull(result.one(), "the stored key")));
  }

  /** Returns whether the subject ever had a key. If that read fails, the key is still erased. */
  public CompletionStage<Boolean> erase(String subject) {
    return write("erase", subject, ERASE, Instant.now(), subject)
        .thenCompose(first ->
            first.wasApplied()
                ? completedFuture(first)
                : write("erase", subject, ERASE_AGAIN, subject))
        .thenCompose(erased -> StorageException.ofUnknownEffect(read(subject)))
        .thenApply(found -> found.isPresent() && found.get().createdAt() != null);
  }

  /** Returns whether the new form is stored, perhaps by an earlier attempt of this write. */
  public CompletionStage<Boolean> replace(StoredKey former, ByteString encrypted) {
    String subject = former.subject();
    ByteString expected = former.encrypted();
    return write(
            "replace", subject, REPLACE, encrypted.asByteBuffer(), subject, expected.asByteBuffer())
        .thenApply(
            result -> result.wasApplied() || has(requireNonNull(result.one(), "row"), encrypted));
  }

  /** If there is no row, the answer has none of its columns. */
  private static boolean has(Row answer, ByteString encrypted) {
    return answer.getColumnDefinitions().contains("encrypted_key")
        && encrypted.equals(ObjectColumns.bytes(answer.getByteBuffer("encrypted_key")));
  }

  public TableScan<StoredKey> scan(TokenRange range) {
    return new TableScan<>(
        requests,
        /* largestRow= */ new LargestLately(),
        statements.get(SCAN).bind(range.after(), range.upTo()),
        "scan the keys of subjects",
        SubjectKeysTable::key);
  }

  private static StoredKey key(Row row) {
    return new StoredKey(
        requireNonNull(row.getString("subject"), "subject"),
        ObjectColumns.bytes(row.getByteBuffer("encrypted_key")),
        row.getInstant("created_at"),
        row.getInstant("erased_at"));
  }

  /** A row never returns to an earlier value, so a late attempt changes nothing. */
  private CompletionStage<AsyncResultSet> write(
      String operation, String subject, TableStatement statement, @Nullable Object... values) {
    return requests
        .sendUntilCertain(
            statements.get(statement).bind(values),
            () -> "%s the key of subject '%s'".formatted(operation, subject))
        .thenApply(RequestRetries.Answer::result);
  }
}
