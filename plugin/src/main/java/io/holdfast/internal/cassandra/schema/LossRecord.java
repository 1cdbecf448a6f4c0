// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.joining;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.events.BatchRows;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.events.StreamsTable;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.fitness.KnownWrites.Written;
import io.holdfast.internal.lock.LockState;
import io.holdfast.internal.reserved.SettingsKeys;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The row of {@code settings} that tells all nodes that the store has lost acknowledged writes.
 * Each node adds the losses that it knows. The record ends when each of them is back or given up. A
 * return to service ends it, too, because the store's id is in its name. Thread-safe.
 */
public record LossRecord(SetupRequests requests, CassandraSettings settings, String storeId) {
  private static final int MAX_NAMED = 10;
  private static final int PARALLEL_READS = 16;

  /** A line of the row's value. The finding is for people, and has no semicolon. */
  public record Loss(Written written, String finding) {
    private static Loss parse(String value) {
      String[] parts = value.split(";", 4);
      return new Loss(
          new Written(
              URLDecoder.decode(parts[3], UTF_8),
              Long.parseLong(parts[0]),
              Long.parseLong(parts[1])),
          parts[2]);
    }

    private String value() {
      return "%s;%s;%s;%s"
          .formatted(
              written.epoch(),
              written.sequenceNr(),
              finding,
              URLEncoder.encode(written.persistenceId(), UTF_8));
    }
  }

  public static LossRecord of(
      SetupRequests requests, CassandraSettings settings, Map<String, String> stored) {
    return new LossRecord(requests, settings, String.valueOf(stored.get(Schema.STORE_ID)));
  }

  /** The reason to refuse a keyspace with these settings. Changes nothing. */
  CompletionStage<Optional<String>> refusal(Map<String, String> stored) {
    return unlessBack(parse(stored.get(SettingsKeys.LOST_WRITES + storeId)));
  }

  /** The reason to stop a running node. Deletes a record whose writes are back. */
  public CompletionStage<Optional<String>> review() {
    return read()
        .thenCompose(
            value ->
                value.isEmpty() ? completedFuture(Optional.empty()) : deleteIfBack(value.get()));
  }

  private CompletionStage<Optional<String>> deleteIfBack(String value) {
    return unlessBack(parse(value))
        .thenApply(
            refusal -> {
              if (refusal.isEmpty()) {
                replace(value, List.of()); // If this fails, the next review tries again.
              }
              return refusal;
            });
  }

  /** Removes the losses of these streams. */
  public CompletionStage<Void> giveUp(Set<String> streams) {
    return change(
        losses -> losses.filter(loss -> !streams.contains(loss.written().persistenceId())));
  }

  public String reason(List<Loss> losses) {
    Map<String, String> byStream = new TreeMap<>();
    losses.forEach(loss -> byStream.putIfAbsent(loss.written().persistenceId(), loss.finding()));
    String named =
        byStream.entrySet().stream()
            .limit(MAX_NAMED)
            .map(one -> "stream '%s' %s".formatted(one.getKey(), one.getValue()))
            .collect(joining("; "));
    String more =
        byStream.size() > MAX_NAMED
            ? "; and %s more, which `holdfast settings show` lists"
                .formatted(byStream.size() - MAX_NAMED)
            : "";
    return ("Keyspace '%s' has lost writes that Cassandra had acknowledged: %s%s. Other streams may have lost writes, too."
            + " This node does nothing more until it is started again. Stop all nodes. After a return to a snapshot or a power loss,"
            + " bring the newer data back, or follow docs/operations/recovery.md, \"Returning to service\"."
            + " Only if rows were removed by hand, follow \"Damaged streams\" instead")
        .formatted(settings.keyspace(), named, more);
  }

  /** Names the period in which no version falls. A command that locks the store may lower some. */
  public String history(LockState atStart) {
    return "%s %s %s".formatted(settings.keyspace(), storeId, atStart.generation());
  }

  /** Records nothing if a command has locked the store since, and may have removed the writes. */
  public CompletionStage<Void> add(List<Loss> found, LockState atStart) {
    return StoreLockTable.readAtStart(requests, settings.keyspace())
        .thenCompose(
            now ->
                Objects.equals(now.generation(), atStart.generation())
                    ? change(losses -> Stream.concat(losses, found.stream()).distinct())
                    : completedFuture(null));
  }

  private static List<Loss> parse(@Nullable String value) {
    return value == null ? List.of() : value.lines().map(Loss::parse).toList();
  }

  private CompletionStage<Optional<String>> read() {
    return first(SettingsTable.select(settings.keyspace(), SettingsKeys.LOST_WRITES + storeId))
        .thenApply(found -> found.map(row -> row.getString(0)));
  }

