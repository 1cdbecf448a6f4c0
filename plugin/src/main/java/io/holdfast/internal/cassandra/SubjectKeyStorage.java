// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.states.SubjectKeysTable;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectKeyStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.util.ByteString;

/**
 * The keys of subjects in a store's keyspace. It connects like {@link CassandraStorage}, and shares
 * its session. Stages complete on the actor system's dispatcher, and fail with a {@link
 * io.holdfast.internal.errors.StorageException}. Nothing blocks.
 */
public final class SubjectKeyStorage implements SubjectKeyStore {
  private final CassandraConnection connection;
  private final Executor executor;

  public SubjectKeyStorage(ClassicActorSystemProvider system, String store) {
    this.connection = CassandraConnection.get(system, store);
    this.executor = system.classicSystem().dispatcher();
  }

  /** A write succeeds only if no command has locked the store before it. */
  private <T> CompletionStage<T> write(Function<SubjectKeysTable, CompletionStage<T>> write) {
    return Stages.on(executor, connection.guarded(tables -> write.apply(tables.subjectKeys())));
  }

  @Override
  public CompletionStage<Optional<StoredKey>> read(String subject) {
    return Stages.on(
        executor, connection.tables().thenCompose(tables -> tables.subjectKeys().read(subject)));
  }

  @Override
  public CompletionStage<StoredKey> create(StoredKey key) {
    return write(table -> table.create(key));
  }

  @Override
  public CompletionStage<Boolean> erase(String subject) {
    return write(table -> table.erase(subject));
  }

  @Override
  public CompletionStage<Boolean> replace(StoredKey former, ByteString encrypted) {
    return write(table -> table.replace(former, encrypted));
  }

  @Override
  public Supplier<CompletionStage<List<StoredKey>>> readAll() {
    CompletionStage<TableScan<StoredKey>> scan =
        connection.tables().thenApply(tables -> tables.subjectKeys().scan(TokenRange.part(0, 1)));
    return () -> Stages.on(executor, scan.thenCompose(TableScan::next));
  }

  @Override
  public CompletionStage<Void> overwrite(StoredKey row) {
    return write(table -> table.overwrite(row));
  }

  @Override
  public <T> CompletionStage<T> asOneChange(Supplier<CompletionStage<T>> operations) {
    return connection.change(operations);
  }
}
