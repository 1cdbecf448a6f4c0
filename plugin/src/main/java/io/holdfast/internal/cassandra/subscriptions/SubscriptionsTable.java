// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.subscriptions;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.cassandra.table.TableDefinition;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.cassandra.table.TableStatement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code subscriptions}; {@link SubscriptionRow} explains its columns. Only conditional
 * statements write it. If registering, resetting or pausing gets no certain answer, its result is
 * read. An operation that fails may still take effect.
 */
public final class SubscriptionsTable {
  public static final TableDefinition DEFINITION =
      new TableDefinition(
          "subscriptions",
          """
          CREATE TABLE IF NOT EXISTS %s.subscriptions (
            name text PRIMARY KEY,
            instances int,
            generation timeuuid,
            begins_at text,
            paused boolean,
            first_instances int,
            next_instances int,
            build text,
            interruption timeuuid)
          WITH read_repair = 'BLOCKING'\
          """,
          "first_instances int",
          "next_instances int",
          "build text",
          "interruption timeuuid");

  private static final String ALL_ROWS =
      "SELECT name, instances, generation, begins_at, paused, first_instances, next_instances, build, interruption, writetime(paused) AS pause_stamp FROM %s.subscriptions";

  private static final TableStatement INSERT =
      DEFINITION.statement(
          "INSERT INTO %s.subscriptions (name, instances, generation, begins_at, paused)"
              + " VALUES (?, ?, ?, ?, false) IF NOT EXISTS");
  private static final TableStatement INSERT_WHOLE =
      DEFINITION.statement(
          "INSERT INTO %s.subscriptions (name, instances, generation, begins_at, paused, first_instances,"
              + " next_instances, build) VALUES (?, ?, ?, ?, ?, ?, ?, ?) IF NOT EXISTS");
  private static final TableStatement DELETE =
      DEFINITION.statement("DELETE FROM %s.subscriptions WHERE name = ? IF build = ?");
  private static final TableStatement SELECT = DEFINITION.statement(ALL_ROWS + " WHERE name = ?");
  private static final TableStatement SELECT_SOME =
      DEFINITION.statement(ALL_ROWS + " WHERE name IN ?");
  private static final TableStatement SELECT_ALL = DEFINITION.statement(ALL_ROWS);
  private static final TableStatement RESET =
      DEFINITION.statement(
          "UPDATE %s.subscriptions SET generation = ?, begins_at = ? WHERE name = ?"
              + " IF generation = ? AND next_instances = null");
  private static final TableStatement SET_NEXT =
      DEFINITION.statement(
          "UPDATE %s.subscriptions SET next_instances = ? WHERE name = ?"
              + " IF generation = ? AND next_instances = ?");
  private static final TableStatement RESCALE =
      DEFINITION.statement(
          "UPDATE %s.subscriptions SET instances = ?, first_instances = ?, next_instances = null,"
              + " generation = ?, begins_at = ? WHERE name = ? IF generation = ?");
  private static final TableStatement PAUSE =
      DEFINITION.statement(
          "UPDATE %s.subscriptions SET paused = ? WHERE name = ? IF generation != null");
  private static final TableStatement INTERRUPT =
      DEFINITION.statement(
          "UPDATE %s.subscriptions SET interruption = ? WHERE name = ? IF generation != null");
  private static final TableStatement SET_BUILD =
      DEFINITION.statement(
          "UPDATE %s.subscriptions SET build = ? WHERE name = ? IF generation != null AND build = ?");

  private final Requests requests;
  private final Statements statements;

  public SubscriptionsTable(Requests requests, Statements statements) {
    this.requests = requests;
    this.statements = statements;
  }

  /** Stores a subscription unless it is stored already, and returns the stored one. */
  public CompletionStage<SubscriptionRow> register(String name, int instances, String beginsAt) {
    return confirmed(
            () ->
                send("register", name, INSERT, name, instances, Uuids.timeBased(), beginsAt)
                    .thenApply(done -> true),
            () -> read(name).thenApply(Optional::isPresent))
        .thenCompose(done -> read(name))
        .thenApply(Optional::orElseThrow);
  }

  /** Returns false if there is a row of that name. */
  public CompletionStage<Boolean> insert(String name, SubscriptionRow row) {
    return applied(
        send(
            "store",
            name,
            INSERT_WHOLE,
            name,
            row.instances(),
            row.generation(),
            row.beginsAt(),
            row.paused(),
            orNull(row.firstInstances()),
            orNull(row.nextInstances()),
            row.build()));
  }

  /** Deletes the row, if it has this build. */
  public CompletionStage<Void> delete(String name, String build) {
    return send("delete", name, DELETE, name, build).thenApply(done -> null);
  }

  public CompletionStage<Optional<SubscriptionRow>> read(String name) {
    return send("read", name, SELECT, name)
        .thenApply(
            result -> Optional.ofNullable(result.one()).map(SubscriptionsTable::subscription));
  }

