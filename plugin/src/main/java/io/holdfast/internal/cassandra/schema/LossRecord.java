// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.events.BatchRows;
import io.holdfast.internal.cassandra.events.EventRows;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.events.StreamsTable;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.fitness.KnownWrites.Written;
import io.holdfast.internal.lock.LockState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The row of {@code settings} that tells all nodes that the store has lost acknowledged writes. It
 * names one of them, and ends when that write is back or is given up. A return to service ends it,
 * too, because the store's id is in its name. Thread-safe.
 */
public record LossRecord(SetupRequests requests, CassandraSettings settings, String storeId) {
  /** The beginning of the row's name. The store's id follows. */
  public static final String LOST = "lost-writes-";

  /** The row's value. The finding is for people, and has no semicolon. */
  public record Loss(Written written, String finding) {
    private static Loss parse(String value) {
      String[] parts = value.split(";", 4);
      return new Loss(
          new Written(parts[3], Long.parseLong(parts[0]), Long.parseLong(parts[1])), parts[2]);
    }

    private String value() {
      return "%s;%s;%s;%s"
          .formatted(written.epoch(), written.sequenceNr(), finding, written.persistenceId());
    }
  }

  public static LossRecord of(
      SetupRequests requests, CassandraSettings settings, Map<String, String> stored) {
    return new LossRecord(requests, settings, String.valueOf(stored.get(Schema.STORE_ID)));
  }

  /** The reason to refuse a keyspace with these settings. Changes nothing. */
  CompletionStage<Optional<String>> refusal(Map<String, String> stored) {
    String value = stored.get(LOST + storeId);
    return value == null ? completedFuture(Optional.empty()) : unlessBack(Loss.parse(value));
  }

  /** The reason to stop a running node. Deletes a record whose write is back. */
  public CompletionStage<Optional<String>> review() {
    return read()
        .thenCompose(
            loss -> loss.isEmpty() ? completedFuture(Optional.empty()) : deleteIfBack(loss.get()));
  }

  private CompletionStage<Optional<String>> deleteIfBack(Loss loss) {
    return unlessBack(loss)
        .thenApply(
            refusal -> {
              if (refusal.isEmpty()) {
                delete(loss); // If this fails, the next review tries again.
              }
              return refusal;
            });
  }

  /** Deletes the record if it names one of these streams. */
  public CompletionStage<Void> giveUp(Set<String> streams) {
    return read()
        .thenCompose(
            loss ->
                loss.isPresent() && streams.contains(loss.get().written().persistenceId())
                    ? delete(loss.get())
                    : completedFuture(null));
  }

  public String reason(Loss loss) {
    return ("Keyspace '%s' has lost writes that Cassandra had acknowledged, as after a return to a snapshot or a power loss: stream '%s' %s."
            + " This node does nothing more until it is started again. Stop all nodes. Then bring the newer data back, or follow"
            + " docs/operations/recovery.md, \"Returning to service\". If only this stream has lost rows, follow \"Damaged streams\" instead")
        .formatted(settings.keyspace(), loss.written().persistenceId(), loss.finding());
  }

  /** Names the period in which no version falls. A command that locks the store may lower some. */
  public String history(LockState atStart) {
    return "%s %s %s".formatted(settings.keyspace(), storeId, atStart.generation());
  }

  /** Records nothing if a command has locked the store since, and may have removed the writes. */
  public CompletionStage<?> write(Loss loss, LockState atStart) {
    String keyspace = settings.keyspace();
    return StoreLockTable.readAtStart(requests, keyspace)
        .thenCompose(
            now ->
                Objects.equals(now.generation(), atStart.generation())
                    ? requests.rows(SettingsTable.put(keyspace, LOST + storeId, loss.value()))
                    : completedFuture(List.of()));
  }

  private CompletionStage<Optional<Loss>> read() {
    return first(SettingsTable.select(settings.keyspace(), LOST + storeId))
        .thenApply(found -> found.map(row -> Loss.parse(String.valueOf(row.getString(0)))));
  }

  private CompletionStage<Void> delete(Loss loss) {
    return requests
        .rows(SettingsTable.deleteIf(settings.keyspace(), LOST + storeId, loss.value()))
        .thenAccept(applied -> {});
  }

  private CompletionStage<Optional<String>> unlessBack(Loss loss) {
    Written written = loss.written();
    // The stream's row is read last, because it records a deletion before the events go.
    return hasEvent(written)
        .thenCompose(found -> isInRow(written, found))
        .thenApply(isBack -> isBack ? Optional.empty() : Optional.of(reason(loss)));
  }

  /** An event of a later epoch has only reused the version. */
  private CompletionStage<Boolean> hasEvent(Written written) {
    Partitions partitions = new Partitions(settings.partitionSize());
    long before = Math.max(0, written.sequenceNr() - 1);
    return first(
            EventsTable.selectNext(
                settings.keyspace(), written.persistenceId(), partitions, before))
        .thenApply(
            found ->
                found
                    .filter(event -> EventRows.sequenceNr(event) == written.sequenceNr())
                    .map(event -> BatchRows.epoch(event))
                    .filter(epoch -> epoch > 0 && epoch <= written.epoch())
                    .isPresent());
  }

  private CompletionStage<Boolean> isInRow(Written written, boolean hasEvent) {
    return first(StreamsTable.selectOne(settings.keyspace(), written.persistenceId()))
        .thenApply(
            found ->
                found
                    .flatMap(row -> StoredStream.of(row).owner())
                    .filter(row -> row.epoch() >= written.epoch())
                    .filter(row -> hasEvent || row.deletedTo() >= written.sequenceNr())
                    .isPresent());
  }

  private CompletionStage<Optional<Row>> first(String cql) {
    return requests.rows(cql).thenApply(rows -> rows.stream().findFirst());
  }
}
