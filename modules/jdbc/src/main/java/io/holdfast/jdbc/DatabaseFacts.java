// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.Blocking;
import io.holdfast.internal.subscription.handler.LedgerStore.Host;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The knowledge that the transactions of a read model on one node share. None of it is kept in a
 * session, because a pool may give each transaction another one. Thread-safe.
 */
final class DatabaseFacts {
  /**
   * @param prefix stands before the name of a table
   */
  private record Schema(String name, String prefix) {}

  final RestoreRule restores = new RestoreRule();

  /**
   * Whether the last session had the isolation level "serializable" by default. If so, the next
   * transactions avoid reads that would conflict at that level. It affects speed only.
   */
  volatile boolean isSerializable;

  /**
   * Whether the node has ever read all of Holdfast's tables, fit or not. One that is missing later
   * may come back with its rows: H2 alters a table by dropping it and renaming a copy.
   */
  volatile boolean hasHadTables;

  private volatile @Nullable Schema schema;

  /** The read model's subscription; null until it has started. */
  private volatile @Nullable Host host;

  void attach(Host subscription) {
    host = subscription;
  }

  /** This node's address; empty before the subscription has started. */
  String node() {
    Host subscription = host;
    return subscription == null ? "" : subscription.node();
  }

  Set<String> failedOverNodes() {
    Host subscription = host;
    return subscription == null ? Set.of() : subscription.failedOverNodes();
  }

  boolean isClosed() {
    Host subscription = host;
    return subscription != null && subscription.isClosed();
  }

  /**
   * A number that changes with each call of {@code resume()}, by which an operator tells the {@link
   * RestoreRule} that a restore has ended. Empty while paused. Blocks while it reads Cassandra.
   */
  OptionalLong lastResume() {
    Host subscription = host;
    if (subscription == null) {
      throw new OutageException("the read model has not started yet", null);
    }
    return Blocking.await(subscription.lastResume());
  }

  /** The schema in which the node has first found Holdfast's tables. */
  Optional<String> schema() {
    return Optional.ofNullable(schema).map(Schema::name);
  }

  void foundTablesIn(String name, String quote) {
    schema = new Schema(name, quote + name.replace(quote, quote + quote) + quote + ".");
  }

  /**
   * Adds the {@link #schema} to Holdfast's tables in a statement, and to catalog lookups.
   *
   * <p>So the statement finds the same tables, whichever default schema its session has. For
   * example, {@code FROM holdfast_offsets} becomes {@code FROM "shop".holdfast_offsets}. The table
   * {@code 0_holdfast} exists in MariaDB and MySQL only. {@code to_regclass} is PostgreSQL's lookup
   * of a table by its name, and {@code $schema$} quotes a string there.
   */
  String qualify(String sql) {
    Schema found = schema;
    return found == null
        ? sql
        : sql.replace(" holdfast_", " " + found.prefix + "holdfast_")
            .replace(" 0_holdfast", " " + found.prefix + "`0_holdfast`")
            .replace("to_regclass(", "to_regclass($schema$" + found.prefix + "$schema$ || ");
  }
}