  public CompletionStage<SortedMap<String, SubscriptionRow>> read(List<String> names) {
    return requests
        .inLimits()
        .readPartitions(
            names,
            some -> byName(statements.get(SELECT_SOME).bind(some)).thenApply(part -> List.of(part)))
        .thenApply(parts -> {
          SortedMap<String, SubscriptionRow> all = new TreeMap<>();
          for (Map<String, SubscriptionRow> part : parts) {
            all.putAll(part);
          }
          return all;
        });
  }

  public CompletionStage<SortedMap<String, SubscriptionRow>> readAll() {
    return byName(statements.get(SELECT_ALL).bind());
  }

  private CompletionStage<SortedMap<String, SubscriptionRow>> byName(BoundStatement select) {
    SortedMap<String, SubscriptionRow> subscriptions = new TreeMap<>();
    return new TableScan<>(
            requests,
            new LargestLately(),
            select,
            "read the subscriptions",
            row -> subscriptions.put(String.valueOf(row.getString("name")), subscription(row)))
        .all()
        .thenApply(ignored -> subscriptions); // The scan has filled the map.
  }

  private static SubscriptionRow subscription(Row row) {
    return new SubscriptionRow(
        row.getInt("instances"),
        requireNonNull(row.getUuid("generation"), "generation"),
        requireNonNull(row.getString("begins_at"), "begins_at"),
        row.getBoolean("paused"),
        row.getInt("first_instances"),
        row.getInt("next_instances"),
        row.getString("build"),
        row.getUuid("interruption"),
        row.getLong("pause_stamp"));
  }

  /**
   * Begins a new generation. Returns false if there is no such subscription, or if its number of
   * instances is changing.
   */
  public CompletionStage<Boolean> reset(String name, String beginsAt) {
    return reset(name, Uuids.timeBased(), beginsAt);
  }

  private CompletionStage<Boolean> reset(String name, UUID generation, String beginsAt) {
    return read(name)
        .thenCompose(before ->
            before.isEmpty() || before.get().nextInstances() != 0
                ? completedFuture(false)
                : resetFrom(before.get().generation(), name, generation, beginsAt));
  }

  /** Begins again if another reset has replaced the former generation meanwhile. */
  private CompletionStage<Boolean> resetFrom(
      UUID former, String name, UUID generation, String beginsAt) {
    return confirmed(
            () -> applied(send("reset", name, RESET, generation, beginsAt, name, former)),
            () -> isAt(name, generation))
        .thenCompose(done -> done ? completedFuture(true) : reset(name, generation, beginsAt));
  }

  private CompletionStage<Boolean> isAt(String name, UUID generation) {
    return read(name)
        .thenApply(now -> now.filter(row -> row.generation().equals(generation)).isPresent());
  }

  /** Replaces the next number of instances; 0 is none. Returns false if the row has changed. */
  public CompletionStage<Boolean> setNextInstances(
      String name, UUID generation, int before, int next) {
    return applied(send("rescale", name, SET_NEXT, orNull(next), name, generation, orNull(before)));
  }

  private static @Nullable Integer orNull(int instances) {
    return instances == 0 ? null : Integer.valueOf(instances);
  }

  /** Begins a generation with another number of instances, unless the generation has ended. */
  public CompletionStage<Void> rescale(
      String name, UUID generation, int firstInstances, int instances, String beginsAt) {
    UUID next = Uuids.timeBased();
    return send(
            "rescale", name, RESCALE, instances, firstInstances, next, beginsAt, name, generation)
        .thenApply(done -> null);
  }

  /** Pauses or resumes a subscription. Returns false if there is no such subscription. */
  public CompletionStage<Boolean> setPaused(String name, boolean paused) {
    return confirmed(
        () -> applied(send(paused ? "pause" : "resume", name, PAUSE, paused, name)),
        () -> read(name).thenApply(now -> now.filter(row -> row.paused() == paused).isPresent()));
  }

  /** Asks the instances to give up their calls of the handler. False if there is no such row. */
  public CompletionStage<Boolean> interrupt(String name) {
    return applied(send("interrupt", name, INTERRUPT, Uuids.timeBased(), name));
  }

  /** Replaces the build. Returns false if another one is stored. */
  public CompletionStage<Boolean> setBuild(
      String name, @Nullable String before, @Nullable String next) {
    return applied(send("store the build of", name, SET_BUILD, next, name, before));
  }

  private static CompletionStage<Boolean> applied(CompletionStage<AsyncResultSet> answer) {
    return answer.thenApply(AsyncResultSet::wasApplied);
  }

  /** Makes a change. If it fails, it still counts as applied if a read shows its effect. */
  private static CompletionStage<Boolean> confirmed(
      Supplier<CompletionStage<Boolean>> change, Supplier<CompletionStage<Boolean>> isDone) {
    return change
        .get()
        .exceptionallyCompose(failure ->
            isDone.get().thenCompose(done -> done ? completedFuture(true) : failedFuture(failure)));
  }

  private CompletionStage<AsyncResultSet> send(
      String operation, String subscription, TableStatement statement, @Nullable Object... values) {
    return requests.send(
        statements.get(statement).bind(values), "%s subscription '%s'", operation, subscription);
  }
}