  private CompletionStage<Void> change(UnaryOperator<Stream<Loss>> edit) {
    return read()
        .thenCompose(
            value -> {
              List<Loss> before = parse(value.orElse(null));
              List<Loss> after = edit.apply(before.stream()).toList();
              return after.equals(before)
                  ? completedFuture(true)
                  : replace(value.orElse(null), after);
            })
        .thenCompose(isDone -> isDone ? completedFuture(null) : change(edit));
  }

  /** Returns false if another node has changed the row. */
  private CompletionStage<Boolean> replace(@Nullable String before, List<Loss> losses) {
    String after = losses.stream().map(Loss::value).collect(joining("\n"));
    String cql =
        losses.isEmpty()
            ? SettingsTable.deleteIf(
                settings.keyspace(),
                SettingsKeys.LOST_WRITES + storeId,
                Objects.requireNonNull(before))
            : "UPDATE %s.settings USING TTL 0 SET value = %s WHERE name = '%s' IF value = %s"
                .formatted(
                    settings.keyspace(),
                    TypeCodecs.TEXT.format(after),
                    SettingsKeys.LOST_WRITES + storeId,
                    TypeCodecs.TEXT.format(before));
    return requests.rows(cql).thenApply(applied -> applied.get(0).getBoolean(0));
  }

  private CompletionStage<Optional<String>> unlessBack(List<Loss> losses) {
    Set<Loss> back = ConcurrentHashMap.newKeySet();
    return Stages.atATime(
            PARALLEL_READS,
            losses,
            loss -> isBack(loss.written()).thenApply(found -> found && back.add(loss)))
        .thenApply(done -> losses.stream().filter(loss -> !back.contains(loss)).toList())
        .thenApply(left -> left.isEmpty() ? Optional.empty() : Optional.of(reason(left)));
  }

  /** The stream's row is read last, because it records a deletion before the events go. */
  private CompletionStage<Boolean> isBack(Written written) {
    return hasEvent(written).thenCompose(found -> isInRow(written, found));
  }

  /**
   * Whether the write's last event is gone although its stream has not deleted it. Unlike the
   * stream's version, this still shows after later appends. A takeover has only recorded the head,
   * and has written no event.
   */
  public CompletionStage<Boolean> isMissing(Written written) {
    long last = written.sequenceNr();
    return hasEvent(written)
        .thenCompose(
            hasEvent ->
                hasEvent
                    ? completedFuture(false)
                    : readOwner(written)
                        .thenApply(
                            found ->
                                found
                                    .filter(row -> row.deletedTo() >= last || row.head() == last)
                                    .isEmpty()));
  }

  private String fromEvent(Written written) {
    Partitions partitions = new Partitions(settings.partitionSize());
    long last = Math.max(1, written.sequenceNr());
    return " FROM %s.events WHERE persistence_id = %s AND partition_nr IN (%s, %s) AND seq_nr = %s"
        .formatted(
            settings.keyspace(),
            TypeCodecs.TEXT.format(written.persistenceId()),
            partitions.lowestOf(last),
            partitions.highestOf(last),
            written.sequenceNr());
  }

  /** An event of a later epoch has only reused the version. */
  private CompletionStage<Boolean> hasEvent(Written written) {
    String from = fromEvent(written);
    // The whole row comes first, because a read repairs only the columns that it selects.
    return requests
        .rows("SELECT *" + from)
        .thenCompose(
            rows ->
                rows.isEmpty()
                    ? completedFuture(rows)
                    : requests.rows(
                        "SELECT writetime(header), writetime(batch_first_seq_nr)" + from))
        .thenApply(
            rows ->
                rows.stream()
                    .mapToLong(row -> BatchRows.epoch(row))
                    .anyMatch(epoch -> epoch > 0 && epoch <= written.epoch()));
  }

  private CompletionStage<Boolean> isInRow(Written written, boolean hasEvent) {
    return readOwner(written)
        .thenApply(
            found ->
                found
                    .filter(row -> row.epoch() >= written.epoch())
                    .filter(row -> hasEvent || row.deletedTo() >= written.sequenceNr())
                    .isPresent());
  }

  private CompletionStage<Optional<StreamOwnership>> readOwner(Written written) {
    return first(StreamsTable.selectOne(settings.keyspace(), written.persistenceId()))
        .thenApply(found -> found.flatMap(row -> StoredStream.of(row).owner()));
  }

  private CompletionStage<Optional<Row>> first(String cql) {
    return requests.rows(cql).thenApply(rows -> rows.stream().findFirst());
  }
}
