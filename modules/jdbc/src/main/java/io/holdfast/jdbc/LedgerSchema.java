// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.internal.jdbc.LedgerKeys;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Creates and checks the tables of the {@link Ledger}. They lie beside the application's own
 * tables, so that one transaction can apply an event and record that it is applied.
 *
 * <ul>
 *   <li>{@code holdfast_offsets}: where each instance continues in the feed.
 *   <li>{@code holdfast_streams}: the last applied version of each stream, because the feed may
 *       repeat an event. Also the <em>stamp</em> that identifies this creation of the tables, by
 *       which the {@link RestoreRule} notices a restore.
 *   <li>{@code holdfast_batches}: the same for recent transactions, packed into one row each, which
 *       is cheaper to write.
 *   <li>{@code holdfast_parked}: the events that are parked.
 *   <li>{@code 0_holdfast}, in MariaDB and MySQL only: a dump restores tables in the order of their
 *       names, so this one is the first to show that a restore has begun.
 * </ul>
 *
 * <p>Users may create the tables with a migration tool of their own. So a start also checks that
 * they are fit for use.
 */
final class LedgerSchema {
  /** Only MariaDB and MySQL have it; see {@link InnoDbDialect}. */
  static final String FIRST_TABLE = "0_holdfast";

  static final String CREATE_FIRST_TABLE =
      "CREATE TABLE IF NOT EXISTS "
          + FIRST_TABLE
          + " (id INT PRIMARY KEY, server_hash BIGINT NOT NULL, created_at BIGINT NOT NULL) ENGINE = InnoDB";

  // One script serves all databases: only MariaDB and MySQL run the comments that begin with "!".
  // Without a length, their TEXT has only 64 KiB, which is less than MIN_TEXT_LENGTH.
  // The key of holdfast_streams begins with the stream. If it began with the read model, a planner
  // without statistics would scan all rows of that read model.
  static final List<String> STATEMENTS =
      List.of(
          """
          CREATE TABLE IF NOT EXISTS holdfast_offsets (
            read_model VARCHAR(255) NOT NULL,
            instance_nr INT NOT NULL,
            feed_offset TEXT /*! (16777215) */ NOT NULL,
            PRIMARY KEY (read_model, instance_nr))
          /*! ENGINE = InnoDB COLLATE = utf8mb4_bin */\
          """,
          """
          CREATE TABLE IF NOT EXISTS holdfast_streams (
            read_model VARCHAR(255) NOT NULL,
            stream_key VARCHAR(255) NOT NULL,
            version BIGINT NOT NULL,
            PRIMARY KEY (stream_key, read_model))
          /*! ENGINE = InnoDB COLLATE = utf8mb4_bin */\
          """,
          """
          CREATE TABLE IF NOT EXISTS holdfast_batches (
            read_model VARCHAR(255) NOT NULL,
            id BIGINT NOT NULL,
            instance_nr INT NOT NULL,
            instances INT NOT NULL,
            versions TEXT /*! (16777215) */ NOT NULL,
            PRIMARY KEY (read_model, id))
          /*! ENGINE = InnoDB COLLATE = utf8mb4_bin */\
          """,
          """
          CREATE TABLE IF NOT EXISTS holdfast_parked (
            read_model VARCHAR(255) NOT NULL,
            stream_key VARCHAR(255) NOT NULL,
            version BIGINT NOT NULL,
            encoded_stream_id TEXT /*! (16777215) */ NOT NULL,
            PRIMARY KEY (read_model, stream_key, version))
          /*! ENGINE = InnoDB COLLATE = utf8mb4_bin */\
          """);

  /** The expected tables, as a query that each dialect joins with its catalog to find faults. */
  static final String TABLES_AS_ROWS =
      """
      SELECT 'holdfast_offsets' AS name, 'read_model, instance_nr' AS key_columns, 'feed_offset' AS text_column
      UNION ALL SELECT 'holdfast_streams', 'stream_key, read_model', ''
      UNION ALL SELECT 'holdfast_batches', 'read_model, id', 'versions'
      UNION ALL SELECT 'holdfast_parked', 'read_model, stream_key, version', 'encoded_stream_id'\
      """;

