// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.subscriptions;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.async.GroupCommit;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.subscriptions.InstanceRow.Progress;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TableStatement;
import io.holdfast.internal.reserved.SubscriptionInstancesKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code subscription_instances}: the owner and the progress of each instance, which
 * handles a share of a subscription's streams. Each start of an instance stores a new owner id.
 * Progress is stored only under that id, so a former node cannot overwrite it.
 *
 * <p>The idle instances of a node do not each report that they are alive. They name one
 * <em>pulse</em>, a row in which the node regularly writes the time: a beat. Beats are the only
 * writes without a condition. A further row of each subscription has its {@link #lease}.
 */
public final class SubscriptionInstancesTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "subscription_instances",
          """
          CREATE TABLE IF NOT EXISTS %s.subscription_instances (
            name text,
            instance int,
            owner timeuuid,
            generation timeuuid,
            feed_offset text,
            state text,
            attempts int,
            error text,
            reported_at timestamp,
            pulse timeuuid,
            PRIMARY KEY ((name, instance)))
          WITH read_repair = 'BLOCKING'\
          """,
          "pulse timeuuid");

  private static final TableStatement SELECT =
      DEFINITION.statement(
          "SELECT owner, generation, feed_offset, state, attempts, error, reported_at, pulse"
              + " FROM %s.subscription_instances WHERE name = ? AND instance = ?");
  private static final TableStatement TAKE =
      DEFINITION.statement(
          "UPDATE %s.subscription_instances SET owner = ? WHERE name = ? AND instance = ?"
              + " IF owner = ?");
  private static final TableStatement CHECKPOINT =
      DEFINITION.statement(
          "UPDATE %s.subscription_instances SET generation = ?, feed_offset = ?, state = ?,"
              + " attempts = ?, error = ?, reported_at = ?, pulse = ?, owner = ? WHERE name = ?"
              + " AND instance = ? IF owner = ?");

  private static final TableStatement SELECT_ALL =
      DEFINITION.statement(
          "SELECT name, instance, owner, generation, feed_offset, state, attempts, error, reported_at, pulse"
              + " FROM %s.subscription_instances");
  private static final TableStatement DELETE =
      DEFINITION.statement(
          "DELETE FROM %s.subscription_instances WHERE name = ? AND instance = ? IF owner = ?");

  private static final TableStatement LEASE =
      DEFINITION.statement(
          "UPDATE %s.subscription_instances USING TTL ? SET owner = ? WHERE name = ?"
              + " AND instance = ? IF owner = ?");

  private static final TableStatement BEAT =
      DEFINITION.statement(
          "UPDATE %s.subscription_instances USING TTL ? SET reported_at = ? WHERE name = ? AND instance = ?");

  private static final TableStatement SELECT_BEATS =
      DEFINITION.statement(
          "SELECT name, owner, generation, feed_offset, state, attempts, error, reported_at, pulse"
              + " FROM %s.subscription_instances WHERE name IN ? AND instance = ?");

  private record BeatRead(String pulse, CompletableFuture<Optional<Instant>> beat) {}

  private final Requests requests;
  private final Statements statements;
  private final GroupCommit<BeatRead> beatReads =
      new GroupCommit<>(/* maxOverlapping= */ 1, Integer.MAX_VALUE, this::readBeats);

  public SubscriptionInstancesTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  public CompletionStage<Optional<InstanceRow>> read(String name, int instance) {
    return send("read", name, instance, SELECT, name, instance)
        .thenApply(
            result -> Optional.ofNullable(result.one()).map(SubscriptionInstancesTable::instance));
  }

  private static InstanceRow instance(Row row) {
    UUID generation = row.getUuid("generation");
    return new InstanceRow(
        requireNonNull(row.getUuid("owner"), "owner"),
        generation == null
            ? null
            : new Progress(
                generation,
                requireNonNull(row.getString("feed_offset"), "feed_offset"),
                requireNonNull(row.getString("state"), "state"),
                row.getInt("attempts"),
                row.getString("error"),
                requireNonNull(row.getInstant("reported_at"), "reported_at"),
                row.getUuid("pulse")));
  }

  /**
   * Makes {@code owner} the instance's owner, so that no other owner's offset is stored from now
   * on. Returns what was stored until then. If this is called for several owners at the same time,
   * each is the owner for a moment, and the last one remains. Each write is followed by a new read,
   * because the former owner may have stored progress just before it.
   */
  public CompletionStage<InstanceRow> take(String name, int instance, UUID owner) {
    return read(name, instance)
        .thenCompose(found -> {
          UUID before = found.map(InstanceRow::owner).orElse(null);
          return owner.equals(before)
              ? completedFuture(found.orElseThrow())
              : send("take over", name, instance, TAKE, owner, name, instance, before)
                  .thenCompose(done -> take(name, instance, owner));
        });
  }

  /**
   * Stores an owner and its progress. Returns false if the instance has another owner than {@code
   * before}; then nothing is stored.
   */
  public CompletionStage<Boolean> checkpoint(
      String name, int instance, @Nullable UUID before, UUID owner, Progress progress) {
    return send(
            "store the offset of",
            name,
            instance,
            CHECKPOINT,
            progress.generation(),
            progress.offset(),
            progress.state(),
            progress.attempts(),
            progress.error(),
            progress.at(),
            progress.pulse(),
            owner,
            name,
            instance,
            before)
        .thenApply(AsyncResultSet::wasApplied);
  }

  /** Scans the table, which is small: no row says how many instances there have ever been. */
  public CompletionStage<Map<Integer, UUID>> owners(String name) {
    Map<Integer, UUID> owners = new HashMap<>();
    return new TableScan<>(
            requests,
            new LargestLately(),
            statements.get(SELECT_ALL).bind(),
            "read the instances of subscriptions",
            row -> {
              UUID owner = row.getUuid("owner");
              if (owner != null && name.equals(row.getString("name"))) {
                owners.put(row.getInt("instance"), owner);
              }
              return true; // the scan's own result is not used
            })
        .all()
        .thenApply(all -> owners);
  }

  /** Deletes a row, if it has this owner. */
  public CompletionStage<Void> delete(String name, int instance, UUID owner) {
    return send("delete", name, instance, DELETE, name, instance, owner).thenApply(done -> null);
  }

  /** A plain write, because only one node writes the row. */
  public CompletionStage<Void> beat(UUID pulse, Instant at, Duration kept) {
    int seconds = (int) Math.min(kept.toSeconds() + 1, Duration.ofDays(365).toSeconds());
    return requests
        .send(
            statements
                .get(BEAT)
                .bind(seconds, at, pulse.toString(), SubscriptionInstancesKeys.PULSE),
            "report the idle subscriptions of pulse %s",
            pulse)
        .thenApply(stored -> null);
  }

  /** Callers share their requests, because a status needs the pulse of each idle instance. */
  public CompletionStage<Optional<Instant>> lastBeat(UUID pulse) {
    BeatRead read = new BeatRead(pulse.toString(), new CompletableFuture<>());
    return beatReads.join(read).thenCompose(done -> read.beat());
  }

  private CompletionStage<Void> readBeats(List<BeatRead> reads) {
    return requests
        .inLimits()
        .readPartitions(
            reads.stream().map(BeatRead::pulse).distinct().toList(),
            some ->
                requests.readAll(
                    statements.get(SELECT_BEATS).bind(some, SubscriptionInstancesKeys.PULSE),
                    () -> "read the pulses of subscriptions"))
        .thenAccept(rows -> {
          Map<String, Row> found = new HashMap<>();
          rows.forEach(row -> found.put(requireNonNull(row.getString("name")), row));
          for (BeatRead read : reads) {
            Optional<Row> pulseRow = Optional.ofNullable(found.get(read.pulse()));
            read.beat().complete(pulseRow.map(row -> row.getInstant("reported_at")));
          }
        });
  }

  /** Replaces the holder of the lease for replays. Returns whether {@code next} holds it now. */
  public CompletionStage<Boolean> lease(
      String name, @Nullable UUID before, @Nullable UUID next, Duration time) {
    return requests
        .send(
            statements
                .get(LEASE)
                .bind(
                    (int) time.toSeconds(),
                    next,
                    name,
                    SubscriptionInstancesKeys.REPLAY_LOCK,
                    before),
            "change the lease for replays of subscription '%s'",
            name)
        .thenApply(result -> result.wasApplied() || isHeldAlready(result, next));
  }

  /** An earlier attempt of a refused write may have been applied. */
  private static boolean isHeldAlready(AsyncResultSet refusal, @Nullable UUID holder) {
    return refusal.getColumnDefinitions().contains("owner")
        && Objects.equals(holder, requireNonNull(refusal.one(), "row").getUuid("owner"));
  }

  private CompletionStage<AsyncResultSet> send(
      String operation,
      String subscription,
      int instance,
      TableStatement statement,
      @Nullable Object... values) {
    return requests.send(
        statements.get(statement).bind(values),
        "%s instance %d of subscription '%s'",
        operation,
        instance,
        subscription);
  }
}