  /** The room that a text column must have, for the packed versions of the largest transaction. */
  static final int MIN_TEXT_LENGTH = 3_000_000;

  private LedgerSchema() {}

  /** The key of a name or a stream id: the text itself if it is plain, otherwise its hash. */
  static String key(String text) {
    return LedgerKeys.of(text);
  }

  /** The statements for a migration tool. */
  static String script() {
    // Flyway skips a statement that is only a comment, unless that names a server version.
    return "/*!50000 " + CREATE_FIRST_TABLE + " */;\n" + String.join(";\n", STATEMENTS) + ";\n";
  }

  static void create(Ledger ledger) throws SQLException {
    for (String sql : STATEMENTS) {
      ledger.dialect().execute(sql);
    }
  }

  /**
   * Older installations lack the {@link #FIRST_TABLE}. If they may not create it, they work without
   * it, and warn in their status.
   */
  static void addFirstTable(Ledger ledger) throws SQLException {
    if (ledger.dialect().lacksFirstTable()) {
      try {
        requireRestored(ledger); // A restore may just have dropped it.
        ledger.dialect().execute(CREATE_FIRST_TABLE);
      } catch (OutageException | SQLException ignored) {
        // The next start tries again.
      }
    }
  }

  /** Repairs unfit tables, but only if an earlier release has created them with these faults. */
  static void upgrade(Ledger ledger) throws SQLException {
    for (String sql : ledger.dialect().upgrades()) {
      ledger.dialect().execute(sql);
    }
  }

  /** Throws if a table is missing or may not be read. The query returns no row. */
  static void requireReadable(Ledger ledger) throws SQLException {
    ledger
        .dialect()
        .column(
            "SELECT 1 FROM holdfast_offsets, holdfast_streams, holdfast_batches, holdfast_parked WHERE 1 = 0");
    ledger.dialect().facts.hasHadTables = true;
  }

  static OutageException unreadable(Exception failure) {
    return new OutageException(
        "the tables holdfast_offsets, holdfast_streams, holdfast_batches and holdfast_parked cannot be read. If they are missing, run the script of JdbcReadModel.schema(): "
            + failure.getMessage(),
        null);
  }

  static OutageException incomplete(List<String> readModels) {
    return new OutageException(
        "holdfast_streams, holdfast_batches or holdfast_parked is missing or may not be read, but the database has offsets of %s. Bring the table back, or grant the rights. If it is lost, run the script of JdbcReadModel.schema(), and rebuild each of these read models"
            .formatted(readModels),
        null);
  }

  /** Why the tables cannot work; empty if they can. */
  static Optional<OutageException> fault(Ledger ledger) throws SQLException {
    requireReadable(ledger);
    List<String> repairs = ledger.dialect().repairs();
    return repairs.isEmpty() ? Optional.empty() : Optional.of(unfit(repairs));
  }

  static void requireFit(Ledger ledger) throws SQLException {
    Optional<OutageException> fault = fault(ledger);
    if (fault.isPresent()) {
      throw fault.get();
    }
  }

  /**
   * Fails during a restore, which may bring the offsets back before the application's rows. Call
   * this after a statement on {@code holdfast_offsets}, whose lock keeps a restore from beginning.
   */
  static void requireRestored(Ledger ledger) throws SQLException {
    RestoreRule rule = ledger.dialect().facts.restores;
    rule.require(new RestoreEvidence(ledger));
  }

  static OutageException restoring() {
    return new OutageException(
        "pg_restore is connected to the database, and may not have filled all tables yet. The read model waits until it has ended",
        null);
  }

  private static OutageException unfit(List<String> repairs) {
    return new OutageException(
        "Holdfast's tables need transactions, primary keys, case-sensitive keys, and room for long strings. Unless a restore is still filling them, run: %s;"
            .formatted(String.join("; ", repairs)),
        null);
  }
}
